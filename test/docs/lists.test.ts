// Tests that the docs list the metrics, alerts, conditions, reasons and events of the sources: all of them, and no others.
import assert from "node:assert/strict";
import * as config from "@gatewright/crd-types/config/v1";
import * as experimental from "@gatewright/crd-types/gateway-x/v1alpha1";
import * as gateway from "@gatewright/crd-types/gateway/v1";
import * as inference from "@gatewright/crd-types/inference/v1";
import { ownConditionTypes } from "../../operator/src/cluster/writer/own-conditions.ts";
import { failureReasons } from "../../operator/src/modules/types.ts";
import { filesOf, read } from "./repository.ts";

const apiConstants = new Map(
  Object.entries<unknown>({ ...config, ...experimental, ...gateway, ...inference }).filter(
    (entry): entry is [string, string] => typeof entry[1] === "string",
  ),
);

/** The text of the product's sources in a folder. */
const sourcesIn = (folder: string): string =>
  filesOf(`${folder}/*.ts`)
    .filter((file) => !/\.test\.ts$|\/testing\//.test(file))
    .map(read)
    .join("\n");

/** The first group of each match. */
const found = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name = ""]) => name);

/** The names in the first column of the tables that have this heading. */
function listed(page: string, heading: string): string[] {
  const tables = found(
    read(`docs/reference/${page}`),
    new RegExp(String.raw`^\| ${heading} \|.*\n((?:\|.*\n)+)`, "gm"),
  );
  return tables
    .flatMap((table) => found(table, /^\|(.*?)\|/gm))
    .flatMap((cell) => found(cell, /`((?:[\w.]+\/)?\w+)`/g));
}

function assertLists(page: string, heading: string, names: Iterable<string>): void {
  const [inSources, inDocs] = [new Set(names), new Set(listed(page, heading))];
  const missing = [...inSources].filter((name) => !inDocs.has(name));
  const outdated = [...inDocs].filter((name) => !inSources.has(name));
  assert.deepEqual({ page, missing, outdated }, { page, missing: [], outdated: [] });
}

/** Reasons are strings without a common type, so this finds them by the ways in which translation writes them. */
function reasonsIn(sources: string): string[] {
  const assigned = found(sources, /\b(?:reason|\w+Reason)(?::| =) (.*)/g).map((value) =>
    value.replace(/\b(?:field|subject|message|missingObject)\b.*/, "").replaceAll(/[!=]== "\w+"/g, ""),
  );
  const takeReasonFirst = found(sources, /\b(\w+)(?: = )?\(\s*reason: /g).join("|");
  return [
    ...found(assigned.join("\n"), /"([A-Z]\w+)"/g),
    ...found(sources, new RegExp(String.raw`\b(?:${takeReasonFirst})\(\s*"([A-Z]\w+)"`, "g")),
    ...found(sources, /\b(?:trueCondition|summaryCondition)\(\s*[\w"]+,\s*"(\w+)"/g),
    ...found(sources, /\b([A-Z]\w*Reason[A-Z]\w+)/g).map((name) => apiConstants.get(name) ?? name),
    ...[...sources.matchAll(/^(?:export )?const (\w+) = "([A-Z]\w+)";/gm)].flatMap(([, name = "", value = ""]) =>
      new RegExp(String.raw`(?:reason(?::| ===) (?:.* : )?|notProgrammed\(|summaryCondition\("\w+", )${name}\b`).test(
        sources,
      )
        ? value
        : [],
    ),
  ];
}

describe("the lists of the reference", () => {
  it("have the metrics of the operator, the agent and the mesh", () => {
    assertLists("metrics.md", "metric", found(sourcesIn("operator/src"), /"(gatewright_\w+|nodejs_\w+_total)"/g));
  });

  it("have the alerts", () => {
    assertLists("telemetry.md", "alert", found(sourcesIn("charts/src"), /name: "(Gatewright[A-Z]\w+)"/g));
  });

  it("have the conditions", () => {
    // We set none of these, and only remove them from statuses.
    const unused = ["Detached", "HTTPFilterAffected", "Ready", "Scheduled"];
    assertLists(
      "statuses.md",
      "condition",
      [...ownConditionTypes].filter((type) => !unused.includes(type)),
    );
  });

  it("have the reasons of conditions", () => {
    // Only warnings have `NoEffect`, so it is listed among the events.
    const reasons = reasonsIn(sourcesIn("operator/src/gatewayapi")).filter((reason) => reason !== "NoEffect");
    assertLists("statuses.md", "reason", [...reasons, ...failureReasons]);
  });

  it("have the events that repeat no condition", () => {
    const sources = sourcesIn("operator/src/operator");
    const ofWarnings = found(sourcesIn("operator/src/gatewayapi"), /reason: (?:.* \? )?"([a-z][a-z\d-]+)"/g).map(
      (rule) => rule.replaceAll(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase()),
    );
    assertLists("statuses.md", "event", [
      ...found(sources, /action: "\w+",\s+reason: "(\w+)"/g),
      ...found(sources, /"(?:Warning|Normal)", "(\w+)"/g),
      ...found(sourcesIn("operator/src/cluster/writer/kubernetes/events"), /\.\.\.step, reason: "(\w+)"/g),
      ...ofWarnings,
    ]);
  });
});
