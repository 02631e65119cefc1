// Removes a header under all variants of its name, so that a client cannot spoof it. Many backends read `_` in a
// header's name as `-`, as CGI does, and PHP also reads `.` as `-`.
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { escapeRegex } from "../../core/regex/index.ts";
import { framingHeaders } from "../../core/envoy-facts/index.ts";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";
import { type Mutation, regexStringMatcher, removeOnMatch } from "./messages.ts";

/** A pattern that matches all variants of a header's name. Every variant gives the same pattern. */
export const headerVariantsPattern = (name: string): string =>
  escapeRegex(name.toLowerCase()).replaceAll(/[-_]|\\\./g, "[-_.]");

/** The canonical form of a header's name: in lower case, with `-` for `_` and `.`. */
export const canonicalHeaderName = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, "-");

const framingHeaderPatterns: ReadonlySet<string> = new Set(framingHeaders.map(headerVariantsPattern));

/** The Gateway API's limit for header names. Envoy would reject the pattern of a far longer one. */
const maxNameLength = 256;

/** A pattern for the variants of a name that are not in `keptNames`. Undefined if there are none. */
function variantsPatternExcept(name: string, keptNames: readonly string[]): string | undefined {
  if (keptNames.length === 0) return headerVariantsPattern(name);
  const at = name.search(/[-_.]/);
  if (at === -1) return undefined;
  const branches = ["-", "_", "."].flatMap((separator) => {
    const rests = keptNames.flatMap((each) => (each[at] === separator ? each.slice(at + 1) : []));
    const rest = variantsPatternExcept(name.slice(at + 1), rests);
    return rest === undefined ? [] : `[${separator}]${rest}`;
  });
  return branches.length === 0 ? undefined : `${escapeRegex(name.slice(0, at))}(?:${branches.join("|")})`;
}

/** The header mutations that remove a header under each variant of its name that is not in `keptNames`. */
export function removeHeaderVariantsExcept(name: string, keptNames: readonly string[]) {
  const keptVariants = keptNames.flatMap((each) =>
    canonicalHeaderName(each) === canonicalHeaderName(name) ? each.toLowerCase() : [],
  );
  if (keptVariants.length === 0) return [removeHeaderVariants(name)];
  const regex = name.length > maxNameLength ? undefined : variantsPatternExcept(name.toLowerCase(), keptVariants);
  return regex === undefined ? [] : [removeOnMatch(regexStringMatcher(regex))];
}

/** A header mutation that removes a header under each variant of its name. */
export function removeHeaderVariants(name: string) {
  const regex = headerVariantsPattern(name);
  const isExact = !/[-_.]/.test(name) || name.length > maxNameLength || framingHeaderPatterns.has(regex);
  return removeOnMatch(
    isExact ? { matchPattern: { case: "exact", value: name.toLowerCase() } } : regexStringMatcher(regex),
  );
}

const mutationFilter = "envoy.filters.http.header_mutation";

/** The filter that applies these mutations to the headers of a request. */
export const buildRequestHeaderMutation = (requestMutations: Mutation[], name = mutationFilter): NamedFilter => ({
  name,
  typedConfig: packAny(HeaderMutationSchema, { mutations: { requestMutations } }),
});

export const buildResponseHeaderMutation = (...responseMutations: Mutation[]): NamedFilter => ({
  name: mutationFilter,
  typedConfig: packAny(HeaderMutationSchema, { mutations: { responseMutations } }),
});

/** The filter that removes these request headers under every variant of their names. */
export const buildRequestHeaderRemoval = (names: readonly string[]): NamedFilter =>
  buildRequestHeaderMutation(names.map(removeHeaderVariants));
