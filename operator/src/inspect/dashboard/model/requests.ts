// Keeps the failed and slow requests that Envoys log, for the dashboard. It also counts truncated responses, which
// broke off midway.
import { parseRouteTableKey, virtualHostKey } from "../../../core/ir/index.ts";
import { fieldsOf, parseJson } from "../../../core/lib/index.ts";
import {
  backendOfCluster,
  formatBackendName,
  routeKey,
  type Translation,
  widerHostnames,
} from "../../../gatewayapi/index.ts";
import { isDirectResponseFilter, refusesWith } from "../../../filters/index.ts";
import { findReason } from "../../explain/index.ts";
import type { FilterUse, RequestItem } from "../items.ts";
import { describeFilters, describeUserFilters, possibleRefusingFilters } from "./filters.ts";
import { backendId, toObjectName } from "./names.ts";
import { classifyError, ruleIdOfRouteName } from "./traffic.ts";

const maxRequests = 200;
/** The names of rules come from Envoys, so we limit how many we keep. */
const maxTruncatedRules = 10_000;

export type RecentRequests = {
  /**
   * Adds a request from the access log that `xds/observability/request-logs.ts` configures, given as a JSON line or as
   * its fields.
   */
  readonly add: (line: string | Readonly<Record<string, string>>) => void;
  readonly items: () => readonly RequestItem[];
  /** For each rule, how many responses were cut off. Envoy's status counters count them as successes. */
  readonly cuts?: ReadonlyMap<string, number>;
};

/**
 * Keeps the last requests. To make room, it drops those with the most frequent route and status, so that a rare failure
 * stays.
 */
export function createRecentRequests(translation?: Translation): RecentRequests {
  /** The kept requests, grouped by route and status. The group that has gone longest without a request comes first. */
  const groups = new Map<string, { readonly id: number; readonly line: LoggedFields; item?: RequestItem }[]>();
  const cuts = new Map<string, number>();
  let count = 0;
  return {
    cuts,
    add: (text) => {
      const line = parseLogFields(fieldsOf(typeof text === "string" ? parseJson(text) : text));
      // Skips a malformed request, or lines of two Envoys that ran into each other.
      if (line.host === "" || line.path === "") return;
      const truncatedRuleId = isCut(line) ? ruleIdOfRouteName(line.route) : undefined;
      if (truncatedRuleId !== undefined && (cuts.has(truncatedRuleId) || cuts.size < maxTruncatedRules))
        cuts.set(truncatedRuleId, (cuts.get(truncatedRuleId) ?? 0) + 1);
      const key = `${line.route} ${line.status} ${line.grpcStatus} ${truncatedRuleId}`;
      const group = [...(groups.get(key) ?? []), { id: count++, line }];
      groups.delete(key);
      groups.set(key, group);
      if (count <= maxRequests) return;
      const [name, largest] = groups.entries().reduce((most, each) => (each[1].length > most[1].length ? each : most));
      largest.shift();
      if (largest.length === 0) groups.delete(name);
    },
    items: () =>
      [...groups.values()].flat().map((kept) => (kept.item ??= requestItem(String(kept.id), kept.line, translation))),
  };
}

type LoggedFields = ReturnType<typeof parseLogFields>;

function parseLogFields(fields: Readonly<Record<string, unknown>>) {
  const text = (name: string) => {
    const value = fields[name];
    return typeof value === "string" && value !== "-" ? value : "";
  };
  return {
    time: text("time"),
    method: text("method"),
    host: text("host").replace(/:\d+$/, ""),
    path: text("path"),
    status: Number(fields["status"]) || 0,
    grpcStatus: text("grpcStatus"),
    route: text("route"),
    durationMs: Number(fields["durationMs"]) || 0,
    table: text("table"),
    client: text("client"),
    cluster: text("cluster"),
    endpoint: text("endpoint"),
    details: text("details"),
    flags: text("flags"),
    requestId: text("requestId"),
    attempts: Number(fields["attempts"]) || 0,
  };
}

/** Whether a response has failed although its HTTP status and gRPC status both look fine. */
const isCut = (line: LoggedFields): boolean =>
  classifyError(line.status, line.grpcStatus) === undefined && findReason(line)?.isCut === true;

function describeOutcome(line: LoggedFields, filters: readonly FilterUse[] | undefined): Partial<RequestItem> {
  const fault = classifyError(line.status, line.grpcStatus);
  const isSentByFilter = ({ name }: FilterUse) =>
    line.details === "direct_response" ? isDirectResponseFilter(name) : refusesWith(name, line.details);
  const reason = findReason({
    ...line,
    ...(fault && filters && { isStated: filters.some(isSentByFilter) }),
  });
  return {
    ...(reason && { reason }),
    ...(fault && { fault }),
    ...(isCut(line) && { fault: "server", isCut: true }),
    ...(line.requestId !== "" && { requestId: line.requestId }),
    ...(line.attempts > 1 && { attempts: line.attempts }),
  };
}

function requestItem(id: string, line: LoggedFields, translation: Translation | undefined): RequestItem {
  const { time, method, host, path, status, grpcStatus, route, durationMs, client, endpoint } = line;
  // Cuts the details off at a bracket or `?`, since what follows may be confidential: brackets may hold a policy's
  // name or parts of a token, and a query may hold credentials.
  const details = line.details.replace(/[[{?].*/, "");
  const { proxy, port, httpsListener } = parseRouteTableKey(line.table);
  const { owner, filters } = translation ? findRouteAndFilters(line, translation) : {};
  const refusedBy = possibleRefusingFilters(filters ?? [], details);
  const backend = line.cluster === "" || refusedBy.length > 0 ? undefined : backendOfCluster(line.cluster);
  return {
    type: "request",
    id,
    object: toObjectName("Gateway", proxy),
    time,
    method,
    url: `${httpsListener === undefined ? "http" : "https"}://${host}:${port}${path}`,
    status,
    route,
    durationMs,
    client,
    details,
    ...describeOutcome(line, filters),
    ...(grpcStatus !== "" && { grpcStatus }),
    ...(owner && { owner }),
    ...(backend && { backend: backendId(formatBackendName(backend), backend.port), endpoint }),
    ...(refusedBy.length > 0 && { refusedBy }),
  };
}

/** The route of a request, and the filters of its listener and its rule. */
function findRouteAndFilters({ route: name, host, table }: LoggedFields, { rules, ir }: Translation) {
  const virtualHost = [host.toLowerCase(), ...widerHostnames(host.toLowerCase())]
    .map((each) => ir.virtualHosts.get(virtualHostKey(table, each)))
    .find((each) => each !== undefined);
  const key = /^([^/]+\/[^/]+)\/[^/]+\//.exec(name)?.[1];
  const routeIn = (kind: "HTTPRoute" | "GRPCRoute") =>
    rules
      .get(routeKey(kind, key ?? ""))
      ?.rules.flatMap(({ routes }) => routes)
      .find(({ route }) => route.name === name)?.route;
  const route = routeIn("HTTPRoute") ?? routeIn("GRPCRoute");
  return {
    owner: key === undefined ? undefined : toObjectName(route?.origin.kind ?? "HTTPRoute", key),
    filters: [...describeUserFilters(virtualHost?.filters ?? []), ...(route ? describeFilters(route) : [])],
  };
}
