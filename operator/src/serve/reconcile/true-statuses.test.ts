import assert from "node:assert/strict";
import { mock } from "node:test";
import { defaultSettings } from "@gatewright/crd-types/internal";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { manifestText } from "../../../../test/support/manifest.ts";
import { conditionsIn } from "../../../../test/support/translation-dump.ts";
import {
  controllerName,
  parseManifests,
  placed,
  rootNamespace,
  toChange,
} from "../../../../test/support/translation.ts";
import { silentLogger } from "../../core/lib/index.ts";
import { checkExtension } from "../../xds/index.ts";
import { createReconciler, type Reconciler } from "./index.ts";

const gatewayApi = "gateway.networking.k8s.io/v1";
const meshConfig = (key: string, spec: string) =>
  `{apiVersion: config.aether.io/v1, kind: MeshConfig, metadata: {namespace: ${key.replace("/", ", name: ")}}, spec: ${spec}}`;
const ourClass = `{apiVersion: ${gatewayApi}, kind: GatewayClass, metadata: {name: ours}, spec: {controllerName: ${controllerName},
  parametersRef: {group: config.aether.io, kind: MeshConfig, namespace: ${rootNamespace}, name: class}}}`;
const gateway = (
  className: string,
  more = "listeners: [{name: web, port: 80, protocol: HTTP}]",
  metadata = "uid: one",
) =>
  `{apiVersion: ${gatewayApi}, kind: Gateway, metadata: {name: gw, namespace: shop, ${metadata}}, spec: {gatewayClassName: ${className}, ${more}}}`;

