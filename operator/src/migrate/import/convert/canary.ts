// Converts the canary annotations of ingress-nginx to header matches and weighted backends.
import type { HTTPBackendRef, HTTPHeaderMatch } from "@gatewright/crd-types/gateway/v1";
import { deepEqual } from "../../../core/lib/index.ts";
import { escapeRegex } from "../../../core/regex/index.ts";
import { isToken } from "../../../core/envoy-facts/index.ts";
import { namespacedName } from "../input/objects.ts";
import type { IngressBackend } from "../nginx/ingress.ts";
import { re2GroupCount, toFullMatchRegex } from "../nginx/patterns.ts";
import type { NginxLocation } from "../nginx/servers.ts";
import { canaryShare } from "../nginx/settings.ts";
import { addBackendPolicies, addServicePolicy, toBackendRef } from "./backends.ts";
import type { LocationScope } from "./scope.ts";

export type CanaryBranch = { readonly header?: HTTPHeaderMatch; readonly backendRefs: HTTPBackendRef[] };

/**
 * nginx skips a canary without ready pods. `failover` does the same, but for all routes to the canary's Service. Other
 * routes would then reach the main Service without the guards of its own routes.
 */
function addFailover(
  scope: LocationScope,
  canary: NonNullable<NginxLocation["canary"]>,
  main: IngressBackend & { port: number },
): void {
  const key = namespacedName(canary.backend);
  if (key === namespacedName(main)) return;
  const isUsedOtherwise = ({ backend, canary: other }: NginxLocation) =>
    backend !== undefined &&
    (namespacedName(backend) === key ||
      (other !== undefined && namespacedName(other.backend) === key && !deepEqual(backend, scope.location.backend)));
  const { get, isOn } = scope.location.settings;
  const failoverObstacle = [...scope.servers.values()].some(({ locations }) => locations.some(isUsedOtherwise))
    ? `other paths use Service ${key} too`
    : get("affinity") !== undefined || isOn("service-upstream")
      ? "the Ingress has affinity or service-upstream"
      : undefined;
  if (failoverObstacle === undefined) {
    const from = { kind: "ServicePolicy", namespace: canary.backend.namespace };
    addServicePolicy(scope, canary.backend, {
      failover: [{ ...scope.output.refer(from, "Service", main), port: main.port }],
    });
  } else
    scope.notes.confirm(
      { source: canary.settings.ingress, topic: "canary", hosts: [scope.server.host] },
      `while Service ${key} has no ready pod, its requests get 503. nginx sends them to Service ${namespacedName(main)}, which failover cannot do because ${failoverObstacle}`,
    );
}

/** In the order in which ingress-nginx decides: by header, by cookie, by weight. */
export function canaryBranches(scope: LocationScope, backend: IngressBackend): readonly CanaryBranch[] {
  const { canary } = scope.location;
  const main = toBackendRef(scope, backend);
  addBackendPolicies(scope, backend);
  if (canary === undefined) return [{ backendRefs: [main] }];
  const other = toBackendRef(scope, canary.backend);
  addBackendPolicies(scope, canary.backend);
  addFailover(scope, canary, { ...backend, port: main.port });
  const { get, ingress } = canary.settings;
  const [name, value, pattern, cookie] = ["header", "header-value", "header-pattern", "cookie"].map((by) =>
    get(`canary-by-${by}`),
  );
  const byAlwaysNever = (match: (choice: string) => HTTPHeaderMatch) => [
    { header: match("always"), backendRefs: [other] },
    { header: match("never"), backendRefs: [main] },
  ];

  function byHeader(): readonly CanaryBranch[] {
    if (name === undefined) return [];
    if (!isToken(name) || re2GroupCount(pattern ?? "") === undefined) {
      scope.notes.confirm(
        { source: ingress, topic: "canary-by-header", hosts: [scope.server.host] },
        "Envoy cannot match this header, so it is ignored",
      );
      return [];
    }
    if (value !== undefined) return [{ header: { name, value }, backendRefs: [other] }];
    if (pattern === undefined) return byAlwaysNever((choice) => ({ name, value: choice }));
    return [{ header: { type: "RegularExpression", name, value: toFullMatchRegex(pattern) }, backendRefs: [other] }];
  }

  const { weight, total } = canaryShare(canary.settings);
  return [
    ...byHeader(),
    ...(cookie === undefined
      ? []
      : byAlwaysNever((choice) => ({
          type: "RegularExpression",
          name: "cookie",
          value: `(?:.*; *)?${escapeRegex(cookie)}=${choice}(?:;.*)?`,
        }))),
    {
      backendRefs:
        weight === 0
          ? [main]
          : [
              { ...main, weight: total - weight },
              { ...other, weight },
            ],
    },
  ];
}
