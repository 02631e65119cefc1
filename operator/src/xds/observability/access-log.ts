// Builds Envoy's access loggers: to a file, to standard output, or to an OpenTelemetry collector.
import { type Any, durationFromMs } from "@bufbuild/protobuf/wkt";
import { processorLog } from "@gatewright/crd-types/internal";
import type { AccessLogSchema } from "@gatewright/crd-types/proto/envoy/config/accesslog/v3/accesslog_pb";
import { FileAccessLogSchema } from "@gatewright/crd-types/proto/envoy/extensions/access_loggers/file/v3/file_pb";
import type { GrpcServiceSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/grpc_service_pb";
import { OpenTelemetryAccessLogConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/access_loggers/open_telemetry/v3/logs_service_pb";
import { StdoutAccessLogSchema } from "@gatewright/crd-types/proto/envoy/extensions/access_loggers/stream/v3/stream_pb";
import type { AccessLog, Collector } from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { textFormat } from "../../filters/index.ts";
import { escapeClientText, escapedCel, escapingFormatters } from "./client-text.ts";
import {
  allLogFilters,
  anyLogFilter,
  buildLogFilter,
  failedHandshakeFilter,
  type LogFilter,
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

/**
 * The end of a request's default line: the milliseconds before the last attempt, those until the backend's headers, and
 * the values of processors. Those come last and as JSON, since Envoy would not escape a single value.
 */
const requestFields = [
  "before=%COMMON_DURATION(DS_RX_BEG:US_TX_BEG:ms)%",
  "backend=%COMMON_DURATION(US_TX_BEG:US_RX_BEG:ms)%",
  `values=%DYNAMIC_METADATA(${processorLog.namespace})%`,
].join(" ");

/** Lines go to a collector each second, or when they reach `batchBytes`, by default 16 KiB. */
type Batching = { readonly batchBytes?: number };

type AccessLogInit = Init<typeof AccessLogSchema>;

const formatOf = (log: AccessLog, isTraced: boolean): string =>
  log.format ??
  [defaultFormat, isTraced && "%TRACE_ID%", log.hasAttempts && "attempts=%UPSTREAM_REQUEST_ATTEMPT_COUNT%"]
    .filter(Boolean)
    .join(" ");

type LineFormat = { readonly format: string; readonly isEscaping?: boolean };

function buildLogger(log: AccessLog & Batching, line: LineFormat, filters: (LogFilter | undefined)[]): AccessLogInit {
  const [name, value] = loggerNameAndConfig(log, line);
  const stated = filters.filter((each) => each !== undefined);
  return {
    name: `envoy.access_loggers.${name}`,
    configType: { case: "typedConfig", value },
    filter: stated.length === 0 ? undefined : allLogFilters(stated),
  };
}

/** A logger for JSON, which Envoy escapes, or for connections, which have no headers. */
export const buildAccessLog = (log: AccessLog & Batching): AccessLogInit =>
  buildLogger(log, { format: formatOf(log, false) }, [buildLogFilter(log)]);

/**
 * The loggers for the requests of a chain, of which one takes each line. The first is for ordinary requests, and the
 * second escapes a client's text. `redactedCodeDetails` costs as much as the rest of the line, so on the fast path the
 * first also leaves that to the second, with the requests that a login may have refused.
 */
export function buildLogsOfRequests(log: AccessLog, isTraced: boolean, isFast: boolean): AccessLogInit[] {
  const format = log.format ?? `${formatOf(log, isTraced)} ${requestFields}`;
  const escaped = log.json ? undefined : escapeClientText(format);
  const selected = buildLogFilter(log);
  if (escaped === undefined) return [buildLogger(log, { format }, [selected])];
  const skipsRedaction = isFast && (log.format ?? log.collector) === undefined;
  const plain = skipsRedaction ? format.replace(redactedCodeDetails, "%RESPONSE_CODE_DETAILS%") : format;
  const isOdd = skipsRedaction ? anyLogFilter([maybeOauthRefusalFilter, escaped.isOdd]) : escaped.isOdd;
  return [
    buildLogger(log, { format: plain }, [
      selected,
      skipsRedaction ? notOauthRefusalFilter : undefined,
      escaped.isPlain,
    ]),
    buildLogger(log, { format: escaped.format, isEscaping: true }, [selected, isOdd]),
  ];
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

/** It can quote the client's certificate. */
const handshakeFailure =
  "(has(connection.transport_failure_reason) ? connection.transport_failure_reason : 'no_matching_listener')";

/** The logs of a listener itself. Envoy consults them when a connection ends. */
export function buildHandshakeLogs(log: AccessLog | undefined): AccessLogInit[] {
  if (!log?.logsFailedHandshakes) return [];
  const extended = withFields(log, {
    sni: "%REQUESTED_SERVER_NAME%",
    failed_handshake: log.json ? `%CEL${handshakeFailure}%` : escapedCel(handshakeFailure),
  });
  return [buildLogger(extended, { format: formatOf(extended, false), isEscaping: !log.json }, [failedHandshakeFilter])];
}

/** The logs of the router. In their lines, the status, flags, duration and pod are those of one attempt. Envoy does not give them the attempt's number. */
export const buildAttemptLogs = (log: AccessLog | undefined): AccessLogInit[] =>
  log?.logsEachAttempt ? buildLogsOfRequests(withFields(log, { attempted_pod: "%UPSTREAM_HOST%" }), false, false) : [];

function loggerNameAndConfig(
  { path, collector, serviceName, json, batchBytes }: AccessLog & Batching,
  { format, isEscaping }: LineFormat,
): readonly [name: string, config: Any] {
  const formatters = isEscaping ? escapingFormatters : [];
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
      formatters,
      ...(batchBytes && { bufferSizeBytes: batchBytes }),
    };
    return ["open_telemetry", packAny(OpenTelemetryAccessLogConfigSchema, config)];
  }
  const line = format.endsWith("\n") ? format : `${format}\n`;
  const accessLogFormat = {
    case: "logFormat",
    value: { format: json ? jsonFormat(json) : textFormat(line), formatters },
  } as const;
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
