// Installs the mesh's self-test: a DaemonSet whose pods call a Service that only their node's Envoy answers.
import { Service } from "@gatewright/constructs/api";
import type { PodSpec } from "@gatewright/crd-types/core/v1";
import { ApiObject } from "cdk8s";
import { DaemonSet, EnvFieldPaths, EnvValue } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import { meshNamespace, name as product, type OperatorOptions } from "./operator-options.ts";
import { buildWorkloadSpec, httpProbes, noCapabilities } from "./workload.ts";

const name = "gatewright-capture-test";
const selector = { "app.kubernetes.io/name": product, "app.kubernetes.io/component": "capture-test" };
const labels = { ...selector, "app.kubernetes.io/part-of": product };

export const testServiceHost = (options: OperatorOptions): string => `${name}.${meshNamespace(options)}.svc`;

/** A test pod is ready while the mesh intercepts its requests. `port` is the nodes' health port. */
export function addCaptureTest(
  scope: Construct,
  options: OperatorOptions,
  { port, everyNode }: { readonly port: number; readonly everyNode: Partial<PodSpec> },
): void {
  const metadata = { name, namespace: meshNamespace(options), labels };
  // The Service has no endpoints, so nothing but a node's Envoy answers for it.
  new Service(scope, "test-service", { metadata, spec: { ports: [{ name: "test", port }] } });
  new ApiObject(scope, "test-daemon-set", {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata,
    spec: {
      ...buildWorkloadSpec((draft) => draftDaemonSet(draft, options, port), options, {
        selector,
        labels,
        annotations: {},
        pod: everyNode,
        resources: { requests: { cpu: "5m", memory: "48Mi" } },
      }),
      // All new pods start at once, beside the old ones. So each node has a test result throughout an update, and a
      // node whose test fails does not hold up the others.
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: "100%", maxUnavailable: 0 } },
    },
  });
}

const draftDaemonSet = (scope: Construct, options: OperatorOptions, port: number): DaemonSet =>
  new DaemonSet(scope, "daemon-set", {
    automountServiceAccountToken: false,
    containers: [
      {
        name: "test",
        image: options.image,
        args: [
          "capture-test",
          `--service=${testServiceHost(options)}`,
          "--node-address=$(NODE_IP)",
          ...(options.logFormat === undefined ? [] : [`--log-format=${options.logFormat}`]),
        ],
        envVariables: { NODE_IP: EnvValue.fromFieldRef(EnvFieldPaths.NODE_IP) },
        ...httpProbes(port),
        securityContext: { capabilities: noCapabilities },
      },
    ],
  });
