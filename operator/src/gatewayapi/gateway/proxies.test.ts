import assert from "node:assert/strict";
import { defaultSettings } from "@gatewright/crd-types/internal";
import { createWorld } from "../../../../test/support/translation.ts";
import { createGatewaySide } from "../translate-gateways.ts";

const gatewayClass = (mesh = "") => `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  ${mesh === "" ? "" : `parametersRef: {group: config.aether.io, kind: MeshConfig, namespace: gatewright-system, name: ${mesh}}`}
`;

const meshConfig = (namespace: string, name: string, spec: string) => `
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: ${name}, namespace: ${namespace}}
spec: ${spec}
`;

const gateway = (more = "", namespace = "infra") => `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: ${namespace}, uid: 7b0c, generation: 3}
spec:
  gatewayClassName: gatewright
  listeners: [{name: http, port: 80, protocol: HTTP}]
  ${more}
`;

const named = (name: string, kind = "MeshConfig", group = "config.aether.io") =>
  `infrastructure: {parametersRef: {group: ${group}, kind: ${kind}, name: ${name}}}`;

function open(...objects: readonly string[]) {
  const world = createWorld(createGatewaySide);
  world.apply(objects.join("---"));
  return {
    ...world,
    proxy: (key = "infra/gw") => world.proxies.get(key),
    accepted: (key = "infra/gw") => {
      const condition = world.gateways.get(key)?.conditions.find(({ type }) => type === "Accepted");
      return `${condition?.status} ${condition?.reason}: ${condition?.message}`;
    },
  };
}

