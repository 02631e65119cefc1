import type { DirectResponse } from "@gatewright/crd-types/config/v1";
import { isFraming } from "../../core/lib/index.ts";
import type { Answer, Filter, FormProblem, ValueReader } from "../kit/index.ts";

export const directResponse: Filter = {
  name: "directResponse",
  traits: {},
  answerIn: ({ directResponse: spec }, values) => spec && translate(spec, values),
  build: () => ({ filters: [] }),
  replays: {},
};

/** The largest body of a direct response. It is small, because Envoy gets a copy for each match of each rule. */
const maxBodyBytes = 65_536;

/** The statuses whose responses must not have a body: https://www.rfc-editor.org/rfc/rfc9110#section-15 */
const statusesWithoutBody: ReadonlySet<number> = new Set([204, 205, 304]);

function translate(spec: DirectResponse, values: ValueReader): Answer | FormProblem {
  const { status, bodyFrom, contentType } = spec;
  const body = bodyFrom
    ? values.text({ ...bodyFrom, kind: "ConfigMap" }, "spec.directResponse.bodyFrom")
    : (spec.body ?? "");
  const headers = (spec.headers ?? []).map(({ name, value }) => ({ name: name.toLowerCase(), value }));
  const names = headers.map(({ name }) => name);
  for (const [index, name] of names.entries()) {
    const message = names.indexOf(name) < index ? `${name} is repeated` : headerProblem(name);
    if (message !== undefined) return { field: `headers[${index}].name`, message };
  }
  const message = bodyProblem(spec, body);
  if (message !== undefined) return { field: bodyFrom ? "bodyFrom" : "body", message };
  const type = contentType ?? (body === "" ? undefined : "text/plain; charset=utf-8");
  if (type !== undefined) headers.push({ name: "content-type", value: type });
  return { status, body, headers };
}

function headerProblem(name: string): string | undefined {
  if (name === "content-type") return "content-type cannot be set here: use contentType";
  return isFraming(name) || name === "host" ? `${name} cannot be set; delete the entry` : undefined;
}

function bodyProblem({ status, bodyFrom }: DirectResponse, body: string): string | undefined {
  if (statusesWithoutBody.has(status) && (body !== "" || bodyFrom)) return `a response of ${status} cannot have a body`;
  const bytes = Buffer.byteLength(body);
  if (bytes > maxBodyBytes) return `has ${bytes} bytes, and a body can have at most ${maxBodyBytes}`;
  // Bytes that are not valid UTF-8 have been decoded as the replacement character.
  return body.includes("\0") || (bodyFrom && body.includes("\uFFFD")) ? "is not text in UTF-8" : undefined;
}
