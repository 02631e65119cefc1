import { compareSpecificity, covers, meshSettingsOf, ownerOfHost, problemsIn } from "../../gatewayapi/index.ts";
import { routeTableKeyOf, secretOfCertificate } from "../../core/ir/index.ts";
import { tellAddressLists } from "./address-lists.ts";
import { describeCluster, shareLabel } from "./backends.ts";
import { findMalformed } from "./codec.ts";
import { tellConnection } from "./connections.ts";
import { type Context, isVisible, nameOf, type Ref, sentTo, sourceOf } from "./context.ts";
import { addBranch, createDraft, type Draft, type Position } from "./draft.ts";
import { capturedTableOf, type Entry, gatewayEntries, refOfListener, serviceEntry } from "./entry.ts";
import type { Dependency, RequestExplanation } from "./explanation.ts";
import { traceFilters } from "./filter-sources.ts";
import { explainHttp } from "./http.ts";
import { connectionWinner, findLost } from "./lost.ts";
import { failedConditions, problemsOfRule, problemStep, requireRead } from "./problems.ts";
import { type RequestQuestion, sniOf, splitHeader, targetOf } from "./question.ts";
import { enrolledPortOf, mayConnect } from "./receiver.ts";
import {
  type Accepted,
  acceptConnection,
  addHeader,
  arrive,
  CannotSay,
  type Headers,
  readListener,
  type Request,
  type Weighted,
  withoutPort,
} from "./replay/index.ts";
import { type Invalid, invalid, isEncrypted, isHttp, type Target } from "./target.ts";
import { sumOf } from "../../core/lib/index.ts";

type Attempt = {
  readonly context: Context;
  readonly question: RequestQuestion;
  readonly target: Target;
  readonly draft: Draft;
  readonly position: Position;
};

export function explainRequest(context: Context, question: RequestQuestion): RequestExplanation | Invalid {
  const target = targetOf(question);
  if ("kind" in target) return target;
  const entries = entriesOf(context, question, target);
  if ("kind" in entries) return entries;
  const [best = attempt(context, question, target, undefined), ...others] = entries
    .map((entry) => attempt(context, question, target, entry))
    .toSorted(
      ({ position: left }, { position: right }) =>
        Number(right.domain !== undefined) - Number(left.domain !== undefined) ||
        compareSpecificity(left.domain ?? "", right.domain ?? "") ||
        Number(right.isRouted ?? 0) - Number(left.isRouted ?? 0),
    );
  const { draft, position } = best;
  for (const {
    draft: other,
    position: { entry, isRouted },
  } of others)
    if (entry !== undefined && (isRouted || other.certainty === "unknown"))
      addBranch(draft, {
        on: "gateway",
        text: `if the address is that of ${nameOf(context, entry.owner)}: ${other.summary}`,
        ...(other.route && { route: other.route }),
      });
  if (others.length > 0)
    draft.notes.push(
      `${entries.length} Gateways have port ${target.port}. This one fits the host best; --gateway selects another.`,
    );
  if (draft.certainty === "unknown") return draft;
  const on = new Set<Dependency>(draft.branches.map((branch) => branch.on));
  if (draft.backends.length > 1) on.add("share");
  return { ...draft, certainty: on.size > 0 ? "depends" : "certain", on: [...on], ...findLost(context, position) };
}

function entriesOf(context: Context, question: RequestQuestion, target: Target): readonly Entry[] | Invalid {
  const { gateway, fromNamespace, from } = question;
  if (fromNamespace === undefined)
    return gateway !== undefined &&
      context.gateways.get(gateway) === undefined &&
      isVisible(context, { kind: "Gateway", key: gateway })
      ? invalid(`Gateway ${gateway} does not exist or is not of a class of Gatewright`)
      : gatewayEntries(context, question, target);
  const entry = serviceEntry(context, fromNamespace, target, from);
  return entry === undefined
    ? invalid(`${target.host} is not a Service for a pod in namespace ${fromNamespace}`)
    : [entry];
}

function attempt(context: Context, question: RequestQuestion, target: Target, entry: Entry | undefined): Attempt {
  const draft = createDraft(isHttp(target) ? `${question.method} ${question.url}` : question.url);
  const position: Position = {
    entry,
    host: isHttp(target) ? hostOf(requestOf(question, target)) : sniOf(question, target),
  };
  const result = { context, question, target, draft, position };
  try {
    if (entry === undefined) tellNoListener(result);
    else if (entry.listener === undefined && entry.owner.kind === "Service") tellUncaptured(result, entry);
    else connect(result, entry);
  } catch (error) {
    if (!(error instanceof CannotSay)) throw error;
    if (draft.summary !== "") draft.steps.push({ label: "route", text: draft.summary });
    draft.certainty = "unknown";
    draft.summary = `Cannot say: explain does not evaluate ${error.message}.`;
  }
  return result;
}

const hostOf = ({ authority }: Request): string => withoutPort(authority).toLowerCase().replace(/\.$/, "");

