// The generated parts of docs/performance/instructions.md.
import type { Cell } from "../cluster/cell.ts";
import { spreadOf } from "../cluster/report-figures.ts";
import { instructions, labels } from "../cluster/report-rows.ts";
import { table } from "../cluster/report-tables.ts";
import type { SideName } from "../cluster/sides/side.ts";
import { protectedName, steadyTitles } from "../traffic/scenarios.ts";

const peer = "envoy-gateway";
const titles = { bare: "a bare listener in the same Envoy", ...steadyTitles, http1: "no feature" };

export function instructionParts(cells: readonly Cell[]): Readonly<Record<string, string>> {
  const countOf = (side: SideName, name: string) => {
    const outcomes = cells.flatMap((cell) => (cell.side === side ? cell.outcomes : []));
    const counts = outcomes.flatMap(({ workload, figures }) => (workload === name && figures["instructions"]) || []);
    return spreadOf(counts)?.median;
  };
  const text = (count: number | undefined) => (count ? instructions(count) : "");
  const lines = Object.entries(titles).flatMap(([name, title]) => {
    const counts = [countOf("ours", name), countOf(peer, name), countOf(peer, protectedName(name))].map(text);
    return counts.join("") === "" ? [] : [[title, ...counts]];
  });
  const target = (title: string, limit: number, part: number | undefined, whole: number | undefined) => {
    if (part === undefined || whole === undefined) return [title, "", "not measured", ""];
    const measured = (part / whole).toFixed(2);
    return [title, limit.toFixed(2), measured, Number(measured) <= limit ? "yes" : "**no**"];
  };
  const targets = [
    target("no feature ÷ Envoy Gateway with its defaults", 1.01, countOf("ours", "onlyErrors"), countOf(peer, "http1")),
    target(
      "metrics by route ÷ no feature with the defaults",
      1,
      countOf("ours", "routeMetricsOnlyErrors"),
      countOf("ours", "http1"),
    ),
  ];
  return {
    figures: table(["", labels.ours, labels[peer], "… with the same protections"], lines),
    targets: table(["with `backendResponseMetrics: false`", "at most", "measured", "met"], targets),
  };
}
