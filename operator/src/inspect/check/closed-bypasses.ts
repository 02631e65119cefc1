// Finds what our protections do to requests that another proxy would serve, and how to undo it, for `doctor` and `import`.
import { createRegexBypassFinder, hostRulesOf } from "../../access/index.ts";
import { gatewayOf, keyOfOrigin, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { parseRouteKey } from "../../gatewayapi/index.ts";
import { type ClosedBypass, hostsOf, objectOf, waivable } from "./bypasses/closed-bypass.ts";
import { findRedirectsBeforeLogins } from "./bypasses/https-redirects.ts";
import { meantDenialsOn } from "./bypasses/meant-denials.ts";
import { findDistrust } from "./bypasses/distrust.ts";
import { findWithheldIdentities } from "./bypasses/withheld-identities.ts";
import { secondRunsOn } from "./second-runs.ts";
import type { Translated } from "./translate.ts";

const changeOf = (route: Route, what: string) => ({ ...objectOf(route.origin), what: `${route.origin.field} ${what}` });

function bypassesOn(host: VirtualHost): readonly ClosedBypass[] {
  const rules = hostRulesOf(host);
  const taken = rules.all.flatMap(createRegexBypassFinder(rules)).filter(({ isClosed }) => isClosed);
  return [
    ...taken.map(
      ({ matched, guarded: { route }, mayBeWaived }): ClosedBypass => ({
        ...changeOf(matched.route, `would leave the paths of ${route.match.path.value} to the rule that guards them`),
        ...(mayBeWaived && { waiver: { ...objectOf(route.origin), name: "hidden-rule" } }),
      }),
    ),
    ...host.routes
      .filter(({ httpsOnly }) => httpsOnly)
      .map(
        (route): ClosedBypass => ({
          ...changeOf(route, "has a guard only over HTTPS, and would no longer be served over plain HTTP"),
          ...(route.origin.namespace === namespaceOf(gatewayOf(host.proxy)) && {
            waiver: { ...objectOf(route.origin), name: "open-over-http" },
          }),
        }),
      ),
    ...host.routes.flatMap(({ origin, forgeableHeader: name }) => {
      const what = `${origin.field} would refuse the requests with ${name} at the listeners where no filter sets it`;
      return name === undefined ? [] : waivable(origin, "open-at-listener", what);
    }),
    ...host.routes.flatMap((route) =>
      (route.unlistedHosts ?? []).map(({ guard, hostname }) =>
        changeOf(route, `would pass HTTPFilter ${keyOfOrigin(guard)} for ${hostname}, which its route does not list`),
      ),
    ),
  ];
}

export function closedBypassesOf(translated: Translated): readonly ClosedBypass[] {
  const { rules, store } = translated;
  const copies = [...rules.keys()].flatMap((key) =>
    (rules.get(key)?.remarks ?? [])
      .filter(({ rule }) => rule === "hidden-rule")
      .map(
        ({ field }): ClosedBypass => ({
          ...parseRouteKey(key),
          what: `${field} would pass the guards of the match that it copies`,
          waiver: { ...parseRouteKey(key), name: "hidden-rule" },
        }),
      ),
  );
  const hosts = hostsOf(translated);
  const all = [
    ...findRedirectsBeforeLogins(translated),
    ...hosts.flatMap(bypassesOn),
    ...hosts.flatMap(secondRunsOn),
    ...copies,
    ...findDistrust(hosts, "unverified-header"),
    ...hosts.flatMap((host) => meantDenialsOn(host, store)),
    ...findWithheldIdentities(hosts),
    ...findDistrust(hosts, "proxy-address"),
  ];
  return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
}
