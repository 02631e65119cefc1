import {
  ListenerConditionConflicted,
  ListenerConditionOverlappingTLSConfig,
  ListenerConditionProgrammed,
  ListenerReasonInvalid,
  ListenerReasonOverlappingHostnames,
  ListenerReasonPending,
  ListenerReasonProgrammed,
} from "@gatewright/crd-types/gateway/v1";
import { isFalse, isTrue, observedAt, problemsIn, repeats } from "../conditions.ts";
import { type Http3View, isServing } from "../gateway/index.ts";
import type { SplitView } from "../routes/index.ts";
import type { Placement, ProxyState } from "../inputs.ts";
import { listed } from "../messages.ts";
import { below, type Problem } from "../problem.ts";
import type { DesiredCondition, ListenerView } from "../views.ts";

/** The inputs of listeners' statuses from outside their Gateway or ListenerSet. */
export type ListenerSurroundings = {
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
  around: ListenerSurroundings,
): ListenerReport {
  const reports = listeners.slice(0, maxListeners).map((listener) => ({
    listener,
    conditions: [
      ...listener.conditions,
      ...overlapping(around.overlaps(listener)),
      programmedCondition(listener, around),
      ...http3Condition(around.http3(listener)),
      ...splitCondition(around.split(listener), around),
      ...(around.affected?.(listener.name) ?? []),
    ],
  }));
  return {
    entries: reports.map(({ listener: { name, supportedKinds }, conditions }) => ({
      name,
      supportedKinds,
      attachedRoutes: around.attachedRoutes(name),
      conditions: observedAt(generation, conditions),
    })),
    problems: reports.flatMap(({ conditions }, index) =>
      problemsIn(conditions).map((problem) => below(`spec.listeners[${index}]`, problem)),
    ),
  };
}

/** The condition `OverlappingTLSConfig`, which the API requires to be omitted when it is false. */
const overlapping = (names: readonly string[]): readonly DesiredCondition[] =>
  names.length === 0
    ? []
    : [
        isTrue(ListenerConditionOverlappingTLSConfig, ListenerReasonOverlappingHostnames, [
          { reason: ListenerReasonOverlappingHostnames, message: `overlaps with ${listed(names)}` },
        ]),
      ];

/** The condition `HTTP3`. Even if it is false, the listener serves HTTP/1.1 and HTTP/2. */
function http3Condition(view: Http3View | undefined): readonly DesiredCondition[] {
  if (view === undefined) return [];
  if (view.kind === "served") return [isTrue("HTTP3", ListenerReasonProgrammed, `announced as ${view.authority}`)];
  if (view.kind === "pending") return [repeats("HTTP3", ListenerReasonPending, view.message)];
  return [isFalse("HTTP3", { ...view.problem, isWarning: true })];
}

/** The condition `SplitRouteTable`. Even if it is false, the listener serves all its routes. */
function splitCondition(view: SplitView | undefined, around: ListenerSurroundings): readonly DesiredCondition[] {
  if (view === undefined) return [];
  if (view.kind === "whole") return [isFalse("SplitRouteTable", view.problem)];
  const error = around.fallbackError();
  if (error === undefined) return [isTrue("SplitRouteTable", ListenerReasonProgrammed)];
  const message =
    "an Envoy has the whole route table, because it cannot load the module that selects a part. " +
    "The file takes up to two minutes to reach a running pod. If this lasts, use an image of Envoy 1.40 or later " +
    `with glibc, and do not mount the module's folder with noexec. Envoy's error: ${error}`;
  return [isFalse("SplitRouteTable", { reason: ListenerReasonPending, message, isWarning: true })];
}

function programmedCondition(
  listener: ListenerView,
  { placement, state, refusal }: ListenerSurroundings,
): DesiredCondition {
  const { conditions } = listener;
  const held = listener.closesHost
    ? `; no other listener serves ${listener.hostname}, because this listener has guards for that host`
    : "";
  const isNot = (reason: string, message: string) => repeats(ListenerConditionProgrammed, reason, message + held);
  const conflict = conditions.find(({ type, status }) => type === ListenerConditionConflicted && status === "True");
  if (conflict !== undefined) return isNot(conflict.reason, conflict.message);
  if (!isServing(listener)) {
    const reasons = conditions.filter(({ status, message }) => status === "False" && message !== "");
    return isNot(ListenerReasonInvalid, reasons[0]?.message ?? "the Gateway is not accepted");
  }
  const words = refusal(listener);
  if (words !== undefined) return isNot(ListenerReasonInvalid, refusedWords(words));
  if (placement === undefined) return isNot(ListenerReasonPending, noAddress);
  if (state?.kind !== "ready") return isNot(ListenerReasonPending, pendingWords(state));
  return isTrue(ListenerConditionProgrammed, ListenerReasonProgrammed);
}

export const noAddress = "no address is assigned yet";

const refusedWords = (words: string): string => `Envoy rejected the configuration: ${words}`;

/** Envoy's rejection of a port of these listeners; undefined if it accepted all. */
export function refusedPorts(
  listeners: readonly ListenerView[],
  refusal: ListenerSurroundings["refusal"],
): string | undefined {
  const refused = listeners.flatMap((listener) => {
    const words = refusal(listener);
    return words === undefined ? [] : [`port ${listener.port}: ${refusedWords(words)}`];
  });
  return refused.length === 0 ? undefined : listed([...new Set(refused)], "; ");
}

export const pendingWords = (state: ProxyState | undefined): string =>
  state?.kind === "pending" ? state.message : "waiting for Envoy";
