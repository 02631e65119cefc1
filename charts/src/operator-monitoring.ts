// The Prometheus alerts for the operator and its Envoys, and the ServiceMonitor that scrapes the operator.
import { ApiObject, Chart } from "cdk8s";
import type { Construct } from "constructs";
import { backendClusterSelector, errorRatioQuery } from "./monitoring/queries.ts";
import { labels, name, type OperatorOptions, selectorLabels } from "./operator-options.ts";

const apiVersion = "monitoring.coreos.com/v1";

type Alert = {
  readonly name: string;
  readonly severity: "warning" | "critical";
  readonly for: string;
  /** `OF` is replaced by the selector for this operator's metrics. */
  readonly expression: string;
  readonly summary: string;
  readonly description: string;
};

const alerts: readonly Alert[] = [
  {
    name: "GatewrightDown",
    severity: "critical",
    for: "5m",
    expression: "absent(gatewright_leader{OF})",
    summary: "Gatewright's operator is down",
    description: "Envoys keep their last configuration. Changes to routes, endpoints and certificates have no effect.",
  },
  {
    name: "GatewrightHasNoLeader",
    severity: "critical",
    for: "5m",
    expression: "sum(gatewright_leader{OF}) == 0",
    summary: "No replica of Gatewright is the leader: nothing writes statuses or deploys Envoys",
    description: "See the log of the operator, and its Lease.",
  },
  {
    name: "GatewrightCannotRead",
    severity: "warning",
    for: "10m",
    expression: "max by (kind) (gatewright_source_troubled{OF}) > 0",
    summary: "Gatewright cannot read {{ $labels.kind }}",
    description: "The last known objects stay in effect. The operator's log has the reason.",
  },
  {
    name: "GatewrightEnvoyBehind",
    severity: "critical",
    for: "2m",
    // The reason is left out of the result, because a change of it would start the alert's waiting time again.
    expression: "max by (gateway, envoy) (gatewright_envoy_behind_seconds{OF})",
    summary: "The Envoy {{ $labels.envoy }} of {{ $labels.gateway }} lacks the current configuration",
    description: "It misses new guards and endpoints. The condition EnvoysBehind of its Gateway says why.",
  },
  {
    name: "GatewrightEnvoyRejects",
    severity: "warning",
    for: "0m",
    expression: "sum by (type) (increase(gatewright_ads_nacks_total{OF}[10m])) > 0",
    summary: "Envoy has rejected a configuration ({{ $labels.type }})",
    description: "The object is left out and its status has the reason; all others are served.",
  },
  {
    name: "GatewrightCannotDeploy",
    severity: "warning",
    for: "10m",
    expression: "max(gatewright_infra_troubled{OF}) > 0",
    summary: "Gatewright cannot apply the objects of a Gateway",
    description: "The condition Programmed of the Gateway has the reason.",
  },
  {
    name: "GatewrightRolloutStuck",
    severity: "warning",
    for: "10m",
    expression: "max by (gateway) (gatewright_rollout_stuck{OF})",
    summary: "New Envoys of the Gateway {{ $labels.gateway }} do not start",
    description: "The condition RolloutStuck of the Gateway says why.",
  },
  {
    name: "GatewrightRateLimitFails",
    severity: "warning",
    for: "5m",
    // The expression has no `OF`, because this metric comes from Envoys, which run in any namespace.
    expression: "sum by (namespace) (rate(envoy_cluster_ratelimit_error[2m])) > 0",
    summary: "Envoys in {{ $labels.namespace }} get no answer from the rate limit service",
    description: "Global limits allow all requests, or answer 503 if their failureMode is Closed.",
  },
  {
    name: "GatewrightEnvoyOverloaded",
    severity: "warning",
    for: "0m",
    // A reset can end the pressure between two scrapes, so the counter is read too.
    expression: `sum by (gateway) (${[
      "increase(envoy_envoy_overload_actions_reset_high_memory_stream_count[10m]) > 0",
      "max_over_time(envoy_overload_gatewright_close_idle_connections_scale_percent[10m]) > 0",
    ].join(" or ")})`,
    summary: "Envoys of {{ $labels.gateway }} are short of memory or connections",
    description: "They end paused and idle clients, and next they return 503. Raise the memory limit, or add replicas.",
  },
  {
    name: "GatewrightRouteFails",
    severity: "warning",
    for: "5m",
    expression: `${errorRatioQuery("5m").replaceAll("OF", 'route!=""')} > 0.05`,
    summary:
      "Rule {{ $labels.rule }} of {{ $labels.route_namespace }}/{{ $labels.route_name }} fails at {{ $labels.gateway }}",
    description: "{{ $value | humanizePercentage }} of its requests get 5xx, or a server error of gRPC.",
  },
  {
    name: "GatewrightBackendHasNoEndpoints",
    severity: "warning",
    for: "5m",
    // A Gateway's backend raises the alert as soon as it has no healthy endpoint. A backend of the mesh raises it only
    // if it also gets requests, because the mesh has backends that nobody calls.
    expression: [
      `max by (envoy_cluster_name) (envoy_cluster_membership_healthy{gateway=~".+/.+", ${backendClusterSelector}}) == 0`,
      `sum by (envoy_cluster_name) (rate(envoy_cluster_upstream_cx_none_healthy{gateway="mesh"}[5m])) > 0`,
    ].join(" or "),
    summary: "The backend {{ $labels.envoy_cluster_name }} has no healthy endpoint",
    description: "See the pods of its Service, and its health check.",
  },
  {
    name: "GatewrightCertificateExpires",
    severity: "warning",
    for: "5m",
    // A short-lived certificate never has a week left.
    expression: [
      "min by (secret) (gatewright_certificate_expiry_timestamp_seconds{OF}) - time() < 7 * 86400",
      "min by (secret) (gatewright_certificate_overdue_timestamp_seconds{OF}) > time()",
    ].join(" unless "),
    summary: "The certificate in the Secret {{ $labels.secret }} expires within a week, or has expired",
    description: "Renew it. Envoys take the new one without a restart.",
  },
  {
    name: "GatewrightAuthorityExpires",
    severity: "warning",
    for: "5m",
    expression: "min by (object, subject) (gatewright_ca_expiry_timestamp_seconds{OF}) - time() < 7 * 86400",
    summary: "The CA {{ $labels.subject }} in the {{ $labels.object }} expires within a week, or has expired",
    description: "Add its renewed certificate, or remove the CA if nothing uses it.",
  },
  {
    name: "GatewrightRevocationListExpires",
    severity: "warning",
    for: "5m",
    expression: "min by (object) (gatewright_revocation_list_overdue_timestamp_seconds{OF}) - time() < 0",
    summary: "A revocation list in the {{ $labels.object }} expires soon, or has expired",
    description: "Replace it. Without a valid list, Envoys reject all clients of its CA.",
  },
  {
    name: "GatewrightKeysStale",
    severity: "warning",
    for: "5m",
    expression: "max by (object) (gatewright_httpfilter_keys_stale{OF}) > 0",
    summary: "Gatewright cannot fetch the keys of the HTTPFilter {{ $labels.object }}",
    description:
      "Its condition KeysFresh has the cause, and says when the last keys expire and requests start to fail.",
  },
  {
    name: "GatewrightPluginCrashes",
    severity: "warning",
    for: "0m",
    expression: "max by (extension) (gatewright_plugin_crashed{OF})",
    summary: "The wasm plugin of the TrafficExtension {{ $labels.extension }} has crashed",
    description: "Envoy starts it again, and refuses its traffic meanwhile. Envoy's log has the error.",
  },
  {
    name: "GatewrightModuleWithdrawn",
    severity: "warning",
    for: "0m",
    expression: "max by (extension, reason) (gatewright_module_withdrawn{OF}) > 0",
    summary: "The module of the TrafficExtension {{ $labels.extension }} is withdrawn: {{ $labels.reason }}",
    description: "Its condition Programmed has the cause, and says what runs instead.",
  },
  {
    name: "GatewrightObjectNotServed",
    severity: "warning",
    for: "15m",
    expression: "max by (kind, object, reason) (gatewright_object_not_served{OF})",
    summary: "{{ $labels.kind }} {{ $labels.object }} is not served, wholly or in part: {{ $labels.reason }}",
    description: "The conditions in its status say why.",
  },
];

