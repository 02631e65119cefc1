// ServicePolicies with `mtls`, from objects to Envoy's resources, statuses, keys and steps. test/e2e/mesh/mtls.test.ts sends the requests.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { fromBinary } from "@bufbuild/protobuf";
import { SecretSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/secret_pb";
import { createAuthority, validityFrom } from "../../operator/src/cluster/identity/index.ts";
import { reportMtlsDisabling } from "../../operator/src/operator/leaving-events.ts";
import { type EnrolmentStep, filtersOfRoute, type NodeReport } from "../../operator/src/core/ir/index.ts";
import { silentLogger } from "../../operator/src/core/lib/index.ts";
import { createMeshKeyIssuer } from "../../operator/src/mesh/keys/index.ts";
import type { PerClientSecrets } from "../../operator/src/serve/ads/index.ts";
import { createReconciler, type Reconciler } from "../../operator/src/serve/reconcile/index.ts";
import { checkExtension, staticConfig, xdsResourceTypes } from "../../operator/src/xds/index.ts";
import { withRemovedGuards } from "../e2e/support/manifests.ts";
import { brokenRules } from "../support/envoy-rules.ts";
import { refusedByEnvoy } from "../support/envoy-validate.ts";
import { bareManifest } from "../support/manifest.ts";
import {
  edge,
  enrol,
  enrolImport,
  guard,
  imported,
  mesh,
  pod,
  policy,
  route,
  service,
  slice,
  toCart,
  toImport,
} from "../support/mtls-objects.ts";
import { conditionsIn } from "../support/translation-dump.ts";
import { changeOf, controllerName, parseManifests, placed, rootNamespace, toChange } from "../support/translation.ts";

describe("a ServicePolicy with mtls", () => {
  let reconciler: Reconciler;
  let nowMs = 0;
  let isApplied = true;
  const timers = new Set<{ readonly dueMs: number; readonly action: () => void }>();
  const clock = {
    after: (delayMs: number, action: () => void) => {
      const timer = { dueMs: nowMs + delayMs, action };
      timers.add(timer);
      return () => void timers.delete(timer);
    },
  };

  async function pass(durationMs: number, stepMs = 250): Promise<void> {
    for (const end = nowMs + durationMs; nowMs < end;) {
      nowMs += stepMs;
      for (const timer of [...timers].filter(({ dueMs }) => dueMs <= nowMs)) if (timers.delete(timer)) timer.action();
      await reconciler.settled();
    }
  }

  async function apply(...objects: readonly string[]): Promise<void> {
    reconciler.apply(objects.flatMap(parseManifests).map(toChange));
    await reconciler.settled();
  }

  async function remove(kind: string, key: string): Promise<void> {
    reconciler.apply([changeOf(kind, key, undefined)]);
    await reconciler.settled();
  }

  function conditionsOf(key: string): string {
    const status = reconciler.statuses.get(key);
    const lines = [...(status === undefined ? [] : conditionsIn(status))];
    return lines.map(([, each]) => `${each.type}=${each.status} ${each.reason}: ${each.message}`).join("\n");
  }

  /** Each backend of a host's routes: its cluster, and the HTTPFilters on the way to it. */
  const waysOf = (host: string) =>
    (reconciler.ir.virtualHosts.get(`${host}/*`)?.routes ?? []).flatMap((each) =>
      each.action.kind === "forward"
        ? each.action.backends.map((backend) =>
            [
              backend.cluster,
              ...filtersOfRoute({ ...each, action: { kind: "forward", backends: [backend], mirrors: [] } }).map(
                ({ origin }) => origin?.name,
              ),
            ].join(" "),
          )
        : [each.action.kind],
    );

  const portsOn = (node: string) =>
    reconciler.translation.meshNodes
      .get(node)
      ?.pods.flatMap(({ ports = [] }) => ports)
      .map(
        ({ targetPort, serverName = "unserved", refusesPlaintext }) =>
          `${targetPort} ${serverName} ${refusesPlaintext ? "refused" : "open"}`,
      );

  const isInVirtualHosts = (text: string) =>
    [...reconciler.xds.virtualHost.keys()].some((key) =>
      Buffer.from(reconciler.xds.virtualHost.get(key)?.body ?? []).includes(text),
    );

  const versions = () =>
    xdsResourceTypes.flatMap((type) =>
      [...reconciler.xds[type].keys()]
        .toSorted()
        .map((key) => `${type} ${key} ${reconciler.xds[type].get(key)?.version}`),
    );

  async function report(step: EnrolmentStep | undefined, more: Partial<NodeReport> = {}): Promise<void> {
    const steps = step === undefined ? {} : { "shop/cart|80": step, "shop/cart|5432": step };
    reconciler.reportNodes(new Map([["one", { steps, isSettled: true, targets: [], ...more }]]));
    await reconciler.settled();
  }

  async function start(...objects: readonly string[]): Promise<void> {
    timers.clear();
    isApplied = true;
    const nothing = () => undefined;
    reconciler = createReconciler({
      logger: { ...silentLogger, error: (fields) => assert.fail(JSON.stringify(fields)) },
      settings: { controllerName, rootNamespace },
      checkExtension,
      publisher: {
        publish: nothing,
        remove: nothing,
        retry: nothing,
        onVerdict: () => nothing,
        barrier: () => () => isApplied,
      },
      maxDelayMs: 0,
      clock,
    });
    reconciler.place("shop/edge", placed("192.0.2.1"));
    reconciler.countMeshNodes({ kind: "some", ready: 1, total: 1 });
    const all = [
      mesh(),
      edge,
      service("cart"),
      guard("cart"),
      route(toCart),
      pod("cart", "one", "10.1.0.1"),
      pod("web", "two", "10.1.0.2"),
    ];
    reconciler.apply([...all, ...objects].flatMap(parseManifests).map(toChange));
    reconciler.synced();
    await reconciler.settled();
  }

  afterEach(() => reconciler.close());

  describe("once it is enforced", () => {
    beforeEach(() => start());

    it("moves the Service's filters from the callers to the receiver", async () => {
      assert.deepEqual(waysOf("shop/edge|80"), ["shop/cart|80 guard"]);
      await apply(enrol("cart"));
      for (const host of ["shop/edge|80", "nodes|80|shop/cart"]) assert.deepEqual(waysOf(host), ["shop/cart|80|mtls"]);
      assert.deepEqual(waysOf("nodes|80|8080:shop/cart"), ["shop/cart|80|pod-8080 guard"]);
      assert.deepEqual(portsOn("one"), ["5432 t5432.cart.shop.mesh refused", "8080 h80.cart.shop.mesh refused"]);
      assert.deepEqual(portsOn("two"), []);
    });

    it("gives resources that keep Envoy's rules, and a static configuration that Envoy accepts", async () => {
      await apply(enrol("cart", "{ callers: [] }"));
      assert.deepEqual([...reconciler.xds.problems.keys(), ...brokenRules(reconciler.xds)], []);
      const configs = new Map(["nodes", "shop/edge"].map((proxy) => [proxy, staticConfig(reconciler.xds, proxy)]));
      assert.deepEqual(Object.fromEntries(await refusedByEnvoy(configs)), {});
    }).timeout(60_000);

    it("keeps the Service's filters at the caller for the other backends of its route", async () => {
      const split = "{ backendRefs: [{ name: cart, port: 80 }, { name: canary, port: 80 }] }";
      await apply(enrol("cart"), service("canary"), route(split, '{ group: "", kind: Service, name: cart, port: 80 }'));
      assert.deepEqual(waysOf("nodes|80|shop/cart"), ["shop/cart|80|mtls", "shop/canary|80 guard"]);
    });

    it("is not cancelled by a policy that takes precedence", async () => {
      const others = [
        policy("older", "targetRefs: [{ name: cart }]", 2010),
        policy("port", "targetRefs: [{ name: cart, sectionName: http }]"),
      ];
      await apply(enrol("cart"), ...others);
      assert.deepEqual(waysOf("shop/edge|80"), ["shop/cart|80|mtls"]);
    });

    for (const [what, objects, pattern] of [
      ["the Service is headless", [service("cart", "clusterIP: None, selector: { app: cart }")], /has no cluster IP/],
      ["the Service has no selector", [service("cart", "clusterIP: 10.96.0.4")], /has no selector/],
      ["it leads to the port of mTLS", [service("cart").replace("8080", "15002")], /leads to port 15002 of its pods/],
      ["the mesh is disabled", [mesh("{ enabled: false }")], /needs the mesh/],
    ] as const)
      it(`closes the port if ${what}`, async () => {
        await apply(enrol("cart", "{ plaintext: Allow }"), ...objects);
        assert.deepEqual(waysOf("shop/edge|80"), ["respond"]);
        assert.ok(
          portsOn("one")
            ?.find((each) => each.includes(" h80."))
            ?.endsWith("refused") ?? true,
        );
        assert.match(conditionsOf("ServicePolicy shop/cart"), new RegExp(`Programmed=False.*${pattern.source}`));
        assert.match(conditionsOf("HTTPRoute shop/app"), new RegExp(`ResolvedRefs=False.*${pattern.source}`));
      });

    for (const [what, objects, isOpen] of [
      ["the mesh is disabled", [mesh("{ enabled: false }")], true],
      ["the Service has no selector", [service("cart", "clusterIP: 10.96.0.4")], true],
      ["the Service is headless", [service("cart", "clusterIP: None, selector: { app: cart }")], false],
    ] as const)
      it(`says that the pods are open only if no node closes them: ${what}`, async () => {
        await apply(enrol("cart"), ...objects);
        assert.equal(
          /Programmed=False.*its pods are unprotected/.test(conditionsOf("ServicePolicy shop/cart")),
          isOpen,
        );
      });

    it("serves a second Service for the same pods only with the same policy and guards", async () => {
      const served = () => portsOn("one")?.filter((each) => each.startsWith("8080"));
      const twin = service("twin", "clusterIP: 10.96.0.9, selector: { app: cart }");
      await apply(enrol("cart"), twin, policy("twin", "targetRefs: [{ name: twin }], mtls: {}", 2021));
      assert.deepEqual(served(), ["8080 h80.cart.shop.mesh refused", "8080 unserved refused"]);
      assert.match(
        conditionsOf("ServicePolicy shop/twin"),
        /Programmed=False Conflicted.*older ServicePolicy shop\/cart/,
      );
      await apply(policy("cart", "targetRefs: [{ name: cart }, { name: twin }], mtls: {}"));
      assert.deepEqual(served(), ["8080 h80.cart.shop.mesh refused", "8080 unserved refused"]);
      assert.match(conditionsOf("ServicePolicy shop/cart"), /would bypass HTTPFilter shop\/guard/);
      await apply(guard("cart", "twin"));
      assert.deepEqual(served(), ["8080 h80.cart.shop.mesh refused", "8080 h80.twin.shop.mesh refused"]);
    });

    it("lets no cache answer in place of the receiver's guard", async () => {
      const cache =
        "{ apiVersion: config.aether.io/v1, kind: HTTPFilter, metadata: { namespace: shop, name: store }, spec: { cache: {} } }";
      const ref = "{ type: ExtensionRef, extensionRef: { group: config.aether.io, kind: HTTPFilter, name: store } }";
      const isCached = () => isInVirtualHosts("shop/store");
      await apply(cache, route(`{ filters: [${ref}], backendRefs: [{ name: cart, port: 80 }] }`));
      assert.ok(isCached());
      await apply(enrol("cart"));
      assert.ok(!isCached());
      assert.match(conditionsOf("HTTPFilter shop/store"), /would skip the guards/);
      await remove("HTTPFilter", "shop/guard");
      assert.ok(isCached());
    });

    it("lets a rule's own retries pass a pod that its receiver does not reach", async () => {
      await apply(enrol("cart"), route("{ retry: { attempts: 2 }, backendRefs: [{ name: cart, port: 80 }] }"));
      assert.ok(isInVirtualHosts("unavailable,retriable-headers"));
    });

    it("refuses mirrors, and connections to a port for HTTP", async () => {
      const mirror = "{ type: RequestMirror, requestMirror: { backendRef: { name: tax, port: 80 } } }";
      await apply(
        service("tax"),
        enrol("tax"),
        route(`{ filters: [${mirror}], backendRefs: [{ name: cart, port: 80 }] }`),
      );
      assert.match(conditionsOf("HTTPRoute shop/app"), /ResolvedRefs=False RefNotPermitted.*identity of its caller/);
      await apply(route("{ backendRefs: [{ name: tax, port: 80 }] }", "{ name: edge }", "TCPRoute"));
      assert.match(conditionsOf("TCPRoute shop/app"), /ResolvedRefs=False.*does not accept raw connections/);
    });

    it("leaves out a standby that would skip the guard", async () => {
      const failover = "targetRefs: [{ name: cart }], mtls: {}, failover: [{ name: tax, port: 80 }]";
      await apply(service("tax"), policy("cart", failover.replace("cart }", "cart, sectionName: http }")));
      assert.match(conditionsOf("ServicePolicy shop/cart"), /ResolvedRefs=False.*both or neither/);
      await apply(enrol("tax"));
      assert.match(conditionsOf("ServicePolicy shop/cart"), /ResolvedRefs=False.*without HTTPFilter shop\/guard/);
      await apply(guard("cart", "tax"));
      assert.match(waysOf("shop/edge|80").join(), /^shop\/cart\|80\|failover-\w+$/);
    });

    it("gives connections only a standby with mTLS, and the identity of their pod", async () => {
      const spec =
        "targetRefs: [{ name: cart, sectionName: postgres }], mtls: {}, failover: [{ name: tax, port: 5432 }]";
      const chain = () =>
        reconciler.ir.listeners.get("nodes|5432|shop/cart")?.filterChains.find(({ tcp }) => tcp?.backends[0]?.members);
      await apply(service("tax"), policy("cart", spec));
      assert.match(conditionsOf("ServicePolicy shop/cart"), /ResolvedRefs=False.*both or neither/);
      assert.equal(chain(), undefined);
      await apply(enrol("tax"));
      assert.equal(chain()?.identifiesPods, true);
      assert.deepEqual(
        chain()?.tcp?.backends[0]?.members?.map((name) => name.includes("+mtls")),
        [true, true],
      );
    });

    it("is programmed only while each node of its pods passes the test", async () => {
      const programmed = () => conditionsOf("ServicePolicy shop/cart").match(/Programmed=.*/)?.[0] ?? "";
      await apply(enrol("cart"));
      assert.match(programmed(), /False NotEnforced: on one, the mesh's pod has not reported/);
      await report("calling");
      assert.match(programmed(), /False NotEnforced: on one, the rules are not in effect yet/);
      const target = { port: "shop/cart|80", address: "10.1.0.1", targetPort: 8080, refusesPlaintext: true };
      const other = { ...target, port: "shop/cart|5432", targetPort: 5432 };
      await report("enforced", { targets: [other] });
      assert.match(programmed(), /False NotEnforced: on one, the test has not reached port 80 of Service shop\/cart/);
      await report("enforced", { targets: [{ ...target, failure: "open" }, other] });
      assert.match(
        programmed(),
        /False NotEnforced: on one, a pod can connect directly to port 80 of Service shop\/cart/,
      );
      await report("enforced", { targets: [target, other] });
      assert.match(programmed(), /True Programmed/);
      await apply(pod("cart", "one", "10.0.0.1", ", hostNetwork: true"));
      assert.match(programmed(), /False NotEnforced.*Pod shop\/cart uses the host network/);
    });

    it("warns of a routed Gateway that callers lacks, and of callers that do not exist", async () => {
      async function warningsWith(...callers: readonly string[]): Promise<readonly string[]> {
        await apply(enrol("cart", `{ callers: [${callers.join()}] }`));
        const { problems = [] } = reconciler.statuses.get("ServicePolicy shop/cart") ?? {};
        return problems.flatMap(({ isWarning, message }) => (isWarning ? message : []));
      }
      const gateway = (name: string) => `{ type: Gateway, gateway: { name: ${name} } }`;
      const account = (name: string) => `{ type: ServiceAccount, serviceAccount: { name: "${name}" } }`;
      const byId = '{ type: SPIFFE, spiffe: "spiffe://cluster.local/ns/shop/gateway/edge" }';
      assert.deepEqual(await warningsWith(gateway("edge"), account("web")), []);
      assert.deepEqual(await warningsWith(byId, account("*")), []);
      assert.deepEqual(await warningsWith(gateway("egde"), account("wbe")), [
        "Gateway shop/edge has a route to port 80 of Service shop/cart, but is not listed in callers, so its requests get 403",
        "this cluster has no Gateway shop/egde",
        "no pod of this cluster runs as ServiceAccount shop/wbe",
      ]);
      await apply(pod("wbe", "two", "10.1.0.9"));
      assert.match(conditionsOf("ServicePolicy shop/cart"), /Accepted=True.*requests get 403.*Gateway shop\/egde$/m);
    });

    const ofGuard = () => {
      const { problems = [], notices = [] } = reconciler.statuses.get("HTTPFilter shop/guard") ?? {};
      return [...problems, ...notices].map(({ reason, message }) => `${reason}: ${message}`);
    };

    it("runs several filters of SCOPE_INBOUND at the receiver, and warns while their port has no mTLS", async () => {
      const inbound = guard("cart, sectionName: http").replace("spec: {", "spec: { scope: SCOPE_INBOUND,");
      await apply(
        mesh("{ enabled: true, failureMode: Closed }"),
        inbound,
        inbound.replace("name: guard", "name: second"),
      );
      assert.match(ofGuard().join(), /^guard-skipped: SCOPE_INBOUND needs a ServicePolicy with mtls/);
      assert.deepEqual(waysOf("shop/edge|80"), ["shop/cart|80 guard second"]);
      await apply(enrol("cart"));
      assert.deepEqual([ofGuard(), waysOf("nodes|80|8080:shop/cart")], [[], ["shop/cart|80|pod-8080 guard second"]]);
    });

    it("names the port without HTTP that a guard of the whole Service does not cover", async () => {
      await apply(enrol("cart"), guard("cart"));
      assert.deepEqual(ofGuard(), [
        "guard-skipped: Service shop/cart is reached without this guard by the mesh's TCP connections to port 5432 of Service shop/cart",
      ]);
    });

    it("warns that pods skip the guard of a Service that the mesh cannot capture", async () => {
      const skipped = "guard-skipped: pods reach Service shop/cart without this guard, because";
      await apply(mesh("{ enabled: true, failureMode: Closed }"));
      assert.deepEqual(ofGuard(), []);
      await apply(service("cart").replace("name: http, port: 80", "name: shop, port: 81"));
      assert.equal(ofGuard()[0], `${skipped} no port is declared as HTTP; set appProtocol`);
      await apply(service("cart", "clusterIP: None, selector: { app: cart }"));
      assert.deepEqual(ofGuard(), [`${skipped} it is headless`]);
      await remove("HTTPRoute", "shop/app");
      assert.equal(ofGuard()[1], "not-in-effect: no served route sends requests to Service shop/cart");
    });

    it("changes no shared resource when a pod starts", async () => {
      await apply(enrol("cart"));
      const [before, other] = [versions(), reconciler.translation.meshNodes.get("one")];
      await apply(pod("batch", "two", "10.1.0.3"));
      assert.deepEqual(versions(), before);
      assert.equal(reconciler.translation.meshNodes.get("one"), other);
    });

    it("trusts the roots of peerBundles, and names a missing one", async () => {
      const [own, peer] = await Promise.all([1, 2].map(() => createAuthority(validityFrom(Date.now(), 86_400_000))));
      const bundle = bareManifest("ClusterTrustBundle", "west", { trustBundle: peer?.certificate });
      reconciler.trustMesh(own?.certificate);
      await apply(
        enrol("cart"),
        mesh("{ enabled: true, identity: { trustDomain: example.org, peerBundles: [west, east] } }"),
        JSON.stringify(bundle),
      );
      const { roots, serviceId } = reconciler.ir.clusters.get("shop/cart|80|mtls")?.mtls ?? {};
      assert.deepEqual(
        [roots, serviceId],
        [`${own?.certificate}${peer?.certificate}`, "spiffe://example.org/ns/shop/svc/cart"],
      );
      assert.match(
        conditionsOf(`MeshConfig ${rootNamespace}/ours`),
        /peerBundles\[1\]: ClusterTrustBundle east does not exist/,
      );
    });
  });

  describe("for a ServiceImport", () => {
    const viaImport = route(`{ backendRefs: [${toImport}] }`);
    const cluster = "ServiceImport:shop/cart|80|mtls";
    const local = (spec: string) =>
      `{ apiVersion: config.aether.io/v1, kind: HTTPFilter, metadata: { namespace: shop, name: local }, spec: { ${spec} } }`;
    const onImport = local(`targetRefs: [${toImport.replace(", port: 80", "")}], localRateLimit: { requests: 1 }`);

    it("calls the Service of the exporting clusters, and gives this cluster's nodes no receiver for it", async () => {
      await start(imported, viaImport, enrolImport);
      const { serverName, serviceId } = reconciler.ir.clusters.get(cluster)?.mtls ?? {};
      assert.deepEqual([serverName, serviceId], ["h80.cart.shop.mesh", "spiffe://cluster.local/ns/shop/svc/cart"]);
      const endpoints = reconciler.ir.endpoints.get(cluster)?.addresses;
      assert.deepEqual(
        endpoints?.map(({ address, port }) => `${address}:${port}`),
        ["10.2.0.1:15002"],
      );
      assert.deepEqual([portsOn("one"), reconciler.translation.meshNodes.get("one")?.heldPorts], [[], []]);
      assert.deepEqual(
        [...reconciler.ir.clusters.keys()].filter((name) => name.includes("pod-")),
        [],
      );
      assert.match(
        conditionsOf("ServicePolicy shop/import"),
        /Programmed=True Programmed: calls to ServiceImport shop\/cart use mTLS/,
      );
    });

    it("needs no copy of the Service's guard, and keeps the import's own filters at the caller", async () => {
      await start(imported, viaImport, enrol("cart"));
      assert.deepEqual(waysOf("shop/edge|80"), ["respond"]);
      await apply(enrolImport);
      assert.deepEqual(waysOf("shop/edge|80"), ["respond"]);
      await pass(91_000);
      assert.deepEqual(waysOf("shop/edge|80"), [cluster]);
      await apply(onImport);
      assert.deepEqual(waysOf("shop/edge|80"), [`${cluster} local`]);
    });

    it("lets no cache answer in place of guards that this cluster cannot see", async () => {
      const ref = "{ type: ExtensionRef, extensionRef: { group: config.aether.io, kind: HTTPFilter, name: local } }";
      await start(
        imported,
        enrolImport,
        local("cache: {}"),
        route(`{ filters: [${ref}], backendRefs: [${toImport}] }`),
      );
      assert.ok(!isInVirtualHosts("shop/local"));
      assert.match(conditionsOf("HTTPFilter shop/local"), /would skip the guards/);
    });

    it("is a standby of its Service, unless that would skip a filter of the import", async () => {
      const spec = `targetRefs: [{ name: cart, sectionName: http }], mtls: {}, failover: [${toImport}]`;
      await start(imported, enrolImport, policy("cart", spec));
      assert.match(waysOf("shop/edge|80").join(), /^shop\/cart\|80\|failover-\w+$/);
      await apply(onImport);
      assert.deepEqual(waysOf("shop/edge|80"), ["shop/cart|80|mtls"]);
      assert.match(conditionsOf("ServicePolicy shop/cart"), /ResolvedRefs=False.*without its HTTPFilter shop\/local/);
    });

    it("warns if only the Service is enrolled", async () => {
      await start(imported, enrol("cart"));
      await remove("Pod", "shop/cart");
      assert.match(
        conditionsOf("ServicePolicy shop/cart"),
        /Programmed=True.*port 80 of ServiceImport shop\/cart has no mtls/,
      );
    });
  });

  describe("for a Service with endpoints", () => {
    const step = () => reconciler.translation.enrolments.ports.get("shop/cart|80")?.step;

    it("takes each step when nodes and Gateways have the one before, and leaves no trace", async () => {
      await start(slice("cart"));
      const before = versions();
      await apply(enrol("cart"));
      await report(undefined);
      await pass(10_000);
      assert.deepEqual([step(), waysOf("shop/edge|80")], ["receiving", ["shop/cart|80 guard"]]);
      assert.match(conditionsOf("ServicePolicy shop/cart"), /Programmed=False Enrolling/);
      await report("receiving", { isSettled: false });
      await pass(1_000);
      assert.equal(step(), "receiving");
      await report("receiving");
      await pass(500);
      isApplied = false;
      await report("calling");
      await pass(10_000);
      assert.deepEqual(
        [step(), waysOf("shop/edge|80"), portsOn("one")?.[1]],
        ["calling", ["shop/cart|80|mtls"], "8080 h80.cart.shop.mesh open"],
      );
      isApplied = true;
      await pass(500);
      assert.deepEqual([step(), portsOn("one")?.[1]], ["enforced", "8080 h80.cart.shop.mesh refused"]);

      await report("enforced");
      await apply(withRemovedGuards(service("cart"), "cart"));
      await remove("ServicePolicy", "shop/cart");
      for (const expected of ["calling", "receiving"] as const) {
        await pass(5_000);
        assert.equal(step(), expected);
        await report(expected);
      }
      await pass(5_000);
      assert.deepEqual([step(), portsOn("one"), versions()], [undefined, undefined, before]);
    });

    it("shows the steps of leaving in the policy's status and in events of the Service", async () => {
      await start(slice("cart"), enrol("cart"));
      const told: string[] = [];
      reconciler.onRound(
        reportMtlsDisabling(reconciler, {
          tell: ({ key }, { reason, note }) => note.includes("port 80") && told.push(`${key} ${reason}`),
        }),
      );
      await apply(policy("cart", "targetRefs: [{ name: cart }]"));
      assert.match(
        conditionsOf("ServicePolicy shop/cart"),
        /Programmed=False Leaving: .*port 80 of Service shop\/cart is leaving/,
      );
      await pass(181_000);
      assert.doesNotMatch(conditionsOf("ServicePolicy shop/cart"), /Programmed/);
      assert.deepEqual(told, ["shop/cart LeavingMTLS", "shop/cart LeavingMTLS", "shop/cart LeftMTLS"]);
    });

    it("keeps refusing direct connections to a port whose policy is deleted, until the Service lets go of it", async () => {
      await start(slice("cart"), enrol("cart"));
      const [told, enforced] = [new Array<string>(), portsOn("one")];
      reconciler.onRound(reportMtlsDisabling(reconciler, { tell: (_, { note }) => told.push(note) }));
      await remove("ServicePolicy", "shop/cart");
      await pass(181_000);
      assert.deepEqual([step(), portsOn("one")], ["enforced", enforced]);
      assert.deepEqual(reconciler.translation.enrolments.ports.get("shop/cart|5432")?.callers, []);
      const [, name = ""] = /port 5432 refuses all callers;.*removed-guards: (\w+)/.exec(told.join("\n")) ?? [];
      await apply(withRemovedGuards(service("cart"), name));
      await pass(181_000);
      assert.deepEqual([step(), portsOn("one")], [undefined, undefined]);
    });

    it("refuses no direct connections after the deletion of a policy that allowed them", async () => {
      await start(slice("cart"), policy("cart", "targetRefs: [{ name: cart }], mtls: { plaintext: Allow }"));
      assert.match(portsOn("one")?.join() ?? "", /open/);
      await remove("ServicePolicy", "shop/cart");
      await pass(181_000);
      assert.equal(portsOn("one"), undefined);
    });

    it("goes on without a node that does not answer", async () => {
      await start(slice("cart"));
      await apply(enrol("cart"));
      await pass(181_000);
      assert.equal(step(), "enforced");
    });

    it("is enforced at once by a replica that starts", async () => {
      await start(slice("cart"), enrol("cart"));
      assert.equal(step(), "enforced");
    });
  });

  describe("and its keys", () => {
    const [own, cart, web, ofService] = ["", "/ns/shop/sa/cart", "/ns/shop/sa/web", "/ns/shop/svc/cart"].map(
      (path) => `spiffe://cluster.local${path}`,
    );
    let keys: ReturnType<typeof createMeshKeyIssuer>;
    let aheadMs: number;
    const open = (proxy: string, node?: string) => keys.open({ proxy, node, onChange: () => undefined });

    function certificateOf(secrets: PerClientSecrets, name = ""): X509Certificate | undefined {
      const resource = secrets.get(name);
      assert.notEqual(resource, "leave");
      if (typeof resource !== "object") return undefined;
      const { type } = fromBinary(SecretSchema, resource.body);
      return new X509Certificate(
        String(type.case === "tlsCertificate" && type.value.certificateChain?.specifier.value),
      );
    }

    async function namesOf(secrets: PerClientSecrets): Promise<readonly (string | undefined)[]> {
      await keys.issued();
      return [own, cart, web, ofService].flatMap(
        (name) => certificateOf(secrets, name)?.subjectAltName?.slice(4) ?? [],
      );
    }

    beforeEach(async () => {
      await start();
      aheadMs = 0;
      keys = createMeshKeyIssuer({ logger: silentLogger, clock, now: () => Date.now() + aheadMs });
      keys.follow(reconciler);
      keys.signWith(await createAuthority(validityFrom(Date.now(), 7 * 86_400_000)));
      await apply(enrol("cart"));
    });

    it("go only to the node that has proven its name and has such a pod, and leave with the pod", async () => {
      const two = open("nodes", "two");
      assert.deepEqual(await namesOf(open("nodes", "one")), [`${own}/node/one`, cart, ofService]);
      assert.deepEqual(await namesOf(two), [`${own}/node/two`, web]);
      assert.deepEqual(await namesOf(open("nodes")), []);
      assert.deepEqual(await namesOf(open("shop/edge", "one")), [`${own}/ns/shop/gateway/edge`]);
      await remove("Pod", "shop/web");
      assert.deepEqual(await namesOf(two), [`${own}/node/two`]);
    });

    it("do not go to a node for a static pod, which its kubelet may create in any namespace", async () => {
      await apply(pod("cart", "two", "10.1.0.3").replace("serviceAccountName: cart, ", ""));
      const { pods = [] } = reconciler.translation.meshNodes.get("two") ?? {};
      assert.deepEqual(
        pods.map(({ account }) => account),
        [web, undefined],
      );
      assert.deepEqual(await namesOf(open("nodes", "two")), [`${own}/node/two`, web]);
      assert.deepEqual(portsOn("two"), ["5432 unserved refused", "8080 unserved refused"]);
      assert.match(conditionsOf("ServicePolicy shop/cart"), /Programmed=False.*Pod shop\/cart is static/);
    });

    it("are for servers and clients alike, as SPIFFE demands", async () => {
      const secrets = open("nodes", "one");
      await keys.issued();
      for (const name of [own, cart, ofService])
        assert.deepEqual(certificateOf(secrets, name)?.keyUsage, ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"], name);
    });

    it("last 24 hours, and are renewed after 8 by the wall clock, or when that is set back", async () => {
      const secrets = open("nodes", "two");
      const hourMs = 3_600_000;
      const after = async (hours: number) => {
        await keys.issued();
        aheadMs += hours * hourMs;
        await pass(10_000, 10_000);
        await keys.issued();
        return certificateOf(secrets, web);
      };
      const first = await after(0);
      assert.equal(Math.round(((first?.validToDate.getTime() ?? 0) - Date.now()) / hourMs), 24);
      assert.equal((await after(7))?.serialNumber, first?.serialNumber);
      assert.notEqual((await after(1))?.serialNumber, first?.serialNumber);
      assert.ok(Number((await after(-8))?.validFromDate) <= Date.now());
    });
  });
});
