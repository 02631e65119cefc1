// Builds the statuses of TrafficExtensions and EnvoyFilters. A site, or workload, is a Gateway or a mesh Service.
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { gatewayOf, keyOfOrigin, type Listener, type VirtualHost } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { type StoredKinds, storeKeyOf } from "../../core/store/index.ts";
import {
  conditionFor,
  falseCondition,
  problemsOfConditions,
  withObservedGeneration,
  withSignature,
} from "../conditions.ts";
import type { TranslationInputs } from "../inputs.ts";
import { formatList } from "../messages.ts";
import { joinProblems, type Problem } from "../problem.ts";
import { targetedServices } from "../refs/index.ts";
import type { ClassView, DesiredCondition, DesiredStatus } from "../views.ts";
import { extensionConditions } from "./conditions.ts";
import type { TranslatedExtensions } from "./extensions.ts";
import { noTargetProblem, targetNotServedReason, targetRefProblems } from "./missed-targets.ts";
import { isNetworkExtension, matchesPort } from "./of-services.ts";
import { hasGuardPhase } from "./phase.ts";
import { matchedPorts, portsForServices, selectedServices, type WorkloadSelector } from "./selection.ts";
import type { ServiceUse } from "./service-uses.ts";
import { parseWorkloadAndPort } from "./workloads.ts";
import { missingRequirementsOf } from "./unmet-needs.ts";

type ExtensionKind = "TrafficExtension" | "EnvoyFilter";

type ExtensionStatusSources = {
  readonly extensions: TranslatedExtensions;
  readonly classes: Table<ClassView>;
  readonly listeners: Table<Listener>;
  readonly virtualHosts: Table<VirtualHost>;
  readonly warningsOf?: (object: StoredKinds["TrafficExtension"]) => readonly Problem[];
};

/** Gives the conditions of an extension by its key. Undefined if it selects nothing. */
type ConditionsOf = (key: string, targetProblems: readonly Problem[]) => readonly DesiredCondition[] | undefined;

const noMatchingRouteProblem: Problem = {
  reason: "TargetNotFound",
  field: "spec.configPatches",
  message:
    "no patch is in effect: each patch matches no route where its module runs, or is overridden by a later patch",
};

