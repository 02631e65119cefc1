import type { ComponentChildren } from "preact";
import type { ProblemItem, RouteItem, RuleBackend, Traffic } from "../src/inspect/dashboard/items.ts";
import { State } from "./controls.tsx";
import type { Tables } from "./live.ts";
import { mesh, type Path, type RuleEnd, ruleId } from "./paths.ts";
import { about, AskButton, type Question } from "./question.tsx";
import { count, formatNumber, hidden, keyOf, percent, titleOf } from "./words.ts";

export type Scene = {
  readonly tables: Tables;
  /** By the title of their object. */
  readonly problems: ReadonlyMap<string, readonly ProblemItem[]>;
  readonly unfold: (namespace: string) => void;
};

/** The columns of the map. Each renders a path's nodes; only the last may have none or several. */
export const columns = {
  Gateway: gatewayNode,
  Listener: listenerNode,
  Host: hostNode,
  Route: routeNode,
  Backend: backendNodes,
};

type NodeProps = {
  readonly title: ComponentChildren;
  readonly question?: Question | undefined;
  readonly children?: ComponentChildren;
};

function Node({ title, question, children }: NodeProps) {
  const content = (
    <>
      <b>{title}</b> <span class="facts">{children}</span>
    </>
  );
  if (question === undefined) return <div class="node">{content}</div>;
  return (
    <AskButton class="node" question={question}>
      {content}
    </AskButton>
  );
}

function gatewayNode({ gateway: id }: Path, { tables }: Scene) {
  const gateway = tables.gateway.get(id);
  if (gateway === undefined) return <Node title={id === mesh ? "Mesh" : id || hidden} />;
  const { object, addresses, failure } = gateway;
  const unrouted = tables.traffic.get(id)?.requests;
  return (
    <Node title={id} question={about(object)}>
      <State tone={failure === undefined ? "ok" : failure === "Pending" ? "waiting" : "error"}>
        {failure ?? "serving"}
      </State>
      <span>{addresses.join(", ")}</span>
      {unrouted !== undefined && <span>{count(unrouted, "request")} without a route</span>}
    </Node>
  );
}

function listenerNode({ listener: id }: Path, { tables }: Scene) {
  const listener = tables.listener.get(id);
  if (listener === undefined) return <Node title={id || hidden} />;
  const { object, name, protocol, port, filters = [], failure } = listener;
  return (
    <Node title={name} question={about(object)}>
      <span>
        {protocol} {port}
      </span>
      {object.kind !== "Gateway" && <span>{titleOf(object)}</span>}
      {filters.length > 0 && <span>filters: {filters.map((filter) => filter.name).join(", ")}</span>}
      {failure && <State tone={failure === "Pending" ? "waiting" : "error"}>{failure}</State>}
    </Node>
  );
}

function hostNode({ host }: Path) {
  return <Node title={host === "*" ? "any host" : host} />;
}

function routeNode(path: Path, scene: Scene) {
  const { end } = path;
  if (end.kind === "rule") return ruleNode(path, end, scene);
  if (end.kind === "folded") return namespaceNode(path.namespace, end.routes, scene);
  const attached = scene.tables.listener.get(path.listener)?.attachedRoutes ?? 0;
  if (attached === 0) return <Node title={<State tone="warning">no route</State>} />;
  return <Node title={count(attached, "route")}>not served here, or in {hidden}</Node>;
}

function ruleNode(path: Path, end: RuleEnd, { tables, problems }: Scene) {
  const { route, rule, index } = end;
  const { object } = route;
  const own = problems
    .get(titleOf(object))
    ?.filter(({ field }) => !field.startsWith("spec.rules[") || field.startsWith(`spec.rules[${index}]`));
  const title = (
    <>
      {keyOf(object)} <code>{rule.matches.join(", ")}</code>
    </>
  );
  return (
    <Node title={title} question={requestFor(path, end) ?? about(object)}>
      <span>
        {object.kind !== "HTTPRoute" && object.kind} rule {rule.name}
      </span>
      {rule.answers !== undefined && <span>answers {rule.answers}</span>}
      <Requests traffic={rule.matches.length === 0 ? [] : [tables.traffic.get(ruleId(route, rule))]} />
      <ProblemCount problems={own ?? []} />
    </Node>
  );
}

