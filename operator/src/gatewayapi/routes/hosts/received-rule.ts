import {
  type AdmittedCallers,
  bareRoute,
  type CapturedPort,
  originAt,
  type RouteAction,
} from "../../../core/ir/index.ts";
import type { ServiceFilter } from "../../filters/index.ts";
import type { RuleView } from "../../views.ts";
import { brokenGuard, translateBackendFilters } from "../rule-filters/backend-filters.ts";
import { everyRequest, rankOf } from "../matches/match.ts";
import { closedAction } from "../close.ts";

/** Builds the inbound rule with which a node's Envoy handles the mTLS requests for one Service port of its pods. */
export type ReceivedRule = RuleView & { readonly callers: AdmittedCallers };

/** The rule runs the Service's filters, and forwards to the pod. Timeouts are left to the caller's route. */
export function receivedRule(
  { service, port }: CapturedPort,
  cluster: string,
  owners: readonly ServiceFilter[],
  callers: AdmittedCallers,
): ReceivedRule {
  const { filters, needs } = translateBackendFilters({ extensions: [], needs: [] }, owners, "spec.mtls");
  const broken = brokenGuard(owners);
  const action: RouteAction = broken
    ? closedAction("HTTPRoute", [broken])
    : {
        kind: "forward",
        backends: [{ cluster, weight: 1, ...(filters && { filters }) }],
        mirrors: [],
        idleTimeoutMs: 0,
      };
  const location = { name: `${service}:${port}/received/0`, origin: originAt("Service", service), match: everyRequest };
  return {
    routes: [{ route: bareRoute(location, action), rank: { ...rankOf(everyRequest), rule: 0, match: 0 } }],
    needs,
    callers,
  };
}
