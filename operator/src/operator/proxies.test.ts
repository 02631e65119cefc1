import assert from "node:assert/strict";
import type { Proxy } from "../core/ir/index.ts";
import { createGraph, silentLogger } from "../core/lib/index.ts";
import type { DesiredProxyObjects } from "../cluster/writer/index.ts";
import { createProxies } from "./proxies.ts";

describe("createProxies()", () => {
  it("keeps the objects of a Gateway with invalid parameters, and releases a deleted Gateway", () => {
    const graph = createGraph();
    const proxies = graph.source<Proxy>("proxies");
    const waiting = graph.source<true>("waiting");
    const wants: (DesiredProxyObjects | undefined)[] = [];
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

  it("holds the objects that an invalid patch is for, and still writes the others", async () => {
    const patches = [{ kind: "Deployment", value: { metadata: null } }];
    const proxy = { namespace: "a", name: "gw", uid: "u", className: "gatewright", ports: [], deployment: { patches } };
    const { promise, resolve } = Promise.withResolvers<DesiredProxyObjects & { kind: "objects" }>();
    const want = (_: string, wanted: DesiredProxyObjects) => wanted.kind === "objects" && resolve(wanted);
    createProxies({
      reconciler: { ir: { proxies: new Map([["a/gw", proxy]]) } } as never,
      applier: { want, secretData: () => undefined, service: () => undefined } as never,
      identity: { proxySecretData: () => Promise.resolve({} as never) },
      isLeader: () => true,
      controllerName: "gatewright.dev/gateway-controller",
      crdHasRoutability: () => Promise.resolve(true),
      ads: { name: "a.test", port: 1 },
      logger: silentLogger,
    }).update(["a/gw"]);
    const { objects, heldKinds } = await promise;
    const held = objects
      .filter(({ kind }) => heldKinds?.has(kind))
      .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    assert.deepEqual(held, ["ConfigMap gw-gatewright", "Deployment gw-gatewright"]);
    assert.match(heldKinds?.get("Deployment") ?? "", /patches\[0\].value: must not remove metadata/);
  });
});
