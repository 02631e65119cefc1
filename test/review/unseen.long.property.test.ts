// What was not seen never counts as passed: hiding a part of the input cannot turn a failing verdict into a passing one.
import assert from "node:assert/strict";
import fc from "fast-check";
import { parseAllDocuments } from "yaml";
import { computeExposure, diff, ReviewError } from "../../operator/src/inspect/review/index.ts";
import { manifest } from "../explain/support/tables.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { failsPipeline, release } from "./support/gitops.ts";
import { arbitraryPair, commonObjects, objectsOf } from "./support/pairs.ts";
import { versionsOf } from "./support/versions.ts";

type Manifest = { readonly kind: string; readonly metadata: { readonly name: string }; readonly spec?: object };
type Sides = readonly (readonly Manifest[])[];

function manifestsOf(version: Parameters<typeof objectsOf>[0]): readonly Manifest[] {
  const { listeners, routes } = objectsOf(version, "p1.io", 80);
  const own = manifest("Gateway", "team-a/gw", { gatewayClassName: "gatewright", listeners }) + routes.join("");
  return [...parseAllDocuments(commonObjects + own)]
    .flatMap((each): Manifest[] => each.toJS() ?? [])
    .filter(({ kind, metadata: { name } }) => kind !== "HTTPFilter" || name === "of-service" || own.includes(name));
}

const textOf = (objects: readonly Manifest[]): string => objects.map((each) => JSON.stringify(each)).join("\n---\n");
const idOf = ({ kind, metadata }: Manifest): string => `${kind} ${metadata.name}`;
const pick = (all: readonly string[], dice: readonly number[]) => dice.map((die) => all[die % all.length] ?? "");

/** The release's values differ exactly if its objects do. */
function behindRelease(sides: Sides, dice: readonly number[]): readonly string[] {
  const hidden = pick(sides.flat().map(idOf), dice);
  return sides.map((objects) => {
    const { inside = [], outside = [] } = Object.groupBy(objects, (each) =>
      hidden.includes(idOf(each)) ? "inside" : "outside",
    );
    return textOf(outside) + release({ content: btoa(textOf(inside)) });
  });
}

/** Hides each chosen value in the spec of one object, on both sides. Of a host, it hides the domain. */
function behindPlaceholders(sides: Sides, dice: readonly number[]): readonly string[] {
  const values = /p1\.io|(?<="(?:name|value|cidr|pathPrefix|method|request)":")[^"]+/g;
  const places = sides
    .flat()
    .flatMap((each) => (JSON.stringify(each.spec ?? {}).match(values) ?? []).map((value) => idOf(each) + value));
  const hidden = pick(places, dice);
  const hide = (each: Manifest) =>
    JSON.stringify(each.spec).replaceAll(values, (value) => {
      const index = hidden.indexOf(idOf(each) + value);
      return index === -1 ? value : `\${V${index}}`;
    });
  return sides.map((objects) =>
    textOf(objects.map((each) => (each.spec ? { ...each, spec: JSON.parse(hide(each)) } : each))),
  );
}

/** The verdicts that pass. */
function passing([before = "", after = ""]: readonly string[]): readonly string[] {
  try {
    const versions = versionsOf(before, after);
    const found = diff(versions, 1);
    const { notAllowed = [], gaps } = computeExposure(versions[1], 1, []);
    return [
      ...(failsPipeline(found) ? [] : ["no guard is lost"]),
      ...(Object.keys(found.counts).length > 0 ? [] : ["nothing changes"]),
      ...(notAllowed.length + gaps.length > 0 ? [] : ["nothing is open"]),
    ];
  } catch (error) {
    if (error instanceof ReviewError && !error.message.startsWith("a bug")) return [];
    throw error;
  }
}

describe("a failing verdict", function () {
  this.timeout(3_600_000);

  for (const [title, hide] of Object.entries({
    "objects are behind a release": behindRelease,
    "values are behind placeholders": behindPlaceholders,
  }))
    it(`does not pass when ${title}`, () => {
      let passes = 0;
      const property = fc.property(arbitraryPair, fc.array(fc.nat(), { minLength: 1, maxLength: 2 }), (pair, dice) => {
        const sides = pair.map(manifestsOf);
        const hidden = hide(sides, dice);
        const claimed = passing(hidden);
        if (claimed.length === 0) return;
        passes++;
        const right = passing(sides.map(textOf));
        assert.deepEqual(
          claimed.filter((each) => !right.includes(each)),
          [],
          hidden.join("\n\nbecomes\n\n"),
        );
      });
      fc.assert(property, { ...fuzzSettings(30), endOnFailure: true });
      assert.ok(passes > 0, "no verdict passed, so none was compared");
    });
});
