// Turns the simulation of an HTTP request into the steps that `explain` prints, each with the object behind it.
import type { Route as SentRoute } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { routesServedOn } from "../../access/index.ts";
import {
  type Cause,
  causeKey,
  configurationTraits,
  failClosedCausesOf,
  partKeyOf,
  type Route,
  virtualHostKey,
} from "../../core/ir/index.ts";
import { deepEqual, sumOf } from "../../core/lib/index.ts";
import { backendOfCluster, type Problem, targetedServices } from "../../gatewayapi/index.ts";
import { filtersOfRoute } from "../../xds/index.ts";
import { getStoredObject } from "../overview/index.ts";
import { clusterTitle, credentialHeadersAt, describeCluster, explainBackendPolicies, weightLabel } from "./backends.ts";
import {
  displayName,
  type ExplainContext,
  isVisible,
  type ObjectFieldRef,
  originToRef,
  stepSourceOf,
} from "./context.ts";
import { addBranch, type ExplanationDraft, type RequestPosition } from "./draft.ts";
import type { ExplainedBackend, ExplanationStep, LocalResponse } from "./explanation.ts";
import { traceFilters } from "./filter-sources.ts";
import { routeLabel, routeMismatch } from "./losing-routes.ts";
import { problemsOfRule, problemStep, rulesAtGateway, throwIfSubjectUnread } from "./problems.ts";
import {
  builtinRefusalOf,
  explainIgnoredExceptions,
  explainPathInterpretation,
  explainRemovedHeaders,
} from "./protections.ts";
import { mtlsPortOfCluster, type ReceiverOutcome, replayReceiver } from "./receiver.ts";
import {
  ambiguityIn,
  CannotSay,
  type ClusterOutcome,
  compareHeaders,
  followRoute,
  formatPercent,
  fractionOf,
  type HostSelection,
  isGrpc,
  mayHeaderHaveChanged,
  type ReplayRequest,
  type RouteSelection,
  selectRoute,
  type SentResources,
} from "./replay/index.ts";
import { describeTimeoutsAndRetries } from "./retries.ts";

export type HttpContext = {
  readonly context: ExplainContext;
  readonly sent: SentResources;
  readonly proxy: string;
  readonly draft: ExplanationDraft;
  readonly position: RequestPosition;
  /** The listener, or the Service in a mesh. */
  readonly holder: ObjectFieldRef;
  /** The namespace of the client, if it is a pod. */
  readonly namespace: string | undefined;
  /** The request as the client sends it. */
  readonly original: ReplayRequest;
};

export function explainHttp(http: HttpContext, hostSelection: HostSelection): void {
  const { context, draft, position, holder } = http;
  const host = virtualHostContents(http);
  explainSplitRouteTable(http);
  const filters = traceFilters(context, http.sent, host.filters, holder);
  const routing = selectRoute(hostSelection, filters.isSecret);
  for (const event of routing.events) filters.explainEvent(draft, event);
  const { route, request, response } = routing;
  explainIgnoredExceptions(context, draft, host.filters, request);
  if (response !== undefined && response.details !== "route_not_found")
    return explainLocalReply(http, response, filters.causesIn(routing.events), ambiguityIn(routing.events));
  if (builtinRefusalOf(route)?.status !== 400) position.request = request;

  // An HTTPRoute and a GRPCRoute can have the same name.
  const byName = Map.groupBy(host.routes, ({ name }) => name);
  const irRouteOf = ({ name }: SentRoute) =>
    byName.get(name)?.find((rule) => routeMismatch(rule, request) === undefined) ?? byName.get(name)?.at(-1);
  explainPossibleRoutes(http, routing, irRouteOf);
  const rule = route && irRouteOf(route);
  position.winner = rule;
  const builtinRouteOutcome =
    route && (rule === undefined || rule.origin.kind === "Gateway")
      ? followRoute(routing, route, filters.isSecret)[0]
      : undefined;
  const builtinRouteEvents = builtinRouteOutcome?.events ?? [];
  for (const event of builtinRouteEvents) filters.explainEvent(draft, event);
  if (route === undefined || rule === undefined || builtinRouteOutcome !== undefined) {
    const reply = builtinRouteOutcome?.response ?? response;
    return explainLocalReply(http, reply, filters.causesIn(builtinRouteEvents), causeOfBuiltinRefusal(route, reply));
  }
  position.isRouted = true;
  if (isVisible(context, originToRef(rule.origin))) explainRule(http, routing, route, rule);
  else draft.summary = "A route of another namespace takes the request.";
}

