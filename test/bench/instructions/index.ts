import { mustRun } from "../../lab/run-command.ts";
import { labels } from "../cluster/report-rows.ts";
import type { Comparison } from "../comparison.ts";
import { instructionParts } from "./report.ts";
import { countTurn } from "./turn.ts";

export const instructions: Comparison = {
  name: "instructions",
  summary: "Counts the instructions of requests in Envoy, which do not depend on the machine's load. Needs Valgrind.",
  sides: ["ours", "envoy-gateway"],
  labels,
  routes: 1,
  ignoresLoad: true,
  seconds: () => 120,
  prepare: async () => {
    await mustRun(["valgrind", "--version"]);
    return countTurn;
  },
  parts: instructionParts,
};
