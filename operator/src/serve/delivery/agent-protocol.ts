// Agent and operator exchange JSON on a gRPC stream of their own, so that no xDS resource contains credentials.
import { fieldOf, fieldsOf, isFields, listOf, parseJson, Sensitive, textOf } from "../../core/lib/index.ts";
import type { WantedModule } from "../../modules/index.ts";
import type { Order, OrderFailure } from "../relay/index.ts";
import { readFailure } from "./trial-record.ts";

export const ordersMethod = "/gatewright.modules.v1.Modules/StreamOrders";

/** The feature that an agent adds to Envoy's `node.client_features`. The operator then leaves modules to the agent. */
export const agentFeature = "dev.gatewright.agent";

/** What an agent tells the operator: when it connects, and again whenever its failures change. */
export type AgentReport = {
  readonly nodeId: string;
  readonly nodeCluster: string;
  readonly envoyVersion: string;
  readonly failures: readonly OrderFailure[];
};

/** All modules that an agent must fetch for its Envoy, by the id of their order. */
export type AgentOrders = ReadonlyMap<string, AgentOrder>;

export type AgentOrder = WantedModule &
  Omit<Order, "id" | "wanted"> & {
    /** Set if the module was to come from the operator, which cannot get it. */
    readonly isUnavailable?: boolean;
    /** The operator's copy, for an agent that cannot reach the source. */
    readonly mirrored?: { readonly request: WantedModule["request"]; readonly architecture: string };
  };

const maxMessageLength = 700;

export const encodeReport = (report: AgentReport): Buffer => Buffer.from(JSON.stringify(report));

export function parseReport(bytes: Buffer): AgentReport | undefined {
  const { nodeId, nodeCluster, envoyVersion, failures } = fieldsOf(parseJson(bytes.toString()));
  if (!/^\d{1,4}\.\d{1,4}$/.test(textOf(envoyVersion))) return undefined;
  return {
    nodeId: textOf(nodeId),
    nodeCluster: textOf(nodeCluster),
    envoyVersion: textOf(envoyVersion),
    failures: listOf(failures).flatMap((failure) => readOrderFailure(failure) ?? []),
  };
}

export const parseFailure = (text: string): OrderFailure | undefined => readOrderFailure(parseJson(text));

function readOrderFailure(value: unknown): OrderFailure | undefined {
  const { order, keepsPrevious, isLeftOut } = fieldsOf(value);
  const { reason, message = "" } = readFailure(value) ?? {};
  const effect = { keepsPrevious: keepsPrevious === true, ...(isLeftOut === true && { isLeftOut }) };
  return reason && { order: textOf(order), reason, message: message.slice(0, maxMessageLength), ...effect };
}

export function encodeOrders(orders: AgentOrders): Buffer {
  const entries = [...orders].map(([id, order]) => {
    const { pullSecret, ...request } = order.request;
    return { id, order: { ...order, request }, pullSecret: pullSecret?.reveal() };
  });
  return Buffer.from(JSON.stringify(entries));
}

export function parseOrders(bytes: Buffer): AgentOrders | undefined {
  const entries = parseJson(bytes.toString());
  if (!Array.isArray(entries)) return undefined;
  const orders = new Map<string, AgentOrder>();
  for (const { id, order, pullSecret } of entries.map(fieldsOf)) {
    if (!isOrder(order)) return undefined;
    const credentials = typeof pullSecret === "string" && { pullSecret: new Sensitive(pullSecret) };
    orders.set(textOf(id), { ...order, request: { ...order.request, ...credentials } });
  }
  return orders;
}

/**
 * Checks only the fields that identify an order. The agent trusts the operator for the others, as Envoy trusts it for
 * its whole configuration.
 */
const isOrder = (value: unknown): value is AgentOrder =>
  typeof fieldOf(fieldOf(value, "request"), "url") === "string" && isFields(fieldOf(value, "policy"));
