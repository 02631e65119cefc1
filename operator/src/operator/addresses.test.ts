// From a Gateway's addresses to Services, and from what the cluster makes of them to its status.
import assert from "node:assert/strict";
import { controllerName, parseManifests, rootNamespace, toChange } from "../../../test/support/translation.ts";
import { infraKinds } from "../cluster/infra/index.ts";
import type { ListWatchOptions, RawObject } from "../cluster/kubernetes/index.ts";
import { createFakeApiServer, failure, type FakeObject, isRecord } from "../cluster/kubernetes/testing/index.ts";
import { silentLogger } from "../core/lib/index.ts";
import { createReconciler } from "../serve/reconcile/index.ts";
import { createApplier } from "../cluster/writer/index.ts";
import { checkExtension } from "../xds/index.ts";
import { createProxies } from "./proxies.ts";

const api = "gateway.networking.k8s.io/v1";

const http = "{name: http, port: 80, protocol: HTTP}";
const dns = "{name: dns, port: 53, protocol: UDP}";

type More = { readonly proxy?: string; readonly listeners?: readonly string[] };

/** A cluster with Services of 198.51.100.0/24 and load balancers of 192.0.2.0/24 and IPv6, whose proxies are ready at once. */
function createCluster() {
  const server = createFakeApiServer();
  const watches = new Set<ListWatchOptions>();
  let inner = 0;
  let outer = 0;

  server.intercept(({ method, path, body }) => {
    if (method !== "PATCH" || !isRecord(body)) return undefined;
    const spec = isRecord(body["spec"]) ? body["spec"] : {};
    const before = server.get(path);
    if (body["kind"] === "Deployment")
      return { status: 200, body: server.put(path, { ...body, status: { readyReplicas: 1 } }) };
    if (body["kind"] !== "Service") return { status: 200, body: server.put(path, body) };
    const had = isRecord(before?.["spec"]) ? before["spec"]["clusterIP"] : undefined;
    const clusterIP = spec["clusterIP"] ?? had ?? `198.51.100.${++inner}`;
    if (typeof clusterIP !== "string" || !clusterIP.startsWith("198.51.100."))
      return failure(422, "Invalid", "the provided network does not match the current range");
    const [primary] = familiesOf(before);
    const families = familiesOf(body);
    // https://kubernetes.io/docs/concepts/services-networking/dual-stack/#services
    if (primary !== undefined && families[0] !== undefined && families[0] !== primary)
      return failure(422, "Invalid", `spec.ipFamilies[0]: Invalid value: "${families[0]}": may not change once set`);
    const ipFamilies = families.length > 0 ? families : [primary ?? "IPv4"];
    const isBalanced = spec["type"] === "LoadBalancer";
    const ip = spec["loadBalancerIP"] ?? `192.0.2.${++outer}`;
    const status = isBalanced ? { loadBalancer: { ingress: [{ ip }] } } : {};
    return { status: 200, body: server.put(path, { ...body, spec: { ...spec, clusterIP, ipFamilies }, status }) };
  });

  function tell(options: ListWatchOptions, path: string, found: FakeObject | undefined): void {
    const [, kindPath, namespace, plural, name] = /^(.*)\/namespaces\/([^/]*)\/([^/]*)\/(.*)$/.exec(path) ?? [];
    if (`${kindPath}/${plural}` !== options.path) return;
    const key = `${namespace}/${name}`;
    options.onEvents([found ? { kind: "present", key, object: found as unknown as RawObject } : { kind: "gone", key }]);
  }
  server.onChange((path, found) => {
    for (const options of watches) tell(options, path, found);
  });
  return {
    server,
    watch: (options: ListWatchOptions) => {
      watches.add(options);
      let isListed = false;
      queueMicrotask(() => {
        isListed = true;
        options.onState?.();
      });
      return {
        state: () => ({ isListed, objects: 0, lists: 1, watches: 1 }),
        close: () => watches.delete(options),
      };
    },
  };
}

function familiesOf(service: unknown): readonly string[] {
  const spec = isRecord(service) ? service["spec"] : undefined;
  const families = isRecord(spec) ? spec["ipFamilies"] : undefined;
  return Array.isArray(families) ? families.map(String) : [];
}