/** The simulation reads the whole route table. A part of a split table has the same routes for its hosts. */
function explainSplitRouteTable({ context, draft, position, original }: HttpContext): void {
  const { parts } = context.ir.routeTables.get(position.routeTable ?? "")?.split ?? {};
  if (parts === undefined) return;
  const text = `split into ${parts} parts; the host selects part ${partKeyOf(original.authority, parts)}`;
  draft.steps.push({ label: "table", text });
}

function virtualHostContents({ context, position: { routeTable = "", domain = "" } }: HttpContext) {
  const host = context.ir.virtualHosts.get(virtualHostKey(routeTable, domain));
  return { filters: host?.filters ?? [], routes: host ? routesServedOn(host) : [] };
}

function explainPossibleRoutes(
  { context, draft }: HttpContext,
  routing: RouteSelection,
  irRouteOf: (route: SentRoute) => Route | undefined,
): void {
  for (const { route: other, mismatch } of new Map(routing.open.map((open) => [open.route.name, open])).values()) {
    const [origin, refusal] = [irRouteOf(other)?.origin, builtinRefusalOf(other)];
    if (refusal) {
      const text = `${refusal.status}, depending on a value that is set at request time: ${refusal.cause}`;
      addBranch(draft, { on: "header", text, status: refusal.status, route: other.name });
      continue;
    }
    const isShown = origin !== undefined && isVisible(context, originToRef(origin));
    const text = `${routeLabel(other.name)}, depending on a value that is set at request time: ${mismatch.text}`;
    addBranch(
      draft,
      isShown
        ? { on: "header", text, route: other.name, ...stepSourceOf(context, originToRef(origin)) }
        : { on: "header", text: "a route of another namespace" },
    );
  }
}

function describeLocalReplyCause({ status, details }: LocalResponse, { host, domain }: RequestPosition): string {
  if (details === "direct_response" && status === 421) return `the SNI selects a listener that does not own ${host}`;
  if (details === "direct_response" || details === "route_not_found" || details === "cluster_not_found")
    return domain === undefined ? `no route is attached for ${host}` : "no rule matches the request";
  if (details === "upgrade_failed") return "the upgrade is not in spec.clients.upgrades of a MeshConfig";
  if (details.endsWith("underscore")) return "the Gateway rejects header names with an underscore";
  if (details !== "path_normalization_failed") return "a filter answers before any rule gets the request";
  return status === 307
    ? "Envoy redirects escaped slashes before routing; spec.paths.escapedSlashes of a MeshConfig can keep them"
    : "Envoy rejects the path before routing";
}

/** https://github.com/grpc/grpc/blob/master/doc/http-grpc-status-mapping.md */
const grpcStatuses: Readonly<Record<number, string>> = {
  400: "INTERNAL",
  401: "UNAUTHENTICATED",
  403: "PERMISSION_DENIED",
  404: "UNIMPLEMENTED",
  429: "UNAVAILABLE",
  502: "UNAVAILABLE",
  503: "UNAVAILABLE",
  504: "UNAVAILABLE",
};

const statusText = ({ original }: HttpContext, { status, location }: LocalResponse): string =>
  `${status}${isGrpc(original) ? ` (gRPC ${grpcStatuses[status] ?? "UNKNOWN"})` : ""}${location === undefined ? "" : ` to ${location}`}`;

