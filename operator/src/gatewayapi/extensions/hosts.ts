import { extensionName, type HttpStage, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { compareText, deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { isSameOverride } from "../refs/index.ts";
import { withEarlyAuthentication } from "./authentication.ts";
import type { EnvoyFilterView, RoutePatch } from "./envoy-filters.ts";
import { matchesContext, matchesHost, matchesRoute } from "./patch.ts";
import type { Running } from "./running.ts";
import { type Site, siteOf } from "./sites.ts";

type Sources = {
  readonly sites: Table<Site>;
  readonly running: Table<readonly Running[]>;
  readonly envoyFilters: Table<EnvoyFilterView>;
  /** Keys of EnvoyFilters by site. */
  readonly patching: Table<readonly string[]>;
};

type HttpExtension = Pick<Running, "ports" | "builds" | "withheld"> & {
  readonly name: string;
  readonly stage: HttpStage;
};

/** Returns a function that adds to a virtual host what the extensions of its listener need. */
export function createHostExtender(
  graph: Graph,
  { sites, running, envoyFilters, patching }: Sources,
): (host: VirtualHost) => VirtualHost {
  // This is a table of its own, so that an edit of a script translates no host again.
  const needs = graph.derive("extensionsOfHosts", {
    keysOf: [running],
    compute: (site) => ({
      extensions: (running.get(site) ?? []).flatMap(
        ({ extension: { origin, stage }, ports, builds, withheld }): readonly HttpExtension[] =>
          stage === "network" ? [] : [{ name: extensionName(origin), stage, ports, builds, withheld }],
      ),
      patches: (patching.get(site) ?? [])
        .flatMap((key) => envoyFilters.get(key) ?? [])
        .toSorted((left, right) => left.priority - right.priority || compareText(left.createdAt, right.createdAt))
        .flatMap(({ patches }) => patches)
        .filter(({ match }) => matchesContext(match, sites.get(site)?.kind ?? "Gateway")),
    }),
    equal: deepEqual,
  });

  return (host) => {
    const { site, port } = siteOf(host.routeTable);
    const all = needs.get(site);
    const extensions = all?.extensions.filter(({ ports }) => ports.includes(port)) ?? [];
    if (all === undefined || extensions.length === 0) return host;
    const patches = all.patches.filter(({ match }) => matchesHost(match, host.host, port));
    const routes = host.routes.map((route) => withOverrides(route, extensions, patches));
    const overridden = new Set(routes.flatMap(({ overrides = [] }) => overrides.map(({ extension }) => extension)));
    const modules = extensions.flatMap(({ name, builds }) =>
      overridden.has(name) && builds.length > 0 ? [{ extension: name, builds }] : [],
    );
    return {
      ...host,
      rerouting: extensions.some(({ stage }) => stage !== "last") ? "early" : "late",
      routes: extensions.some(({ stage }) => stage === "authz") ? routes.map(withEarlyAuthentication) : routes,
      ...(modules.length > 0 && { modules }),
    };
  };
}

/**
 * Gives a route its overrides of modules. An EnvoyFilter wins over the rule's HTTPFilter, since it belongs to the owner
 * of the proxy.
 */
function withOverrides(route: Route, extensions: readonly HttpExtension[], patches: readonly RoutePatch[]): Route {
  const candidates = [
    ...(route.overrides ?? []).map((override) => ({ override, isBlocking: false })),
    ...patches.filter(({ match }) => matchesRoute(match, route)),
  ];
  const chosen = extensions.flatMap(({ name, builds, withheld }) => {
    const last = candidates.findLast(({ override }) => override.extension === name);
    if (last === undefined) return [];
    const isWithheld = withheld.some((each) => isSameOverride(each, last.override));
    return [{ ...last, isWithheld, builds: isWithheld ? [] : builds }];
  });
  if (chosen.length === 0) return route;
  const closed: Route = { ...route, action: { kind: "respond", status: 500 } };
  if (chosen.some(({ isBlocking }) => isBlocking)) return closed;
  // A rule answers 500 while its override waits for a trial. Envoys get that rule only if the trial takes longer than
  // the operator holds back their configuration.
  return {
    ...(chosen.some(({ isWithheld }) => isWithheld) ? closed : route),
    overrides: chosen.map(({ override, builds }) => ({ ...override, builds })),
  };
}
