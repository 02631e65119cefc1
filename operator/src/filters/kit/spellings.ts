// Many backends read `_` in the name of a header as `-`, as CGI does. PHP also reads `.` as `-`.
import { escapeRegex, framingHeaders } from "../../core/lib/index.ts";

/** A pattern that matches all spellings of a header's name. Every spelling gives the same pattern. */
export const spellingsOf = (name: string): string => escapeRegex(name.toLowerCase()).replaceAll(/[-_]|\\\./g, "[-_.]");

/** The one spelling of a header's name that stands for all: in lower case, with `-` for `_` and `.`. */
export const normalName = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, "-");

const framing: ReadonlySet<string> = new Set(framingHeaders.map(spellingsOf));

/** The Gateway API's limit for header names. Envoy would reject the pattern of a far longer one. */
const maxNameLength = 256;

/** A header mutation that removes a header in each spelling. */
export function removeSpellings(name: string) {
  const regex = spellingsOf(name);
  const keyMatcher =
    !/[-_.]/.test(name) || name.length > maxNameLength || framing.has(regex)
      ? ({ matchPattern: { case: "exact", value: name.toLowerCase() } } as const)
      : ({ matchPattern: { case: "safeRegex", value: { regex } } } as const);
  return { action: { case: "removeOnMatch", value: { keyMatcher } } } as const;
}
