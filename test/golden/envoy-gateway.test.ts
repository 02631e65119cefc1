// Objects of Envoy Gateway in (`envoy-gateway/*.in.yaml`), and what `import` makes of them; and its lists of fields.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import {
  type CatalogRow,
  fieldCatalogsByKind,
  fieldsOfRow,
  generalDifferences,
} from "../../operator/src/migrate/import/envoy-gateway/catalog/index.ts";
import { fieldOf } from "../../operator/src/core/lib/index.ts";
import { check } from "../../operator/src/inspect/check/index.ts";
import { importDocuments, settings } from "../import/support/envoy-gateway.ts";
import { checkGolden, checkOrphans, checkPage, goldenCases } from "../support/golden.ts";
import { bareManifest } from "../support/manifest.ts";

const folder = "envoy-gateway";

const maxLineLength = 160;
const verdictLabels = ["Refused", "Left out", "Differs, asks", "Differs", "Same", "No effect"];

/** A Markdown list for each verdict, in which the fields with the same message share an item. */
function listsByVerdict(rulings: readonly CatalogRow[]): string {
  const byVerdict = Map.groupBy(rulings, ({ verdict, isRisky }) => `${verdict}${isRisky ? ", asks" : ""}`);
  const lists = verdictLabels.flatMap((label) => {
    const byMessage = Map.groupBy(byVerdict.get(label.toLowerCase()) ?? [], ({ message }) => message);
    const items = [...byMessage].map(([message, rows]) => listItem(`${rows.flatMap(namesOf).join(", ")}: ${message}`));
    return items.length === 0 ? [] : `**${label}**\n\n${items.join("")}`;
  });
  assert.equal(lists.length, byVerdict.size, "a verdict has no label");
  return lists.join("\n");
}

/** The fields of a row as code. A pattern that is too long for a line is written out. */
const namesOf = (ruling: CatalogRow): readonly string[] =>
  ruling.fields
    .split(" ")
    .flatMap((fields) => (`- \`${fields}\`:`.length > maxLineLength ? fieldsOfRow({ ...ruling, fields }) : fields))
    .map((name) => `\`${name}\``);

function listItem(text: string): string {
  const lines = text.match(new RegExp(String.raw`\S.{0,${maxLineLength - 3}}(?= |$)`, "g")) ?? [];
  assert.equal(lines.join(" "), text);
  return `- ${lines.join("\n  ")}\n`;
}

/** Checks what follows the mark on a page. */
function checkRest(file: string, rest: string): void {
  const page = new URL(`../../${file}`, import.meta.url);
  const mark = "<!-- npm run golden writes the rest of this page. -->\n";
  checkPage(page, `${readFileSync(page, "utf8").split(mark)[0]}${mark}\n${rest}`);
}

describe("import from Envoy Gateway", function () {
  this.timeout(60_000);
  for (const { name, documents } of goldenCases(folder)) {
    it(`converts ${name}`, () => {
      const { manifests, notes, files } = importDocuments(documents);
      const lines = notes.flatMap(({ source, topic, verdict, message }) =>
        source === undefined || topic.startsWith("targetRefs[]")
          ? []
          : `${source.kind} ${source.name} ${topic}: ${verdict}, ${message}`,
      );
      // Most cases have the same access log.
      const shown = JSON.parse(
        JSON.stringify(manifests, (key, value) => (key === "json" ? Object.keys(value).length : value)),
      );
      checkGolden(folder, name, { manifests: shown, script: files.get("attach-routes.sh"), notes: lines });
      assert.doesNotMatch([...files.values(), ...lines].join(), /never-in-the-output/);
    });

    it(`writes objects for ${name} in which check finds no error`, () => {
      const { manifests, files } = importDocuments(documents);
      const attached = [...(files.get("attach-routes.sh") ?? "").matchAll(/ (\S+) --type merge -p '(.*)'/g)];
      const patched = documents.slice(1).map((each) => {
        const patch = attached.find(([, route]) => route === fieldOf(fieldOf(each, "metadata"), "name"))?.[2];
        const isRoute = String(fieldOf(each, "kind")).endsWith("Route") && patch !== undefined;
        return isRoute
          ? Object.assign({}, each, { spec: Object.assign({}, fieldOf(each, "spec"), JSON.parse(patch).spec) })
          : each;
      });
      const oldClass = bareManifest("GatewayClass", "eg", {
        controllerName: "gateway.envoyproxy.io/gatewayclass-controller",
      });
      const values = [...manifests, ...patched.filter((each) => fieldOf(each, "kind") !== "GatewayClass"), oldClass];
      const options = {
        ...settings,
        channel: "experimental",
        isComplete: false,
        gatewayClass: "gatewright",
        nowMs: 0,
      } as const;
      const errors = check([{ name, values }], options).findings.filter(({ severity }) => severity === "error");
      // The user has decided to serve one route without its guard.
      assert.deepEqual(
        errors.map((each) => `${each.name}: ${each.message}`).filter((each) => !each.startsWith("opened: ")),
        [],
      );
    });
  }
  it("has no output without an input", () => checkOrphans(folder));

  it("has every field that is not converted exactly, and every general difference, on its pages", () => {
    const topicsOf = (ruling: CatalogRow) => fieldsOfRow(ruling).map((field) => field.split("=")[0]);
    const isExact = ({ verdict }: CatalogRow) => verdict === "same" || verdict === "no effect";
    // A row for some values of a field stays, if the row for its other values does.
    const needsRow = (ruling: CatalogRow, _: number, all: readonly CatalogRow[]) =>
      all.some((other) => !isExact(other) && topicsOf(other).some((topic) => topicsOf(ruling).includes(topic)));
    const ofKinds = [...fieldCatalogsByKind].map(([kind, { rulings }]) => [kind, rulings.filter(needsRow)] as const);
    const isShared = (ruling: CatalogRow) => ofKinds.filter(([, rulings]) => rulings.includes(ruling)).length > 1;
    const groups = [
      ["Several kinds", [...new Set(ofKinds.flatMap(([, rulings]) => rulings.filter(isShared)))]] as const,
      ...ofKinds.map(([kind, rulings]) => [kind, rulings.filter((ruling) => !isShared(ruling))] as const),
    ];
    const sections = groups.map(([kind, rulings]) => `## ${kind}\n\n${listsByVerdict(rulings)}`);
    checkRest("operator/src/migrate/import/envoy-gateway/catalog/README.md", sections.join("\n"));

    const refused = groups.flatMap(([kind, rulings]) => {
      const names = rulings.filter(({ verdict }) => verdict === "refused").flatMap(namesOf);
      return names.length === 0 ? [] : listItem(`**${kind}**: ${names.join(", ")}`);
    });
    const general = Object.values(generalDifferences).map(
      (text) => `- ${text.replace(/^[a-z]/, (first) => first.toUpperCase()).replaceAll("*", String.raw`\*`)}.\n`,
    );
    checkRest(
      "docs/reference/commands/import-envoy-gateway.md",
      `${refused.join("")}\n## Differences for all Gateways\n\n${general.join("")}`,
    );
  });
});
