// Translates an HTTPFilter's `directResponse`, a fixed response that a rule returns instead of calling a backend.
import { isUtf8 } from "node:buffer";
import type { DirectResponse } from "@gatewright/crd-types/config/v1";
import { isFramingHeader } from "../../core/envoy-facts/index.ts";
import type { FilterDefinition, FixedResponse, FormProblem, ValueReader } from "../kit/index.ts";

export const directResponse: FilterDefinition = {
  name: "directResponse",
  traits: {},
  answerIn: ({ directResponse: spec }, values) => spec && translate(spec, values),
  refusesIn: ({ directResponse: spec }) => (spec?.status ?? 0) >= 400,
  build: () => ({ filters: [] }),
  replays: {},
};

/** The largest body of a direct response. It is small, because Envoy gets a copy for each match of each rule. */
const maxBodyBytes = 65_536;

/** The statuses whose responses must not have a body: https://www.rfc-editor.org/rfc/rfc9110#section-15 */
const statusesWithoutBody: ReadonlySet<number> = new Set([204, 205, 304]);

function translate(spec: DirectResponse, values: ValueReader): FixedResponse | FormProblem {
  const { status, bodyFrom, contentType } = spec;
  const body = bodyFrom
    ? Buffer.from(values.text({ ...bodyFrom, kind: "ConfigMap" }, "spec.directResponse.bodyFrom", "base64"), "base64")
    : Buffer.from(spec.body ?? "");
  const headers = (spec.headers ?? []).map(({ name, value }) => ({ name: name.toLowerCase(), value }));
  const names = headers.map(({ name }) => name);
  for (const [index, name] of names.entries()) {
    const message = names.indexOf(name) < index ? `${name} is repeated` : headerProblem(name);
    if (message !== undefined) return { field: `headers[${index}].name`, message };
  }
  const message = bodyProblem(spec, body);
  if (message !== undefined) return { field: bodyFrom ? "bodyFrom" : "body", message };
  const isText = isUtf8(body) && !body.includes(0);
  const usualType = isText ? "text/plain; charset=utf-8" : "application/octet-stream";
  const type = contentType ?? (body.length === 0 ? undefined : usualType);
  if (type !== undefined) headers.push({ name: "content-type", value: type });
  return {
    status,
    headers,
    ...(isText ? { body: body.toString() } : { body: body.toString("base64"), encoding: "base64" }),
  };
}

function headerProblem(name: string): string | undefined {
  if (name === "content-type") return "content-type cannot be set here: use contentType";
  return isFramingHeader(name) || name === "host" ? `${name} cannot be set; delete the entry` : undefined;
}

function bodyProblem({ status, bodyFrom }: DirectResponse, { length }: Buffer): string | undefined {
  if (statusesWithoutBody.has(status) && (length > 0 || bodyFrom)) return `a response of ${status} cannot have a body`;
  return length > maxBodyBytes ? `has ${length} bytes, and a body can have at most ${maxBodyBytes}` : undefined;
}
