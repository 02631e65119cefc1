import assert from "node:assert/strict";
import { loadText } from "./load-files.ts";
import { parseText } from "./parse.ts";

const long = "x".repeat(100_000);
const times = (count: number, line: (at: number) => string) =>
  Array.from({ length: count }, (_, at) => line(at)).join("\n");

/** Each has `count` copies of a long text. */
const shapes: Readonly<Record<string, (count: number) => string>> = {
  values: (count) => `a: &a ${long}\n${times(count, (at) => `k${at}: *a`)}`,
  "aliases as keys": (count) => `a: &a ${long}\n${times(count, (at) => `k${at}: {*a : 1}`)}`,
  "long keys": (count) => `a: &a\n  ? ${long}\n  : 1\n${times(count, (at) => `k${at}: *a`)}`,
  "merge keys": (count) => `a: &a {b: ${long}}\n${times(count, (at) => `k${at}: {<<: *a}`)}`,
  "aliases of aliases": (count) =>
    `a: &a ${long}\nb: &b [*a, *a, *a, *a, *a]\n${times(count / 5 - 1, (at) => `k${at}: *b`)}`,
  "binary values": (count) => `a: &a !!binary ${long}\n${times(count, (at) => `k${at}: *a`)}`,
};

describe("the length of YAML aliases", () => {
  for (const [name, shape] of Object.entries(shapes))
    it(`counts for the limit of an object, with ${name}`, () => {
      assert.equal(parseText(shape(40)).kind, "value");
      const parsed = parseText(shape(45));
      assert.equal(parsed.kind === "problem" && parsed.message, "its aliases expand to more than 4 MiB");
    });

  it("counts for the whole file, whose objects without aliases are still read", () => {
    const configMap = (name: string, data: string) =>
      `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata:\n${data.replaceAll(/^/gm, "  ")}\n---`;
    const aliases = `a: &a ${long}\n${times(9, (at) => `k${at}: *a`)}`;
    const load = (count: number) =>
      loadText(
        "all.yaml",
        Buffer.from(`${times(count, (at) => configMap(`c${at}`, aliases))}\n${configMap("plain", "a: b & c * d")}`),
      );
    assert.deepEqual([load(18).changes.length, load(18).problems], [19, []]);
    const { changes, problems } = load(19);
    assert.deepEqual(
      changes.map(({ key }) => key),
      ["default/plain"],
    );
    assert.equal(problems.length, 19);
    for (const { message } of problems) assert.match(message, /^the aliases of the file expand to more than 16 MiB/);
  });
});
