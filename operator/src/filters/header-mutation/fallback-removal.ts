// The fallback for an unusable filter that changes request headers: the backend must still not get the client's values.
// The configuration may be invalid, so it is read as plain JSON, with field names in both camelCase and snake_case.
import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { HeaderMutationPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { isFramingHeader, isToken } from "../../core/envoy-facts/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { unwrapTypedStruct, writeHeader } from "../kit/index.ts";
import { headerMutation } from "./index.ts";

const snakeCase = (name: string): string => name.replaceAll(/[A-Z]/g, "_$&").toLowerCase();

const readFieldInEitherCase = (root: unknown, ...path: readonly string[]): unknown =>
  path.reduce((value, name) => fieldsOf(value)[name] ?? fieldsOf(value)[snakeCase(name)], root);

/** The mutations of requests in an opaque `header_mutation` or `transform`. */
const mutationsIn = ({ typedConfig }: HTTPFilterSpec): readonly unknown[] => [
  ...listOf(readFieldInEitherCase(unwrapTypedStruct(typedConfig), "mutations", "requestMutations")),
  ...listOf(readFieldInEitherCase(unwrapTypedStruct(typedConfig), "requestTransformation", "headersMutations")),
];

/**
 * Whether the filter is meant to remove request headers by a pattern, which `buildFallbackHeaderRemoval` cannot do for
 * it.
 */
export const removesByPattern = (spec: HTTPFilterSpec): boolean =>
  mutationsIn(spec).some((mutation) => readFieldInEitherCase(mutation, "removeOnMatch") !== undefined);

function headerReplacedBy(mutation: unknown): unknown {
  const action = readFieldInEitherCase(mutation, "append", "appendAction");
  const overwrites =
    /^OVERWRITE/i.test(textOf(action)) ||
    action === Action.OVERWRITE_IF_EXISTS_OR_ADD ||
    action === Action.OVERWRITE_IF_EXISTS;
  return overwrites || readFieldInEitherCase(mutation, "append", "append") === false
    ? readFieldInEitherCase(mutation, "append", "header", "key")
    : readFieldInEitherCase(mutation, "remove");
}

/** Envoy cannot route a request that lacks one of these. */
const isNeededForRouting = (name: string): boolean =>
  isFramingHeader(name) || name === "host" || name === "x-forwarded-proto";

/** A filter that removes the request headers which this one is meant to remove or overwrite. Undefined if there are none. */
export function buildFallbackHeaderRemoval(spec: HTTPFilterSpec): RequestFilter | undefined {
  const typedFormEntries = (list: string) => listOf(readFieldInEitherCase(spec.headerMutation, "request", list));
  const names = [
    ...typedFormEntries("remove"),
    ...typedFormEntries("set").map((each) => readFieldInEitherCase(each, "name")),
    ...mutationsIn(spec).map(headerReplacedBy),
  ]
    .map((name) => textOf(name).toLowerCase())
    .filter((name) => isToken(name) && name.length <= 256 && !isNeededForRouting(name));
  if (names.length === 0) return undefined;
  // Overwriting a header with nothing removes it under every variant of its name.
  const requestMutations = names.map((name) => writeHeader(name, "", Action.OVERWRITE_IF_EXISTS_OR_ADD));
  const { typeUrl, value } = packAny(HeaderMutationPerRouteSchema, { mutations: { requestMutations } });
  return { filter: headerMutation.name, config: { typeUrl, value } };
}