describe("The statuses of a running reconciler", () => {
  let reconciler: Reconciler;
  const timers = new Set<{ readonly dueMs: number; readonly action: () => void }>();

  async function apply(...objects: readonly string[]): Promise<void> {
    reconciler.apply(objects.flatMap(parseManifests).map(toChange));
    await reconciler.settled();
  }

  function conditionsOf(key: string): string {
    const status = reconciler.statuses.get(key);
    const lines = [...(status === undefined ? [] : conditionsIn(status))];
    return lines.map(([, each]) => `${each.type}=${each.status} ${each.reason}: ${each.message}`).join("\n");
  }

  beforeEach(async () => {
    mock.timers.enable({ apis: ["Date"], now: Date.parse("2026-06-01T00:00:00Z") });
    timers.clear();
    const after = (delayMs: number, action: () => void) => {
      const timer = { dueMs: Date.now() + delayMs, action };
      timers.add(timer);
      return () => void timers.delete(timer);
    };
    reconciler = createReconciler({
      logger: silentLogger,
      settings: { controllerName, rootNamespace },
      checkExtension,
      maxDelayMs: 0,
      clock: { after },
    });
    reconciler.synced();
    reconciler.place("shop/gw", placed("192.0.2.1"));
    reconciler.report("shop/gw", { kind: "ready" });
    await apply(ourClass, meshConfig(`${rootNamespace}/class`, "{}"));
  });
  afterEach(async () => {
    mock.timers.reset();
    await reconciler.close();
  });

  describe("about the age of a certificate", () => {
    const https = gateway(
      "ours",
      "listeners: [{name: web, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: cert}]}}]",
    );

    function secret(notBefore: string, notAfter: string): string {
      const made = makeCertificate({
        dnsNames: ["a.test"],
        notBefore: new Date(`2026-06-01T${notBefore}Z`),
        notAfter: new Date(`2026-06-01T${notAfter}Z`),
      });
      const stringData = { "tls.crt": made.certificate, "tls.key": made.privateKey };
      return manifestText("Secret", { name: "cert", namespace: "shop" }, { type: "kubernetes.io/tls", stringData });
    }

    async function passTo(time: string): Promise<void> {
      mock.timers.setTime(Date.parse(`2026-06-01T${time}Z`));
      for (const timer of [...timers].filter(({ dueMs }) => dueMs <= Date.now()))
        if (timers.delete(timer)) timer.action();
      await reconciler.settled();
    }

    it("never call a certificate that was just issued not yet valid", async () => {
      const seen: string[] = [];
      reconciler.onRound(() => seen.push(conditionsOf("Gateway shop/gw")));
      await passTo("00:10:00");
      await apply(https, secret("00:09:59", "09:00:00"));
      assert.match(seen.join("\n"), /Programmed=True/);
      assert.doesNotMatch(seen.join("\n"), /not valid before/);
    });

    it("change when it becomes valid and when it expires, without an edit", async () => {
      await apply(https, secret("00:01:00", "02:30:00"));
      assert.match(conditionsOf("Gateway shop/gw"), /not valid before 2026-06-01T00:01:00Z/);
      await passTo("00:01:00");
      assert.doesNotMatch(conditionsOf("Gateway shop/gw"), /certificate/);
      await passTo("02:05:00");
      assert.doesNotMatch(conditionsOf("Gateway shop/gw"), /certificate/);
      await passTo("02:29:59");
      assert.match(conditionsOf("Gateway shop/gw"), /expires at 2026-06-01T02:30:00Z/);
      await passTo("02:30:01");
      assert.match(conditionsOf("Gateway shop/gw"), /expired at 2026-06-01T02:30:00Z/);
    });
  });

  describe("about a Gateway that names a missing class", () => {
    const isServed = () => [...reconciler.xds.listener.keys()].length > 0;

    it("say that its former class still serves it, until the new one exists", async () => {
      await apply(gateway("ours"));
      await apply(gateway("misspelled"));
      assert.ok(isServed());
      assert.match(
        conditionsOf("Gateway shop/gw"),
        /Accepted=False GatewayClassNotFound: .*misspelled does not exist; .* still served by GatewayClass ours/,
      );
      await apply(gateway("ours"));
      assert.match(conditionsOf("Gateway shop/gw"), /^Accepted=True/);
      await apply(gateway("theirs"));
      await apply(
        `{apiVersion: ${gatewayApi}, kind: GatewayClass, metadata: {name: theirs}, spec: {controllerName: example.com/other}}`,
      );
      assert.ok(!isServed());
      assert.equal(conditionsOf("Gateway shop/gw"), "");
    });

    it("do not claim a new Gateway of the same name", async () => {
      await apply(gateway("ours"));
      await apply(gateway("misspelled", undefined, "uid: two"));
      assert.ok(!isServed());
    });
  });

  describe("about the parameters of a Gateway", () => {
    const withOwn = gateway(
      "ours",
      "infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: own}}, listeners: [{name: web, port: 80, protocol: HTTP}]",
    );

    it("are silent where its replicas replace the autoscaling of its class, and name replicas beside autoscaling", async () => {
      const deployment = () => reconciler.ir.proxies.get("shop/gw")?.deployment;
      await apply(
        meshConfig(`${rootNamespace}/class`, "{proxy: {autoscaling: {maxReplicas: 9}}}"),
        meshConfig("shop/own", "{proxy: {replicas: 3}}"),
        withOwn,
      );
      assert.deepEqual(deployment(), { ...defaultSettings.proxy, replicas: 3 });
      await apply(meshConfig("shop/own", "{proxy: {replicas: 3, autoscaling: {maxReplicas: 5}}}"));
      assert.equal(deployment()?.autoscaling?.maxReplicas, 5);
      assert.match(conditionsOf("MeshConfig shop/own"), /spec.proxy.replicas: has no effect together with autoscaling/);
    });

    it("name the count of Envoys beside a DaemonSet, and its own count replaces the DaemonSet of its class", async () => {
      await apply(
        meshConfig(`${rootNamespace}/class`, "{proxy: {kind: DaemonSet, replicas: 2}}"),
        meshConfig("shop/own", "{proxy: {replicas: 3}}"),
        withOwn,
      );
      assert.deepEqual(reconciler.ir.proxies.get("shop/gw")?.deployment, {
        ...defaultSettings.proxy,
        kind: "Deployment",
        replicas: 3,
      });
      assert.match(
        conditionsOf(`MeshConfig ${rootNamespace}/class`),
        /replicas: has no effect together with kind DaemonSet/,
      );
    });

    for (const [ofClass, own] of [
      [{}, { network: "Host" }],
      [{}, { network: "HostPorts" }],
      [{ network: "HostPorts" }, { network: "Host" }],
      [{ network: "Host" }, { image: "example.com/other" }],
      [{ network: "Host" }, { env: { LD_PRELOAD: "/tmp/x.so" } }],
      [{ network: "HostPorts" }, { scheduling: { tolerations: [{ operator: "Exists" }] } }],
    ] as const)
      it(`ask for the class's grant of ${JSON.stringify(own)} over ${JSON.stringify(ofClass)}, which it can withdraw`, async () => {
        const deployment = () => reconciler.ir.proxies.get("shop/gw")?.deployment;
        const grant = (namespace: string) =>
          meshConfig(
            `${rootNamespace}/class`,
            JSON.stringify({ proxy: ofClass, hostAccess: { namespaces: [namespace] } }),
          );
        await apply(grant("other"), meshConfig("shop/own", JSON.stringify({ proxy: own })), withOwn);
        assert.match(conditionsOf("Gateway shop/gw"), /InvalidParameters.* has shop in spec.hostAccess.namespaces/);
        const withoutGrant = { ...defaultSettings.proxy, network: "Pod", ...ofClass };
        assert.deepEqual({ network: "Pod", ...(deployment() ?? withoutGrant) }, withoutGrant);
        await apply(grant("shop"));
        assert.deepEqual(deployment(), { ...defaultSettings.proxy, ...ofClass, ...own });
        await apply(grant("other"));
        assert.deepEqual(deployment(), withoutGrant);
      });

    it("name the fields that only a class can set", async () => {
      await apply(
        meshConfig(`${rootNamespace}/own`, "{telemetry: {accessLog: {path: /log}}}"),
        withOwn.replace("shop", rootNamespace),
      );
      assert.match(
        conditionsOf(`Gateway ${rootNamespace}/gw`),
        /spec.telemetry.accessLog.path of MeshConfig .*own: only a GatewayClass can set/,
      );
    });
  });

  describe("about the pods of a class", () => {
    const ofClass = (spec: object) => meshConfig(`${rootNamespace}/class`, JSON.stringify(spec));
    const said = () => conditionsOf(`MeshConfig ${rootNamespace}/class`);
    const mounting = (mountPath: string) => ({
      volumes: [{ name: "logs", emptyDir: {} }],
      volumeMounts: [{ name: "logs", mountPath }],
    });
    const logging = (path: string) => ({ proxy: mounting("/logs"), telemetry: { accessLog: { path } } });
    const logPaths = () =>
      [...reconciler.ir.listeners.keys()].map((key) => reconciler.ir.listeners.get(key)?.accessLog?.path);
    async function podsMount(...mountPaths: readonly string[]): Promise<void> {
      reconciler.place("shop/gw", { ...placed("192.0.2.1"), mountPaths });
      await reconciler.settled();
    }

    it("say that a log on a new volume waits for the Envoys that have it", async () => {
      await podsMount("/tmp");
      await apply(gateway("ours"), ofClass(logging("/logs/access.log")));
      assert.deepEqual(logPaths(), ["stdout"]);
      assert.match(said(), /^Accepted=True.*accessLog.path: .*until all Envoys of Gateway shop\/gw have the volume/);
      await podsMount("/logs", "/tmp");
      assert.deepEqual(logPaths(), ["/logs/access.log"]);
      assert.equal(said(), "Accepted=True Accepted: ");
    });

    it("let a log beside the volume wait for nothing", async () => {
      await podsMount("/tmp");
      await apply(gateway("ours"), ofClass(logging("/logs-2/access.log")));
      assert.deepEqual(logPaths(), ["/logs-2/access.log"]);
    });

    it("say that the mesh has no volume for the log, and leave the log to Gateways", async () => {
      await podsMount("/logs");
      reconciler.countMeshNodes({ kind: "some", ready: 1, total: 1 });
      await apply(
        gateway("ours"),
        ofClass({ ...logging("/logs/access.log"), mesh: { enabled: true } }),
        "{apiVersion: v1, kind: Service, metadata: {name: cart, namespace: shop}, spec: {clusterIP: 10.96.0.9, ports: [{name: http, port: 80}]}}",
        `{apiVersion: ${gatewayApi}, kind: HTTPRoute, metadata: {name: cart, namespace: shop},
          spec: {parentRefs: [{group: "", kind: Service, name: cart}], rules: [{backendRefs: [{name: cart, port: 80}]}]}}`,
      );
      assert.deepEqual(new Set(logPaths()), new Set(["/logs/access.log", "stdout"]));
      assert.match(said(), /^Accepted=True.*accessLog.path: the mesh has no volumes/);
    });

    for (const folder of ["/tmp", "/etc/envoy", "/etc/gatewright/identity", "/var/lib/gatewright/modules"])
      it(`name a mount at ${folder}, which Envoy has already`, async () => {
        await apply(ofClass({ proxy: mounting(folder) }));
        assert.match(said(), /^Accepted=False Invalid: spec.proxy.volumeMounts\[0\].mountPath: Envoy needs/);
      });

    it("name a label that the operator sets itself", async () => {
      const labels = { "app.kubernetes.io/name": "edge", "example.com/Team": "" };
      await apply(ofClass({ proxy: { podLabels: labels, podAnnotations: { "Example.com/a": "b c" } } }));
      assert.equal(
        said(),
        'Accepted=True Accepted: spec.proxy.podLabels["app.kubernetes.io/name"]: has no effect: the operator sets this label',
      );
    });
  });

  it("say on how many nodes the mesh applies, and are false where it is none", async () => {
    await apply(
      meshConfig(`${rootNamespace}/class`, "{mesh: {enabled: true}}"),
      "{apiVersion: v1, kind: Service, metadata: {name: cart, namespace: shop}, spec: {clusterIP: 10.96.0.9, ports: [{name: http, port: 80}]}}",
      `{apiVersion: config.aether.io/v1, kind: HTTPFilter, metadata: {name: no-admin, namespace: shop},
        spec: {targetRefs: [{name: cart}], rbac: {action: DENY, policies: [{name: admin, permissions: [{pathPrefix: /admin}]}]}}}`,
      `{apiVersion: ${gatewayApi}, kind: HTTPRoute, metadata: {name: cart, namespace: shop},
        spec: {parentRefs: [{group: "", kind: Service, name: cart}], rules: [{backendRefs: [{name: cart, port: 80}]}]}}`,
      `{apiVersion: gateway.networking.x-k8s.io/v1alpha1, kind: XMesh, metadata: {name: mesh}, spec: {controllerName: ${controllerName},
        parametersRef: {group: config.aether.io, kind: MeshConfig, namespace: ${rootNamespace}, name: class}}}`,
    );
    const objects = [
      `MeshConfig ${rootNamespace}/class`,
      "HTTPFilter shop/no-admin",
      "HTTPRoute shop/cart",
      "XMesh mesh",
    ];
    reconciler.countMeshNodes({ kind: "none", message: "it is not installed" });
    await reconciler.settled();
    for (const key of objects) {
      assert.match(
        conditionsOf(key),
        /Accepted=False MeshNotRunning: the mesh applies on no node: it is not installed/,
        key,
      );
      assert.doesNotMatch(conditionsOf(key), /(Accepted|Programmed)=True/, key);
    }
    assert.ok([...reconciler.xds.listener.keys()].length > 0, "the first node must find its configuration");
    reconciler.countMeshNodes({ kind: "some", ready: 2, total: 3 });
    await reconciler.settled();
    for (const key of objects) {
      assert.match(conditionsOf(key), /Programmed=True Programmed: the mesh applies on 2 of 3 nodes/, key);
      assert.doesNotMatch(conditionsOf(key), /=False/, key);
    }
    await apply(
      `{apiVersion: extensions.istio.io/v1alpha1, kind: TrafficExtension, metadata: {name: lua, namespace: ${rootNamespace}},
        spec: {lua: {inlineCode: "function envoy_on_request() end"}}}`,
    );
    for (const ready of [1, 0]) {
      reconciler.countMeshNodes({ kind: "some", ready, total: 2, failing: ["a", "b"].slice(ready) });
      await reconciler.settled();
      for (const key of [...objects, `TrafficExtension ${rootNamespace}/lua`]) {
        assert.match(conditionsOf(key), /Programmed=False CaptureFailed: .* the capture test fails on (a, )?b,/, key);
        assert.doesNotMatch(conditionsOf(key), /Programmed=True/, key);
      }
      for (const key of objects)
        assert.match(conditionsOf(key), ready === 0 ? /Accepted=False CaptureFailed/ : /Accepted=True/, key);
    }
  });
});