const describeCauses = (causes: readonly Cause[]): string =>
  [...new Set(causes.map(({ message, reason }) => `${message} [${reason}]`))].join("; ");

const causeOfBuiltinRefusal = (route: SentRoute | undefined, reply: LocalResponse | undefined): string | undefined =>
  reply?.details === "direct_response" ? builtinRefusalOf(route)?.cause : undefined;

function explainLocalReply(
  http: HttpContext,
  response: LocalResponse | undefined,
  causes: readonly Cause[],
  refusal: string | undefined,
): void {
  if (response === undefined) throw new CannotSay("a route that belongs to no rule");
  http.draft.response = { ...response, ...(causes[0] && { reason: causes[0].reason }) };
  http.draft.summary = `${statusText(http, response)}: ${describeCauses(causes) || (refusal ?? describeLocalReplyCause(response, http.position))}`;
}

/** The errors that make a rule fail closed with this response. Empty if the rule itself configures the response. */
function causesOfFailure(
  { context, proxy }: HttpContext,
  response: LocalResponse,
  rule: Route,
  problems: readonly Problem[],
): readonly Cause[] {
  const { action, origin } = rule;
  if (response.details === "cluster_not_found")
    return [
      ...failClosedCausesOf(action),
      ...rulesAtGateway(context, originToRef(origin), proxy).flatMap(({ denials }) => denials),
    ];
  if (response.details !== "direct_response" || response.status < 500) return [];
  // The xDS layer replaces a route that Envoy would reject by an error response, so the causes are then among
  // `problems`.
  return action.kind === "respond" ? failClosedCausesOf(action) : problems;
}

function explainRule(http: HttpContext, routing: RouteSelection, route: SentRoute, rule: Route): void {
  const { context, draft, proxy } = http;
  const ref = originToRef(rule.origin);
  explainMatchedRule(http, route.name, ref);
  explainPathInterpretation(draft, rule, routing.request);
  const problems = problemsOfRule(context, ref, proxy, http.position.routeTable);
  throwIfSubjectUnread(context, [...failClosedCausesOf(rule.action), ...problems]);
  const filters = traceFilters(context, http.sent, filtersOfRoute(rule), ref);
  const all = followRoute(routing, route, filters.isSecret);
  const hasSingleLocalReply = all.every(
    ({ response }) => response !== undefined && deepEqual(response, all[0]?.response),
  );
  const outcomes = hasSingleLocalReply ? all.slice(0, 1) : all;
  const total = sumOf(outcomes, ({ weight }) => weight);
  const sharesHaveSameEvents = outcomes.every(
    ({ cluster, events }) => cluster === undefined || deepEqual(events, outcomes[0]?.events),
  );

  const causesIn = ({ response, events }: ClusterOutcome) =>
    response ? [...filters.causesIn(events), ...causesOfFailure(http, response, rule, problems)] : [];

  for (const [index, outcome] of outcomes.entries()) {
    if (!sharesHaveSameEvents)
      draft.steps.push({ label: "share", text: `for ${clusterTitle(context, outcome.cluster ?? "")}:` });
    if (!sharesHaveSameEvents || index === 0) for (const event of outcome.events) filters.explainEvent(draft, event);
    draft.steps.push(...skippedExtensionSteps(context, proxy, outcome, draft.steps));
    const { text, ...backend } =
      outcome.response === undefined
        ? describeBackend(http, outcome)
        : (describeDirectResponse(http, outcome.response, rule) ??
          describeLocalReply(http, outcome.response, ref, causesIn(outcome)));
    const { status = 0, object, place, reason } = backend;
    draft.steps.push({
      label: hasSingleLocalReply ? "answer" : weightLabel(outcome.weight, total),
      text,
      ...(object && { object }),
      ...(place && { place }),
      ...(status >= 400 && { isProblem: true }),
    });
    if (hasSingleLocalReply && outcome.response) draft.response = { ...outcome.response, ...(reason && { reason }) };
    else draft.backends.push({ share: outcome.weight / total, ...backend });
  }
  explainIgnoredExceptions(context, draft, filtersOfRoute(rule), routing.request);
  const describedCauses = new Set(outcomes.flatMap(causesIn).map(causeKey));
  draft.steps.push(
    ...problems.flatMap((each) => (describedCauses.has(causeKey(each)) ? [] : problemStep(context, ref, each))),
  );
  if (draft.response === undefined)
    explainForwarding(
      http,
      route,
      rule,
      outcomes.map(({ request }) => request),
    );
  else explainRedirectLoop(http, draft.response, ref);
}

