// The catalogue of reasons against Envoy's API and the manual. test/e2e/telemetry/reasons.test.ts provokes each reason.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { getOption } from "@bufbuild/protobuf";
import { ResponseFlagFilterSchema } from "@gatewright/crd-types/proto/envoy/config/accesslog/v3/accesslog_pb";
import { rules } from "@gatewright/crd-types/proto/validate/validate_pb";
import { otherFlags, reasons } from "../../operator/src/inspect/explain/reasons/index.ts";
import type { Reason } from "../../operator/src/inspect/explain/reasons/reason.ts";

const all = Object.values<Reason>(reasons);

function flagsOfEnvoy(): readonly string[] {
  const { type } = getOption(ResponseFlagFilterSchema.field.flags, rules);
  const item = type.case === "repeated" ? type.value.items?.type : undefined;
  return item?.case === "string" ? item.value.in : [];
}

function rowOf({ symptom, cuts, flags = [], details, text, field = "", cure, page }: Reason): readonly string[] {
  const signs = [...flags, ...details].map((sign) => `\`${sign.replaceAll(/^[{_]|[_.]$/g, "")}\``);
  const reason = page === undefined ? text : `[${text}](../reference/${page})`;
  return [symptom + (cuts ? ", or a cut response" : ""), signs.join(", "), reason, field, cure];
}

const table = (head: readonly string[], rows: readonly (readonly string[])[]) =>
  [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |\n`).join("");

describe("the catalogue of reasons", () => {
  it("has each response flag of Envoy's API once", () => {
    const known = [...all.flatMap(({ flags = [] }) => flags), ...Object.keys(otherFlags)];
    assert.deepEqual(known.toSorted(), flagsOfEnvoy().toSorted());
  });

  it("is what the page for troubleshooting lists; npm run golden rewrites that", () => {
    const page = new URL("../../docs/guides/troubleshooting.md", import.meta.url);
    const text = readFileSync(page, "utf8");
    const rows = all
      .toSorted((left, right) => left.symptom.slice(0, 3).localeCompare(right.symptom.slice(0, 3), "en"))
      .map(rowOf);
    // Only a failure gets its cure. For a refusal, the reason and its field say enough.
    const failures = rows.filter(([symptom = ""]) => symptom.startsWith("5"));
    const others = rows.filter((row) => !failures.includes(row)).map((row) => row.slice(0, -1));
    const head = ["The client gets", "In the log", "Reason", "Field"];
    const wanted = text
      .replace(/^\| The client gets .* Cure \|\n(\|.*\n)*/m, () => table([...head, "Cure"], failures))
      .replace(/^\| The client gets .* Field \|\n(\|.*\n)*/m, () => table(head, others));
    for (const flag of flagsOfEnvoy()) assert.ok(wanted.includes(`\`${flag}\``), flag);
    if (process.env["UPDATE_GOLDEN"] === "1") writeFileSync(page, wanted);
    else assert.equal(text, wanted);
  });
});
