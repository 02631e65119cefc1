// Puts the replay of an HTTP request into words, with the objects behind each step.
import type { Route as SentRoute } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Problem } from "../../gatewayapi/index.ts";
import {
  type Cause,
  causeKey,
  causesOf,
  partKeyOf,
  partKeys,
  type Route,
  virtualHostKey,
} from "../../core/ir/index.ts";
import { deepEqual, sumOf } from "../../core/lib/index.ts";
import { filtersOfRoute } from "../../xds/index.ts";
import { clusterTitle, credentialHeadersAt, describeCluster, shareLabel, tellPolicy } from "./backends.ts";
import { type Context, isVisible, nameOf, type Ref, refOf, sourceOf } from "./context.ts";
import { addBranch, type Draft, type Position } from "./draft.ts";
import type { Backend, LocalResponse } from "./explanation.ts";
import { traceFilters } from "./filter-sources.ts";
import { labelOf, mismatchOf } from "./lost.ts";
import { problemsOfRule, problemStep, requireRead, rulesAtGateway } from "./problems.ts";
import { routesServedOn } from "../../access/index.ts";
import { refusalAt, tellExceptions, tellReading, tellRemovals } from "./protections.ts";
import { enrolledPortOf, receive, type Received } from "./receiver.ts";
import { objectAt } from "../overview/index.ts";
import {
  type Arrival,
  CannotSay,
  compareHeaders,
  followRoute,
  formatPercent,
  fractionOf,
  isGrpc,
  isUnsettled,
  type Outcome,
  type Request,
  type Routing,
  selectRoute,
  type Sent,
} from "./replay/index.ts";
import { skippedExtensions } from "./skipped-extensions.ts";
import { describeTries } from "./tries.ts";

export type HttpScene = {
  readonly context: Context;
  readonly sent: Sent;
  readonly proxy: string;
  readonly draft: Draft;
  readonly position: Position;
  /** The listener, or the Service in a mesh. */
  readonly holder: Ref;
  /** The namespace of the client, if it is a pod. */
  readonly namespace: string | undefined;
  /** The request as the client sends it. */
  readonly original: Request;
};

export function explainHttp(scene: HttpScene, arrival: Arrival): void {
  const { context, draft, position, holder } = scene;
  const host = hostOf(scene);
  tellPart(scene);
  const filters = traceFilters(context, host.filters, holder);
  const routing = selectRoute(arrival, filters.isSecret);
  for (const event of routing.events) filters.tell(draft, event);
  const { route, request, response } = routing;
  tellExceptions(context, draft, host.filters, request);
  if (response !== undefined && response.details !== "route_not_found")
    return respond(scene, response, filters.causesIn(routing.events));
  if (refusalAt(route)?.status !== 400) position.request = request;

  // An HTTPRoute and a GRPCRoute can have the same name.
  const byName = Map.groupBy(host.routes, ({ name }) => name);
  const ruleOf = ({ name }: SentRoute) =>
    byName.get(name)?.find((rule) => mismatchOf(rule, request) === undefined) ?? byName.get(name)?.at(-1);
  tellOpenRoutes(scene, routing, ruleOf);
  const rule = route && ruleOf(route);
  position.winner = rule;
  const unowned =
    route && (rule === undefined || rule.origin.kind === "Gateway")
      ? followRoute(routing, route, filters.isSecret)[0]
      : undefined;
  const ownEvents = unowned?.events ?? [];
  for (const event of ownEvents) filters.tell(draft, event);
  if (route === undefined || rule === undefined || unowned !== undefined)
    return respond(scene, unowned?.response ?? response, filters.causesIn(ownEvents), route);
  position.isRouted = true;
  if (isVisible(context, refOf(rule.origin))) explainRule(scene, routing, route, rule);
  else draft.summary = "A route of another namespace takes the request.";
}

/**
 * The replay reads the whole route table, which Envoy is offered too. A part of a split table has the same routes for
 * its hosts.
 */
function tellPart({ context, draft, position, original }: HttpScene): void {
  const table = context.ir.routeTables.get(position.routeTable ?? "");
  if (table?.keyModuleFolder === undefined || table.staysWhole) return;
  const text = `split into ${partKeys.length} parts; the host selects part ${partKeyOf(original.authority)}`;
  draft.steps.push({ label: "table", text });
}

function hostOf({ context, position: { routeTable = "", domain = "" } }: HttpScene) {
  const host = context.ir.virtualHosts.get(virtualHostKey(routeTable, domain));
  return { filters: host?.filters ?? [], routes: host ? routesServedOn(host) : [] };
}

