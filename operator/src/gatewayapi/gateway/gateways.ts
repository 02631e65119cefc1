// Finds the Gateways of our classes, decides whether each is served, and builds its listeners and conditions.
import {
  type Gateway,
  GatewayConditionAccepted,
  GatewayConditionResolvedRefs,
  GatewayReasonInvalid,
  GatewayReasonInvalidParameters,
  GatewayReasonListenersNotResolved,
  GatewayReasonListenersNotValid,
  GatewayReasonResolvedRefs,
  ListenerConditionResolvedRefs,
} from "@gatewright/crd-types/gateway/v1";
import { configurationOf } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import {
  conditionFor,
  falseCondition,
  falseConditionMessages,
  summaryCondition,
  trueCondition,
} from "../conditions.ts";
import { joinProblems, type Problem } from "../problem.ts";
import { parentKey } from "../listener-parents.ts";
import type { TranslationInputs } from "../inputs.ts";
import { lastGoodGateway } from "../last-known-good.ts";
import { formatList } from "../messages.ts";
import type { ClassView, DesiredCondition, GatewayView, ListenerView } from "../views.ts";
import { unsupportedAddressProblem } from "./address-requests.ts";
import type { ListenerConflictLookup } from "./claims.ts";
import { defaultGatewayConditions } from "./default-gateways.ts";
import type { GatewayTlsView } from "./gateway-tls.ts";
import { listenerPortsOf } from "./listener-ports.ts";
import type { HasGuardedRoute } from "./guarded-routes.ts";
import { buildListenerView, isListenerServing } from "./listener-view.ts";
import { type GatewayParameters, parameterWarnings } from "./parameters.ts";
import type { DeclaredListeners } from "./stated-listeners.ts";

/**
 * The Gateways whose class is ours, by Gateway key. If a served Gateway is edited to name a class that does not exist,
 * it keeps its old class until the new one is created.
 */
export const createOwnGateways = (graph: Graph, inputs: TranslationInputs, classes: Table<ClassView>): Table<Gateway> =>
  graph.map("ownGateways", {
    from: inputs.store.objects.Gateway,
    compute: (gateway): Gateway | undefined => {
      if (classes.get(gateway.spec.gatewayClassName)) return gateway;
      if (inputs.store.objects.GatewayClass.get(gateway.spec.gatewayClassName) !== undefined) return undefined;
      const before = lastGoodGateway(inputs, gateway);
      return before && classes.get(before.className)
        ? { ...gateway, spec: { ...gateway.spec, gatewayClassName: before.className } }
        : undefined;
    },
    equal: Object.is,
  });

/** Gateways whose class does not exist, by key. We cannot know which controller such a class would name. */
export const createClasslessGateways = (graph: Graph, { store }: TranslationInputs): Table<true> =>
  graph.map("unclaimedGateways", {
    from: store.objects.Gateway,
    compute: (gateway): true | undefined =>
      store.objects.GatewayClass.get(gateway.spec.gatewayClassName) === undefined ? true : undefined,
  });

/**
 * Our Gateways that lack valid parameters, by Gateway key. They are not served, but the Kubernetes objects that we have
 * created for them, such as Services, are kept.
 */
export const createWaitingGateways = (graph: Graph, gateways: Table<GatewayView>): Table<true> =>
  graph.map("waitingGateways", { from: gateways, compute: (view) => view.waits });

export type GatewaySources = {
  readonly own: Table<Gateway>;
  readonly classes: Table<ClassView>;
  readonly stated: Table<DeclaredListeners>;
  readonly conflictsOf: ListenerConflictLookup;
  readonly hasGuardedRoute?: HasGuardedRoute;
  readonly gatewayTls: Table<GatewayTlsView>;
  /** Keyed by Gateway key. */
  readonly parameters: Table<GatewayParameters>;
};

export function createGateways(graph: Graph, inputs: TranslationInputs, sources: GatewaySources): Table<GatewayView> {
  const { own, classes, stated: declared, conflictsOf, gatewayTls, parameters } = sources;
  return graph.map("gateways", {
    from: own,
    compute: (gateway, key): GatewayView | undefined => {
      const gatewayClass = classes.get(gateway.spec.gatewayClassName);
      if (gatewayClass === undefined) return undefined;
      const { problem, note, serves, waits } = validateGateway(gateway, {
        gatewayClass,
        parameters: parameters.get(key),
        wasServed: () => lastGoodGateway(inputs, gateway) !== undefined,
        hasClass: inputs.store.objects.GatewayClass.get(gateway.spec.gatewayClassName) !== undefined,
        statedClass: inputs.store.objects.Gateway.get(key)?.spec.gatewayClassName,
      });
      const checked = declared.get(parentKey("Gateway", key))?.listeners ?? [];
      const conflicts = conflictsOf(parentKey("Gateway", key));
      const tls = gatewayTls.get(key);
      const proxy = configurationOf(key);
      const placement = inputs.placements.get(key);
      const listeners = checked.map((each) =>
        buildListenerView(each, {
          proxy,
          id: each.name,
          conflict: conflicts.get(each.name),
          placement,
          serves,
          hasGuardedRoute: () => sources.hasGuardedRoute?.(parentKey("Gateway", key), each, key),
        }),
      );
      return {
        key,
        proxy,
        namespace: gateway.metadata.namespace ?? "",
        name: gateway.metadata.name ?? "",
        generation: gateway.metadata.generation ?? 0,
        className: gateway.spec.gatewayClassName,
        listeners,
        served: serves,
        ...(waits && { waits }),
        ports: listenerPortsOf(checked, conflicts),
        conditions: [
          acceptedCondition(problem, listeners, ({ accepted }) => accepted, note),
          resolvedRefsCondition(listeners, tls?.problem, tls?.warnings),
          ...(tls?.conditions ?? []),
          ...defaultGatewayConditions(gateway, gatewayClass),
        ],
      };
    },
  });
}

