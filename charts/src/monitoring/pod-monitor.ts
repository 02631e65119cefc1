import { ApiObject, Chart } from "cdk8s";
import type { Construct } from "constructs";
import type { MonitoringOptions } from "../operator-monitoring.ts";
import { labels, name } from "../operator-options.ts";

const pod = (field: string) => `__meta_kubernetes_pod_${field}`;

/**
 * Has Prometheus split Envoy's label `route`, which is `NAMESPACE/ROUTE/RULE/MATCH`, into separate labels. Splitting it
 * in Envoy would cost CPU on each request.
 */
const metricRelabelings = ["route_namespace", "route_name", "rule"].map((targetLabel, index) => ({
  sourceLabels: ["route"],
  regex: "([^/]+)/([^/]+)/([^/]*)/.*",
  replacement: `$${index + 1}`,
  targetLabel,
}));

const proxies = {
  port: "management",
  // The path has no `?usedonly`, with which Envoy would omit the number of endpoints of a backend that never had one.
  path: "/stats/prometheus",
  relabelings: [
    // Drops the Envoys in the host's network, which have this port only on loopback.
    { action: "dropequal", sourceLabels: [pod("ip")], targetLabel: pod("host_ip") },
    {
      sourceLabels: ["__meta_kubernetes_namespace", pod("label_gateway_networking_k8s_io_gateway_name")],
      separator: "/",
      targetLabel: "gateway",
    },
  ],
  metricRelabelings,
};

const nodes = { port: "metrics", relabelings: [{ targetLabel: "gateway", replacement: "mesh" }], metricRelabelings };

/** Has the Prometheus operator collect the metrics of all Envoys in the cluster: those of Gateways and of the mesh's nodes. */
export class EnvoyPodMonitor extends Chart {
  constructor(scope: Construct, id: string, { namespace, monitoringLabels }: MonitoringOptions) {
    super(scope, id);
    new ApiObject(this, "pod-monitor", {
      apiVersion: "monitoring.coreos.com/v1",
      kind: "PodMonitor",
      metadata: { name: `${name}-envoys`, namespace, labels: { ...labels, ...monitoringLabels } },
      spec: {
        namespaceSelector: { any: true },
        selector: {
          matchExpressions: [
            { key: "app.kubernetes.io/name", operator: "In", values: [`${name}-proxy`, name] },
            { key: "app.kubernetes.io/component", operator: "In", values: ["proxy", "node"] },
          ],
        },
        podMetricsEndpoints: [proxies, nodes],
      },
    });
  }
}
