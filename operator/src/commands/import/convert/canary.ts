import type { HTTPBackendRef, HTTPHeaderMatch } from "@gatewright/crd-types/gateway/v1";
import { isToken } from "../../../core/lib/index.ts";
import type { Backend } from "../nginx/ingress.ts";
import { escapeRegex, re2Groups, wholeMatch } from "../nginx/patterns.ts";
import { canaryShare } from "../nginx/settings.ts";
import { addBackendPolicies, backendRef } from "./backends.ts";
import type { Scope } from "./scope.ts";

export type Branch = { readonly header?: HTTPHeaderMatch; readonly backendRefs: HTTPBackendRef[] };

/**
 * Splits a location between its main backend and its canary, in the order in which ingress-nginx decides: by header, by
 * cookie, by weight.
 */
export function branchesOf(scope: Scope, backend: Backend): readonly Branch[] {
  const { canary } = scope.location;
  const main = backendRef(scope, backend);
  addBackendPolicies(scope, backend);
  if (canary === undefined) return [{ backendRefs: [main] }];
  const other = backendRef(scope, canary.backend);
  addBackendPolicies(scope, canary.backend);
  const { get, ingress } = canary.settings;
  const [name, value, pattern, cookie] = ["header", "header-value", "header-pattern", "cookie"].map((by) =>
    get(`canary-by-${by}`),
  );
  const byWish = (match: (wish: string) => HTTPHeaderMatch) => [
    { header: match("always"), backendRefs: [other] },
    { header: match("never"), backendRefs: [main] },
  ];

  function byHeader(): readonly Branch[] {
    if (name === undefined) return [];
    if (!isToken(name) || re2Groups(pattern ?? "") === undefined) {
      scope.notes.confirm(
        { source: ingress, topic: "canary-by-header", hosts: [scope.server.host] },
        "Envoy cannot match this header, so it is ignored",
      );
      return [];
    }
    if (value !== undefined) return [{ header: { name, value }, backendRefs: [other] }];
    if (pattern === undefined) return byWish((wish) => ({ name, value: wish }));
    return [{ header: { type: "RegularExpression", name, value: wholeMatch(pattern) }, backendRefs: [other] }];
  }

  const { weight, total } = canaryShare(canary.settings);
  return [
    ...byHeader(),
    ...(cookie === undefined
      ? []
      : byWish((wish) => ({
          type: "RegularExpression",
          name: "cookie",
          value: `(?:.*; *)?${escapeRegex(cookie)}=${wish}(?:;.*)?`,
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
