// Parses lines of Envoy's access log, in our text format or in JSON, for `gatewright explain`.
import { fieldsOf, parseJson, textOf } from "../../core/lib/index.ts";

/** A request in an access log. Fields that the log lacks are empty. */
export type LoggedRequest = Readonly<Record<keyof typeof jsonNames, string>>;

/** The usual names of the members in a JSON log. */
const jsonNames = {
  method: ["method"],
  path: ["x-envoy-origin-path", "path"],
  authority: ["authority", ":authority", "host"],
  userAgent: ["user_agent", "user-agent"],
  status: ["response_code", "status"],
  details: ["response_code_details", "details"],
  flags: ["response_flags", "flags"],
  attempts: ["upstream_request_attempt_count", "attempts"],
  client: ["downstream_remote_address"],
  id: ["request_id", "x-request-id"],
  route: ["route_name", "route"],
  cluster: ["upstream_cluster"],
  endpoint: ["upstream_host"],
  beforeMs: [],
  backendMs: [],
  values: [],
} as const;

/**
 * Matches a line in the default text format of our access logs (`xds/observability/access-log.ts`). The fields after
 * the endpoint are optional. The details are empty if a processor has responded without giving any.
 */
const textLinePattern =
  /^\[[^\]]+\] "(?<method>\S+) (?<path>\S+) \S+" (?<status>\S+) (?<flags>\S+) (?<details>[^"]*?) \d+ \d+ \S+ "(?<client>[^"]*)" "(?<authority>[^"]*)" "(?<userAgent>.*?)" "(?<id>[^"]*)" "(?<route>[^"]*)" "(?<cluster>[^"]*)" "(?<endpoint>[^"]*)"(?: [0-9a-f-]+)?(?: attempts=(?<attempts>\d+))?(?: before=(?<beforeMs>\S+) backend=(?<backendMs>\S+) values=(?<values>[^\n]*))?$/;

/** What kubectl logs, stern and container runtimes put before a line: names of pods, times and streams. */
const logPrefixPattern = /^(?:(?:\[pod\/\S+\]|\w[\w.:+-]*) ){1,4}(?=[[{])/;

/** Returns undefined if the line is not that of an HTTP request. */
export function parseAccessLogLine(rawLine: string): LoggedRequest | undefined {
  // The line of an attempt repeats its request, with a status that the client may not have got.
  if (rawLine.replace(logPrefixPattern, "").startsWith("{") && /[{,]"attempted_pod":/.test(rawLine)) return undefined;
  const logged = readAccessLogFields(rawLine);
  return logged.method !== "" && logged.authority !== "" && logged.path.startsWith("/") ? logged : undefined;
}

/** Reads the fields that a line has. The line of a malformed request has a status, but no method or path. */
export function readAccessLogFields(rawLine: string): LoggedRequest {
  const line = rawLine.replace(logPrefixPattern, "");
  const groups = textLinePattern.exec(line)?.groups;
  const json = line.startsWith("{") ? fieldsOf(parseJson(line)) : {};
  const read = (field: keyof LoggedRequest): string => {
    const value =
      groups?.[field] ?? jsonNames[field].map((name) => json[name]).find((each) => each === 0 || Boolean(each));
    return typeof value === "number" ? String(value) : textOf(value).replace(/^-$/, "");
  };
  return {
    method: read("method"),
    path: read("path"),
    authority: read("authority"),
    userAgent: read("userAgent"),
    status: read("status"),
    details: read("details"),
    flags: read("flags"),
    attempts: read("attempts"),
    client: read("client"),
    id: read("id"),
    route: read("route"),
    cluster: read("cluster"),
    endpoint: read("endpoint"),
    beforeMs: read("beforeMs"),
    backendMs: read("backendMs"),
    values: read("values"),
  };
}