function explainMatchedRule({ context, draft, holder }: HttpContext, route: string, rule: ObjectFieldRef): void {
  // The mesh adds a route for a Service that has only filters.
  const isImplicit = getStoredObject(context.store, rule) === undefined || rule.kind === "Service";
  const summary = isImplicit
    ? `The default route of ${displayName(context, holder)}`
    : `${rule.kind} ${routeLabel(route)}`;
  Object.assign(draft, { route, summary }, stepSourceOf(context, isImplicit ? holder : rule));
}

type DescribedBackend = Omit<ExplainedBackend, "share"> & { readonly text: string };

/** Explains a fixed response that an HTTPFilter of the rule configures. Undefined for any other response. */
function describeDirectResponse(
  http: HttpContext,
  response: LocalResponse,
  { action, responseHeaders }: Route,
): DescribedBackend | undefined {
  const isConfiguredStatus = action.kind === "respond" && action.status === response.status;
  if (!isConfiguredStatus || action.answer === undefined || response.details !== "direct_response") return undefined;
  const { filter, origin, body, encoding } = action.answer;
  const type = responseHeaders?.set.find(({ name }) => name === "content-type")?.value ?? "text";
  const content = body === "" ? "no body" : `${Buffer.byteLength(body, encoding)} bytes of ${type}`;
  return {
    ...response,
    text: `${statusText(http, response)} with ${content}, by ${filter}; no backend is asked`,
    ...stepSourceOf(http.context, originToRef(origin)),
  };
}

function describeLocalReply(
  http: HttpContext,
  response: LocalResponse,
  rule: ObjectFieldRef,
  causes: readonly Cause[],
): DescribedBackend {
  const [status, [first]] = [statusText(http, response), causes];
  if (first === undefined) return { ...response, text: `${status}, by Envoy; no backend is asked` };
  return {
    ...response,
    reason: first.reason,
    text: `${status}: ${describeCauses(causes)}`,
    ...stepSourceOf(http.context, { ...rule, field: first.field ?? rule.field }),
  };
}

function describeBackend(http: HttpContext, { cluster = "", request: upstream }: ClusterOutcome): DescribedBackend {
  const { context, sent, draft, original } = http;
  const { text, isEmpty, data } = describeCluster(context, sent, cluster);
  const mtlsPort = isEmpty ? undefined : mtlsPortOfCluster(context, cluster);
  const { request, response }: ReceiverOutcome = mtlsPort
    ? replayReceiver(http, mtlsPort, upstream)
    : { request: upstream };
  if (response !== undefined)
    return {
      ...response,
      text: `${statusText(http, response)}, because of the node of a pod of ${clusterTitle(context, cluster)}`,
    };
  draft.path ??= request.path;
  const { added: credentials, skipped } = credentialHeadersAt(context, sent, cluster, request);
  const headers = new Map([...request.headers].filter(([name]) => !skipped.includes(name)));
  const { set, removed } = compareHeaders(original.headers, headers);
  const all = [
    ...(request.authority === original.authority ? [] : [["host", request.authority] as const]),
    ...set.filter(([name]) => !credentials.includes(name)),
    ...credentials.map((name) => [name, undefined] as const),
  ];
  const isOpaque = ([name, value]: (typeof all)[number]) => value === undefined || mayHeaderHaveChanged(request, name);
  const backend = {
    ...data,
    ...(request.path !== draft.path && { path: request.path }),
    setHeaders: Object.fromEntries(
      all.filter((header) => !isOpaque(header)).map(([name, value = ""]) => [name, value]),
    ),
    opaqueHeaders: [...new Set([...all.filter(isOpaque).map(([name]) => name), ...request.unsettled])].filter(Boolean),
    removedHeaders: removed.filter((name) => !credentials.includes(name)),
  };
  const unavailable = { status: 503, details: "no_healthy_upstream" };
  return isEmpty
    ? { ...backend, ...unavailable, text: `${statusText(http, unavailable)}: ${text}` }
    : { ...backend, text };
}

