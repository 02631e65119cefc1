// The parts of PromQL that alerts and dashboards share. `OF` stands for a selector that each of them fills in.

/** The gRPC statuses that are the server's fault: https://opentelemetry.io/docs/specs/semconv/rpc/grpc/ */
const grpcErrors = "UNKNOWN|DEADLINE_EXCEEDED|UNIMPLEMENTED|INTERNAL|UNAVAILABLE|DATA_LOSS";

export const ruleGroupingLabels = "gateway, route_namespace, route_name, rule";

export const requestRateQuery = (window: string, condition?: string): string =>
  `rate(envoy_gatewright_requests{${condition === undefined ? "OF" : `OF, ${condition}`}}[${window}])`;

/**
 * A query for the share of each rule's requests that fail. It also looks at `grpc_status`, because a failed gRPC call
 * has the code 200, as does a response that was cut off.
 */
export function errorRatioQuery(window: string): string {
  const errors = `${requestRateQuery(window, 'code=~"5.."')} or ${requestRateQuery(window, `grpc_status=~"${grpcErrors}"`)}`;
  const truncatedResponses = `rate(envoy_gatewright_cut_responses{OF}[${window}])`;
  return `sum by (${ruleGroupingLabels}) (${errors} or ${truncatedResponses}) / sum by (${ruleGroupingLabels}) (${requestRateQuery(window)})`;
}

/**
 * Selects the Envoy clusters of backends. It leaves out internal clusters, such as the one for the operator, whose
 * names have no namespace. It also leaves out the clusters for failover and upgrades, which only delegate to others and
 * never have endpoints.
 */
export const backendClusterSelector =
  'envoy_cluster_name=~".+/.+", envoy_cluster_name!~".+[|+](failover-|(session-)?upgrades).*"';