describe("createProxies()", () => {
  it("includes the owner and its infrastructure settings", () => {
    const { proxy } = open(
      gatewayClass(),
      gateway(`infrastructure: {labels: {team: a}, annotations: {example.com/note: b}}
  addresses: [{value: 192.0.2.7}, {type: IPAddress}, {type: Hostname, value: gw.example.com}]`),
    );
    assert.partialDeepStrictEqual(proxy(), {
      namespace: "infra",
      name: "gw",
      uid: "7b0c",
      generation: 3,
      className: "gatewright",
      ports: [{ port: 80, protocol: "TCP" }],
      labels: { team: "a" },
      annotations: { "example.com/note": "b" },
      addresses: [
        { type: "IPAddress", value: "192.0.2.7", routability: "" },
        { type: "IPAddress", value: "", routability: "" },
        { type: "Hostname", value: "gw.example.com", routability: "" },
      ],
      deployment: defaultSettings.proxy,
    });
  });

  it("names each port once, ascending, TCP before UDP", () => {
    const listeners = [
      "{name: d, port: 53, protocol: UDP}",
      "{name: a, port: 443, protocol: TCP}",
      "{name: b, port: 80, protocol: HTTP, hostname: a.example.com}",
      "{name: c, port: 80, protocol: HTTP, hostname: b.example.com}",
      "{name: e, port: 53, protocol: TCP}",
      "{name: f, port: 99, protocol: example.com/unknown}",
    ];
    const { proxy } = open(gatewayClass(), gateway().replace(/listeners: .*/, `listeners: [${listeners.join(", ")}]`));
    assert.deepEqual(
      proxy()?.ports.map(({ port, protocol }) => `${port} ${protocol}`),
      ["53 TCP", "53 UDP", "80 TCP", "443 TCP"],
    );
  });

  it("overrides the class's deployment settings field by field", () => {
    const { proxy, apply } = open(
      gatewayClass("mesh"),
      meshConfig(
        "gatewright-system",
        "mesh",
        "{proxy: {image: example.com/envoy, replicas: 3, resources: {limits: {cpu: 2}, requests: {memory: 1Gi}}}}",
      ),
      gateway(named("own")),
      meshConfig("infra", "own", "{proxy: {replicas: 5, service: {type: ClusterIP}}}"),
    );
    const resources = { limits: { cpu: "2", memory: "2Gi" }, requests: { memory: "1Gi" } };
    const shared = { image: "example.com/envoy", drainSeconds: 60, resources };
    assert.deepEqual(proxy()?.deployment, { ...shared, replicas: 5, service: { type: "ClusterIP" } });
    apply(meshConfig("infra", "own", "{proxy: {resources: {limits: {memory: 3Gi}}}}"));
    const limits = { cpu: "2", memory: "3Gi" };
    assert.deepEqual(proxy()?.deployment, { ...shared, replicas: 3, resources: { ...resources, limits } });
    apply(gateway());
    assert.deepEqual(proxy()?.deployment, { ...shared, replicas: 3 });
  });

  it("does not deploy a Gateway whose parameters are not there, not ours, or reach beyond it", () => {
    const { proxy, accepted, apply, remove } = open(gatewayClass(), gateway(named("own")));
    const prefix = "False InvalidParameters: spec.infrastructure.parametersRef: ";
    assert.equal(accepted(), `${prefix}MeshConfig infra/own does not exist`);
    assert.equal(proxy(), undefined);
    apply(meshConfig("infra", "own", "{proxy: {replicas: 2}}"));
    assert.equal(accepted(), "True Accepted: ");
    assert.equal(proxy()?.deployment.replicas, 2);
    apply(
      meshConfig(
        "infra",
        "own",
        "{proxy: {replicas: 2}, modules: {enabled: true}, telemetry: {accessLog: {path: /log}}}",
      ),
    );
    assert.equal(
      accepted(),
      `${prefix}MeshConfig infra/own: a MeshConfig outside of namespace gatewright-system cannot have spec.modules, spec.telemetry.accessLog.path, which only a class may set`,
    );
    assert.equal(proxy(), undefined);
    remove("MeshConfig infra/own");
    apply(gateway(named("own", "ConfigMap", '""')));
    assert.equal(accepted(), `${prefix}kind ConfigMap is not supported; use config.aether.io/MeshConfig`);
  });

  describe("what gives a pod rights", () => {
    const rights = {
      serviceAccount: "{annotations: {role: admin}}",
      volumes: "[{name: node, hostPath: {path: /}}]",
      initContainers: "[{name: a, image: b}]",
      sidecars: "[{name: a, image: b}]",
    };
    for (const [field, value] of Object.entries(rights)) {
      const spec = `proxy: {${field}: ${value}}`;

      it(`takes ${field} only from the class`, () => {
        const { proxy, accepted } = open(
          gatewayClass(),
          gateway(named("own")),
          meshConfig("infra", "own", `{${spec}}`),
          gateway(named("own"), "gatewright-system"),
          meshConfig("gatewright-system", "own", `{${spec}}`),
        );
        assert.match(accepted(), new RegExp(`^False InvalidParameters: .*cannot have spec.proxy.${field},`));
        assert.equal(proxy(), undefined);
        assert.deepEqual(proxy("gatewright-system/gw")?.deployment, defaultSettings.proxy);
      });

      it(`lets a Gateway run its own image beside ${field} only with hostAccess`, () => {
        const { proxy, accepted, apply } = open(
          gatewayClass("mesh"),
          meshConfig("gatewright-system", "mesh", `{${spec}}`),
          gateway(named("own")),
          meshConfig("infra", "own", "{proxy: {image: own}}"),
        );
        assert.match(accepted(), /^False InvalidParameters: .*spec.proxy.image can only be set if .*hostAccess/);
        assert.equal(proxy(), undefined);
        apply(meshConfig("gatewright-system", "mesh", `{${spec}, hostAccess: {namespaces: [infra]}}`));
        const expected = [field, "image", ...Object.keys(defaultSettings.proxy)];
        assert.deepEqual(Object.keys(proxy()?.deployment ?? {}).toSorted(), expected.toSorted());
      });
    }
  });

  it("uses the deployment settings of a MeshConfig in the root namespace", () => {
    const { proxy } = open(
      gatewayClass(),
      gateway(named("mesh"), "gatewright-system"),
      meshConfig("gatewright-system", "mesh", "{proxy: {replicas: 4}, modules: {enabled: true}}"),
    );
    assert.deepEqual(proxy("gatewright-system/gw")?.deployment, { ...defaultSettings.proxy, replicas: 4 });
  });
});
