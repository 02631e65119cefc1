import type { ComponentChildren } from "preact";
import type { GatewayItem, ProblemItem, RuleBackend, RuleItem } from "../src/inspect/dashboard/items.ts";
import { State } from "./controls.tsx";
import { Figures, type Period, type Sum, sumOf } from "./figures.tsx";
import { FilterChip } from "./filters.tsx";
import type { Tables } from "./live.ts";
import { filtersOf, type FoldedEnd, mesh, type Path, type RuleEnd, ruleId } from "./paths.ts";
import { about, AskButton, type Question } from "./question.tsx";
import { count, distinct, hidden, keyOf, percent, titleOf } from "./words.ts";

export type Scene = {
  readonly tables: Tables;
  /** By the title of their object. */
  readonly problems: ReadonlyMap<string, readonly ProblemItem[]>;
  readonly period: Period;
  readonly unfold: (path: Path) => void;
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
  readonly sum?: Sum | undefined;
  /** Makes it a stack of nodes, which a click unfolds. */
  readonly onUnfold?: () => void;
  readonly children?: ComponentChildren;
};

function Node({ title, question, sum, onUnfold, children }: NodeProps) {
  const content = (
    <>
      <b>{title}</b> <span class="facts">{children}</span> {sum && <Figures sum={sum} />}
    </>
  );
  if (onUnfold !== undefined)
    return (
      <button type="button" class="node folded" onClick={onUnfold}>
        {content}
      </button>
    );
  if (question === undefined) return <div class="node">{content}</div>;
  return (
    <AskButton class="node" question={question}>
      {content}
    </AskButton>
  );
}

function gatewayNode({ gateway: id }: Path, { tables, period }: Scene) {
  const gateway = tables.gateway.get(id);
  if (gateway === undefined) return <Node title={id === mesh ? "Mesh" : id || hidden} />;
  const { object, addresses } = gateway;
  const unrouted = sumOf([tables.traffic.get(id)], period).requests;
  return (
    <Node title={id} question={about(object)}>
      {gatewayState(gateway, tables)}
      <span>{addresses.join(", ")}</span>
      {unrouted > 0 && <span>{count(unrouted, "request")} without a route</span>}
    </Node>
  );
}

/** A Gateway's status stays `Programmed` while its Envoys hang, so they are asked as well. */
function gatewayState({ id, failure }: GatewayItem, tables: Tables) {
  if (failure !== undefined) return <State tone={failure === "Pending" ? "waiting" : "error"}>{failure}</State>;
  const envoys = [...tables.envoy.values()].filter(({ object }) => keyOf(object) === id);
  if (envoys.length === 0) return <State tone="waiting">asking Envoy</State>;
  const answering = envoys.filter(({ state, isSilent }) => state !== "disconnected" && !isSilent).length;
  if (answering === envoys.length) return <State tone="ok">serving</State>;
  return (
    <State tone="warning">
      {answering === 0 ? "no Envoy answers" : `${answering} of ${envoys.length} Envoys answer`}
    </State>
  );
}

function listenerNode({ listener: id, branch }: Path, { tables }: Scene) {
  const listener = tables.listener.get(id);
  if (listener === undefined) return <Node title={id || hidden} />;
  const { object, name, protocol, port, filters = [], failure } = listener;
  return (
    <Node title={branch.size > 1 ? count(branch.size, "listener") : name} question={about(object)}>
      <span>
        {protocol} {port}
      </span>
      {object.kind !== "Gateway" && <span>{titleOf(object)}</span>}
      {filters.length > 0 && <span>filters: {filters.map((filter) => filter.name).join(", ")}</span>}
      {failure && <State tone={failure === "Pending" ? "waiting" : "error"}>{failure}</State>}
    </Node>
  );
}

function hostNode({ host, listener, end }: Path, { tables }: Scene) {
  const isUncovered =
    end.kind === "folded"
      ? end.ends.some(({ attachment }) => attachment.uncovered)
      : end.kind === "rule"
        ? end.attachment.uncovered?.includes(host)
        : tables.listener.get(listener)?.isUncovered;
  return (
    <Node title={host === "*" ? "any host" : host}>
      {isUncovered && <State tone="warning">certificate does not cover {end.kind === "folded" ? "all" : "it"}</State>}
    </Node>
  );
}

function routeNode(path: Path, scene: Scene) {
  const { end } = path;
  if (end.kind === "rule") return ruleNode(path, end, scene);
  if (end.kind === "folded") return foldedNode(path, end, scene);
  const attached = scene.tables.listener.get(path.listener)?.attachedRoutes ?? 0;
  if (attached === 0) return <Node title={<State tone="warning">no route</State>} />;
  return <Node title={count(attached, "route")}>not served here, or in {hidden}</Node>;
}