/** Returns a test for the virtual hosts that the request can reach. Others need not be built to explain it. */
export function hostsNeededBy(question: RequestQuestion): (domain: string) => boolean {
  const target = targetOf(question);
  const host = "kind" in target ? "" : hostOf(requestOf(question, target));
  return (domain) => covers(domain, host);
}

function requestOf(
  { method, headers: lines, from }: RequestQuestion,
  { scheme, port, authority, path }: Target,
): Request {
  const headers: Headers = new Map();
  for (const [name, value] of lines.map(splitHeader)) addHeader(headers, name, value);
  const host = headers.get("host")?.join(",") ?? authority;
  headers.delete("host");
  return {
    method,
    scheme: scheme === "https" ? scheme : "http",
    port,
    authority: host,
    path,
    headers,
    peer: from,
    client: from,
    filterState: new Map(),
    unsettled: new Set(),
  };
}

function tellNoListener({ context, question, target, draft }: Attempt): void {
  const isUdp = target.scheme === "udp";
  draft.summary = `${isUdp ? "Dropped" : "Connection refused"}: no listener has ${isUdp ? "UDP" : "TCP"} port ${target.port}.`;
  for (const key of context.store.objects.Gateway.keys()) {
    const ref = { kind: "Gateway", key };
    if (!isVisible(context, ref) || (question.gateway ?? key) !== key) continue;
    const ports = new Set(context.gateways.get(key)?.listeners.map(({ protocol, port }) => `${protocol} ${port}`));
    const text = ports.size === 0 ? `${key} is not of a class of Gatewright` : `${key} has ${[...ports].join(", ")}`;
    draft.steps.push({ label: "gateway", text, ...sourceOf(context, ref) });
  }
}

function tellUncaptured({ context, draft }: Attempt, { owner, port }: Entry): void {
  const ports = context.store.objects.Service.get(owner.key)?.spec?.ports;
  if (ports !== undefined && !ports.some((each) => each.port === port)) {
    draft.summary = `No connection: ${nameOf(context, owner)} has no port ${port}.`;
    return;
  }
  const cause = meshSettingsOf(context.mesh)
    ? "no route applies to this port and client"
    : "no MeshConfig enables the mesh";
  draft.summary = `Directly to ${nameOf(context, owner)}, without Envoy: ${cause}.`;
  draft.backends.push({ share: 1, ...sourceOf(context, owner) });
}

function connect(at: Attempt, entry: Entry): void {
  const { context, question, target, draft } = at;
  const sent = sentTo(context, entry.listener?.proxy ?? "");
  const listener = entry.listener && readListener(sent, entry.listener.name);
  const sni = sniOf(question, target);
  const accepted =
    listener &&
    acceptConnection(sent, listener, { isTls: isEncrypted(target), sni, peer: entry.peer, chain: entry.chain });
  if (accepted === undefined) {
    tellEntry(at, entry, undefined);
    const offered = isEncrypted(target)
      ? `TLS ${sni === "" ? "without SNI" : `for ${sni}`}`
      : "connections without TLS";
    draft.summary =
      listener === undefined
        ? `Connection refused: no listener on port ${entry.port} is served.`
        : `Connection closed: no listener on port ${entry.port} accepts ${offered}.`;
    draft.steps.push(
      ...failedConditions(context, entry.owner)
        .slice(0, 1)
        .map((problem) => problemStep(context, entry.owner, problem)),
    );
    return;
  }
  if (accepted.isDenied) {
    tellEntry(at, entry, accepted);
    draft.summary = "Connection closed: a TrafficExtension cannot run, and fails closed.";
  } else handle(at, entry, accepted);
}

function handle(at: Attempt, entry: Entry, accepted: Accepted): void {
  const { context, question, target, draft, position } = at;
  const proxy = entry.listener?.proxy ?? "";
  const sent = sentTo(context, proxy);
  const sni = sniOf(question, target);
  const { handler, certificates } = accepted;
  if (handler.kind === "proxy") position.host = sni;
  position.listener = ownerOfHost(entry.listeners, certificates.length > 0 ? sni : position.host);
  position.routeTable =
    position.listener?.routeTable ?? (entry.listener && capturedTableOf(entry.listener, accepted.chain));
  if (handler.kind === "proxy") {
    tellEntry(at, entry, accepted);
    tellAddressLists(context, draft, entry, accepted);
    return accepted.isRefused ? undefined : tellProxy(at, proxy, handler.clusters);
  }
  const failsHandshake = isEncrypted(target) && certificates.length === 0;
  if (failsHandshake || !isHttp(target)) {
    tellEntry(at, entry, accepted);
    draft.summary = failsHandshake
      ? `The TLS handshake fails: port ${entry.port} speaks plain HTTP.`
      : `Port ${entry.port} speaks HTTP: ask with an http or https URL to see the route.`;
    return;
  }
  const original = requestOf(question, target);
  const malformed = findMalformed(original, question);
  if (malformed !== undefined) {
    const { cause, response } = malformed;
    tellEntry(at, entry, accepted);
    Object.assign(draft, { summary: `${response?.status ?? "Stream reset"}: ${cause}.` }, response && { response });
    return;
  }
  const arrival = arrive(sent, handler.manager, original);
  position.routeTable = routeTableKeyOf(arrival.table.name);
  position.domain = arrival.host?.domains[0];
  explainHttp(
    {
      context,
      sent,
      proxy,
      namespace: question.fromNamespace,
      draft,
      position,
      original,
      holder: tellEntry(at, entry, accepted),
    },
    arrival,
  );
}

