import assert from "node:assert/strict";
import type { ExtensionPlans } from "../gatewayapi/index.ts";
import { createGraph, createLogger } from "../core/lib/index.ts";
import { logDiscardedExtensions } from "./discarded-extensions.ts";

describe("logDiscardedExtensions()", () => {
  it("warns once of an extension that may not run", () => {
    const lines: string[] = [];
    const graph = createGraph({ onError: (table) => assert.fail(table) });
    const plans = graph.source<NonNullable<ReturnType<ExtensionPlans["get"]>>>("plans");
    const log = logDiscardedExtensions(
      plans,
      createLogger({ level: "warn", format: "text", write: (line) => lines.push(line) }),
    );
    plans.set("shop/good", new Map([["class", { kind: "valid", callouts: [] }]]));
    plans.set(
      "shop/bad",
      new Map([["class", { kind: "forbidden", problem: { reason: "NotAllowed", message: "not here" } }]]),
    );
    graph.settle();
    log();
    log();
    assert.equal(lines.length, 1);
    assert.match(lines.join(""), /trafficextension shop\/bad discarded: not here/);
  });
});
