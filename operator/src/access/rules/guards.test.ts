import assert from "node:assert/strict";
import { configurationOf, type Route } from "../../core/ir/index.ts";
import { createRouteGuardFinder, hasAllGuards } from "./guards.ts";

const origin = { kind: "HTTPRoute", namespace: "a", name: "app" };

const configuring = (config?: string): Route => ({
  name: "a/app/0/0",
  origin,
  match: { path: { kind: "prefix", value: "/" }, headers: [], queryParams: [] },
  action: { kind: "forward", backends: [{ cluster: "a/app|80", weight: 1 }], mirrors: [] },
  ...(config && { overrides: [{ origin, extension: "firewall", config, builds: [] }] }),
});

describe("a route's own configuration of a module", () => {
  it("counts as a guard that only an equal configuration satisfies", () => {
    const routes = ["strict", "strict", "lax", undefined].map(configuring);
    const guardsOf = createRouteGuardFinder({ proxy: configurationOf("a/gw"), routeTable: "table", host: "*", routes });
    assert.deepEqual(
      routes.map((route) => hasAllGuards(guardsOf(route), guardsOf(configuring("strict")))),
      [true, true, false, false],
    );
  });
});
