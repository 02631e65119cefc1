// The small messages of Envoy's API that many filters and routes are made of.
import type {
  HeaderMutation,
  HeaderMutationSchema as MutationSchema,
} from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import type { HeaderValueOption_HeaderAppendAction } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import type { AddressRange } from "../../core/ir/index.ts";
import type { Init } from "../../core/proto/index.ts";

export type Mutation = Init<typeof MutationSchema>;

export const regexStringMatcher = (regex: string) =>
  ({ matchPattern: { case: "safeRegex", value: { regex } } }) as const;

export const regexHeaderMatcher = (name: string, regex: string) =>
  ({ name, headerMatchSpecifier: { case: "stringMatch", value: regexStringMatcher(regex) } }) as const;

export const stringMatchSpecifier = (matchType: "exact" | "prefix", value: string) =>
  ({ case: "stringMatch", value: { matchPattern: { case: matchType, value } } }) as const;

export const inlineSource = (value: string) => ({ specifier: { case: "inlineString", value } }) as const;

export const textFormat = (text: string) => ({ case: "textFormatSource", value: inlineSource(text) }) as const;

export const removeHeader = (value: string): Mutation => ({ action: { case: "remove", value } });

export const removeOnMatch = <const M extends Init<typeof StringMatcherSchema>>(keyMatcher: M) =>
  ({ action: { case: "removeOnMatch", value: { keyMatcher } } }) as const;

/** Writes a header, unless the value evaluates to an empty string. */
export const writeHeader = (
  key: string,
  value: string,
  appendAction?: HeaderValueOption_HeaderAppendAction,
): Mutation => ({
  action: { case: "append", value: { header: { key, value }, ...(appendAction && { appendAction }) } },
});

export const headersChangedBy = (mutations: readonly HeaderMutation[]): readonly string[] =>
  mutations.flatMap(({ action }) =>
    action.case === "remove" ? action.value : action.case === "append" ? (action.value.header?.key ?? []) : [],
  );

export const cidrOf = ({ address, prefixLength }: AddressRange) => ({
  addressPrefix: address,
  prefixLen: prefixLength,
});
