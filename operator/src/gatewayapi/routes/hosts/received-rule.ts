import {
  type AdmittedCallers,
  type CapturedPort,
  type Cluster,
  originAt,
  type RouteAction,
  routeWithOnlyAction,
} from "../../../core/ir/index.ts";
import type { ServiceFilter } from "../../filters/index.ts";
import type { RuleView } from "../../views.ts";
import { invalidGuardProblem, translateBackendFilters } from "../rule-filters/backend-filters.ts";
import { catchAllMatch, rankOf } from "../matches/match.ts";
import { failClosedAction } from "../close.ts";

/** Builds the inbound rule with which a node's Envoy handles the mTLS requests for one Service port of its pods. */
export type ReceivedRule = RuleView & { readonly callers: AdmittedCallers };

/** The rule runs the Service's filters, and forwards to the pod. Timeouts are left to the caller's route. */
export function buildInboundRule(
  { service, port }: CapturedPort,
  { name: cluster, isPerClient }: Cluster,
  serviceFilters: readonly ServiceFilter[],
  callers: AdmittedCallers,
): ReceivedRule {
  const { filters, needs } = translateBackendFilters({}, serviceFilters, "spec.mtls");
  const broken = invalidGuardProblem(serviceFilters);
  const action: RouteAction = broken
    ? failClosedAction("HTTPRoute", [broken])
    : {
        kind: "forward",
        backends: [{ cluster, weight: 1, ...(isPerClient && { isPerClient }), ...(filters && { filters }) }],
        mirrors: [],
        idleTimeoutMs: 0,
      };
  const location = {
    name: `${service}:${port}/received/0`,
    origin: originAt("Service", service),
    match: catchAllMatch,
  };
  return {
    routes: [{ route: routeWithOnlyAction(location, action), rank: { ...rankOf(catchAllMatch), rule: 0, match: 0 } }],
    needs,
    callers,
  };
}
