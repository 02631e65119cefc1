import assert from "node:assert/strict";
import fc from "fast-check";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import { parseSnippet } from "../../operator/src/migrate/import/nginx/snippet.ts";
import { parseNginxLogLine } from "../../operator/src/migrate/import/prove/access-log.ts";
import { predictNginx } from "../../operator/src/migrate/import/prove/model.ts";
import { deriveProbes } from "../../operator/src/migrate/import/prove/probes.ts";
import { differingAspects, formatProbe } from "../../operator/src/migrate/import/prove/proof.ts";
import { sampleMatches } from "../../operator/src/migrate/import/prove/samples.ts";
import { loadText } from "../../operator/src/cluster/source/index.ts";
import { fuzz, fuzzSettings, patternTokens, repeated, textOf } from "../support/fuzz.ts";
import { examples } from "./support/examples.ts";
import { objectsOf, type TestIngress, withSnippets } from "./support/ingresses.ts";
import { startNginx } from "./support/nginx.ts";
import { createWorkspace, parseObjects, usualOptions } from "./support/workspace.ts";

describe("import of arbitrary input", function () {
  this.timeout(600_000);
  const orLong = (text: fc.Arbitrary<string>) => fc.oneof(text, repeated(text, 20_000));

  it("parses snippets", () =>
    fuzz(
      orLong(
        textOf(
          "if ",
          "(",
          ")",
          "{",
          "}",
          ";",
          '"',
          "'",
          "\\",
          "#",
          "\n",
          "$uri ",
          "~ ",
          "return 403",
          "location ",
          "a_by_lua_block ",
        ),
      ),
      (text) => void parseSnippet("snippet", text),
    ));
  it("parses log lines", () =>
    fuzz(
      orLong(textOf('] "GET /', " HTTP/1.1", '" ', "200 ", '"-" ', "[", "] ", "?")),
      (text) => void parseNginxLogLine(text),
    ));
  it("finds samples for patterns", () => fuzz(orLong(textOf(...patternTokens)), (text) => void sampleMatches(text)));

  it("writes only objects that an API server accepts", () => {
    const usual = examples.flatMap(({ ingresses }) =>
      ingresses.flatMap(({ annotations = {} }) => Object.entries(annotations)),
    );
    const odd = fc.tuple(
      fc.constantFrom(...usual.map(([name]) => name)),
      textOf("https://", "$host", "$1", "/", ",", "a.example", "9", "on", "?", "*").map((text) => text.slice(0, 24)),
    );
    const stated = fc.record({
      host: fc.constantFrom("a.example", "*.example"),
      tls: fc.boolean(),
      annotations: fc
        .array(fc.oneof(fc.constantFrom(...usual), odd), { maxLength: 5 })
        .map((entries) => Object.fromEntries(entries)),
      paths: fc.array(
        fc
          .tuple(textOf(...patternTokens, "/", "a"), fc.constantFrom("P", "E", "I"))
          .map(([path, type]) => `/${path.replaceAll(" ", "").slice(0, 6)} ${type} web`),
        { maxLength: 3 },
      ),
    });
    fuzz(
      fc.array(stated, { maxLength: 3 }),
      (all) => {
        const objects = objectsOf({
          ingresses: all.map((each, index) => ({ ...each, name: `i${index}` })),
          config: withSnippets,
        });
        const { files } = importObjects(
          parseObjects(objects.map((object) => JSON.stringify(object)).join("\n")),
          usualOptions,
        );
        assert.deepEqual(loadText("out", Buffer.from([...files.values()].join("---\n"))).problems, []);
      },
      100,
    );
  });

  it("routes any mix of paths as a real nginx does", async () => {
    const path = fc.constantFrom(
      "/",
      "/a",
      "/a/b",
      "/ab",
      "/A",
      "/c/",
      "/a/b/c/",
      "/a.b",
      "/a(/|$)(.*)",
      "/a/(.*)",
      "/(.*)",
      "/[ab]+$",
      "/(a|c)/b",
      "/(?!a/b)(.*)",
    );
    const annotations = fc.constantFrom<Record<string, string>>(
      {},
      {},
      {},
      { "use-regex": "true" },
      { "rewrite-target": "/" },
      { "rewrite-target": "/x/$1" },
      { "whitelist-source-range": "10.0.0.0/8" },
      { "app-root": "/a" },
    );
    const host = fc.array(fc.tuple(path, fc.constantFrom("P", "E", "I"), annotations), { minLength: 2, maxLength: 5 });
    const { numRuns, seed } = fuzzSettings(15);
    const ingresses = fc.sample(host, { numRuns: Math.min(numRuns, 200), seed }).flatMap((rules, index) =>
      rules.map(
        ([text, type, own], at): TestIngress => ({
          host: `h${index}.example`,
          name: `i${index}-${at}`,
          paths: [`${text} ${type} s${at}`],
          annotations: { ...own, "proxy-body-size": "1k" },
        }),
      ),
    );
    const space = createWorkspace();
    const nginx = await startNginx({ ingresses }, "");
    try {
      space.give(objectsOf({ ingresses }));
      const objects = parseObjects(space.read("in.yaml"));
      const testCases = importObjects(objects, usualOptions).sites.flatMap((site) =>
        site.chosen.flatMap((server) =>
          deriveProbes(site, server).map((probe) => ({ host: server.host, probe, ...predictNginx(site, probe) })),
        ),
      );
      const answers = await nginx.send(testCases.map(({ probe }) => probe));
      const wrong = testCases.filter(
        ({ expected }, index) => differingAspects(expected, answers[index] ?? {}).length > 0,
      );
      const { proof } = await space.report("--prove");
      const failed = [
        ...wrong.map(({ host: name, probe }) => ({ host: name, model: formatProbe(probe) })),
        ...(proof?.mismatches ?? []),
      ];
      const firsts = [...Map.groupBy(failed, (each) => each.host)].map(([name, [first]]) =>
        JSON.stringify([
          first,
          ingresses.filter((each) => each.host === name).map((each) => [each.paths, each.annotations]),
        ]),
      );
      assert.deepEqual([proof?.problems, firsts], [[], []]);
    } finally {
      space.remove();
      await nginx.stop();
    }
  });
});
