// The PodMonitor for all Envoys. With the option `fewerSeries`, it keeps only the main metrics of each backend.
import { ApiObject, Chart } from "cdk8s";
import type { Construct } from "constructs";
import type { MonitoringOptions } from "../operator-monitoring.ts";
import { labels, name } from "../operator-options.ts";

const podMetaLabel = (field: string) => `__meta_kubernetes_pod_${field}`;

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

const gatewayEndpoint = {
  port: "management",
  // The path has no `?usedonly`, with which Envoy would omit the number of endpoints of a backend that never had one.
  path: "/stats/prometheus",
  relabelings: [
    // Drops the Envoys in the host's network, which have this port only on loopback.
    { action: "dropequal", sourceLabels: [podMetaLabel("ip")], targetLabel: podMetaLabel("host_ip") },
    {
      sourceLabels: ["__meta_kubernetes_namespace", podMetaLabel("label_gateway_networking_k8s_io_gateway_name")],
      separator: "/",
      targetLabel: "gateway",
    },
  ],
  metricRelabelings,
};

const meshNodeEndpoint = {
  port: "metrics",
  relabelings: [{ targetLabel: "gateway", replacement: "mesh" }],
  metricRelabelings,
};

/**
 * The statistics of a backend that `fewerSeries` keeps, by Envoy's names. Those of a rate limit service or an
 * authorization server exist only for backends whose routes use one.
 */
const mainStatistics = [
  "membership_(healthy|total)",
  "outlier_detection.ejections_active",
  "upstream_cx_(active|connect_fail|none_healthy)",
  // Prometheus gets the class of a response in a label, so its name lacks the digit.
  "upstream_rq_([1-5]?xx|active|active_overflow|pending_overflow|retry|timeout|total)",
  "(ext_authz|ratelimit).+",
].join("|");

/** Matches the texts that do not start with `prefix`, since RE2 has no lookahead. */
const notStartingWith = (prefix: string): string =>
  prefix
    .split("")
    .map((letter, at) => `${prefix.slice(0, at)}[^${letter}]`)
    .join("|");

/** Envoy itself leaves out the other statistics, which also makes a scrape smaller. Names of clusters have no dots. */
const filteredGatewayEndpoint = {
  ...gatewayEndpoint,
  params: { filter: [`^(${notStartingWith("cluster.")}|cluster[.][^.]+[.](${mainStatistics})$)`] },
};

/** A node's metrics endpoint takes no query parameters, so Prometheus drops the other statistics. */
const filteredMeshNodeEndpoint = {
  ...meshNodeEndpoint,
  metricRelabelings: [
    {
      action: "keep",
      sourceLabels: ["envoy_cluster_name", "__name__"],
      regex: `;.*|.*;envoy_cluster_(${mainStatistics})`,
    },
    ...metricRelabelings,
  ],
};

/** Scrapes the Envoys of Gateways and those of the mesh's nodes, in the whole cluster. */
export class EnvoyPodMonitor extends Chart {
  constructor(scope: Construct, id: string, { namespace, monitoringLabels, fewerSeries }: MonitoringOptions) {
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
        podMetricsEndpoints: fewerSeries
          ? [filteredGatewayEndpoint, filteredMeshNodeEndpoint]
          : [gatewayEndpoint, meshNodeEndpoint],
      },
    });
  }
}
