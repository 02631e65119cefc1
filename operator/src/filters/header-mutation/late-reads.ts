// Drops response header mutations that would leak a request header. Such a late read, as by `%REQ(authorization)%`,
// sees the request after later filters have added credentials to it.
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { HeaderMutation } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import { HeaderMutationPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import type { ExtensionConfig } from "../../core/ir/index.ts";

/** Matches a command that reads a request's header, with an optional second header as its fallback. */
const headerCommand = /%(?:REQ|REQUEST_HEADER)\(([^)]*)\)/g;

/** Matches a command that reads the query, or what filters have stored with the request. */
const queryCommand = /%(?:PATH|QUERY_PARAMS?|DYNAMIC_METADATA)\b/;

/** The value that a mutation writes, with its commands. */
export function mutationValueOf({ action }: HeaderMutation): string {
  const { value = "", rawValue = [] } = (action.case === "append" && action.value.header) || {};
  return value + Buffer.from(rawValue).toString("latin1");
}

function headersReadBy(mutation: HeaderMutation): readonly string[] {
  const format = mutationValueOf(mutation);
  const headers = [...format.matchAll(headerCommand)].flatMap(([, names = ""]) => names.split("?"));
  return queryCommand.test(format) ? [...headers, ":path"] : headers;
}

/** Drops each mutation of the response whose value reads a request header that this filter must not see. */
export function dropLateReads(config: ExtensionConfig, isHidden: (header: string) => boolean): ExtensionConfig {
  const message = fromBinary(HeaderMutationPerRouteSchema, config.value);
  const { mutations } = message;
  const reads = (mutation: HeaderMutation) => headersReadBy(mutation).some(isHidden);
  if (mutations === undefined || ![...mutations.responseMutations, ...mutations.responseTrailersMutations].some(reads))
    return config;
  mutations.responseMutations = mutations.responseMutations.filter((each) => !reads(each));
  mutations.responseTrailersMutations = mutations.responseTrailersMutations.filter((each) => !reads(each));
  return { ...config, value: toBinary(HeaderMutationPerRouteSchema, message) };
}
