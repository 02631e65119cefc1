// Builds the access loggers that produce metrics by route, and that send requests to the operator's dashboard.
import type { AccessLogSchema } from "@gatewright/crd-types/proto/envoy/config/accesslog/v3/accesslog_pb";
import {
  Config_Histogram_Unit,
  ConfigSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/access_loggers/stats/v3/stats_pb";
import {
  configurationTraits,
  type HttpConnectionManager,
  parseRouteTableKey,
  type RouteObservation,
} from "../../core/ir/index.ts";
import { buildAccessLog, redactedCodeDetails } from "./access-log.ts";
import { adsCluster } from "../bootstrap.ts";
import { statusAtLeast, truncatedResponseFilter } from "./log-filter.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { typedFilter } from "../typed-config.ts";

/**
 * Unless it drops idle ones, Envoy keeps the series of deleted routes until it exits. One histogram has 22 series.
 */
const statsLimits = { maxCounters: 100_000, maxHistograms: 10_000 };

type LoggerInit = Init<typeof AccessLogSchema>;

export const buildRequestLogs = (http: HttpConnectionManager): LoggerInit[] => [
  ...loggersByRoute(http),
  ...(http.countsOnlyErrors ? [backendErrorLogger(http.observation)] : []),
];

function loggersByRoute({ observation, routeTable }: HttpConnectionManager): LoggerInit[] {
  if (observation === undefined) return [];
  const { logPath: path, logsToOperator, hasDetails } = observation;
  const json = { ...requestLogFields, table: routeTable };
  const isSentToOperator = logsToOperator && configurationTraits(parseRouteTableKey(routeTable).proxy).isInDashboard;
  return [
    routeMetricsLogger(observation),
    ...(hasDetails ? [truncatedResponseLogger(observation)] : []),
    ...(path === undefined ? [] : [buildAccessLog({ path, json })]),
    ...(isSentToOperator ? [buildAccessLog({ ...operatorLogSettings, json })] : []),
  ];
}

/**
 * The log that Envoys send to the operator. It has only failed and slow requests, in large batches. So healthy traffic
 * costs the operator nothing, and a flood of failures only a few calls.
 */
const operatorLogSettings = {
  path: "",
  collector: { cluster: adsCluster, authority: adsCluster, headers: [] },
  only: { errors: true, slowerThanMs: 1_000 },
  batchBytes: 256 * 1024,
} as const;

const requestLogFields = {
  time: "%START_TIME%",
  method: "%REQ(:METHOD)%",
  host: "%REQ(X-ENVOY-ORIGINAL-HOST?:AUTHORITY):260%",
  // The path without the query, which may hold credentials.
  path: "%PATH(NQ:ORIG_OR_PATH):2000%",
  status: "%RESPONSE_CODE%",
  route: "%ROUTE_NAME%",
  durationMs: "%DURATION%",
  grpcStatus: "%GRPC_STATUS(SNAKE_STRING)%",
  details: redactedCodeDetails,
  client: "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%",
  cluster: "%UPSTREAM_CLUSTER_RAW%",
  endpoint: "%UPSTREAM_HOST%",
  flags: "%RESPONSE_FLAGS%",
  attempts: "%UPSTREAM_REQUEST_ATTEMPT_COUNT%",
  requestId: "%REQ(X-REQUEST-ID):128%",
};

const routeTag = { name: "route", valueFormat: "%ROUTE_NAME%" };

/**
 * The access logger that counts requests by route. Unlike a route's `stat_prefix`, this also counts Envoy's local
 * replies, and only routes in use take memory.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/api-v3/extensions/access_loggers/stats/v3/stats.proto
 */
function routeMetricsLogger(observation: RouteObservation): LoggerInit {
  const tags = [
    routeTag,
    { name: "code", valueFormat: "%RESPONSE_CODE%" },
    { name: "grpc_status", valueFormat: "%GRPC_STATUS(SNAKE_STRING)%" },
  ];
  return statsLogger(observation, {
    counters: [{ stat: { name: "requests", tags }, valueFixed: 1n }],
    histograms: [
      {
        stat: { name: "request_duration_milliseconds", tags: [routeTag] },
        unit: Config_Histogram_Unit.Milliseconds,
        valueFormat: "%DURATION%",
      },
    ],
  });
}

const truncatedResponseLogger = (observation: RouteObservation): LoggerInit => ({
  ...statsLogger(observation, { counters: [{ stat: { name: "cut_responses", tags: [routeTag] }, valueFixed: 1n }] }),
  filter: truncatedResponseFilter,
});

/**
 * Replaces the router's own counters by status code, which take 5 % of each request's instructions. Only a failed
 * request pays for this counter.
 */
function backendErrorLogger(observation: RouteObservation | undefined): LoggerInit {
  const tags = [
    { name: "backend", valueFormat: "%UPSTREAM_CLUSTER%" },
    { name: "code", valueFormat: "%RESPONSE_CODE%" },
  ];
  const logger = statsLogger(observation, { counters: [{ stat: { name: "backend_errors", tags }, valueFixed: 1n }] });
  return { ...logger, filter: statusAtLeast(500) };
}

function statsLogger(observation: RouteObservation | undefined, statistics: Init<typeof ConfigSchema>): LoggerInit {
  // Shared, so that the counters outlive an update of the listener.
  const statsScope = {
    prefix: "gatewright",
    sharingName: "gatewright",
    ...statsLimits,
    enableEviction: observation?.dropsIdleMetrics === true,
  };
  const value = packAny(ConfigSchema, { statsScope, ...statistics });
  return typedFilter("envoy.access_loggers.stats", value);
}
