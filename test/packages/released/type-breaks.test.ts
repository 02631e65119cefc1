// The comparison of releases, on small packages that change in one way each.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { changedTypes, lostFlags, lostNames } from "./breaks.ts";
import { flagsIn } from "./commands.ts";
import { type Exports, readExports } from "./exports.ts";

const cases: Readonly<Record<string, readonly [before: string, after: string, found?: RegExp]>> = {
  "a removed function": ["function f() {}", "function g() {}", /the value f$/],
  "a class that became a type": ["class A {}", "type A = {}", /the value A$/],
  "a removed optional field": ["type A = { a?: 1; b: 1 }", "type A = { b: 1 }", /A\.a is gone$/],
  "a field that became required": ["type A = { a?: 1 }", "type A = { a: 1 }", /A\.a is now required$/],
  "a removed choice": ['type A = "a" | "b" | "c"', 'type A = "a" | "b"', /"c"$/],
  "a new argument": ["function f() {}", "function f(a: 1) {}", /f\(argument 1\) is now required$/],
  "a narrower argument": ["function f(a: string) {}", 'function f(a: "a") {}', /no longer takes string$/],
  "a result that may lack": ["declare const f: () => 1[]", "declare const f: () => 1[] | undefined", /undefined$/],
  "another result": ["const f = async () => [1]", 'const f = async () => ["1"]', /is no longer number$/],
  "a method that became private": ["class A { m() {} }", "class A { private m() {} }", /m is gone$/],
  "a changed case of a union": [
    'type A = { kind: "a"; x: 1 } | { kind: "b"; x: 1 }',
    'type A = { kind: "a" } | { kind: "b"; x: 1 }',
    /A\.x is gone$/,
  ],
  "new optional fields and arguments": ["function f(a: { a: 1 }) {}", "function f(a: { a: 1; b?: 1 }, b = 1) {}"],
  "arguments as a tuple": ["function f(a: 1, b?: 2) {}", "function f(...all: [1, 2?]) {}"],
  "a renamed recursive type": ["type A = { a?: A }", "type B = { a?: B }; export type A = B"],
  "a constant's new value": ['const version = "1"', 'const version = "2"'],
};

describe("the comparison with a release", function () {
  this.timeout(120_000);
  const folder = temporaryFolder("released");
  let before_: Exports;
  let after_: Exports;

  function exportsOf(side: 0 | 1): Exports {
    const checkout = path.join(folder, String(side));
    mkdirSync(path.join(checkout, "p"), { recursive: true });
    const files = {
      "package.json": JSON.stringify({ workspaces: ["p"] }),
      "tsconfig.json": JSON.stringify({ compilerOptions: { strict: true, lib: ["es2020"] } }),
      "p/package.json": JSON.stringify({ name: "p", exports: { "./*": "./*.ts" } }),
      ...Object.fromEntries(Object.entries(cases).map(([name, texts]) => [`p/${name}.ts`, `export ${texts[side]}`])),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(checkout, name), text);
    return readExports(checkout);
  }

  before(() => {
    [before_, after_] = [exportsOf(0), exportsOf(1)];
  });

  for (const [name, [, , expected]] of Object.entries(cases))
    it(`${expected ? "finds" : "allows"} ${name}`, () => {
      const released = { ...before_, paths: { [`p/${name}`]: before_.paths[`p/${name}`] ?? {} } };
      const found = [...lostNames(released, after_), ...changedTypes(released, released, after_)];
      if (expected) assert.match(found[0] ?? "nothing", expected);
      else assert.deepEqual(found, []);
    });

  it("finds a lost command, flag, short form and choice, and a switch that now needs a value", () => {
    const old = flagsIn('  -o, --output <format>  (choices: "text",\n      "json")\n  --strict  x\n  --out DIR  y\n');
    const now = flagsIn('  --output <format>  (choices: "text")\n  --strict <level>  x\n');
    assert.deepEqual(lostFlags({ check: old, doctor: [] }, { check: now }), [
      "check -o VALUE",
      "check --output=json",
      "check --strict",
      "check --out VALUE",
      "doctor",
    ]);
  });
});