function explainForwarding(
  { context, draft, original }: HttpContext,
  route: SentRoute,
  rule: Route,
  upstream: readonly ReplayRequest[],
): void {
  if (route.action.case !== "route") return;
  const action = route.action.value;
  for (const { cluster, runtimeFraction } of action.requestMirrorPolicies) {
    const fraction = runtimeFraction?.defaultValue ? fractionOf(runtimeFraction.defaultValue) : 1;
    draft.steps.push({ label: "mirror", text: `${formatPercent(fraction)} to ${clusterTitle(context, cluster)}` });
  }
  for (const { cluster } of rule.action.kind === "forward" ? rule.action.backends : [])
    explainBackendPolicies(context, draft, cluster, upstream);
  explainRemovedHeaders(draft, route, rule, original);
  draft.steps.push({ label: "time", text: describeTimeoutsAndRetries(route, action, rule, original.method) });
}

function explainRedirectLoop(
  { context, draft, original, position, holder }: HttpContext,
  { location = "", status }: LocalResponse,
  rule: ObjectFieldRef,
): void {
  const { scheme, authority, path, method } = original;
  const isSameUrl =
    URL.canParse(location) && URL.parse(location)?.href === URL.parse(`${scheme}://${authority}${path}`)?.href;
  // Except after 307 and 308, a client follows with GET. If the rule matches by method, another rule may take that.
  if (!isSameUrl || (method !== "GET" && status < 307 && position.winner?.match.method !== undefined)) return;
  const where =
    position.listener && isVisible(context, holder)
      ? `listener ${position.listener.name}`
      : displayName(context, holder);
  const text = `redirects to itself in a loop, because the route is attached to ${where}; sectionName in parentRefs can limit it to another listener`;
  draft.steps.push({
    label: "problem",
    text,
    isProblem: true,
    ...stepSourceOf(context, { ...rule, field: "spec.parentRefs" }),
  });
}

/** Names the TrafficExtensions that target the backend's Service, but have not run at this Gateway. */
function skippedExtensionSteps(
  context: ExplainContext,
  proxy: string,
  { cluster = "", response }: ClusterOutcome,
  earlierSteps: readonly ExplanationStep[],
): readonly ExplanationStep[] {
  const backend = response ? undefined : backendOfCluster(cluster);
  if (backend?.kind !== "Service" || configurationTraits(proxy).parentKind !== "Gateway") return [];
  const { TrafficExtension: extensions } = context.store.objects;
  return [...extensions.keys()].toSorted().flatMap((key) => {
    const [object, ref] = [extensions.get(key), { kind: "TrafficExtension", key }];
    if (!object || !targetedServices(object).includes(backend.key) || !isVisible(context, ref)) return [];
    const name = displayName(context, ref);
    if (earlierSteps.some((step) => step.object === name)) return [];
    const hint = object.spec.atGateways ? "" : "; see its spec.atGateways";
    return {
      label: "skipped",
      text: `${name} targets the Service, but does not run here${hint}`,
      ...stepSourceOf(context, ref),
    };
  });
}
