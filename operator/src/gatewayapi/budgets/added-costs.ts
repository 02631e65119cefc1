// Estimates the bytes of Envoy's memory for retries, timeouts and L4 routes, which count against a namespace's quota:
// docs/reference/budgets.md#what-a-route-costs
import type { AddressList, Route, RouteDefaults } from "../../core/ir/index.ts";
import { sumOf } from "../../core/lib/index.ts";
import type { RulesView } from "../views.ts";

const byteCosts = {
  /** The retry policy, and the copy of the route for uploads. */
  retry: 8_192,
  backendTimeout: 2_048,
  /** The filter chain of a TCPRoute, or of one hostname of a TLSRoute. */
  chain: 24_576,
  /** Envoy builds a search tree of the address ranges for each hostname. */
  addressRange: 1_280,
} as const;

function retryAndTimeoutCost({ action, origin }: Route, defaults: RouteDefaults | undefined): number {
  if (action.kind !== "forward") return 0;
  const ofKind = defaults?.[origin.kind];
  const hasTimeouts = (action.requestTimeoutMs ?? action.backendTimeoutMs ?? action.idleTimeoutMs) !== undefined;
  const backendTimeoutMs = hasTimeouts ? action.backendTimeoutMs : ofKind?.timeouts?.backendTimeoutMs;
  return (
    ((action.retry ?? ofKind?.retry)?.attempts ? byteCosts.retry : 0) +
    (backendTimeoutMs ? byteCosts.backendTimeout : 0)
  );
}

/** What the retries and timeouts of rules cost in one host, with those that the Gateway's defaults give them. */
export const costOfRetries = ({ rules }: RulesView, defaults: RouteDefaults | undefined): number =>
  sumOf(rules, ({ routes }) => sumOf(routes, ({ route }) => retryAndTimeoutCost(route, defaults)));

export const costOfAddressLists = (lists: readonly AddressList[] = []): number =>
  byteCosts.addressRange * sumOf(lists, ({ ranges, except }) => ranges.length + except.length);

/** What a TCP, TLS or UDP route costs in one host, without the address lists of its listener. */
export const costOfL4Route = ({ tcp, udp }: RulesView): number =>
  byteCosts.chain + costOfAddressLists((tcp ?? udp)?.addressLists);
