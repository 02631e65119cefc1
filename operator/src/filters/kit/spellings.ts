// Many backends read `_` in the name of a header as `-`, as CGI does. PHP also reads `.` as `-`. This code calls such
// variants of a name its spellings.
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { escapeRegex, framingHeaders } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";
import { byRegex, type Mutation, removeOnMatch } from "./messages.ts";

/** A pattern that matches all spellings of a header's name. Every spelling gives the same pattern. */
export const spellingsOf = (name: string): string => escapeRegex(name.toLowerCase()).replaceAll(/[-_]|\\\./g, "[-_.]");

/** The canonical form of a header's name: in lower case, with `-` for `_` and `.`. */
export const normalName = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, "-");

const framing: ReadonlySet<string> = new Set(framingHeaders.map(spellingsOf));

/** The Gateway API's limit for header names. Envoy would reject the pattern of a far longer one. */
const maxNameLength = 256;

/** A pattern for the variants of a name that are not in `spared`. Undefined if there are none. */
function spellingsBut(name: string, spared: readonly string[]): string | undefined {
  if (spared.length === 0) return spellingsOf(name);
  const at = name.search(/[-_.]/);
  if (at === -1) return undefined;
  const branches = ["-", "_", "."].flatMap((separator) => {
    const rests = spared.flatMap((each) => (each[at] === separator ? each.slice(at + 1) : []));
    const rest = spellingsBut(name.slice(at + 1), rests);
    return rest === undefined ? [] : `[${separator}]${rest}`;
  });
  return branches.length === 0 ? undefined : `${escapeRegex(name.slice(0, at))}(?:${branches.join("|")})`;
}

/** The header mutations that remove a header under each variant of its name that is not in `spared`. */
export function removeOtherSpellings(name: string, spared: readonly string[]) {
  const own = spared.flatMap((each) => (normalName(each) === normalName(name) ? each.toLowerCase() : []));
  if (own.length === 0) return [removeSpellings(name)];
  const regex = name.length > maxNameLength ? undefined : spellingsBut(name.toLowerCase(), own);
  return regex === undefined ? [] : [removeOnMatch(byRegex(regex))];
}

/** A header mutation that removes a header under each variant of its name. */
export function removeSpellings(name: string) {
  const regex = spellingsOf(name);
  const isExact = !/[-_.]/.test(name) || name.length > maxNameLength || framing.has(regex);
  return removeOnMatch(isExact ? { matchPattern: { case: "exact", value: name.toLowerCase() } } : byRegex(regex));
}

const mutationFilter = "envoy.filters.http.header_mutation";

/** The filter that applies these mutations to the headers of a request. */
export const mutatingRequest = (requestMutations: Mutation[], name = mutationFilter): NamedFilter => ({
  name,
  typedConfig: packAny(HeaderMutationSchema, { mutations: { requestMutations } }),
});

export const mutatingResponse = (...responseMutations: Mutation[]): NamedFilter => ({
  name: mutationFilter,
  typedConfig: packAny(HeaderMutationSchema, { mutations: { responseMutations } }),
});

/** The filter that removes these request headers under every variant of their names. */
export const removingHeaders = (names: readonly string[]): NamedFilter => mutatingRequest(names.map(removeSpellings));
