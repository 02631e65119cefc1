import { type BackendTLSPolicy, PolicyReasonInvalid } from "@gatewright/crd-types/gateway/v1";
import { tlsCiphers, type TlsParameters, tlsVersions } from "../../core/ir/index.ts";
import { formatList } from "../messages.ts";
import type { Problem } from "../problem.ts";

/** The options of a BackendTLSPolicy, with their values. A listener has options of the same names. */
const allowedOptionValues = {
  "gatewright.dev/ciphers": tlsCiphers,
  "gatewright.dev/max-version": tlsVersions,
  "gatewright.dev/min-version": tlsVersions,
} satisfies Readonly<Record<string, readonly string[]>>;

export type BackendTlsOptions = {
  readonly parameters?: TlsParameters;
  /** Set if a value is invalid. The option may be meant to forbid something, so Envoy must not connect without it. */
  readonly problem?: Problem;
  readonly warnings: readonly Problem[];
};

export function parseBackendTlsOptions({ spec: { options = {} } }: BackendTLSPolicy): BackendTlsOptions {
  const ignored = Object.keys(options).filter((name) => !Object.hasOwn(allowedOptionValues, name));
  const message = `ignored options: ${formatList(ignored.toSorted())}`;
  const warnings = ignored.length === 0 ? [] : [{ reason: "no-effect", field: "spec.options", message }];
  const invalid = (name: string, why: string) => ({
    problem: { reason: PolicyReasonInvalid, field: `spec.options["${name}"]`, message: why },
    warnings,
  });
  const ciphers = options["gatewright.dev/ciphers"]?.split(",").map((item) => item.trim());
  for (const [name, values] of Object.entries<readonly string[]>(allowedOptionValues)) {
    const items = (name.endsWith("ciphers") ? ciphers : [options[name] ?? []].flat()) ?? [];
    const wrong = items.find((item) => !values.includes(item));
    if (wrong !== undefined) return invalid(name, `${JSON.stringify(wrong)} is not one of ${values.join(", ")}`);
  }
  const versionOf = (name: keyof typeof allowedOptionValues) =>
    tlsVersions.find((version) => version === options[name]);
  const [minVersion, maxVersion] = [versionOf("gatewright.dev/min-version"), versionOf("gatewright.dev/max-version")];
  if ((minVersion ?? "1.0") > (maxVersion ?? "1.3"))
    return invalid("gatewright.dev/min-version", "must not be above max-version");
  const parameters = {
    ...(minVersion && { minVersion }),
    ...(maxVersion && { maxVersion }),
    ...(ciphers && { ciphers }),
  };
  return { ...(Object.keys(parameters).length > 0 && { parameters }), warnings };
}