/** A request that the rule is meant for. Its explanation shows whether the rule really gets it. */
function requestFor({ gateway, host }: Path, { route, rule: { sample }, attachment }: RuleEnd): Question | undefined {
  if (sample === undefined || gateway === mesh || route.object.kind !== "HTTPRoute") return undefined;
  const { path, ...request } = sample;
  const name = host === "*" ? "any.example" : host.replace("*", "any");
  return { ...request, gateway, line: `${attachment.protocol.toLowerCase()}://${name}:${attachment.port}${path}` };
}

const namespaceNode = (namespace: string, routes: readonly RouteItem[], { tables, problems, unfold }: Scene) => (
  <button type="button" class="node folded" onClick={() => unfold(namespace)}>
    <b>Namespace {namespace}</b>{" "}
    <span class="facts">
      <span>{count(routes.length, "route")}</span>
      <Requests
        traffic={routes.flatMap((route) => route.rules.map((rule) => tables.traffic.get(ruleId(route, rule))))}
      />
      <ProblemCount problems={routes.flatMap(({ object }) => problems.get(titleOf(object)) ?? [])} />
    </span>
  </button>
);

function backendNodes({ end }: Path, { tables }: Scene) {
  if (end.kind === "no route") return [];
  if (end.kind === "rule") return end.rule.backends.map((backend) => backendNode(backend, tables));
  const all = end.routes.flatMap(({ rules }) => rules.flatMap(({ backends }) => backends));
  const down = all.filter(({ id, failure }) => failure !== undefined || tables.backend.get(id)?.endpoints === 0);
  const sizeOf = (backends: readonly RuleBackend[]) => new Set(backends.map(({ id }) => id)).size;
  return [
    <Node title={count(sizeOf(all), "backend")}>
      {down.length > 0 && <State tone="error">{sizeOf(down)} unavailable</State>}
    </Node>,
  ];
}

function backendNode({ id, share, failure }: RuleBackend, tables: Tables) {
  const backend = tables.backend.get(id);
  const endpoints = backend?.endpoints;
  const trouble = failure ?? (endpoints === 0 ? "no endpoints" : undefined);
  return (
    <Node title={id || hidden} question={backend && about(backend.object)}>
      {share < 1 && <span>{percent(share)}</span>}
      {trouble ? <State tone="error">{trouble}</State> : endpoints && <State tone="ok">{endpoints} ready</State>}
    </Node>
  );
}

function Requests({ traffic }: { readonly traffic: readonly (Traffic | undefined)[] }) {
  const sum = (field: keyof Traffic) => traffic.reduce((total, each) => total + (each?.[field] ?? 0), 0);
  const [requests, perSecond, clientErrors, serverErrors] = [
    sum("requests"),
    sum("perSecond"),
    sum("clientErrors"),
    sum("serverErrors"),
  ];
  return (
    <>
      {requests > 0 && <span>{count(requests, "request")}</span>}
      {perSecond > 0 && <span class="rate">{formatNumber(perSecond)}/s</span>}
      {clientErrors > 0 && <span>{percent(clientErrors / requests)} 4xx</span>}
      {serverErrors > 0 && <State tone="warning">{percent(serverErrors / requests)} 5xx</State>}
    </>
  );
}

const ProblemCount = ({ problems }: { readonly problems: readonly ProblemItem[] }) =>
  problems.length > 0 && (
    <State tone={problems.some(({ severity }) => severity === "error") ? "error" : "warning"}>
      {count(problems.length, "problem")}
    </State>
  );
