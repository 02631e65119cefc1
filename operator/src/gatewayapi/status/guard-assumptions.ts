// Warns if a guard protects a rule only under an assumption, such as that clients cannot forge their address, and no
// other guard of the rule blocks unauthenticated clients.
import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { filtersOfRoute, keyOfOrigin, type WarningRule } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { type ClientNetwork, clientNetworkOf } from "../../access/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import { placeholderUid } from "../route-objects.ts";
import type { RulesView } from "../views.ts";
import type { StatusSources } from "./sources.ts";

type AssumptionWarning = { readonly filter: string; readonly rule: WarningRule; readonly message: string };

const hasFilters = ({ rules = [], tcp, udp }: Partial<RulesView> = {}): boolean =>
  (udp ?? tcp)?.addressLists !== undefined ||
  rules.some(({ routes }) => routes.some(({ route }) => route.skips !== undefined || filtersOfRoute(route).length > 0));

/** Returns a function that gives the warnings for an HTTPFilter. */
export function createAssumptionWarnings(
  graph: Graph,
  { attachments, clientSettings, guards, proxies, rules }: StatusSources,
): (filter: string, spec: HTTPFilterSpec) => readonly Problem[] {
  // These are indexes, so that other edits of a Gateway do not evaluate its routes again.
  const gatewaysWith = (name: string, trait: keyof ClientNetwork) =>
    graph.index(name, proxies, (proxy, key) =>
      proxy.uid !== placeholderUid && clientNetworkOf({}, proxy)[trait] ? [key] : [],
    );
  const [sourceNatGateways, fencedGateways] = [
    gatewaysWith("gatewaysWithSourceNat", "hasSourceNat"),
    gatewaysWith("fencedGateways", "isFenced"),
  ];
  const networkAt = (gateway: string): ClientNetwork => ({
    ...clientNetworkOf(clientSettings.get(gateway)),
    hasSourceNat: sourceNatGateways.get(gateway) !== undefined,
    isFenced: fencedGateways.get(gateway) !== undefined,
  });
  const warnings = graph.map("doubtedGuards", {
    from: attachments,
    compute: ({ parents }, route) => {
      const routeHasFilters = hasFilters(rules.get(route));
      const guarded = parents.filter(({ parent }) => routeHasFilters || guards.listeners.get(parent) !== undefined);
      const found = guarded.flatMap((parent) =>
        guards
          .accessAt(route, parent, networkAt(parent.gateway))
          .flatMap(({ kind, passages = [] }) =>
            passages.flatMap(({ doubted }) => doubted).map((each) => ({ ...each, kind })),
          )
          .flatMap(({ filter, assumptions, kind }) =>
            assumptions.flatMap(({ warning }): AssumptionWarning | [] =>
              warning &&
              filter?.origin?.kind !== "TrafficExtension" &&
              !(kind === "declared" && warning.rule === "public-issuer")
                ? { filter: keyOfOrigin(filter?.origin), ...warning }
                : [],
            ),
          ),
      );
      return found.length === 0 ? undefined : new Map(found.map((each) => [`${each.filter} ${each.message}`, each]));
    },
  });
  const routesOf = graph.index("routesOfDoubt", warnings, (own) => own.keys());
  // Equal warnings from many routes count once, so that another route does not change what a status reads.
  const distinct = graph.map("distinctDoubts", {
    from: routesOf,
    compute: ([route = ""], id) => warnings.get(route)?.get(id),
  });
  const ofFilter = graph.index("doubtsOfFilter", distinct, ({ filter }) => [filter]);
  return (key, spec) =>
    [...(ofFilter.get(key) ?? [])]
      .toSorted()
      .flatMap((id) => distinct.get(id) ?? [])
      .map(({ rule, message }) => warningOf(rule, message, fieldOfWarning(rule, spec)));
}

function fieldOfWarning(rule: WarningRule, spec: HTTPFilterSpec): string {
  if (rule.endsWith("address") && spec.except?.some(({ clientCIDRs }) => clientCIDRs)) return "spec.except";
  return `spec.${(["jwt", "oidc", "rbac"] as const).find((form) => spec[form]) ?? "typedConfig"}`;
}
