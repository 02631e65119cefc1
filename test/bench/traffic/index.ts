import { buildPrograms } from "../../lab/build.ts";
import { testPrograms } from "../../support/test-programs.ts";
import type { Comparison } from "../comparison.ts";
import { buildGenerator } from "./generator.ts";
import { trafficLabels, trafficParts, trafficSides } from "./report.ts";
import { mostRoutes } from "./scenarios.ts";
import { measureTurn } from "./turn.ts";

export const traffic: Comparison = {
  name: "traffic",
  summary:
    "Measures requests through a Gateway: throughput, CPU, latency, and errors while things change. `null` is a bare Envoy.",
  sides: trafficSides,
  labels: trafficLabels,
  routes: mostRoutes,
  seconds: (side) => (side === "null" ? 20 : side === "ours" ? 90 : 140),
  prepare: async (isSmoke) => {
    await buildPrograms([testPrograms.rateLimit, testPrograms.collector], { report: console.error });
    const load = { generator: await buildGenerator(console.error), lengthMs: isSmoke ? 400 : 2_000 };
    return (cell, outcomes) => measureTurn(load, cell, outcomes);
  },
  parts: trafficParts,
};
