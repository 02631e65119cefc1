// After an upgrade of the operator, running Envoys have open connections with the filter chain of the earlier release.
import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { create, fromBinary, type JsonObject } from "@bufbuild/protobuf";
import { anyUnpack } from "@bufbuild/protobuf/wkt";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import {
  HttpConnectionManagerSchema,
  HttpFilterSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { virtualHostName } from "../../../operator/src/core/ir/index.ts";
import { silentLogger } from "../../../operator/src/core/lib/index.ts";
import { createAdsServer } from "../../../operator/src/serve/ads/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import type { Reconciler } from "../../../operator/src/serve/reconcile/index.ts";
import { disabledEntry } from "../../../operator/src/xds/filters/chain.ts";
import { buildHostForChain, earlierSlots } from "../../../operator/src/compat/earlier-layout.ts";
import { emptySlot } from "../../../operator/src/xds/filters/slots.ts";
import { adaptationsForRelease, buildRouteTable } from "../../../operator/src/xds/index.ts";
import { packAny } from "../../../operator/src/core/proto/index.ts";
import { encodeResource } from "../../../operator/src/xds/resource.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { openHttp1 } from "../../support/kept-connections.ts";
import { startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { atPath, guard, httpFilter, rules, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";

const proxy = "team-a/gw";
const host = "app.test";
const authorize = () => ({ kind: "proxy", key: proxy }) as const;

/** The chains of release 0.1.0 ignore the filters of today's routes. */
const builds = [
  {
    title: "with 42 slots passes no request on its open connections",
    nodeCluster: `${proxy}@fixed-chains`,
    discovery: "vhds",
    slots: [earlierSlots.listener, earlierSlots.first, earlierSlots.rule, earlierSlots.last].flat(),
  },
  ...(["vhds", "inline"] as const).map((discovery) => ({
    title: `of the first build passes no request on its open connections, ${discovery}`,
    nodeCluster: proxy,
    discovery,
    slots: [],
  })),
] as const;

/** What an earlier release sent for the same objects. */
function earlierResources({ xds, ir }: Reconciler, port: number, { discovery, slots }: (typeof builds)[number]) {
  const key = `${proxy}|${port}`;
  const name = discovery === "vhds" ? `${key}+vhds` : key;
  const current = (type: "cluster" | "endpoint" | "listener") =>
    [...xds[type].keys()].flatMap((each) => xds[type].get(each) ?? []);
  const listeners = current("listener").map((resource) => {
    const { tcpKeepalive: _, ...listener } = fromBinary(ListenerSchema, resource.body);
    const config = listener.filterChains[0]?.filters[0]?.configType;
    const manager = config?.case === "typedConfig" ? anyUnpack(config.value, HttpConnectionManagerSchema) : undefined;
    assert.ok(config && manager?.routeSpecifier.case === "rds");
    manager.routeSpecifier.value.routeConfigName = name;
    manager.httpFilters.splice(
      0,
      manager.httpFilters.length - 1,
      ...slots.map((slot) => create(HttpFilterSchema, disabledEntry(slot, emptySlot))),
    );
    config.value = packAny(HttpConnectionManagerSchema, manager);
    return { ...resource, ...encodeResource(ListenerSchema, listener) };
  });
  const hosts = [...(ir.virtualHostsOf.get(key) ?? [])].flatMap((each) => ir.virtualHosts.get(each) ?? []);
  const built = hosts.map((each) => ({
    type: "virtualHost" as const,
    name: virtualHostName(name, each.host),
    ...(buildHostForChain(each, name, true).encoded ?? assert.fail()),
  }));
  const table = buildRouteTable({ name, discovery }, discovery === "vhds" ? [] : built, [], {});
  return [
    ...current("cluster"),
    ...current("endpoint"),
    ...listeners,
    { type: "route" as const, name, ...table },
    ...(discovery === "vhds" ? built : []),
  ].map((resource) => ({ type: resource.type, name: resource.name, resource }));
}

describe("an Envoy with the filter chain of an earlier release", function () {
  this.timeout(120_000);

  for (const build of builds) it(build.title, () => upgrade(build));

  async function upgrade(build: (typeof builds)[number]): Promise<void> {
    await using started = new AsyncDisposableStack();
    const temporary = async () => started.adopt(temporaryFolder("earlier"), (path) => rm(path, { recursive: true }));
    const [folder, other, port] = [await temporary(), await temporary(), await freePort()];
    const backend = started.adopt(await startEchoBackend("app"), ({ close }) => close());
    const rule = (path: string, name: string, ...filters: string[]) => ({
      ...atPath(path),
      filters: filters.map(filterRef),
      backendRefs: [{ name, port: 80 }],
    });
    const objects = (...more: object[]) =>
      joinDocuments(
        gatewayClass,
        httpGateway(port),
        service("app", [backend]),
        service("owned", [backend]),
        httpFilter("guard", guard("x-ok")),
        httpFilter("owner", guard("x-ok"), { targets: ["owned"] }),
        typedFilter("limit", { localRateLimit: { requests: 1, per: "24h" } }),
        httpRoute(
          "app",
          host,
          rules(rule("/rule", "app", "guard"), rule("/service", "owned"), rule("/", "app"), ...more),
        ),
      );

    const model = started.adopt(await startControlPlane(other), ({ close }) => close());
    await model.apply(objects());
    const earlier = started.adopt(createAdsServer({ logger: silentLogger, authorize }), (ads) => ads.close(0));
    earlier.publish(proxy, earlierResources(model.reconciler, port, build));
    await earlier.listen(`unix:${join(folder, "ads.sock")}`);
    const alter = (bootstrap: JsonObject) => ({ ...bootstrap, node: { id: "envoy-1", cluster: build.nodeCluster } });
    started.adopt(await startDataPlane(folder, { alter }), ({ kill }) => kill());
    const target = { port, host };
    await eventually(target, "/", ({ status }) => status === 200);
    // Envoy may close a draining connection after any response, so each is asked only once more.
    const questions = ["/", "/rule", "/service", "/new", "/limited", "/limited"];
    const connections = questions.map(() => started.adopt(openHttp1(target), ({ close }) => close()));
    for (const { ask } of connections) assert.equal(await ask("/", {}), 200);

    await earlier.close(0);
    const adsOptions = { authorize, adaptationsOf: adaptationsForRelease };
    const control = started.adopt(await startControlPlane(folder, {}, adsOptions), ({ close }) => close());
    await control.apply(objects());
    const isCurrent = () => control.ads.clients().some((client) => client.isCurrent);
    await until(isCurrent);
    await control.apply(objects(rule("/new", "app", "guard"), rule("/limited", "app", "limit")), 2);
    await eventually(target, "/new", ({ status }) => status === 403);
    await until(isCurrent);
    // Envoy's only worker applies the acknowledged updates before it answers.
    await eventually(target, "/new", ({ status }) => status === 403);

    assert.ok(connections.every(({ isKept }) => isKept()));
    const statuses = [];
    for (const [index, { ask }] of connections.entries()) statuses.push(await ask(questions[index] ?? "", {}));
    assert.deepEqual(
      statuses,
      questions.map(() => 421),
    );
  }
});
