import type { AdmittedCallers, CapturedPort, RouteAction } from "../../core/ir/index.ts";
import type { ServiceFilter } from "../filters/index.ts";
import type { RuleView } from "../views.ts";
import { brokenGuard, translateBackendFilters } from "./backend-filters.ts";
import { rankOf } from "./match.ts";
import { unavailableTo } from "./unavailable.ts";

/** What the node of a pod does with each request that it gets over mTLS. */
export type ReceivedRule = RuleView & { readonly callers: AdmittedCallers };

const match = { path: { kind: "prefix", value: "/" }, headers: [], queryParams: [] } as const;

/**
 * The rule for requests that arrive over mTLS. It runs the filters of the Service, and forwards to the pod. Timeouts
 * are left to the caller's route.
 */
export function receivedRule(
  { service, port }: CapturedPort,
  cluster: string,
  owners: readonly ServiceFilter[],
  callers: AdmittedCallers,
): ReceivedRule {
  const [namespace = "", name = ""] = service.split("/");
  const { filters, needs } = translateBackendFilters({ extensions: [], needs: [] }, owners, "spec.mtls");
  const action: RouteAction = brokenGuard(owners)
    ? unavailableTo("HTTPRoute")
    : {
        kind: "forward",
        backends: [{ cluster, weight: 1, ...(filters && { filters }) }],
        mirrors: [],
        idleTimeoutMs: 0,
      };
  const origin = { kind: "Service", namespace, name };
  const route = { name: `${service}:${port}/received/0`, origin, match, action, extensions: [] };
  return { routes: [{ route, rank: { ...rankOf(match), rule: 0, match: 0 } }], needs, callers };
}