export function createExtensionStatuses(
  graph: Graph,
  inputs: TranslationInputs,
  { extensions: translated, classes, listeners, virtualHosts, warningsOf }: ExtensionStatusSources,
): Readonly<Record<ExtensionKind, Table<DesiredStatus>>> {
  const { store, settings } = inputs;
  const { sites, sitesOf, selectedBy, plans, envoyFilters } = translated;
  const signature = `(${settings.controllerName})`;
  const sign = (condition: DesiredCondition) =>
    condition.type === "Accepted" ? withSignature(condition, signature) : condition;

  const ownNamespaces = graph.index("namespaces with extensions", classes, ({ mesh }) => {
    const { rootNamespace = [], trafficExtensions: { luaNamespaces = [], wasmNamespaces = [] } = {} } =
      mesh?.spec ?? {};
    return [rootNamespace, luaNamespaces, wasmNamespaces].flat();
  });
  const patchedHosts = graph.index("hosts by EnvoyFilter", virtualHosts, ({ rerouting, routes }) =>
    (rerouting === undefined ? [] : routes)
      .flatMap(({ overrides = [] }) => overrides)
      .flatMap(({ origin }) => (origin.kind === "EnvoyFilter" ? [keyOfOrigin(origin)] : [])),
  );
  // An extension for HTTP cannot act on connections that Envoy forwards without reading them.
  const activeListeners = graph.index(
    "listeners by extension and site",
    listeners,
    ({ extensions = [], filterChains }, key) =>
      extensions
        .filter(({ stage }) => stage === "network" || filterChains.some(({ tcp }) => tcp === undefined))
        .map(({ origin }) => `${keyOfOrigin(origin)} ${parseWorkloadAndPort(key).site}`),
  );

  /**
   * Whether an object that selects nothing is meant for us rather than for Istio, which has the same kinds. It is ours
   * if we are the only controller, if it is in our root namespace, if we wrote its status, or if it has no status and a
   * MeshConfig names its namespace.
   */
  function isOurs({ metadata: { namespace = "" }, status }: WorkloadSelector): boolean {
    const { conditions = [] } = status ?? {};
    if (settings.isOnlyController || namespace === settings.rootNamespace) return true;
    return conditions.length === 0
      ? ownNamespaces.get(namespace) !== undefined
      : conditions.some(({ message }) => message.endsWith(signature));
  }

  const classNames = graph.index("classes for extensions", classes, () => ["any"]);
  const missingRequirementsIn = (object: StoredKinds["TrafficExtension"], names: Iterable<string>) =>
    [...names]
      .toSorted()
      .map((className) => missingRequirementsOf(object, { className, mesh: classes.get(className)?.mesh }, inputs));

  /**
   * The condition of an object that selects nothing. It also names what would keep an extension from running once it
   * has a target, under the most permissive class: the extension is most likely meant for that one.
   */
  function noTargetCondition(object: WorkloadSelector, targetProblems: readonly Problem[]): DesiredCondition {
    const byClass =
      object.kind === "TrafficExtension" ? missingRequirementsIn(object, classNames.get("any") ?? []) : [];
    const [fewest = []] = byClass.toSorted((one, other) => one.length - other.length);
    const needs = fewest.map(
      (need): Problem => (need.subject?.trouble === "missing" ? need : { ...need, isWarning: true }),
    );
    const [first = noTargetProblem(object), ...rest] = targetProblems;
    return falseCondition("Accepted", joinProblems([first, ...rest, ...needs]) ?? first);
  }

  const statusTableOf = (kind: ExtensionKind, conditionsOf: ConditionsOf) =>
    graph.map<DesiredStatus, StoredKinds[typeof kind]>(`statusOf${kind}`, {
      from: store.objects[kind],
      compute: (object, key) => {
        const { generation = 0 } = object.metadata;
        const selected = [...selectedBy(kind, key)].flatMap((workload) => sites.get(workload) ?? []);
        const targets = selected.flatMap((workload) => [workload, ...selectedServices(object, workload)]);
        const targetProblems = [
          ...targetRefProblems(object, targets, store, translated.uses),
          ...(object.kind === "TrafficExtension" ? gatewayBypassWarnings(object, translated) : []),
        ];
        const conditions =
          conditionsOf(key, targetProblems) ??
          (isOurs(object) ? [noTargetCondition(object, targetProblems)] : undefined);
        if (conditions === undefined) return undefined;
        return {
          kind,
          key,
          generation,
          status: { conditions: withObservedGeneration(generation, conditions.map(sign)) },
          problems: problemsOfConditions(conditions),
        };
      },
    });

  return {
    TrafficExtension: statusTableOf("TrafficExtension", (key, targetProblems) => {
      const object = store.objects.TrafficExtension.get(key);
      const byClass = plans.get(key);
      if (object === undefined || byClass === undefined) return undefined;
      const matched = [...(sitesOf.get(key) ?? [])].toSorted().flatMap((name) => {
        const workload = sites.get(name);
        if (workload === undefined) return [];
        const ports = [...matchedPorts(object, workload), ...portsForServices(object, workload)];
        if (ports.length === 0) return [];
        const active = activeListeners.get(`${key} ${name}`);
        const codes = () => {
          const own = [...(active ?? [])].flatMap((listener) => listeners.get(listener)?.extensions ?? []);
          const served = new Set([...(active ?? [])].map((listener) => parseWorkloadAndPort(listener).port));
          const isMissing = !hasGuardPhase(object.spec) && ports.some((port) => !served.has(port));
          return [
            ...own.flatMap(({ origin, code }) => (keyOfOrigin(origin) === key ? [code.kind] : [])),
            ...(isMissing || active === undefined ? (["allow"] as const) : []),
          ];
        };
        return [{ name, gateway: gatewayOf(workload.proxy), hasListener: active !== undefined, codes }];
      });
      const needs = missingRequirementsIn(
        object,
        [...byClass.keys()].filter((name) => byClass.get(name)?.kind !== "valid"),
      ).flat();
      const warnings = warningsOf?.(object) ?? [];
      return extensionConditions(
        object,
        [...byClass.values()],
        { sites: matched, missed: targetProblems, needs, warnings },
        inputs,
      );
    }),
    EnvoyFilter: statusTableOf("EnvoyFilter", (key, targetProblems) => {
      const view = envoyFilters.get(key);
      if (view === undefined) return undefined;
      const problem = joinProblems(view.problems) ?? (patchedHosts.get(key) ? undefined : noMatchingRouteProblem);
      return [conditionFor("Accepted", problem, targetProblems)];
    }),
  };
}

/** Warns of the Gateways that forward to an extension's Services without running it. */
function gatewayBypassWarnings(
  object: TrafficExtension,
  { uses, running }: Pick<TranslatedExtensions, "uses" | "running">,
): readonly Problem[] {
  const { spec } = object;
  if (spec.atGateways === false) return [];
  const isRun = ({ gateway, listenerPort, hasRequests }: ServiceUse) =>
    (hasRequests || isNetworkExtension(spec)) &&
    (running.get(`Gateway ${gateway}`) ?? []).some(
      ({ extension: { origin }, ports }) => keyOfOrigin(origin) === storeKeyOf(object) && ports.includes(listenerPort),
    );
  const remedyFor = ({ hasRequests }: ServiceUse) =>
    isNetworkExtension(spec)
      ? "a Gateway cannot run a Service's extension of type NETWORK; set spec.atGateways: false to accept that"
      : hasRequests
        ? "set spec.atGateways: true to run it there, or false to accept that"
        : "it cannot run on the connections of a TCPRoute or TLSRoute";
  return [...new Set(targetedServices(object))].flatMap((service) => {
    const skipping = (uses.get(service) ?? []).filter((use) => matchesPort(spec, use.port) && !isRun(use));
    return [...Map.groupBy(skipping, remedyFor)].map(([remedy, own]): Problem => {
      const gateways = formatList([...new Set(own.map(({ gateway }) => `Gateway ${gateway}`))]);
      const message = `Service ${service} is reached without this extension by ${gateways}; ${remedy}`;
      return { reason: targetNotServedReason, field: "spec.targetRefs", message, isWarning: true };
    });
  });
}
