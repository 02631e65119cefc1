// The order in which targeting filters run, and the lists that are refused. Stored objects rely on both, so a
// change of these outputs may only add a filter, or serve a list that was refused.
import assert from "node:assert/strict";
import { filterKinds } from "../support/filter-kinds.ts";
import { filterPlaces, type Place } from "../support/filter-places.ts";
import { checkGolden } from "../support/golden.ts";

/** One of each group of kinds that the order treats alike. Triples of the others differ only by their names. */
const unlike = [
  ["api_key_auth", "buffer", "cors", "errorPages", "forwardAuth", "geoIP", "globalLimit", "header_mutation"],
  ["ip_tagging", "jwtWithIssuer", "localLimitByClient", "local_ratelimit", "oidc", "rbacByClaim", "rbacByHeader"],
].flat();

const permutations = ["abc", "acb", "bac", "bca", "cab", "cba"];

/** A row for each first filter, with a column for each second one: `.` as written, `<` swapped, `x` refused. */
const pairsOf = (place: Place, names: readonly string[]) =>
  Object.fromEntries(
    names.map((first) => {
      const marks = names.map((second) => {
        const running = first === second ? [first] : place([first, second]);
        return running === undefined ? "x" : running[0] === first ? "." : "<";
      });
      return [first, marks.join("")];
    }),
  );

/**
 * A row for each first filter, with a word for each second one, and a character in it for each third one. A digit is
 * the index of the running order in `permutations`.
 */
const triplesOf = (place: Place) =>
  Object.fromEntries(
    unlike.map((first) => {
      const words = unlike.map((second) => unlike.map((third) => markOf(place, [first, second, third])).join(""));
      return [first, words.filter(Boolean).join(" ")];
    }),
  );

function markOf(place: Place, written: readonly string[]): string {
  if (new Set(written).size < written.length) return "";
  const running = place(written)?.map((name) => "abc"[written.indexOf(name)]);
  if (running === undefined) return "x";
  const index = permutations.indexOf(running.join(""));
  assert.ok(index >= 0, `a filter of ${written.join(", ")} does not run`);
  return String(index);
}

describe("golden: the order of filters", function () {
  this.timeout(60_000);
  let names: readonly string[];
  let places: readonly (readonly [string, Place])[];
  const inEachPlace = (output: (place: Place) => object) =>
    Object.fromEntries(places.map(([name, place]) => [name, output(place)]));

  before(() => {
    const kinds = filterKinds();
    [names, places] = [[...kinds.keys()], Object.entries(filterPlaces(kinds))];
  });

  it("stays the same for each pair", () =>
    checkGolden(
      "filter-order",
      "pairs",
      inEachPlace((place) => pairsOf(place, names)),
    ));

  it("stays the same for each triple", () => checkGolden("filter-order", "triples", inEachPlace(triplesOf)));
});