export type MonitoringOptions = Pick<OperatorOptions, "namespace"> & {
  /** The labels by which Prometheus selects monitors and rules. */
  readonly monitoringLabels?: Readonly<Record<string, string>>;
  /** Whether `EnvoyPodMonitor` collects only the main metrics of each backend. */
  readonly fewerSeries?: boolean;
};

/** Has the Prometheus operator collect the operator's metrics. */
export class OperatorServiceMonitor extends Chart {
  constructor(scope: Construct, id: string, { namespace, monitoringLabels }: MonitoringOptions) {
    super(scope, id);
    new ApiObject(this, "service-monitor", {
      apiVersion,
      kind: "ServiceMonitor",
      metadata: { name, namespace, labels: { ...labels, ...monitoringLabels } },
      spec: { selector: { matchLabels: selectorLabels }, endpoints: [{ port: "metrics" }] },
    });
  }
}

/** Alerting rules for the Prometheus operator. */
export class OperatorAlerts extends Chart {
  constructor(scope: Construct, id: string, { namespace, monitoringLabels }: MonitoringOptions) {
    super(scope, id);
    new ApiObject(this, "rules", {
      apiVersion,
      kind: "PrometheusRule",
      metadata: { name, namespace, labels: { ...labels, ...monitoringLabels } },
      spec: {
        groups: [
          {
            name,
            rules: alerts.map((alert) => ({
              alert: alert.name,
              expr: alert.expression.replaceAll("OF", `namespace="${namespace}"`),
              for: alert.for,
              labels: { severity: alert.severity },
              annotations: { summary: alert.summary, description: alert.description },
            })),
          },
        ],
      },
    });
  }
}
