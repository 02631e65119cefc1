import assert from "node:assert/strict";
import type { Container, PodSpec } from "@gatewright/crd-types/core/v1";
import type { Proxy } from "../../core/ir/index.ts";
import { matchesDeployedPodSpec } from "./as-deployed.ts";
import { podSpec } from "./pod.ts";

const proxy: Proxy = {
  namespace: "shop",
  name: "web",
  uid: "u1",
  generation: 1,
  className: "gatewright",
  ports: [{ port: 80, protocol: "TCP" }],
  labels: {},
  annotations: {},
  deployment: {
    volumes: [{ name: "data", emptyDir: { sizeLimit: "1024Mi" } }],
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  },
};
const settings = { agent: { image: "gatewright", adsName: "ads", adsPort: 1 } };
const spec = podSpec(proxy, settings);
const [envoy = assert.fail()] = spec.containers;
const [agent = assert.fail()] = spec.initContainers ?? [];
const withEnvoy = (more: Partial<Container>) => ({ containers: [{ ...envoy, ...more }] });
const other = { name: "other", image: "busybox" };
const exec = { exec: { command: ["kill", "-SEGV", "1"] } };

describe("matchesDeployedPodSpec()", () => {
  it("accepts a pod as the API server stores it, on any node, and leaves Envoy's image and environment to the caller", () => {
    const text = JSON.stringify({ ...spec, ...withEnvoy({ image: "theirs", env: [] }), nodeName: "node" });
    const stored = text.replace('"configMap":{', '"configMap":{"defaultMode":420,').replace("1024Mi", "1Gi");
    assert.ok(matchesDeployedPodSpec(JSON.parse(stored), proxy, settings));
  });

  it("accepts the sidecars and init containers of the class", () => {
    const sidecars = [{ ...other, env: [{ name: "A", value: "b" }] }];
    const own = { ...proxy, deployment: { sidecars, initContainers: [{ ...other, name: "first" }] } };
    assert.ok(matchesDeployedPodSpec(JSON.parse(JSON.stringify(podSpec(own, settings))), own, settings));
  });

  const changes: Record<string, Partial<PodSpec>> = {
    command: withEnvoy({ command: ["envoy"] }),
    argument: withEnvoy({ args: [...(envoy.args ?? []), "--config-yaml", "{}"] }),
    "working directory": withEnvoy({ workingDir: "/data" }),
    mount: withEnvoy({ volumeMounts: [...(envoy.volumeMounts ?? []), { name: "data", mountPath: "/usr/local/bin" }] }),
    "part of a volume": withEnvoy({
      volumeMounts: envoy.volumeMounts?.map((each) => ({ ...each, subPath: "x" })) ?? [],
    }),
    "source of a volume": {
      volumes: spec.volumes?.map((each) => (each.configMap ? { ...each, configMap: { name: "own" } } : each)) ?? [],
    },
    hook: withEnvoy({ lifecycle: { postStart: exec } }),
    probe: withEnvoy({ livenessProbe: exec }),
    container: { containers: [envoy, other] },
    "init container": { initContainers: [other, agent] },
    "ephemeral container": { ephemeralContainers: [other] },
    agent: { initContainers: [{ ...agent, image: "theirs" }] },
  };
  for (const [what, change] of Object.entries(changes))
    it(`refuses a pod with its own ${what}`, () =>
      assert.ok(!matchesDeployedPodSpec({ ...spec, ...change }, proxy, settings)));
});
