import {
  type Gateway,
  GatewayConditionAccepted,
  GatewayConditionProgrammed,
  GatewayReasonAddressNotAssigned,
  GatewayReasonAddressNotUsable,
  GatewayReasonInvalid,
  GatewayReasonPending,
  GatewayReasonProgrammed,
} from "@gatewright/crd-types/gateway/v1";
import {
  problemsOfConditions,
  summaryCondition,
  trueCondition,
  withObservedGeneration,
  withWarnings,
} from "../conditions.ts";
import { addressOutcome, type AddressOutcome, isListenerServing } from "../gateway/index.ts";
import type { DesiredCondition, DesiredStatus, GatewayView } from "../views.ts";
import { envoyConditions } from "./envoy-faults.ts";
import {
  type ListenerStatusContext,
  noAddressMessage,
  pendingMessage,
  rejectedPortsMessage,
  reportListeners,
} from "./listener.ts";
import type { ProxyPort } from "../../core/ir/index.ts";
import type { Problem } from "../problem.ts";

/** The inputs of a Gateway's status from outside the Gateway. */
export type GatewayStatusContext = ListenerStatusContext & {
  /** The condition that names the namespaces whose routes cost most. */
  readonly costly?: DesiredCondition | undefined;
  /** How many ListenerSets are accepted. */
  readonly attachedListenerSets: number;
  /** The ports of the Gateway's listeners, and of those of its ListenerSets. */
  readonly ports: () => readonly ProxyPort[];
  /** The warnings about its settings. */
  readonly warnings?: readonly Problem[];
  /** Whether the API has `routability` of addresses. */
  readonly hasRoutability: boolean;
};

/** The API's limit for `status.addresses`. */
const maxAddresses = 16;
/** The API's limit for `status.conditions`. */
const maxConditions = 8;

export function gatewayStatus(
  view: GatewayView,
  { spec }: Gateway,
  context: GatewayStatusContext,
): Pick<DesiredStatus, "status" | "problems"> {
  const hasPlacement = view.served || view.waits === true;
  const outcome: AddressOutcome = hasPlacement ? addressOutcome(spec, context.placement) : { addresses: [] };
  const conditions = [
    ...view.conditions.map((each) =>
      each.type === GatewayConditionAccepted
        ? withWarnings(each, [...unusedPerPortWarnings(spec, context), ...(context.warnings ?? [])])
        : each,
    ),
    programmedCondition(view, context, outcome),
    ...(outcome.condition === undefined ? [] : [outcome.condition]),
    ...envoyConditions(context.state),
    ...(context.affected?.() ?? []),
  ];
  if (context.costly && conditions.length < maxConditions) conditions.push(context.costly);
  const listeners = reportListeners(view.listeners, view.generation, context);
  const status = {
    addresses: outcome.addresses
      .slice(0, maxAddresses)
      .map(({ routability, ...address }) => (context.hasRoutability ? { ...address, routability } : address)),
    conditions: withObservedGeneration(view.generation, conditions),
    listeners: listeners.entries,
    attachedListenerSets: context.attachedListenerSets,
  };
  return { status, problems: [...problemsOfConditions(conditions), ...listeners.problems] };
}

/**
 * Reports entries of `perPort` whose port has no listener. With a mistyped port, the intended listener would accept
 * clients without a certificate.
 */
const unusedPerPortWarnings = (
  { tls, listeners }: Gateway["spec"],
  { ports }: GatewayStatusContext,
): readonly Problem[] =>
  (tls?.frontend?.perPort ?? []).flatMap(({ port }, index) =>
    listeners.some((each) => each.port === port) || ports().some((each) => each.port === port)
      ? []
      : [
          {
            reason: "no-effect",
            field: `spec.tls.frontend.perPort[${index}].port`,
            message: `has no effect: no listener has port ${port}`,
          },
        ],
  );

/**
 * A Gateway's condition `Programmed`. It covers only the Gateway's own listeners; ListenerSets have their own status.
 */
function programmedCondition(
  { conditions, listeners, served }: GatewayView,
  { placement, state, refusal }: GatewayStatusContext,
  { addresses, problem }: AddressOutcome,
): DesiredCondition {
  const notProgrammed = (reason: string, message: string) =>
    summaryCondition(GatewayConditionProgrammed, reason, message);
  const accepted = conditions.find(({ type }) => type === GatewayConditionAccepted);
  if (!served || accepted?.status !== "True") return notProgrammed(GatewayReasonInvalid, accepted?.message ?? "");
  const serving = listeners.filter(isListenerServing);
  if (serving.length === 0) return notProgrammed(GatewayReasonInvalid, accepted.message);
  if (placement === undefined) return notProgrammed(GatewayReasonAddressNotAssigned, noAddressMessage);
  const refused = rejectedPortsMessage(serving, refusal);
  if (refused !== undefined) return notProgrammed(GatewayReasonInvalid, refused);
  if (placement.balancerProblem !== undefined)
    return notProgrammed(
      addresses.length === 0 ? GatewayReasonAddressNotAssigned : GatewayReasonAddressNotUsable,
      placement.balancerProblem,
    );
  if (problem !== undefined) return notProgrammed(problem.reason, problem.message);
  // Without an address the Gateway is not programmed. Its Envoys still serve it, because a load balancer may probe them
  // before it assigns an address.
  if (addresses.length === 0)
    return notProgrammed(
      GatewayReasonAddressNotAssigned,
      state?.kind === "pending" ? `${noAddressMessage}; ${state.message}` : noAddressMessage,
    );
  if (state?.kind !== "ready") return notProgrammed(GatewayReasonPending, pendingMessage(state));
  return trueCondition(GatewayConditionProgrammed, GatewayReasonProgrammed);
}