type GatewayValidation = {
  /** Whether any part of the Gateway is served. */
  readonly serves: boolean;
  /** Set if invalid parameters are the only reason why the Gateway is not served. */
  readonly waits?: true;
  /** A problem with the whole Gateway. */
  readonly problem?: Problem;
  /** Further warnings about the Gateway. */
  readonly note?: string | readonly Problem[];
};

type GatewaySettings = {
  readonly gatewayClass: ClassView;
  readonly parameters: GatewayParameters | undefined;
  readonly wasServed: () => boolean;
  /** False if the class that serves the Gateway was deleted. */
  readonly hasClass: boolean;
  /** The class that the Gateway names. If that class does not exist, the Gateway keeps its former one in effect. */
  readonly statedClass: string | undefined;
};

/** Decides whether a Gateway is accepted. A served Gateway keeps its last valid parameters if they become invalid. */
function validateGateway(
  { spec }: Gateway,
  { gatewayClass, parameters, wasServed, hasClass, statedClass }: GatewaySettings,
): GatewayValidation {
  const message = `GatewayClass ${spec.gatewayClassName} is not accepted: ${falseConditionMessages(gatewayClass.conditions)}`;
  if (!gatewayClass.accepted && (!gatewayClass.isInEffect || !wasServed()))
    return {
      serves: false,
      waits: true,
      // `parts` is empty, because the class's status lists the problems.
      problem: { reason: GatewayReasonInvalidParameters, message, parts: [] },
    };
  // The API server rejects duplicate names, but files may contain them.
  const duplicate = duplicateListenerName(spec.listeners);
  const own =
    duplicate === undefined ? unsupportedAddressProblem(spec) : { reason: GatewayReasonInvalid, message: duplicate };
  const ofClass =
    statedClass === spec.gatewayClassName ? undefined : missingClassProblem(statedClass ?? "", spec.gatewayClassName);
  if (parameters?.problem !== undefined) {
    const serves = parameters.kind === "valid" && own === undefined;
    const { problem } = parameters;
    if (!serves) return { serves, waits: true, problem };
    const kept = { ...problem, message: `${problem.message}; the last valid parameters stay in effect` };
    return { serves, problem: (ofClass && joinProblems([ofClass, kept])) ?? kept };
  }
  if (own !== undefined) return { serves: false, problem: own };
  if (ofClass !== undefined) return { serves: true, problem: ofClass };
  if (!hasClass)
    return {
      serves: true,
      note: `GatewayClass ${statedClass} was deleted; the Gateway is still served with its settings`,
    };
  const note = gatewayClass.accepted ? parameterWarnings(parameters, gatewayClass) : message;
  return { serves: true, ...(note !== undefined && { note }) };
}

const missingClassProblem = (declared: string, former: string): Problem => ({
  reason: "GatewayClassNotFound",
  field: "spec.gatewayClassName",
  subject: { kind: "GatewayClass", key: declared, trouble: "missing" },
  message: `GatewayClass ${declared} does not exist; the Gateway is still served by GatewayClass ${former}`,
});

/** Reports a duplicate listener name, which would make the status ambiguous. */
export function duplicateListenerName(listeners: readonly { readonly name: string }[]): string | undefined {
  const names = listeners.map(({ name }) => name);
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  return duplicate === undefined ? undefined : `several listeners have the name ${duplicate}`;
}

/**
 * The condition `Accepted` of a Gateway or ListenerSet. If some listeners are not served, it is still true as long as
 * another one `countsAsValid`.
 */
export function acceptedCondition(
  problem: Problem | undefined,
  listeners: readonly ListenerView[],
  countsAsValid: (listener: ListenerView) => boolean,
  note?: GatewayValidation["note"],
): DesiredCondition {
  const notServing = listeners.filter((listener) => !isListenerServing(listener));
  if (problem !== undefined || notServing.length === 0) return conditionFor(GatewayConditionAccepted, problem, note);
  const message = formatList(
    notServing.map(({ name, conditions }) => `listener ${name}: ${falseConditionMessages(conditions)}`),
    "; ",
  );
  return (listeners.some(countsAsValid) ? trueCondition : summaryCondition)(
    GatewayConditionAccepted,
    GatewayReasonListenersNotValid,
    message,
  );
}

/** A Gateway's condition `ResolvedRefs`. `own` is a problem with a reference outside its listeners. */
function resolvedRefsCondition(
  listeners: readonly ListenerView[],
  own: Problem | undefined,
  warnings: readonly Problem[] = [],
): DesiredCondition {
  const unresolved = listeners.flatMap(({ name, conditions }) =>
    conditions.some(({ type, status }) => type === ListenerConditionResolvedRefs && status === "False") ? [name] : [],
  );
  const ofListeners = `listeners with unresolved references: ${formatList(unresolved)}`;
  if (own !== undefined) {
    const message = unresolved.length === 0 ? own.message : `${own.message}; ${ofListeners}`;
    return falseCondition(GatewayConditionResolvedRefs, { ...own, message });
  }
  return unresolved.length === 0
    ? trueCondition(GatewayConditionResolvedRefs, GatewayReasonResolvedRefs, warnings)
    : summaryCondition(GatewayConditionResolvedRefs, GatewayReasonListenersNotResolved, ofListeners);
}
