import assert from "node:assert/strict";
import type { Proxy, ProxyDeployment } from "../../core/ir/index.ts";
import { fieldAt, listOf } from "../../core/lib/index.ts";
import { matchesDeployedPodSpec } from "./as-deployed.ts";
import { desiredInfra } from "./desired-infra.ts";
import { withoutPatchedEnv } from "./patches.ts";

const agent = { image: "operator", adsName: "ads", adsPort: 1 };
const pod = (spec: object) => ({ patches: [{ kind: "Deployment", value: { spec: { template: { spec } } } }] });

function deploy(deployment: ProxyDeployment, settings: object = {}) {
  const gateway = { namespace: "shop", name: "web", uid: "u", generation: 1, className: "c" };
  const proxy: Proxy = { ...gateway, ports: [{ port: 80, protocol: "TCP" }], labels: {}, annotations: {}, deployment };
  const objects = desiredInfra(proxy, { controllerName: "a/b", files: {}, identity: {}, ...settings });
  const specOf = (kind: string) =>
    fieldAt(
      objects.find((each) => each.kind === kind),
      "spec",
    );
  const template = fieldAt(specOf("Deployment"), "template");
  return { proxy, objects, template, spec: fieldAt(template, "spec"), service: specOf("Service") };
}

describe("the patches of a class", () => {
  it("merge containers by name, and keep the rest of the pod", () => {
    const envoy = { name: "envoy", imagePullPolicy: "Always", env: [{ name: "A", value: "1" }] };
    const { spec } = deploy(pod({ containers: [envoy] }));
    assert.partialDeepStrictEqual(spec, deploy({}).spec);
    assert.partialDeepStrictEqual(spec, { containers: [envoy] });
    assert.equal(listOf(fieldAt(spec, "containers")).length, 1);
  });

  it("change the agent only where there is one", () => {
    const limited = { name: "agent", resources: { limits: { cpu: "1" } } };
    const patch = pod({ initContainers: [limited] });
    assert.deepEqual(deploy(patch).spec, deploy({}).spec);
    assert.partialDeepStrictEqual(deploy(patch, { agent }).spec, {
      initContainers: [{ ...limited, image: "operator" }],
    });
  });

  it("keep Envoy out of the processes of a container that they add", () => {
    const { spec } = deploy(pod({ containers: [{ name: "shipper", image: "shipper" }] }));
    assert.equal(fieldAt(spec, "shareProcessNamespace"), undefined);
  });

  it("change the ports that a Service has, and add those with a name", () => {
    const ports = [
      { port: 80, appProtocol: "http" },
      { port: 443, appProtocol: "https" },
      { port: 9, name: "own" },
    ];
    const { service } = deploy({ patches: [{ kind: "Service", value: { spec: { ports } } }] });
    assert.deepEqual(fieldAt(service, "ports"), [
      { ...ports[0], name: "tcp-80", protocol: "TCP", targetPort: 80 },
      ports[2],
    ]);
  });

  it("leave a pod recognizable, so that its crashes still count against a module", () => {
    const containers = [{ name: "envoy", env: [{ name: "A", valueFrom: {} }], envFrom: [{ prefix: "B" }] }];
    const { spec, proxy } = deploy(pod({ containers }));
    assert.ok(matchesDeployedPodSpec(spec, proxy, {}));
    assert.deepEqual(withoutPatchedEnv(spec, proxy), deploy({}).spec);
  });
});

describe("the common labels", () => {
  it("are on all objects and pods, below the operator's own", () => {
    const commonLabels = { team: "edge", "app.kubernetes.io/managed-by": "Helm" };
    const { objects, template } = deploy({ replicas: 2 }, { commonLabels });
    const labels = { team: "edge", "app.kubernetes.io/managed-by": "gatewright" };
    for (const each of [...objects, template]) assert.partialDeepStrictEqual(each, { metadata: { labels } });
  });
});
