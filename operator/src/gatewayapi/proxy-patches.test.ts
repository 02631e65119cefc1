import assert from "node:assert/strict";
import type { ProxyPatch } from "../core/ir/index.ts";
import { grantsPrivileges, patchProblems } from "./proxy-patches.ts";

const of = (kind: string, spec: unknown): ProxyPatch => ({ kind, value: { spec } });
const pod = (spec: object) => of("Deployment", { template: { spec } });
const envoy = (fields: object) => pod({ containers: [{ name: "envoy", ...fields }] });

describe("patchProblems()", () => {
  const refused: readonly (readonly [ProxyPatch, string])[] = [
    [{ kind: "ServiceAccount", value: { metadata: { namespace: "other" } } }, "set metadata.namespace"],
    [{ kind: "Service", value: { metadata: { labels: null } } }, "remove metadata.labels"],
    [{ kind: "Service", value: { $patch: "delete" } }, "only metadata, spec"],
    [{ kind: "Deployment", value: { template: {} } }, "only metadata, spec"],
    [of("DaemonSet", { selector: { matchLabels: { a: "b" } } }), "set spec.selector"],
    [of("Deployment", "text"), "remove spec.selector"],
    [of("Deployment", { $retainKeys: ["replicas"] }), "only directives"],
    [envoy({ image: "other" }), "containers[envoy].image: use spec.proxy.image"],
    [envoy({ args: ["--help"] }), "containers[envoy].args"],
    [envoy({ $patch: "delete" }), "remove spec.template.spec.containers[envoy]"],
    [envoy({ readinessProbe: null }), "readinessProbe"],
    [envoy({ env: [{ name: "POD_NAME", value: "a" }] }), "env[POD_NAME].value"],
    [envoy({ volumeMounts: [{ name: "own", mountPath: "/etc/envoy" }] }), "volumeMounts[/etc/envoy].name"],
    [envoy({ ports: [{ containerPort: 19_001, name: "metrics" }] }), "ports[19001].name"],
    [{ ...envoy({ imagePullPolicy: "Always" }), type: "JSONMerge" }, "remove spec.template.spec.containers[envoy]"],
    [pod({ containers: [{ imagePullPolicy: "Always" }] }), "needs name"],
    [pod({ volumes: [{ $patch: "replace" }] }), "volumes[config]"],
    [pod({ hostNetwork: true }), "use spec.proxy.network"],
    [of("Service", { ports: [{ port: 80, targetPort: 8080 }] }), "ports[80].targetPort"],
    [{ ...of("Service", { ports: [{ port: 80, targetPort: 80 }] }), type: "JSONMerge" }, "ports[of a listener]"],
    [of("HorizontalPodAutoscaler", { scaleTargetRef: { name: "other" } }), "scaleTargetRef"],
    [of("TrialPod", { containers: [{ name: "envoy", command: ["true"] }] }), "containers[envoy].command"],
  ];
  for (const [patch, words] of refused)
    it(`refuses a patch of a ${patch.kind} with "${words}"`, () => {
      const [problem] = patchProblems([pod({}), patch]);
      assert.match(problem?.field ?? "", /^spec\.proxy\.patches\[1\]\.value/);
      assert.ok(problem?.message.includes(words), problem?.message);
    });

  it("accepts what leaves the operator's fields", () => {
    const patches = [
      envoy({ livenessProbe: { tcpSocket: { port: 1 } }, readinessProbe: { periodSeconds: 9 }, env: [{ name: "A" }] }),
      pod({ securityContext: { sysctls: [{ name: "a", value: "1" }] }, volumes: [{ name: "work", emptyDir: {} }] }),
      of("Deployment", { replicas: null, strategy: { $patch: "replace", type: "Recreate" } }),
      of("Service", { ports: [{ port: 443, appProtocol: "https" }] }),
    ];
    assert.deepEqual(patchProblems(patches), []);
  });
});

describe("grantsPrivileges()", () => {
  it("is false only for metadata, probes and resources, and for objects that give a pod nothing", () => {
    assert.ok(![envoy({ resources: {}, livenessProbe: {} }), of("Service", {})].some(grantsPrivileges));
    assert.ok(
      [envoy({ envFrom: [] }), pod({ volumes: [] }), { kind: "ServiceAccount", value: {} }].every(grantsPrivileges),
    );
  });
});
