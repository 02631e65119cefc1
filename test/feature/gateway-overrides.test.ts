// What a Gateway with a MeshConfig of its own keeps of its class's.
import assert from "node:assert/strict";
import { manifest } from "../support/manifest.ts";
import { openCase } from "../support/translation-case.ts";
import { controllerName, rootNamespace } from "../support/translation.ts";

const [api, group] = ["gateway.networking.k8s.io/v1", "config.aether.io"];
const key = "team-a/web";

function translated(ofClass: object, own: object) {
  const ref = { group, kind: "MeshConfig", name: "settings" };
  const listeners = [{ name: "http", port: 80, protocol: "HTTP" }];
  const root = { namespace: rootNamespace };
  const { ir, statuses } = openCase([
    {
      apiVersion: api,
      kind: "GatewayClass",
      metadata: { name: "ours" },
      spec: { controllerName, parametersRef: { ...ref, ...root } },
    },
    manifest("MeshConfig", "settings", { apiVersion: `${group}/v1`, spec: ofClass }, root),
    manifest("MeshConfig", "settings", { apiVersion: `${group}/v1`, spec: own }),
    manifest("Gateway", "web", {
      apiVersion: api,
      spec: { gatewayClassName: "ours", listeners, infrastructure: { parametersRef: ref } },
    }),
  ]);
  const { problems = [] } = statuses.get(`Gateway ${key}`) ?? {};
  return {
    proxy: ir.proxies.get(key),
    listeners: JSON.stringify([...ir.listeners.keys()].map((each) => ir.listeners.get(each))),
    said: problems.map(({ reason, message }) => `${reason}: ${message}`).join("\n"),
  };
}

const service = (fields: object) => ({ proxy: { service: fields } });
const tls = (fields: object) => ({ clients: { tls: fields } });
const log = (accessLog: object) => ({ telemetry: { accessLog } });
const internal = { loadBalancerSourceRanges: ["192.0.2.0/24"], annotations: { internal: "true" } };

/** The settings of the class, those of the Gateway, what the merged proxy has, and the inherited field. */
const cases: readonly (readonly [object, object, object, string])[] = [
  [
    service(internal),
    service({ externalTrafficPolicy: "Local", annotations: { own: "a" } }),
    {
      deployment: {
        service: { ...internal, externalTrafficPolicy: "Local", annotations: { internal: "true", own: "a" } },
      },
    },
    "proxy.service.loadBalancerSourceRanges, spec.proxy.service.annotations.internal",
  ],
  [
    service({ type: "ClusterIP" }),
    service({ labels: { a: "b" } }),
    { deployment: { service: { type: "ClusterIP" } } },
    "proxy.service.type",
  ],
  [
    service(internal),
    service({ ...internal, udp: { annotations: { own: "a" } } }),
    { deployment: { service: { udp: { annotations: internal.annotations } } } },
    "proxy.service.udp.annotations.internal",
  ],
  [tls({ minVersion: "1.3" }), tls({ maxVersion: "1.3" }), tls({ minVersion: "1.3" }), "clients.tls.minVersion"],
  [
    { proxy: { resources: { limits: { cpu: 2 } } } },
    { proxy: { resources: { requests: { cpu: 1 } } } },
    { deployment: { resources: { requests: { cpu: "1" }, limits: { cpu: "2" } } } },
    "proxy.resources.limits.cpu",
  ],
  [
    { routeDefaults: { http: { timeouts: { request: "9s" } } } },
    { routeDefaults: { http: { retry: { attempts: 1 } } } },
    { clients: { routeDefaults: { HTTPRoute: { timeouts: { requestTimeoutMs: 9_000 } } } } },
    "routeDefaults.http.timeouts.request",
  ],
];

describe("a Gateway's own settings", () => {
  for (const [ofClass, own, proxy, inherited] of cases)
    it(`keep ${inherited}`, () => assert.partialDeepStrictEqual(translated(ofClass, own), { proxy, said: "" }));

  it("merge even if the class states Replace", () => {
    const { proxy } = translated(
      { gatewayOverrides: "Replace", ...service(internal) },
      service({ labels: { a: "b" } }),
    );
    assert.deepEqual(proxy?.deployment.service, { ...internal, labels: { a: "b" } });
  });

  it("get a warning for what no merge can keep", () => {
    assert.match(translated(service(internal), service({ type: "NodePort" })).said, /drops.*SourceRanges/);
    const storedWithDefaults = tls({ minVersion: "1.2", maxVersion: "1.3" });
    assert.match(translated(tls({ minVersion: "1.3" }), storedWithDefaults).said, /drops.*minVersion/);
  });

  const timeouts = (fields: object) => ({ routeDefaults: { http: { timeouts: fields } } });
  for (const [ofClass, own, rule] of [
    [
      tls({ minVersion: "1.3" }),
      tls({ maxVersion: "1.2" }),
      "spec.clients.tls: minVersion must not be above maxVersion",
    ],
    [service({ type: "NodePort" }), service(internal), "loadBalancerSourceRanges needs type LoadBalancer"],
    [
      timeouts({ request: "1s" }),
      timeouts({ backendRequest: "60s" }),
      "backendRequest must not be longer than request",
    ],
    [
      { proxy: { resources: { limits: { cpu: 1 } } } },
      { proxy: { resources: { requests: { cpu: 2 } } } },
      "requests.cpu must not be above its limit",
    ],
  ] as const)
    it(`are refused if they contradict what they inherit: ${rule}`, () => {
      const { proxy, said } = translated(ofClass, own);
      assert.equal(proxy, undefined);
      assert.match(said, new RegExp(`^InvalidParameters: .*${rule}`));
    });

  it("do not inherit the fields that their type of Service cannot have", () => {
    const ofClass = service({ ...internal, loadBalancerClass: "example.com/lb", externalTrafficPolicy: "Local" });
    const { proxy, said } = translated(ofClass, service({ type: "ClusterIP" }));
    assert.deepEqual([proxy?.deployment.service, said], [{ type: "ClusterIP", annotations: internal.annotations }, ""]);
  });

  it("do not trust the class's header from other proxies", () => {
    const ofClass = { clients: { trustedProxies: { addresses: ["192.0.2.0/24"], header: "true-client-ip" } } };
    const { proxy } = translated(ofClass, { clients: { trustedProxies: { addresses: ["10.0.0.0/8"] } } });
    assert.deepEqual(Object.keys(proxy?.clients?.trustedProxies ?? {}), ["kind", "ranges"]);
  });

  it("keep the format and the file of the class's log", () => {
    const [ofClass, own] = [log({ path: "/tmp/log", format: "masked" }), log({ only: { errors: true } })];
    assert.match(translated(ofClass, own).listeners, /"path":"\/tmp\/log","format":"masked\\n","only"/);
  });

  it("cannot have patches", () => {
    const { said } = translated({}, { proxy: { patches: [{ kind: "Service", value: {} }] } });
    assert.match(said, /^InvalidParameters: .*cannot have spec.proxy.patches/);
  });
});
