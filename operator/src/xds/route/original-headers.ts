// Shows a final script the response headers as the backend has sent them: see `originals` in `FinalScript`.
import { HeaderValueOption_HeaderAppendAction } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { HeaderChange } from "../../core/ir/index.ts";
import type { HeaderOptionInit } from "./headers.ts";
import type { RouteInit } from "./route-init.ts";

export type ResponseEdits = Pick<RouteInit, "responseHeadersToAdd" | "responseHeadersToRemove">;

export const changesAny = (change: HeaderChange | undefined, names: readonly string[]): boolean =>
  change !== undefined &&
  [...change.remove, ...[...change.set, ...change.add].map(({ name }) => name)].some((name) =>
    names.includes(name.toLowerCase()),
  );

const overwrite = (key: string, value: string): HeaderOptionInit => ({
  header: { key, value },
  appendAction: HeaderValueOption_HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD,
  keepEmptyValue: true,
});

/** `%RESP()%` would give only the first line of a header. */
const copy = (name: string) =>
  overwrite(`x-gatewright-sent-${name}`, `%CEL("${name}" in response.headers ? response.headers["${name}"] : "")%`);

/**
 * Adds the copies to the first edits that a response passes. Envoy computes all values before it writes one, but after it
 * has removed headers. So these headers are emptied instead of removed.
 */
export function copyingOriginals(
  { responseHeadersToAdd = [], responseHeadersToRemove = [] }: ResponseEdits,
  names: readonly string[],
): ResponseEdits {
  const emptied = responseHeadersToRemove.filter((name) => names.includes(name.toLowerCase()));
  return {
    responseHeadersToAdd: [...emptied.map((name) => overwrite(name, "")), ...responseHeadersToAdd, ...names.map(copy)],
    responseHeadersToRemove: responseHeadersToRemove.filter((name) => !emptied.includes(name)),
  };
}