describe("addresses of a Gateway in a cluster", () => {
  const open = async () => {
    const { server, watch } = createCluster();
    const reconciler = createReconciler({
      logger: silentLogger,
      settings: { controllerName, rootNamespace },
      checkExtension,
    });
    const applier = createApplier({
      api: server,
      logger: silentLogger,
      controllerName,
      isOwnClass: () => true,
      kinds: infraKinds,
      isLeader: () => true,
      isOurs: () => true,
      reservedPorts: new Map(),
      onPlacement: reconciler.place,
      onState: reconciler.report,
      watch,
    });
    const proxies = createProxies({
      reconciler,
      applier,
      identity: { proxySecretData: () => Promise.resolve({ "tls.crt": "" }) },
      isLeader: () => true,
      controllerName,
      crdHasRoutability: () => Promise.resolve(true),
      ads: { name: "gatewright.example", port: 18_000 },
      logger: silentLogger,
    });
    reconciler.onRound(({ wanted }) => proxies.update(wanted));
    const apply = (generation: number, addresses: string, { proxy = "{}", listeners = [http] }: More) =>
      reconciler.apply(
        parseManifests(`
apiVersion: ${api}
kind: GatewayClass
metadata: {name: gatewright}
spec: {controllerName: ${controllerName}}
---
apiVersion: ${api}
kind: Gateway
metadata: {name: web, namespace: shop, uid: u1, generation: ${generation}}
spec:
  gatewayClassName: gatewright
  ${addresses === "" ? "" : `addresses: ${addresses}`}
  listeners: [${listeners.join(", ")}]
  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: own}}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: own, namespace: shop, generation: ${generation}}
spec: {proxy: ${proxy}}
`).map(toChange),
      );
    reconciler.synced();
    await applier.synced;
    let generation = 0;
    return {
      close: async () => {
        await applier.close();
        await reconciler.close();
      },
      /** Writes the status of a Service, as the controller of its load balancer does. */
      report: (name: string, status: object) => {
        const path = `/api/v1/namespaces/shop/services/${name}`;
        server.put(path, { ...server.get(path), status });
      },
      /** What the status comes to for these addresses, when nothing more is due. */
      ask: async (addresses: string, more: More = {}) => {
        apply(++generation, addresses, more);
        // Each settles what the other has begun.
        for (let round = 0; round < 5; round++) {
          await reconciler.settled();
          await new Promise(setImmediate);
          await applier.settled();
        }
        await reconciler.settled();
        const status = reconciler.statuses.get("Gateway shop/web")?.status ?? {};
        const conditions = Array.isArray(status["conditions"]) ? status["conditions"].filter(isRecord) : [];
        const said = (wanted: string) => conditions.find(({ type }) => type === wanted);
        return {
          addresses: (Array.isArray(status["addresses"]) ? status["addresses"].filter(isRecord) : []).map(
            ({ value, routability }) => `${String(value)} ${String(routability)}`.trim(),
          ),
          assigned: `${String(said("AddressesAssigned")?.["status"])} ${String(said("AddressesAssigned")?.["reason"])}`,
          message: String(said("AddressesAssigned")?.["message"]),
          programmed: `${String(said("Programmed")?.["status"])} ${String(said("Programmed")?.["reason"])}`,
          why: String(said("Programmed")?.["message"]),
          services: server
            .paths()
            .filter((path) => path.includes("/services/"))
            .map((path) => {
              const spec = server.get(path)?.["spec"];
              return `${path.slice(path.lastIndexOf("/") + 1)} ${isRecord(spec) ? String(spec["type"]) : ""}`;
            })
            .toSorted(),
        };
      },
    };
  };
  let cluster: Awaited<ReturnType<typeof open>>;
  beforeEach(async () => {
    cluster = await open();
  });
  afterEach(() => cluster.close());

  it("are only internal on request, without external access", async () => {
    assert.deepEqual((await cluster.ask("")).services, ["web-gatewright LoadBalancer"]);
    const { services, addresses, assigned, programmed } = await cluster.ask("[{routability: Cluster}]");
    assert.deepEqual(services, ["web-gatewright ClusterIP"]);
    assert.deepEqual(addresses, ["198.51.100.1 Cluster"]);
    assert.equal(`${assigned}, ${programmed}`, "True AddressesAssigned, True Programmed");
  });

  it("are not usable while the load balancer reports an error", async () => {
    const both = { listeners: [http, dns] };
    await cluster.ask("", both);
    const condition = { type: "LoadBalancerPortsError", reason: "LoadBalancerMixedProtocolNotSupported", message: "" };
    const ingress = [{ ip: "192.0.2.1" }];
    const refused = [
      {
        ip: "192.0.2.1",
        ports: [
          { port: 80, protocol: "TCP" },
          { port: 53, protocol: "UDP", error: "example.com/Unsupported" },
        ],
      },
    ];
    for (const [status, programmed, why] of [
      [
        { loadBalancer: { ingress }, conditions: [{ ...condition, status: "True" }] },
        "False AddressNotUsable",
        /Service web-gatewright reports LoadBalancerMixedProtocolNotSupported; .* set spec.proxy.service.udp/,
      ],
      [
        { loadBalancer: { ingress: refused } },
        "False AddressNotUsable",
        /reports example.com\/Unsupported for UDP port 53/,
      ],
      [{ loadBalancer: {} }, "False AddressNotAssigned", /has no address yet .* set spec.proxy.service.udp/],
      [{ loadBalancer: { ingress }, conditions: [{ ...condition, status: "False" }] }, "True Programmed", /^/],
    ] as const) {
      cluster.report("web-gatewright", status);
      const found = await cluster.ask("", both);
      assert.equal(found.programmed, programmed);
      assert.match(found.why, why);
    }
  });

  it("include a load balancer for UDP on request, which the Gateway waits for", async () => {
    const apart = { proxy: "{service: {udp: {}}}", listeners: [http, dns] };
    const { services, addresses, programmed } = await cluster.ask("", apart);
    assert.deepEqual(services, ["web-gatewright LoadBalancer", "web-gatewright-udp LoadBalancer"]);
    assert.deepEqual([addresses, programmed], [["192.0.2.1", "192.0.2.2"], "True Programmed"]);
    assert.deepEqual((await cluster.ask("", { ...apart, listeners: [dns] })).addresses, ["192.0.2.2"]);
    cluster.report("web-gatewright-udp", {});
    assert.match((await cluster.ask("", apart)).why, /Service web-gatewright-udp has no address yet/);
    assert.deepEqual((await cluster.ask("", { ...apart, listeners: [http] })).services, [
      "web-gatewright LoadBalancer",
    ]);
  });

  it("can be several with different routability, and are removed when no longer requested", async () => {
    const several = await cluster.ask("[{}, {routability: Cluster}, {routability: Cluster, value: 198.51.100.99}]");
    assert.deepEqual(several.addresses, ["192.0.2.1", "198.51.100.1 Cluster", "198.51.100.99 Cluster"]);
    assert.deepEqual(several.services, [
      "web-gatewright LoadBalancer",
      "web-gatewright-cluster-198-51-100-99 ClusterIP",
    ]);
    const fewer = await cluster.ask("[{}, {routability: Cluster}]");
    assert.deepEqual(fewer.addresses, ["192.0.2.1", "198.51.100.1 Cluster"]);
    assert.deepEqual(fewer.services, ["web-gatewright LoadBalancer"]);
  });

  it("that the cluster rejects affect nothing else, and the status has its error", async () => {
    const partly = await cluster.ask("[{routability: Cluster, value: 203.0.113.9}, {}]");
    assert.deepEqual(partly.addresses, ["192.0.2.1"]);
    assert.equal(`${partly.assigned}, ${partly.programmed}`, "False PartiallyAssigned, True Programmed");
    assert.match(partly.message, /203\.0\.113\.9 of routability Cluster \(.*does not match the current range\)/);
    const none = await cluster.ask("[{routability: Cluster, value: 203.0.113.9}]");
    assert.deepEqual(none.addresses, []);
    assert.equal(`${none.assigned}, ${none.programmed}`, "False NotAssigned, False AddressNotAssigned");
    assert.deepEqual(none.services, ["web-gatewright ClusterIP"]);
  });

  it("of the other IP family get a separate Service, when added or swapped in", async () => {
    assert.deepEqual((await cluster.ask("")).addresses, ["192.0.2.1"]);
    const own = "web-gatewright-balancer-2001-db8--7 LoadBalancer";
    const added = await cluster.ask("[{value: 192.0.2.9}, {value: '2001:db8::7'}]");
    assert.deepEqual(added.addresses, ["192.0.2.9", "2001:db8::7"]);
    assert.deepEqual(added.services, ["web-gatewright LoadBalancer", own]);
    const alone = await cluster.ask("[{value: '2001:db8::7'}]");
    assert.deepEqual(alone.addresses, ["2001:db8::7"]);
    assert.deepEqual(alone.services, ["web-gatewright ClusterIP", own]);
    assert.equal(`${alone.assigned}, ${alone.programmed}`, "True AddressesAssigned, True Programmed");
  });

  it("stay where they are when others are added before them, and when others go", async () => {
    await cluster.ask("[{value: 192.0.2.9}]");
    const { addresses, services } = await cluster.ask("[{}, {value: 192.0.2.8}, {value: 192.0.2.9}]");
    assert.deepEqual(addresses, ["192.0.2.1", "192.0.2.8", "192.0.2.9"]);
    assert.deepEqual(services, [
      "web-gatewright LoadBalancer",
      "web-gatewright-balancer-1 LoadBalancer",
      "web-gatewright-balancer-192-0-2-8 LoadBalancer",
    ]);
    for (const round of ["first", "again"]) {
      const fewer = await cluster.ask("[{value: 192.0.2.8}, {}]");
      assert.deepEqual(fewer.addresses, ["192.0.2.8", "192.0.2.1"], round);
      assert.deepEqual(fewer.services, ["web-gatewright ClusterIP", ...services.slice(1)], round);
    }
  });

  it("with an unsupported routability get no substitute", async () => {
    await cluster.ask("");
    const { addresses, services, programmed } = await cluster.ask("[{routability: example.com/wan}]");
    assert.deepEqual(addresses, []);
    assert.deepEqual(services, ["web-gatewright ClusterIP"]);
    assert.equal(programmed, "False AddressNotAssigned");
  });
});