function tellOpenRoutes(
  { context, draft }: HttpScene,
  routing: Routing,
  ruleOf: (route: SentRoute) => Route | undefined,
): void {
  for (const { route: other, mismatch } of new Map(routing.open.map((open) => [open.route.name, open])).values()) {
    const [origin, refusal] = [ruleOf(other)?.origin, refusalAt(other)];
    if (refusal) {
      const text = `${refusal.status}, depending on a value that is set at request time: ${refusal.cause}`;
      addBranch(draft, { on: "header", text, status: refusal.status, route: other.name });
      continue;
    }
    const isShown = origin !== undefined && isVisible(context, refOf(origin));
    const text = `${labelOf(other.name)}, depending on a value that is set at request time: ${mismatch.text}`;
    addBranch(
      draft,
      isShown
        ? { on: "header", text, route: other.name, ...sourceOf(context, refOf(origin)) }
        : { on: "header", text: "a route of another namespace" },
    );
  }
}

function causeOf({ status, details }: LocalResponse, { host, domain }: Position): string {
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

const statusText = ({ original }: HttpScene, { status, location }: LocalResponse): string =>
  `${status}${isGrpc(original) ? ` (gRPC ${grpcStatuses[status] ?? "UNKNOWN"})` : ""}${location === undefined ? "" : ` to ${location}`}`;

const describeCauses = (causes: readonly Cause[]): string =>
  [...new Set(causes.map(({ message, reason }) => `${message} [${reason}]`))].join("; ");

function respond(
  scene: HttpScene,
  response: LocalResponse | undefined,
  causes: readonly Cause[],
  route?: SentRoute,
): void {
  if (response === undefined) throw new CannotSay("a route that belongs to no rule");
  const refusal = response.details === "direct_response" && refusalAt(route)?.cause;
  scene.draft.response = { ...response, ...(causes[0] && { reason: causes[0].reason }) };
  scene.draft.summary = `${statusText(scene, response)}: ${describeCauses(causes) || refusal || causeOf(response, scene.position)}`;
}

/** The recorded causes of a response that a rule does not ask for. */
function causesOfFailure(
  { context, proxy }: HttpScene,
  response: LocalResponse,
  rule: Route,
  problems: readonly Problem[],
): readonly Cause[] {
  const { action, origin } = rule;
  if (response.details === "cluster_not_found")
    return [...causesOf(action), ...rulesAtGateway(context, refOf(origin), proxy).flatMap(({ denials }) => denials)];
  if (response.details !== "direct_response" || response.status < 500) return [];
  // `xds` closes a route that Envoy would reject.
  return action.kind === "respond" ? causesOf(action) : problems;
}

function explainRule(scene: HttpScene, routing: Routing, route: SentRoute, rule: Route): void {
  const { context, draft, proxy } = scene;
  const ref = refOf(rule.origin);
  tellWinner(scene, route.name, ref);
  tellReading(draft, rule, routing.request);
  const problems = problemsOfRule(context, ref, proxy, scene.position.routeTable);
  requireRead(context, [...causesOf(rule.action), ...problems]);
  const filters = traceFilters(context, filtersOfRoute(rule), ref);
  const all = followRoute(routing, route, filters.isSecret);
  const isOneResponse = all.every(({ response }) => response !== undefined && deepEqual(response, all[0]?.response));
  const outcomes = isOneResponse ? all.slice(0, 1) : all;
  const total = sumOf(outcomes, ({ weight }) => weight);
  const isUniform = outcomes.every(
    ({ cluster, events }) => cluster === undefined || deepEqual(events, outcomes[0]?.events),
  );

  const causesIn = ({ response, events }: Outcome) =>
    response ? [...filters.causesIn(events), ...causesOfFailure(scene, response, rule, problems)] : [];

  for (const [index, outcome] of outcomes.entries()) {
    if (!isUniform) draft.steps.push({ label: "share", text: `for ${clusterTitle(context, outcome.cluster ?? "")}:` });
    if (!isUniform || index === 0) for (const event of outcome.events) filters.tell(draft, event);
    draft.steps.push(...skippedExtensions(context, proxy, outcome, draft.steps));
    const { text, ...backend } =
      outcome.response === undefined
        ? toBackend(scene, outcome)
        : (toAnswer(scene, outcome.response, rule) ?? toResponse(scene, outcome.response, ref, causesIn(outcome)));
    const { status = 0, object, place, reason } = backend;
    draft.steps.push({
      label: isOneResponse ? "answer" : shareLabel(outcome.weight, total),
      text,
      ...(object && { object }),
      ...(place && { place }),
      ...(status >= 400 && { isProblem: true }),
    });
    if (isOneResponse && outcome.response) draft.response = { ...outcome.response, ...(reason && { reason }) };
    else draft.backends.push({ share: outcome.weight / total, ...backend });
  }
  tellExceptions(context, draft, filtersOfRoute(rule), routing.request);
  const told = new Set(outcomes.flatMap(causesIn).map(causeKey));
  draft.steps.push(...problems.flatMap((each) => (told.has(causeKey(each)) ? [] : problemStep(context, ref, each))));
  if (draft.response === undefined)
    tellForwarding(
      scene,
      route,
      rule,
      outcomes.map(({ request }) => request),
    );
  else tellLoop(scene, draft.response, ref);
}

function tellWinner({ context, draft, holder }: HttpScene, route: string, rule: Ref): void {
  // The mesh adds a route for a Service that has only filters.
  const isImplicit = objectAt(context.store, rule) === undefined || rule.kind === "Service";
  const summary = isImplicit ? `The default route of ${nameOf(context, holder)}` : `${rule.kind} ${labelOf(route)}`;
  Object.assign(draft, { route, summary }, sourceOf(context, isImplicit ? holder : rule));
}

type Told = Omit<Backend, "share"> & { readonly text: string };

/** Explains a fixed response that an HTTPFilter of the rule configures. Undefined for any other response. */
function toAnswer(scene: HttpScene, response: LocalResponse, { action, responseHeaders }: Route): Told | undefined {
  const isStated = action.kind === "respond" && action.status === response.status;
  if (!isStated || action.answer === undefined || response.details !== "direct_response") return undefined;
  const { filter, origin, body, encoding } = action.answer;
  const type = responseHeaders?.set.find(({ name }) => name === "content-type")?.value ?? "text";
  const content = body === "" ? "no body" : `${Buffer.byteLength(body, encoding)} bytes of ${type}`;
  return {
    ...response,
    text: `${statusText(scene, response)} with ${content}, by ${filter}; no backend is asked`,
    ...sourceOf(scene.context, refOf(origin)),
  };
}

function toResponse(scene: HttpScene, response: LocalResponse, rule: Ref, causes: readonly Cause[]): Told {
  const [status, [first]] = [statusText(scene, response), causes];
  if (first === undefined) return { ...response, text: `${status}, by Envoy; no backend is asked` };
  return {
    ...response,
    reason: first.reason,
    text: `${status}: ${describeCauses(causes)}`,
    ...sourceOf(scene.context, { ...rule, field: first.field ?? rule.field }),
  };
}

function toBackend(scene: HttpScene, { cluster = "", request: sentOn }: Outcome): Told {
  const { context, sent, draft, original } = scene;
  const { text, isEmpty, data } = describeCluster(context, sent, cluster);
  const enrolled = isEmpty ? undefined : enrolledPortOf(context, cluster);
  const { request, response }: Received = enrolled ? receive(scene, enrolled, sentOn) : { request: sentOn };
  if (response !== undefined)
    return {
      ...response,
      text: `${statusText(scene, response)}, because of the node of a pod of ${clusterTitle(context, cluster)}`,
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
  const isOpaque = ([name, value]: (typeof all)[number]) => value === undefined || isUnsettled(request, name);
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
    ? { ...backend, ...unavailable, text: `${statusText(scene, unavailable)}: ${text}` }
    : { ...backend, text };
}

function tellForwarding(
  { context, draft, original }: HttpScene,
  route: SentRoute,
  rule: Route,
  sentOn: readonly Request[],
): void {
  if (route.action.case !== "route") return;
  const action = route.action.value;
  for (const { cluster, runtimeFraction } of action.requestMirrorPolicies) {
    const fraction = runtimeFraction?.defaultValue ? fractionOf(runtimeFraction.defaultValue) : 1;
    draft.steps.push({ label: "mirror", text: `${formatPercent(fraction)} to ${clusterTitle(context, cluster)}` });
  }
  for (const { cluster } of rule.action.kind === "forward" ? rule.action.backends : [])
    tellPolicy(context, draft, cluster, sentOn);
  tellRemovals(draft, route, rule, original);
  draft.steps.push({ label: "time", text: describeTries(route, action, rule, original.method) });
}

function tellLoop(
  { context, draft, original, position, holder }: HttpScene,
  { location = "", status }: LocalResponse,
  rule: Ref,
): void {
  const { scheme, authority, path, method } = original;
  const isSameUrl =
    URL.canParse(location) && URL.parse(location)?.href === URL.parse(`${scheme}://${authority}${path}`)?.href;
  // Except after 307 and 308, a client follows with GET. If the rule matches by method, another rule may take that.
  if (!isSameUrl || (method !== "GET" && status < 307 && position.winner?.match.method !== undefined)) return;
  const where =
    position.listener && isVisible(context, holder) ? `listener ${position.listener.name}` : nameOf(context, holder);
  const text = `redirects to itself in a loop, because the route is attached to ${where}; sectionName in parentRefs can limit it to another listener`;
  draft.steps.push({
    label: "problem",
    text,
    isProblem: true,
    ...sourceOf(context, { ...rule, field: "spec.parentRefs" }),
  });
}