function ruleNode(path: Path, end: RuleEnd, { tables, problems, period }: Scene) {
  const { route, rule, index } = end;
  const { object } = route;
  const own = problems
    .get(titleOf(object))
    ?.filter(({ field }) => !field.startsWith("spec.rules[") || field.startsWith(`spec.rules[${index}]`));
  const title = (
    <span class="rule" data-rule={ruleId(route, rule)}>
      <span title={keyOf(object)}>{keyOf(object)}</span> <code>{rule.matches.join(", ")}</code>
    </span>
  );
  const sum = rule.matches.length === 0 ? undefined : sumOf([tables.traffic.get(ruleId(route, rule))], period);
  return (
    <Node title={title} question={requestFor(path, end) ?? about(object)} sum={sum}>
      <span>
        {object.kind !== "HTTPRoute" && object.kind} rule {rule.name}
      </span>
      {rule.answers !== undefined && <span>answers {rule.answers}</span>}
      {rule.causes && (
        <span title={rule.causes.join("\n")}>{rule.isClosed ? "fails closed" : "some requests fail"}</span>
      )}
      {filtersOf(end).map((filter, at) => (
        <FilterChip key={at} filter={filter} />
      ))}
      {sum && sum.clientErrors > 0 && <span>{percent(sum.clientErrors / sum.requests)} 4xx</span>}
      <ProblemCount problems={own ?? []} />
    </Node>
  );
}

/** A request that the rule is meant for. Its explanation shows whether the rule really gets it. */
function requestFor({ gateway, host }: Path, { route, rule: { sample }, attachment }: RuleEnd): Question | undefined {
  if (sample === undefined || gateway === mesh || route.object.kind !== "HTTPRoute") return undefined;
  const { path, method = "", headers = [] } = sample;
  const name = host === "*" ? "any.example" : host.replace("*", "any");
  return {
    method,
    headers: headers.join("\n"),
    gateway,
    line: `${attachment.protocol.toLowerCase()}://${name}:${attachment.port}${path}`,
  };
}

function foldedNode(path: Path, { by, ends }: FoldedEnd, { tables, problems, period, unfold }: Scene) {
  const routes = [...new Set(ends.map(({ route }) => route))];
  const rules = distinct(ends.map(({ route, rule }) => ruleId(route, rule)));
  return (
    <Node
      title={by === "redirect" ? count(ends.length, "redirect") : `Namespace ${path.namespace}`}
      sum={sumOf(
        rules.map((id) => tables.traffic.get(id)),
        period,
      )}
      onUnfold={() => unfold(path)}
    >
      <span>{count(routes.length, "route")}</span>
      <ProblemCount problems={routes.flatMap(({ object }) => problems.get(titleOf(object)) ?? [])} />
    </Node>
  );
}

const redirectNode = ({ redirect }: RuleItem) => <Node title={<code class="target">{redirect}</code>}>redirect</Node>;

function backendNodes({ end }: Path, { tables }: Scene) {
  if (end.kind === "no route") return [];
  const rule = end.kind === "rule" ? end.rule : end.by === "redirect" ? end.ends[0]?.rule : undefined;
  if (rule?.redirect !== undefined) return [redirectNode(rule)];
  if (end.kind === "rule") return end.rule.backends.map((backend) => backendNode(backend, tables));
  const all = end.ends.flatMap((each) => each.rule.backends);
  const down = all.filter((backend) => troubleOf(backend, tables) !== undefined);
  const sizeOf = (backends: readonly RuleBackend[]) => new Set(backends.map(({ id }) => id)).size;
  return [
    <Node title={count(sizeOf(all), "backend")}>
      {down.length > 0 && <State tone="error">{sizeOf(down)} unavailable</State>}
    </Node>,
  ];
}

export function troubleOf({ id, failure }: RuleBackend, tables: Tables): string | undefined {
  const { endpoints, failing } = tables.backend.get(id) ?? {};
  return failure ?? (endpoints === 0 ? "no endpoints" : failing === "all" ? "connections fail" : undefined);
}

function backendNode(stated: RuleBackend, tables: Tables) {
  const { id, share, isStandby } = stated;
  const backend = tables.backend.get(id);
  const endpoints = backend?.endpoints;
  const trouble = troubleOf(stated, tables);
  return (
    <Node title={id || hidden} question={backend && about(backend.object)}>
      {share < 1 && <span>{isStandby ? "standby" : percent(share)}</span>}
      {trouble ? (
        <State tone="error">{trouble}</State>
      ) : backend?.failing ? (
        <State tone="warning">some connections fail</State>
      ) : (
        endpoints && <State tone="ok">{endpoints} ready</State>
      )}
    </Node>
  );
}

const ProblemCount = ({ problems }: { readonly problems: readonly ProblemItem[] }) =>
  problems.length > 0 && (
    <State tone={problems.some(({ severity }) => severity === "error") ? "error" : "warning"}>
      {count(problems.length, "problem")}
    </State>
  );
