// The panels and PromQL queries of the two Grafana dashboards: one for traffic, one for the operator.
import { backendClusterSelector, errorRatioQuery, requestRateQuery, ruleGroupingLabels } from "./queries.ts";

type Panel = Graph | Table;

export type Table = {
  readonly kind: "table";
  readonly title: string;
  readonly query: string;
  /** The labels to show as columns, in this order. */
  readonly columns: readonly string[];
};

export type Graph = {
  readonly kind: "graph";
  readonly title: string;
  /** The unit, by Grafana's name for it. */
  readonly unit: "reqps" | "percentunit" | "ms" | "s" | "bytes" | "Bps" | "ops" | "short";
  /** `OF` is replaced by a selector for the dashboard's variables. */
  readonly query: string;
  readonly legend: string;
};

export type DashboardDefinition = {
  readonly id: string;
  /** The dashboard's variables: one for each of the labels, with the values that it has in this metric. */
  readonly variables: { readonly metric: string; readonly labels: readonly string[] };
  readonly panels: readonly Panel[];
};

const window = "$__rate_interval";
const rate = (series: string) => `rate(${series}[${window}])`;
const quantile = (share: number, histogram: string, by: string) =>
  `histogram_quantile(${share}, sum by (le, ${by}) (${rate(`${histogram}_bucket{OF}`)}))`;
const graphPanel = (title: string, unit: Graph["unit"], legend: string, query: string): Graph => ({
  kind: "graph",
  title,
  unit,
  legend,
  query,
});

const durationMetric = "envoy_gatewright_request_duration_milliseconds";
/** A graph of the ten rules with the highest values. Requests that match no rule lack the labels that name one. */
function topRulesPanel(title: string, unit: Graph["unit"], query: string): Graph {
  const joined = `label_join(topk(10, ${query}), "name", "/", "route_namespace", "route_name", "rule")`;
  const named = `label_replace(${joined}, "name", "$1 rule $2", "name", "(.+/.+)/(.*)")`;
  return graphPanel(
    title,
    unit,
    "{{name}} at {{gateway}}",
    `label_replace(${named}, "name", "no route", "name", "//")`,
  );
}
/** The selector for metrics without route labels, where `OF` would not do: it uses only the variable `gateway`. */
const gatewaySelector = 'gateway=~"$gateway", gateway!=""';

/**
 * Envoy reports only its heap, a fraction of its memory. So the panel shows the kubelet's figure for the container, and
 * falls back to the heap if Prometheus does not collect the kubelet's metrics.
 */
const heapQuery = `max by (namespace, pod) (envoy_server_memory_physical_size{${gatewaySelector}})`;
const workingSetQuery = 'max by (namespace, pod) (container_memory_working_set_bytes{container="envoy"})';
const memoryQuery = [
  `label_replace(${workingSetQuery} and ${heapQuery}, "name", "$1", "pod", "(.*)")`,
  `label_replace(${heapQuery}, "name", "$1 (heap only)", "pod", "(.*)")`,
].join(" or on (namespace, pod) ");

export const trafficDashboard: DashboardDefinition = {
  id: "traffic",
  variables: { metric: "envoy_gatewright_requests", labels: ["gateway", "route_namespace", "route_name"] },
  panels: [
    graphPanel("Requests by code", "reqps", "{{code}}", `sum by (code) (${requestRateQuery(window)})`),
    topRulesPanel("Busiest rules", "reqps", `sum by (${ruleGroupingLabels}) (${requestRateQuery(window)})`),
    topRulesPanel("Failing rules: share of server errors", "percentunit", errorRatioQuery(window)),
    topRulesPanel("Slowest rules: 99th percentile", "ms", quantile(0.99, durationMetric, ruleGroupingLabels)),
    graphPanel("Median duration", "ms", "{{gateway}}", quantile(0.5, durationMetric, "gateway")),
    graphPanel(
      "gRPC calls by status",
      "reqps",
      "{{grpc_status}}",
      `sum by (grpc_status) (${requestRateQuery(window, 'grpc_status!=""')})`,
    ),
    graphPanel(
      "Backends with the fewest healthy endpoints",
      "short",
      "{{envoy_cluster_name}}",
      `bottomk(10, max by (envoy_cluster_name) (envoy_cluster_membership_healthy{${gatewaySelector}, ${backendClusterSelector}}))`,
    ),
    graphPanel(
      "Open connections",
      "short",
      "{{gateway}}",
      `sum by (gateway) (envoy_server_total_connections{${gatewaySelector}})`,
    ),
    graphPanel("Memory of Envoys", "bytes", "{{name}}", `topk(10, ${memoryQuery})`),
  ],
};

export const operatorDashboard: DashboardDefinition = {
  id: "operator",
  variables: { metric: "gatewright_leader", labels: ["namespace"] },
  panels: [
    {
      kind: "table",
      title: "Objects that are not served",
      columns: ["kind", "object", "reason"],
      query: "max by (kind, object, reason) (gatewright_object_not_served{OF})",
    },
    graphPanel(
      "Time until certificates expire",
      "s",
      "{{secret}}",
      "bottomk(10, min by (secret) (gatewright_certificate_expiry_timestamp_seconds{OF}) - time())",
    ),
    graphPanel("Leader", "short", "{{pod}}", "gatewright_leader{OF}"),
    graphPanel("Connected Envoys", "short", "{{pod}}", "gatewright_ads_streams{OF}"),
    graphPanel("Objects", "short", "{{kind}}", "max by (kind) (gatewright_source_objects{OF}) > 0"),
    graphPanel(
      "Duration of changes: 99th percentile",
      "s",
      "{{pod}}",
      quantile(0.99, "gatewright_round_duration_seconds", "pod"),
    ),
    graphPanel("Sent to Envoys", "Bps", "{{type}}", `sum by (type) (${rate("gatewright_ads_bytes_total{OF}")})`),
    graphPanel("Rejections by Envoys", "ops", "{{type}}", `sum by (type) (${rate("gatewright_ads_nacks_total{OF}")})`),
    graphPanel("CPU cores", "short", "{{pod}}", rate('process_cpu_seconds_total{OF, job="gatewright"}')),
    graphPanel("Memory", "bytes", "{{pod}}", 'process_resident_memory_bytes{OF, job="gatewright"}'),
  ],
};
