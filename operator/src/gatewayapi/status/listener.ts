import {
  ListenerConditionConflicted,
  ListenerConditionOverlappingTLSConfig,
  ListenerConditionProgrammed,
  ListenerReasonInvalid,
  ListenerReasonOverlappingHostnames,
  ListenerReasonPending,
  ListenerReasonProgrammed,
  ListenerSetConditionProgrammed,
  ListenerSetReasonInvalid,
  ListenerSetReasonParentNotAccepted,
  ListenerSetReasonPending,
  ListenerSetReasonProgrammed,
} from "@gatewright/crd-types/gateway/v1";
import {
  falseCondition,
  problemsOfConditions,
  summaryCondition,
  trueCondition,
  withObservedGeneration,
  withWarnings,
} from "../conditions.ts";
import { type Http3View, isListenerServing } from "../gateway/index.ts";
import type { Placement, ProxyState } from "../inputs.ts";
import { formatList } from "../messages.ts";
import { prefixFields, type Problem } from "../problem.ts";
import type { SplitView } from "../routes/index.ts";
import type { DesiredCondition, DesiredStatus, ListenerSetView, ListenerView } from "../views.ts";

/** The inputs of listeners' statuses from outside their Gateway or ListenerSet. */
export type ListenerStatusContext = {
  readonly placement: Placement | undefined;
  readonly state: ProxyState | undefined;
  /** Envoy's error, if it rejected the listener's configuration. */
  readonly refusal: (listener: ListenerView) => string | undefined;
  /** The number of routes that are attached to the listener with this name. */
  readonly attachedRoutes: (listener: string) => number;
  /** Names of listeners with hosts in common. */
  readonly overlaps: (listener: ListenerView) => readonly string[];
  readonly http3: (listener: ListenerView) => Http3View | undefined;
  readonly split: (listener: ListenerView) => SplitView | undefined;
  /** The error of a connected Envoy that cannot load the module for split route tables. */
  readonly fallbackError: () => string | undefined;
  /** The condition that names the HTTPFilters which target the Gateway or ListenerSet, or else this listener of it. */
  readonly affected?: (listener?: string) => readonly DesiredCondition[];
};

/** The API's limit for `status.listeners`. */
const maxListeners = 64;

type ListenerReport = {
  /** The entries of `status.listeners`. */
  readonly entries: readonly Readonly<Record<string, unknown>>[];
  /** The problems that the entries report. */
  readonly problems: readonly Problem[];
};

/** The statuses of listeners. `listeners` must be in the order of the spec, since problems name them by index. */
export function reportListeners(
  listeners: readonly ListenerView[],
  generation: number,
  context: ListenerStatusContext,
): ListenerReport {
  const reports = listeners.slice(0, maxListeners).map((listener) => ({
    listener,
    conditions: [
      ...listener.conditions,
      ...overlappingTlsCondition(context.overlaps(listener)),
      programmedCondition(listener, context),
      ...http3Condition(context.http3(listener)),
      ...splitCondition(context.split(listener), context),
      ...(context.affected?.(listener.name) ?? []),
    ],
  }));
  return {
    entries: reports.map(({ listener: { name, supportedKinds }, conditions }) => ({
      name,
      supportedKinds,
      attachedRoutes: context.attachedRoutes(name),
      conditions: withObservedGeneration(generation, conditions),
    })),
    problems: reports.flatMap(({ conditions }, index) =>
      problemsOfConditions(conditions).map((problem) => prefixFields(`spec.listeners[${index}]`, problem)),
    ),
  };
}

/** The condition `OverlappingTLSConfig`, which the API requires to be omitted when it is false. */
const overlappingTlsCondition = (names: readonly string[]): readonly DesiredCondition[] =>
  names.length === 0
    ? []
    : [
        trueCondition(ListenerConditionOverlappingTLSConfig, ListenerReasonOverlappingHostnames, [
          { reason: ListenerReasonOverlappingHostnames, message: `overlaps with ${formatList(names)}` },
        ]),
      ];

/** The condition `HTTP3`. Even if it is false, the listener serves HTTP/1.1 and HTTP/2. */
function http3Condition(view: Http3View | undefined): readonly DesiredCondition[] {
  if (view === undefined) return [];
  if (view.kind === "served")
    return [trueCondition("HTTP3", ListenerReasonProgrammed, `announced as ${view.authority}`)];
  if (view.kind === "pending") return [summaryCondition("HTTP3", ListenerReasonPending, view.message)];
  return [falseCondition("HTTP3", { ...view.problem, isWarning: true })];
}