/** Adds to the explanation where the request enters. Returns the listener, or else the Gateway or Service. */
function tellEntry(at: Attempt, entry: Entry, accepted: Accepted | undefined): Ref {
  const {
    context,
    draft,
    position: { listener, domain },
  } = at;
  const { owner } = entry;
  const holder = listener === undefined ? owner : refOfListener(context, listener);
  if (owner.kind === "Gateway" && isVisible(context, owner)) draft.gateway = owner.key;
  const parts = [
    draft.gateway ?? nameOf(context, owner),
    ...(holder.kind === "ListenerSet" ? [nameOf(context, holder)] : []),
  ];
  const isShown = isVisible(context, holder);
  const names = isShown
    ? Object.entries({ listener: listener?.name, chain: accepted?.chain, host: domain }).filter(([, value]) => value)
    : [];
  Object.assign(draft, Object.fromEntries(names));
  const text = [...parts, ...names.map((name) => name.join(" "))].join(", ");
  draft.steps.push({ label: owner.kind === "Gateway" ? "gateway" : "mesh", text, ...sourceOf(context, holder) });
  if (accepted?.certificates.length)
    draft.steps.push({
      label: "tls",
      text: `terminated${isShown ? ` with Secret ${accepted.certificates.map(secretOfCertificate).join(" or ")}` : ""}`,
    });
  if (listener?.passthrough) draft.steps.push({ label: "tls", text: "passed through" });
  if (isShown) tellConnection(draft, entry.listener, accepted);
  for (const event of accepted?.events ?? []) traceFilters(context, [], holder).tell(draft, event);
  tellBrokenListeners(at, entry);
  return holder;
}

function tellBrokenListeners({ context, draft, position }: Attempt, { listeners }: Entry): void {
  for (const listener of listeners) {
    const { programmable, blocked, hostname = "*", name, conditions } = listener;
    if (programmable ? !blocked || listener !== position.listener : !covers(hostname, position.host)) continue;
    const problems = problemsIn(conditions).filter(({ isWarning }) => !isWarning);
    requireRead(context, problems);
    for (const [message, reason] of new Map(problems.map((problem) => [problem.message, problem.reason])))
      draft.steps.push(
        problemStep(context, refOfListener(context, listener), { reason, message: `listener ${name}: ${message}` }),
      );
  }
}

function tellProxy(
  { context, question, draft, position, target }: Attempt,
  proxy: string,
  clusters: readonly Weighted[],
): void {
  const ending = target.scheme === "udp" ? "Dropped" : "Connection closed";
  const winner = connectionWinner(context, position);
  position.domain = winner?.statedHost;
  position.isRouted = winner !== undefined;
  // For a port with mTLS that has no route, the mesh adds a route of its own.
  const isImplicit = winner === undefined && clusters.some(({ name }) => enrolledPortOf(context, name));
  const ref = isImplicit ? position.entry?.owner : winner?.ref;
  if (ref === undefined || !isVisible(context, ref)) {
    draft.summary = winner
      ? "A route of another namespace takes the connection."
      : `${ending}: ${whyClosed(position)}.`;
    return;
  }
  const summary = `${isImplicit ? "The default route of " : ""}${nameOf(context, ref)}`;
  Object.assign(draft, { route: ref.key, summary }, sourceOf(context, ref));
  const problems = isImplicit ? [] : problemsOfRule(context, ref, proxy, position.routeTable);
  requireRead(context, problems);
  const total = sumOf(clusters, ({ weight }) => weight);
  for (const { name, weight } of clusters) {
    const { text, data, ...cluster } = describeCluster(context, sentTo(context, proxy), name);
    const isEmpty = cluster.isEmpty || !mayConnect({ context, draft, proxy, namespace: question.fromNamespace }, name);
    draft.backends.push({ share: weight / total, ...data, ...(isEmpty && { endpoints: [] }) });
    draft.steps.push({
      label: shareLabel(weight, total),
      text: isEmpty ? `${ending.toLowerCase()}: ${text}` : text,
      ...(data.place && { place: data.place }),
      ...(isEmpty && { isProblem: true }),
    });
  }
  draft.steps.push(...problems.map((problem) => problemStep(context, ref, problem)));
}

function whyClosed({ listener }: Position): string {
  if (!listener?.closesHost) return "no route is attached for it";
  return listener.isCopy && listener.allowedNamespaces.kind === "none"
    ? "hostOwners gives the host to no listener of this port"
    : "its listener is not served";
}
