// Describes the filters of rules and listeners for the dashboard, each with a name and a role.
import {
  type BackendReceiver,
  filtersOfRoute,
  type Ir,
  isGuardExtension,
  type RequestFilter,
  type Route,
} from "../../../core/ir/index.ts";
import { fieldOf, listOf } from "../../../core/lib/index.ts";
import {
  extensionGate,
  keptHeaders,
  refusesWith,
  restrictsAccess,
  shortNameOf,
  traitsOf,
} from "../../../filters/index.ts";
import { parseWorkloadAndPort } from "../../../gatewayapi/index.ts";
import type { Reconciler } from "../../../serve/reconcile/index.ts";
import type { FilterUse } from "../items.ts";
import { toObjectName } from "./names.ts";

function describeFilter(filter: RequestFilter): FilterUse {
  const traits = traitsOf(filter);
  const role = traits.authenticates ? "login" : traits.limit ? "limit" : restrictsAccess(traits) ? "guard" : "other";
  const { origin } = filter;
  return {
    name: origin?.kind === "TrafficExtension" ? `extension ${origin.name}` : shortNameOf(filter.filter),
    role,
    ...((origin?.kind === "HTTPFilter" || origin?.kind === "TrafficExtension") && {
      object: { kind: origin.kind, namespace: origin.namespace, name: origin.name },
    }),
  };
}

/**
 * The TrafficExtensions that run for all routes, by their Gateway or Service and its port: `Gateway infra/web 443`. Those
 * that a Gateway runs for a Service are among the filters of its rules.
 */
export function extensionsByPort(
  { listeners }: Ir,
  statuses: Reconciler["statuses"],
): ReadonlyMap<string, readonly FilterUse[]> {
  const byPort = new Map<string, readonly FilterUse[]>();
  for (const key of listeners.keys()) {
    const activeExtensions =
      listeners.get(key)?.extensions?.filter(({ code, ofService }) => code.kind !== "allow" && !ofService) ?? [];
    if (activeExtensions.length === 0) continue;
    const { site, port } = parseWorkloadAndPort(key);
    const uses = activeExtensions.map((extension): FilterUse => {
      const { kind, namespace, name } = extension.origin;
      const conditions = listOf(fieldOf(statuses.get(`${kind} ${namespace}/${name}`)?.status, "conditions"));
      const progress = conditions.some((each) => fieldOf(each, "reason") === "OnFirstEnvoy")
        ? " (new on one Envoy)"
        : "";
      return {
        name: `extension ${name}${progress}`,
        role: isGuardExtension(extension) ? "guard" : "other",
        object: { kind, namespace, name },
      };
    });
    byPort.set(`${site} ${port}`, uses);
  }
  return byPort;
}

/** Describes the filters that users wrote. It omits `keptHeaders` and `extensionGate`, which Gatewright adds. */
export const describeUserFilters = (filters: readonly RequestFilter[]): readonly FilterUse[] =>
  filters.filter(({ filter }) => filter !== keptHeaders.name && filter !== extensionGate.name).map(describeFilter);

const describeMeshReceiver = ({ policy, filters = [] }: BackendReceiver): readonly FilterUse[] => [
  { name: "mTLS", role: "guard", object: toObjectName("ServicePolicy", policy) },
  ...filters.map(({ key, isGuard }): FilterUse => {
    const object = toObjectName("HTTPFilter", key);
    return { name: `${object.name} at the pod's node`, role: isGuard ? "guard" : "other", object };
  }),
];

/** The filters of a rule and of its backends, each once. */
export function describeFilters(route: Route): readonly FilterUse[] {
  const forward = route.action.kind === "forward" ? route.action : undefined;
  const fixedResponse = route.action.kind === "respond" && route.action.answer;
  const builtinFeatures = {
    cors: route.cors,
    ...(fixedResponse && { [fixedResponse.filter]: fixedResponse }),
    rewrite: forward?.rewrite,
    mirror: forward?.mirrors[0],
    headers: route.requestHeaders ?? route.responseHeaders,
  };
  const uses = [
    ...describeUserFilters(filtersOfRoute(route)),
    ...(forward?.backends ?? []).flatMap(({ receiver }) => (receiver ? describeMeshReceiver(receiver) : [])),
    ...Object.entries(builtinFeatures).flatMap(([name, config]): FilterUse[] =>
      config ? [{ name, role: "other" }] : [],
    ),
  ];
  return [...new Map(uses.map((use) => [JSON.stringify(use), use])).values()];
}

/**
 * Selects the filters that may have refused a request, given Envoy's RESPONSE_CODE_DETAILS for it. There can be
 * several, since the details name only the kind of filter.
 */
export const possibleRefusingFilters = (filters: readonly FilterUse[], details: string): readonly FilterUse[] =>
  filters.filter(({ name }) => refusesWith(name, details));