/** The condition `SplitRouteTable`. Even if it is false, the listener serves all its routes. */
function splitCondition(view: SplitView | undefined, context: ListenerStatusContext): readonly DesiredCondition[] {
  if (view === undefined) return [];
  if (view.kind === "whole") return [falseCondition("SplitRouteTable", view.problem)];
  const error = context.fallbackError();
  if (error === undefined) return [trueCondition("SplitRouteTable", ListenerReasonProgrammed)];
  const message =
    "an Envoy has the whole route table, because it cannot load the module that selects a part. " +
    "The file takes up to two minutes to reach a running pod. If this lasts, use an image of Envoy 1.40 or later " +
    `with glibc, and do not mount the module's folder with noexec. Envoy's error: ${error}`;
  return [falseCondition("SplitRouteTable", { reason: ListenerReasonPending, message, isWarning: true })];
}

function programmedCondition(
  listener: ListenerView,
  { placement, state, refusal }: ListenerStatusContext,
): DesiredCondition {
  const { conditions } = listener;
  const reservedHostNote = listener.closesHost
    ? `; no other listener serves ${listener.hostname}, because this listener has guards for that host`
    : "";
  const notProgrammed = (reason: string, message: string) =>
    summaryCondition(ListenerConditionProgrammed, reason, message + reservedHostNote);
  const conflict = conditions.find(({ type, status }) => type === ListenerConditionConflicted && status === "True");
  if (conflict !== undefined) return notProgrammed(conflict.reason, conflict.message);
  if (!isListenerServing(listener)) {
    const reasons = conditions.filter(({ status, message }) => status === "False" && message !== "");
    return notProgrammed(ListenerReasonInvalid, reasons[0]?.message ?? "the Gateway is not accepted");
  }
  const message = refusal(listener);
  if (message !== undefined) return notProgrammed(ListenerReasonInvalid, rejectedMessage(message));
  if (placement === undefined) return notProgrammed(ListenerReasonPending, noAddressMessage);
  if (state?.kind !== "ready") return notProgrammed(ListenerReasonPending, pendingMessage(state));
  return trueCondition(ListenerConditionProgrammed, ListenerReasonProgrammed);
}

export const noAddressMessage = "no address is assigned yet";

const rejectedMessage = (message: string): string => `Envoy rejected the configuration: ${message}`;

/** Envoy's rejection of a port of these listeners; undefined if it accepted all. */
export function rejectedPortsMessage(
  listeners: readonly ListenerView[],
  refusal: ListenerStatusContext["refusal"],
): string | undefined {
  const refused = listeners.flatMap((listener) => {
    const message = refusal(listener);
    return message === undefined ? [] : [`port ${listener.port}: ${rejectedMessage(message)}`];
  });
  return refused.length === 0 ? undefined : formatList([...new Set(refused)], "; ");
}

export const pendingMessage = (state: ProxyState | undefined): string =>
  state?.kind === "pending" ? state.message : "waiting for Envoy";

/** The API documents this reason, but has no constant for it. */
const parentNotProgrammed = "ParentNotProgrammed";

export const listenerSetStatus = (
  view: ListenerSetView,
  context: ListenerStatusContext,
  warnings: readonly Problem[] = [],
): Pick<DesiredStatus, "status" | "problems"> => {
  const conditions = [
    withWarnings(view.accepted, warnings),
    listenerSetProgrammed(view, context),
    ...(context.affected?.() ?? []),
  ];
  const { entries, problems } = reportListeners(view.listeners, view.generation, context);
  return {
    status: { conditions: withObservedGeneration(view.generation, conditions), listeners: entries },
    problems: [...problemsOfConditions(conditions), ...problems],
  };
};

function listenerSetProgrammed(
  { accepted, listeners }: ListenerSetView,
  { placement, state, refusal }: ListenerStatusContext,
): DesiredCondition {
  const notProgrammed = (reason: string, message: string) =>
    summaryCondition(ListenerSetConditionProgrammed, reason, message);
  if (accepted.status !== "True") {
    const isParentNotAccepted = accepted.reason === ListenerSetReasonParentNotAccepted;
    return notProgrammed(isParentNotAccepted ? parentNotProgrammed : accepted.reason, accepted.message);
  }
  if (placement === undefined) return notProgrammed(parentNotProgrammed, noAddressMessage);
  const refused = rejectedPortsMessage(listeners.filter(isListenerServing), refusal);
  if (refused !== undefined) return notProgrammed(ListenerSetReasonInvalid, refused);
  if (state?.kind !== "ready") return notProgrammed(ListenerSetReasonPending, pendingMessage(state));
  return trueCondition(ListenerSetConditionProgrammed, ListenerSetReasonProgrammed);
}
