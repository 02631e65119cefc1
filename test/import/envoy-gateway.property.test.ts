import assert from "node:assert/strict";
import fc from "fast-check";
import { wholePathRewrite } from "../../operator/src/migrate/import/envoy-gateway/path-rewrite.ts";
import { ImportError } from "../../operator/src/migrate/import/index.ts";
import { fieldOf, isFields } from "../../operator/src/core/lib/index.ts";
import { fuzz } from "../support/fuzz.ts";
import { goldenCases } from "../support/golden.ts";
import { importDocuments } from "./support/envoy-gateway.ts";

type Path = readonly string[];

const pathsIn = (value: unknown, path: Path = []): readonly Path[] =>
  typeof value === "object" && value !== null
    ? [path, ...Object.entries(value).flatMap(([name, inner]) => pathsIn(inner, [...path, name]))]
    : [path];

function changed(value: unknown, [name, ...rest]: Path, change: (old: unknown) => unknown): unknown {
  if (name === undefined) return change(value);
  if (Array.isArray(value)) return value.with(Number(name), changed(value[Number(name)], rest, change));
  return Object.assign({}, value, { [name]: changed(fieldOf(value, name), rest, change) });
}

const valueAt = (value: unknown, path: Path): unknown => path.reduce((inner, name) => Object(inner)[name], value);

describe("import of arbitrary objects of Envoy Gateway", function () {
  this.timeout(600_000);
  const cases = goldenCases("envoy-gateway");
  const places = cases.flatMap(({ documents }) =>
    documents.flatMap((document, index) =>
      index === 0 ? [] : pathsIn(document).map((path) => ({ documents, index, path })),
    ),
  );

  it("converts a damaged object, or says why it cannot", () =>
    fuzz(
      fc.tuple(fc.constantFrom(...places), fc.jsonValue({ maxDepth: 2 })),
      ([{ documents, index, path }, value]) => {
        try {
          const { files } = importDocuments(
            documents.with(
              index,
              changed(documents[index], path, () => value),
            ),
          );
          for (const name of files.keys()) assert.match(name, /^([a-z0-9-]+\/)?\w[\w.-]*$/);
        } catch (error) {
          if (!(error instanceof ImportError)) throw error;
        }
      },
      30,
    ));

  it("closes the targets of a guard that has an unknown field", () => {
    const inGuards = places.filter(({ documents, index, path }) => {
      const document = documents[index];
      const name = String(fieldOf(fieldOf(document, "metadata"), "name"));
      const isApplied = fieldOf(document, "kind") === "SecurityPolicy" && !/^(a-later-one|opened)$/.test(name);
      return (
        isApplied && path[0] === "spec" && !/cors|matchLabels/.test(path.join()) && isFields(valueAt(document, path))
      );
    });
    fuzz(
      fc.tuple(fc.constantFrom(...inGuards), fc.constantFrom(true, false, "", "x", [], {})),
      ([{ documents, index, path }, value]) => {
        const policy = changed(documents[index], path, (old) => Object.assign({}, old, { ofALaterRelease: value }));
        const name = `${String(fieldOf(fieldOf(policy, "metadata"), "name"))}--closed`;
        const { manifests } = importDocuments(documents.with(index, policy));
        assert(
          manifests.some((each) => fieldOf(fieldOf(each, "metadata"), "name") === name),
          path.join("."),
        );
      },
      25,
    );
  });

  it("rewrites a path as the replacement of its first match does", () => {
    const rewrites = [
      ["^/service/([^/]+)(/.*)$", String.raw`\2/instance/\1`],
      ["^/a", "/b"],
      ["/a/", "/b/"],
      ["a(b|c)", String.raw`x\1`],
      ["^/a/(.*)", String.raw`/\1`],
      ["/(a|b)$", String.raw`/\1\1`],
    ] as const;
    const paths = fc.array(fc.constantFrom("/", "a", "b", "c", "/service/")).map((parts) => `/${parts.join("")}`);
    fuzz(fc.tuple(fc.constantFrom(...rewrites), paths), ([[pattern, substitution], path]) => {
      const rewrite = wholePathRewrite(pattern, substitution) ?? assert.fail(pattern);
      const got = new RegExp(rewrite.pattern).exec(path);
      assert.match(rewrite.replacement, /^\//);
      assert.equal(
        got === null ? path : rewrite.replacement.replaceAll(/\$(\d)/g, (_, group) => got[Number(group)] ?? ""),
        path.replace(new RegExp(pattern), substitution.replaceAll("\\", "$")),
      );
    });
  });
});
