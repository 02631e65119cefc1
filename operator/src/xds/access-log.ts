// Builds Envoy's access loggers: to a file, to standard output, or to an OpenTelemetry collector.
import { type Any, durationFromMs } from "@bufbuild/protobuf/wkt";
import type { AccessLogSchema } from "@gatewright/crd-types/proto/envoy/config/accesslog/v3/accesslog_pb";
import { FileAccessLogSchema } from "@gatewright/crd-types/proto/envoy/extensions/access_loggers/file/v3/file_pb";
import type { GrpcServiceSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/grpc_service_pb";
import { OpenTelemetryAccessLogConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/access_loggers/open_telemetry/v3/logs_service_pb";
import { StdoutAccessLogSchema } from "@gatewright/crd-types/proto/envoy/extensions/access_loggers/stream/v3/stream_pb";
import type { AccessLog, Collector } from "../core/ir/index.ts";
import { compareText } from "../core/lib/index.ts";
import { type Init, packAny } from "../core/proto/index.ts";
import { textFormat } from "../filters/index.ts";
import {
  allLogFilters,
  buildLogFilter,
  failedHandshakeFilter,
  maybeOauthRefusalFilter,
  notOauthRefusalFilter,
} from "./log-filter.ts";

const codeDetails = "response.code_details";

/** Our names for the reasons for which Envoy's `oauth2` refuses a request, by the start of Envoy's own text. */
const loginRefusals = Object.entries({
  Unauthorized: "not_logged_in",
  "Failed to get access token": "no_access_token",
  "OAuth server returned": "provider_error",
  CSRF: "csrf_mismatch",
}).map(([baseFormat, name]) => `${codeDetails}.startsWith('${baseFormat}') ? 'oauth.${name}' : `);

/**
 * `RESPONSE_CODE_DETAILS` without credentials. The details of `oauth2` are sentences that end in the request's query or
 * the provider's response, so we replace them with fixed names. We recognize them by their capital first letter.
 */
export const redactedCodeDetails = `%CEL(${codeDetails} < 'A' || ${codeDetails} >= 'a' ? ${codeDetails} : ${loginRefusals.join("")}'oauth.refused')%`;

/**
 * Envoy's default format, plus the route name and the cluster, which identify the objects behind a line. The query is
 * left out, because it may hold credentials.
 */
const defaultFormat = [
  "[%START_TIME%]",
  '"%REQ(:METHOD)% %PATH(NQ:ORIG_OR_PATH)% %PROTOCOL%"',
  `%RESPONSE_CODE% %RESPONSE_FLAGS% ${redactedCodeDetails}`,
  "%BYTES_RECEIVED% %BYTES_SENT% %DURATION%",
  '"%DOWNSTREAM_REMOTE_ADDRESS%" "%REQ(:AUTHORITY)%" "%REQ(USER-AGENT)%" "%REQ(X-REQUEST-ID)%"',
  '"%ROUTE_NAME%" "%UPSTREAM_CLUSTER%" "%UPSTREAM_HOST%"',
].join(" ");

/** Lines go to a collector each second, or when they reach `batchBytes`, by default 16 KiB. */
type Batching = { readonly batchBytes?: number };

type AccessLogInit = Init<typeof AccessLogSchema>;

export function buildAccessLog(log: AccessLog & Batching, isTraced = false, baseFormat = defaultFormat): AccessLogInit {
  const defaultParts = [
    baseFormat,
    isTraced && "%TRACE_ID%",
    log.hasAttempts && "attempts=%UPSTREAM_REQUEST_ATTEMPT_COUNT%",
  ];
  const [name, value] = loggerNameAndConfig(log, log.format ?? defaultParts.filter(Boolean).join(" "));
  return {
    name: `envoy.access_loggers.${name}`,
    configType: { case: "typedConfig", value },
    filter: buildLogFilter(log),
  };
}

/**
 * The loggers for the requests of a chain. `redactedCodeDetails` costs as much as the rest of the line, so on the fast
 * path a second logger leaves it out for the requests that no login can have refused.
 */
export function buildLogsOfRequests(log: AccessLog, isTraced: boolean, isFast: boolean): readonly AccessLogInit[] {
  const redacting = buildAccessLog(log, isTraced);
  if (!isFast || (log.format ?? log.json ?? log.collector) !== undefined) return [redacting];
  const plain = buildAccessLog(log, isTraced, defaultFormat.replace(redactedCodeDetails, "%RESPONSE_CODE_DETAILS%"));
  const userFilter = buildLogFilter(log);
  const withLogFilter = (
    { name = "", configType = { case: undefined } }: AccessLogInit,
    filter: typeof notOauthRefusalFilter,
  ): AccessLogInit => ({
    name,
    configType,
    filter: allLogFilters(userFilter ? [filter, userFilter] : [filter]),
  });
  return [withLogFilter(plain, notOauthRefusalFilter), withLogFilter(redacting, maybeOauthRefusalFilter)];
}

/**
 * Adds fields to the lines of a log. The user's layout stays, because it may mask the client's address, and because
 * programs parse it.
 */
function withFields(log: AccessLog, fields: Readonly<Record<string, string>>): AccessLog {
  if (log.json) return { ...log, json: { ...log.json, ...fields } };
  const added = Object.entries(fields).map(([name, value]) => `${name}="${value}"`);
  return { ...log, format: [(log.format ?? defaultFormat).trimEnd(), ...added].join(" ") };
}

const handshakeFields = {
  sni: "%REQUESTED_SERVER_NAME%",
  failed_handshake: `%CEL(has(connection.transport_failure_reason) ? connection.transport_failure_reason : 'no_matching_listener')%`,
};

/** The logs of a listener itself. Envoy consults them when a connection ends. */
export const buildHandshakeLogs = (log: AccessLog | undefined): AccessLogInit[] =>
  log?.logsFailedHandshakes
    ? [{ ...buildAccessLog(withFields(log, handshakeFields)), filter: failedHandshakeFilter }]
    : [];

/** The logs of the router. In their lines, the status, flags, duration and pod are those of one attempt. Envoy does not give them the attempt's number. */
export const buildAttemptLogs = (log: AccessLog | undefined): AccessLogInit[] =>
  log?.logsEachAttempt ? [buildAccessLog(withFields(log, { attempted_pod: "%UPSTREAM_HOST%" }))] : [];

function loggerNameAndConfig(
  { path, collector, serviceName, json, batchBytes }: AccessLog & Batching,
  format: string,
): readonly [name: string, config: Any] {
  if (collector !== undefined) {
    const values = sortedEntries(json ?? {}).map(([key, text]) => ({ key, value: stringValue(text) }));
    const content = json ? { attributes: { values } } : { body: stringValue(format.trimEnd()) };
    const config = {
      grpcService: collectorService(collector),
      logName: "gatewright",
      ...(serviceName && {
        resourceAttributes: { values: [{ key: "service.name", value: stringValue(serviceName) }] },
      }),
      ...content,
      ...(batchBytes && { bufferSizeBytes: batchBytes }),
    };
    return ["open_telemetry", packAny(OpenTelemetryAccessLogConfigSchema, config)];
  }
  const line = format.endsWith("\n") ? format : `${format}\n`;
  const accessLogFormat = { case: "logFormat", value: { format: json ? jsonFormat(json) : textFormat(line) } } as const;
  return path === "stdout"
    ? ["stdout", packAny(StdoutAccessLogSchema, { accessLogFormat })]
    : ["file", packAny(FileAccessLogSchema, { path, accessLogFormat })];
}

const stringValue = (value: string) => ({ value: { case: "stringValue", value } }) as const;

/** The gRPC service of a collector. Its timeout limits how much can pile up while the collector is slow. */
export const collectorService = ({ cluster, authority, headers }: Collector): Init<typeof GrpcServiceSchema> => ({
  targetSpecifier: { case: "envoyGrpc", value: { clusterName: cluster, authority } },
  timeout: durationFromMs(10_000),
  initialMetadata: headers.map(({ name, value }) => ({ key: name, value })),
});

/** Sorts the members, because equal configuration must give equal bytes. */
const sortedEntries = (members: NonNullable<AccessLog["json"]>) =>
  Object.entries(members).toSorted(([left], [right]) => compareText(left, right));

/** The format for JSON lines. Envoy adds the newline. */
const jsonFormat = (members: NonNullable<AccessLog["json"]>) =>
  ({ case: "jsonFormat", value: Object.fromEntries(sortedEntries(members)) }) as const;
