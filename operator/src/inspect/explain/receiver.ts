// Follows a request of `explain` through its receiver: the Envoy that terminates mTLS on the called pod's node.
import {
  type CallerMatch,
  configurationTraits,
  enrolledPortKey,
  gatewayOf,
  gatewaySpiffeId,
  nodesConfiguration,
  receiverListenerName,
  receiverRouteTableKey,
  serviceAccountSpiffeId,
  virtualHostKey,
} from "../../core/ir/index.ts";
import { anyHost, backendOfCluster, type EnrolledPort, formatBackendName } from "../../gatewayapi/index.ts";
import { callersFilter, filtersOfRoute } from "../../xds/index.ts";
import { displayName, type ExplainContext, isVisible, resourcesSentTo, stepSourceOf } from "./context.ts";
import { addBranch, type ExplanationDraft } from "./draft.ts";
import type { LocalResponse } from "./explanation.ts";
import { traceFilters } from "./filter-sources.ts";
import {
  CannotSay,
  followRoute,
  readListener,
  type ReplayRequest,
  selectRoute,
  selectVirtualHost,
  terminalFilterOf,
} from "./replay/index.ts";

export type Caller = {
  readonly context: ExplainContext;
  readonly draft: ExplanationDraft;
  /** The configuration of the Envoy that calls. */
  readonly proxy: string;
  /** The namespace of the caller, if it is a pod. The pod's ServiceAccount is not known. */
  readonly namespace: string | undefined;
};

/**
 * Returns the Service port with mTLS that a cluster calls; with failover, that of the primary. Undefined if the cluster
 * uses no mTLS.
 */
export function mtlsPortOfCluster({ ir, enrolments }: ExplainContext, cluster: string): EnrolledPort | undefined {
  const backend = ir.clusters.get(cluster)?.mtls && backendOfCluster(cluster);
  return backend && enrolments.ports.get(enrolledPortKey({ service: formatBackendName(backend), port: backend.port }));
}

/** Adds a step that names the caller's mTLS identity. Returns false if the receiver is sure to refuse that caller. */
function explainCaller({ context, draft, proxy, namespace = "" }: Caller, port: EnrolledPort): boolean {
  const domain = context.enrolments.trust.get(nodesConfiguration)?.trustDomain ?? "";
  const isGateway = configurationTraits(proxy).parentKind === "Gateway";
  const id = isGateway ? gatewaySpiffeId(domain, gatewayOf(proxy)) : serviceAccountSpiffeId(domain, namespace, "");
  const policy = { kind: "ServicePolicy", key: port.policy, field: "spec.mtls" };
  const identityText = `calls with mTLS as ${isGateway ? id : `${id}NAME`}`;
  const addStep = (verdict: string, isProblem = false) =>
    draft.steps.push({
      label: "mtls",
      text: `${identityText}${verdict}`,
      ...stepSourceOf(context, policy),
      ...(isProblem && { isProblem }),
    });
  const refusal = port.carries === "requests" ? { text: "403", status: 403 } : { text: "no connection" };
  const addRefusalBranch = (text: string) =>
    addBranch(draft, { ...refusal, on: "client", text: `${refusal.text}, ${text}` });
  const matchesCaller = ({ kind, value }: CallerMatch) => (kind === "exact" ? value === id : id.startsWith(value));
  if (port.isImported || !isVisible(context, policy)) {
    addStep("");
    addRefusalBranch(
      port.isImported
        ? "or whatever the filters of the exporting cluster answer, unless that cluster admits the request"
        : "unless the ServicePolicy admits that caller",
    );
    return true;
  }
  const title = displayName(context, policy);
  const admittedAccounts = isGateway
    ? []
    : port.callers.flatMap(({ value }) => (value.startsWith(id) ? value.slice(id.length) : []));
  if (port.callers.some(matchesCaller)) addStep(`, which ${title} admits`);
  else if (admittedAccounts.length === 0) addStep(`, which ${title} does not admit`, true);
  else {
    addStep("");
    addRefusalBranch(`unless the pod's ServiceAccount is ${admittedAccounts.join(" or ")}, which ${title} admits`);
  }
  return port.callers.some(matchesCaller) || admittedAccounts.length > 0;
}

/** Like `explainCaller`, for a connection to any cluster. True if the cluster uses no mTLS. */
export function explainMtlsAdmission(caller: Caller, cluster: string): boolean {
  const port = mtlsPortOfCluster(caller.context, cluster);
  return port === undefined || explainCaller(caller, port);
}

export type ReceiverOutcome = { readonly request: ReplayRequest; readonly response?: LocalResponse };

/**
 * Simulates the receiver: it checks the caller, and then runs the filters of the Service. Returns the request that the
 * pod gets, and the local reply if the receiver sends one.
 */
export function replayReceiver(caller: Caller, port: EnrolledPort, upstream: ReplayRequest): ReceiverOutcome {
  const { context, draft } = caller;
  const carriesHttp = port.carries === "requests";
  if (!explainCaller(caller, port)) {
    const response = carriesHttp
      ? { status: 403, details: "rbac_access_denied_matched_policy" }
      : { status: 503, details: "upstream_reset_before_response_started" };
    return { request: upstream, response };
  }
  if (!carriesHttp || port.isImported) return { request: upstream };
  const sent = resourcesSentTo(context, nodesConfiguration);
  // A named `targetPort` has a filter chain for each of its numbers. They differ only in their cluster.
  const chainNameWithoutPort = receiverRouteTableKey({ ...port, targetPort: 0 }).replace("|0:", "|");
  const chain = readListener(sent, receiverListenerName)?.filterChains.find(
    ({ name }) => name.replace(/\|\d+:/, "|") === chainNameWithoutPort,
  );
  const handler = chain && terminalFilterOf(chain);
  if (chain === undefined || handler?.kind !== "http") throw new CannotSay("a named targetPort that no known pod has");
  const { routes = [] } = context.ir.virtualHosts.get(virtualHostKey(chain.name, anyHost)) ?? {};
  const filters = traceFilters(context, sent, routes.flatMap(filtersOfRoute), { kind: "Service", key: port.service });
  // Leave out the check of the caller, which is done above, and the detection of the known client address.
  const manager = {
    ...handler.manager,
    httpFilters: handler.manager.httpFilters.filter(({ name }) => name !== callersFilter),
    originalIpDetectionExtensions: [],
  };
  const routing = selectRoute(
    selectVirtualHost(sent, manager, { ...upstream, peer: upstream.client }),
    filters.isSecret,
  );
  const [outcome = routing] = routing.route ? followRoute(routing, routing.route, filters.isSecret) : [];
  for (const event of outcome.events)
    if (event.filter !== undefined || event.on !== undefined) filters.explainEvent(draft, event);
  return { request: outcome.request, ...(outcome.response && { response: outcome.response }) };
}
