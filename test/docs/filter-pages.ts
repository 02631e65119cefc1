// Where the manual describes each filter of HTTPFilter.
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { blocksOf } from "./examples.ts";

/** The typed form whose page also describes a filter of Envoy. Each other filter has a page under Envoy's name. */
export const typedFormOf: Readonly<Record<string, string>> = {
  api_key_auth: "apiKeyAuth",
  basic_auth: "basicAuth",
  body_size_limit: "bodyLimit",
  compressor: "compression",
  header_mutation: "headerMutation",
  header_to_metadata: "headerToMetadata",
  jwt_authn: "jwt",
  local_ratelimit: "localRateLimit",
  rbac: "rbac",
};

/** The fields of `spec` that are no typed form. */
const commonFields = new Set([
  "backendRef",
  "except",
  "filter",
  "scope",
  "targetRefs",
  "targetSelectors",
  "typedConfig",
  "valuesFrom",
]);

export const isTypedForm = (field: string): boolean => !commonFields.has(field);

/** `name` is a typed form, or the last part of Envoy's name for a filter. */
export const filterPage = (name: string): string =>
  fileURLToPath(new URL(`../../docs/reference/filters/${typedFormOf[name] ?? name}.md`, import.meta.url));

/** The example for a filter of Envoy: the manifests whose HTTPFilter is named after it, with `-` for `_`. */
export async function exampleOf(name: string): Promise<string> {
  const metadata = `{name: ${name.replaceAll("_", "-")},`;
  const example = (await blocksOf(filterPage(name))).find(({ text }) => text.includes(metadata));
  return example?.text ?? assert.fail(`${filterPage(name)} has no example with ${metadata}`);
}
