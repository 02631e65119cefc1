import assert from "node:assert/strict";
import type { Proxy } from "../../core/ir/index.ts";
import { createGraph, silentLogger } from "../../core/lib/index.ts";
import type { Wanted } from "../../cluster/writer/index.ts";
import { createProxies } from "./proxies.ts";

describe("createProxies()", () => {
  it("keeps the objects of a Gateway with invalid parameters, and releases a deleted Gateway", () => {
    const graph = createGraph();
    const proxies = graph.source<Proxy>("proxies");
    const waiting = graph.source<true>("waiting");
    const wants: (Wanted | undefined)[] = [];
    const { update } = createProxies({
      reconciler: { ir: { proxies }, waiting } as never,
      applier: {
        want: (_, wanted) => wants.push(wanted),
        compareAll: () => undefined,
        secretData: () => undefined,
        service: () => undefined,
        synced: Promise.resolve(),
      },
      identity: { proxySecretData: () => Promise.reject(new Error("not asked")) },
      isLeader: () => true,
      controllerName: "gatewright.dev/gateway-controller",
      crdHasRoutability: () => Promise.resolve(true),
      ads: { name: "a.test", port: 1 },
      logger: silentLogger,
    });
    waiting.set("infra/gw", true);
    update(["infra/gw"]);
    waiting.set("infra/gw", undefined);
    update(["infra/gw"]);
    assert.deepEqual(wants, [{ kind: "keep" }, undefined]);
  });
});
