// Rejects a user's header mutation whose `remove_on_match` would remove a pseudo-header or a framing header.
import type { HeaderMutation } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import { MutationsSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import type { StringMatcher } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import { framingHeaders } from "../../core/envoy-facts/index.ts";
import { checkEach, type MessageCheck } from "../../filters/index.ts";
import type { ReadRegex } from "./regex-check.ts";

/** Headers that no filter may remove. They are few, so a pattern is simply tested against each. */
const protectedRequestHeaders = [":authority", ":method", ":path", ":protocol", ":scheme", "host", ...framingHeaders];
const protectedResponseHeaders = [":status", ...framingHeaders];

/**
 * Checks patterns of headers to remove. Envoy applies them to the request's `:authority` and `:path` too, without which
 * later filters do not act and backends get no request target.
 */
export const removedHeadersCheck = (read: ReadRegex): MessageCheck =>
  checkEach(MutationsSchema, ({ requestMutations, responseMutations }, report) => {
    function check(field: string, mutations: readonly HeaderMutation[], names: readonly string[]): void {
      for (const [index, { action }] of mutations.entries()) {
        if (action.case !== "removeOnMatch" || action.value.keyMatcher === undefined) continue;
        const { keyMatcher } = action.value;
        const matchedHeaders = names.filter((name) => matchesText(keyMatcher, name, read));
        if (matchedHeaders.length === 0) continue;
        const steps = [field, index, "remove_on_match", "key_matcher", ...patternFieldPath(keyMatcher)];
        report(steps, `takes ${matchedHeaders.join(", ")}, which must not be removed`, "NotSupported");
      }
    }
    check("request_mutations", requestMutations, protectedRequestHeaders);
    check("response_mutations", responseMutations, protectedResponseHeaders);
  });

/** Matches as Envoy does. `text` is in lower case. */
function matchesText({ matchPattern, ignoreCase }: StringMatcher, text: string, read: ReadRegex): boolean {
  if (matchPattern.case === "safeRegex") {
    const regex = read(matchPattern.value.regex);
    return regex?.kind === "regex" && regex.matches(text);
  }
  // Custom matchers are rejected wherever they appear.
  if (matchPattern.case === undefined || matchPattern.case === "custom") return false;
  const value = ignoreCase ? matchPattern.value.toLowerCase() : matchPattern.value;
  switch (matchPattern.case) {
    case "exact":
      // An exact name is compared in lower case, even without `ignoreCase`, so that `Host` is caught too.
      return text === value.toLowerCase();
    case "prefix":
      return text.startsWith(value);
    case "suffix":
      return text.endsWith(value);
    case "contains":
      return text.includes(value);
  }
}

const patternFieldPath = ({ matchPattern }: StringMatcher): readonly string[] =>
  matchPattern.case === "safeRegex" ? ["safe_regex", "regex"] : [matchPattern.case ?? "exact"];
