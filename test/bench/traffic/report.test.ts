import assert from "node:assert/strict";
import type { Cell } from "../cluster/cell.ts";
import type { Figures } from "../cluster/workload.ts";
import { trafficParts } from "./report.ts";
import { churnTitles, protectedName } from "./scenarios.ts";

const cell = (side: Cell["side"], scenarios: Readonly<Record<string, Figures>>): Cell => ({
  side,
  version: "1",
  round: 1,
  routes: 10_000,
  date: "",
  seconds: 1,
  loadAtBegin: 0,
  foreignShare: 0,
  left: {},
  outcomes: Object.entries(scenarios).map(([workload, figures]) => ({ workload, figures })),
});

const targets = (...cells: readonly Cell[]) => trafficParts(cells)["targets"] ?? "";

const each = (names: readonly string[], figures: Figures) => Object.fromEntries(names.map((name) => [name, figures]));

describe("the report of the traffic benchmark", () => {
  it("fails a target for errors if a single round has one", () => {
    const faultless = each(Object.keys(churnTitles), { errors: 0 });
    const rounds = [0, 2, 0].map((errors) => cell("ours", { ...faultless, roll: { errors } }));
    assert.match(targets(...rounds), /with `retry` \| 0 \| 2 \| \*\*no/);
    assert.match(targets(cell("ours", faultless)), /with `retry` \| 0 \| 0 \| yes/);
  });

  it("excuses only the requests that were on a crashed pod", () => {
    assert.match(
      targets(cell("ours", { crash: { errors: 3, interrupted: 3 } })),
      /that it was serving \| 0 \| 0 \| yes/,
    );
    assert.match(
      targets(cell("ours", { crash: { errors: 5, interrupted: 3 } })),
      /that it was serving \| 0 \| 2 \| \*\*no/,
    );
  });

  it("compares tracing with the peer's default configuration", () => {
    const peer = cell("envoy-gateway", { tracing: { cpuRatio: 1.18 }, [protectedName("tracing")]: { cpuRatio: 1.3 } });
    assert.match(
      targets(peer, cell("ours", { tracing: { cpuRatio: 1.18 } })),
      /Envoy Gateway needs \| 1.18 \| 1.18 \| yes/,
    );
    assert.match(
      targets(peer, cell("ours", { tracing: { cpuRatio: 1.19 } })),
      /Envoy Gateway needs \| 1.18 \| 1.19 \| \*\*no/,
    );
  });

  it("compares 10,000 routes with the peer that has the same protections", () => {
    const figures = { manyRoutes: { cpuRatio: 1.09 }, [protectedName("manyRoutes")]: { cpuRatio: 1.15 } };
    const own = cell("ours", { manyRoutes: { cpuRatio: 1.12 } });
    assert.match(targets(own, cell("envoy-gateway", figures)), /same protections \| 1.15 \| 1.12 \| yes/);
  });

  it("meets no target that was not measured, or only in part", () => {
    const peer = cell("envoy-gateway", { [protectedName("grpc")]: { cpuRatio: 2 } });
    assert.doesNotMatch(targets(cell("ours", { roll: { errors: 0 }, tls: { cpuRatio: 1 } }), peer), /yes/);
  });

  it("compares many users with one, and names the kind of request in which the peer leads most", () => {
    const own = cell("ours", { oidc: { cpuRatio: 2 }, oidcUsers: { cpuRatio: 2.2 }, tls: { cpuRatio: 1.2 } });
    const text = targets(own, cell("envoy-gateway", each(["oidc", "tls"].map(protectedName), { cpuRatio: 1.9 })));
    assert.match(text, /with one \| 1.05 \| 1.10 \| \*\*no/);
    assert.match(text, /the highest is `oidc`, one user \| 1.00 \| 1.05 \| \*\*no/);
  });

  it("marks where the peer is better", () => {
    const { cpu = "" } = trafficParts([
      cell("ours", { tls: { cpuRatio: 1.1 } }),
      cell("envoy-gateway", { tls: { cpuRatio: 1.05 }, [protectedName("tls")]: { cpuRatio: 1.15 } }),
    ]);
    assert.match(cpu, /TLS \| 1.10 \| \*\*1.05\*\* \| 1.15 \|/);
  });
});
