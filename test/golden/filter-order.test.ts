// The order of filters in a class without `extensionFilters.ordering: AsWritten`. Stored objects rely on it, so a
// change of these outputs may only add a filter, or serve a list that was refused.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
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

/** The kinds that are only another configuration of a filter. */
const variants = /By[A-Z]|With[A-Z]/;
const titles: Readonly<Record<string, string>> = { globalLimit: "globalRateLimit" };

/** The table for the docs. It lists the limits last, since one that is written before a login stays there. */
function tableOf(all: readonly string[], places: ReadonlyMap<string, Place>): string {
  const isLimit = (name: string) => /ratelimit|globalLimit/.test(name);
  const kinds = all.filter((name) => !variants.test(name) && name !== "cache");
  const names = [...kinds.filter((name) => !isLimit(name)), ...kinds.filter(isLimit)];
  const orderAt = (place: string, ...unfit: readonly string[]) =>
    places.get(place)?.(names.filter((name) => !unfit.includes(name))) ?? assert.fail(place);
  const columns = [
    orderAt("rule"),
    orderAt("Service, oldest first", "ExternalAuth", "errorPages", "ip_tagging", "json_to_metadata"),
    orderAt("Gateway, by the names of the HTTPFilters", "ExternalAuth", "ip_tagging", "json_to_metadata"),
  ];
  const headings = ["a rule", "a Service", "a Gateway or ListenerSet"];
  const rows = columns.map(
    (column, index) => `| ${headings[index]} | ${column.map((name) => `\`${titles[name] ?? name}\``).join(", ")} |`,
  );
  return ["| place | filters, from first to last |", "|---|---|", ...rows].join("\n");
}

describe("golden: the fixed order of filters", function () {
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

  it("is what the docs show", () => {
    const page = new URL("../../docs/reference/filter-laws.md", import.meta.url);
    const text = readFileSync(page, "utf8");
    const table = `\n\n${tableOf(names, new Map(places))}\n\n`;
    const wanted = text.replace(/(?<=writes this table\. -->)[^]*(?=<!-- end of the table)/, () => table);
    if (process.env["UPDATE_GOLDEN"] === "1") writeFileSync(page, wanted);
    else assert.equal(text, wanted);
  });

  it("stays the same for each triple", () => checkGolden("filter-order", "triples", inEachPlace(triplesOf)));
});
