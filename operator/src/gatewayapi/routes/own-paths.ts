// A login answers some paths itself, such as its callback. They must reach it whatever its rule matches.
import { filtersOfRoute, type RequestFilter, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { pathsOf } from "../../filters/index.ts";

/** The owner of a Service does not own the hosts that send it requests, so its filters get routes only below this path. */
const sharedPrefix = "/oauth2/";

const keyOf = ({ origin }: RequestFilter): string => objectKey(origin?.namespace ?? "", origin?.name ?? "");

const isUnconditional = ({ match }: Route): boolean =>
  match.method === undefined && match.headers.length + match.queryParams.length === 0;

const takesExactly = (route: Route, path: string): boolean =>
  isUnconditional(route) && route.match.path.kind === "exact" && route.match.path.value === path;

const takes = (route: Route, path: string): boolean => {
  const { path: own } = route.match;
  const isBelow = own.kind === "prefix" && `${path}/`.startsWith(own.value.replace(/\/?$/, "/"));
  return takesExactly(route, path) || (isBelow && isUnconditional(route));
};

/** Adds a route for each such path that no rule matches exactly. It has only the filter, and no backend. */
export function withOwnPaths(routes: readonly Route[]): readonly Route[] {
  const added = new Map<string, Route>();
  for (const route of routes)
    for (const filter of filtersOfRoute(route))
      for (const { path } of pathsOf(filter)) {
        const { origin = route.origin } = filter;
        const isAllowed = path.startsWith(sharedPrefix) || route.filters?.includes(filter) === true;
        if (!isAllowed || added.has(path) || routes.some((other) => takesExactly(other, path))) continue;
        added.set(path, {
          name: `${keyOf(filter)}/${path}`,
          origin,
          match: { path: { kind: "exact", value: path }, headers: [], queryParams: [] },
          action: { kind: "respond", status: 404 },
          filters: [filter],
          extensions: [],
        });
      }
  return added.size === 0 ? routes : [...added.values(), ...routes];
}

/** `filter` is the key of an HTTPFilter. */
export type LostPath = { readonly filter: string; readonly field: string; readonly message: string };

/** The paths of a host that do not reach the filters that should answer them. */
export function lostPathsOf({ host, routes, filters: ofListener = [] }: VirtualHost): readonly LostPath[] {
  const owners = [...ofListener, ...routes.flatMap(filtersOfRoute)].filter((each) => pathsOf(each).length > 0);
  return [...new Map(owners.map((owner) => [keyOf(owner), owner]))].flatMap(([filter, owner]) =>
    pathsOf(owner).flatMap(({ field, path }) => {
      const route = routes.find((each) => takes(each, path));
      const first = [...ofListener, ...(route ? filtersOfRoute(route) : [])].find((each) =>
        pathsOf(each).some((own) => own.path === path),
      );
      if (first !== undefined && keyOf(first) === filter) return [];
      const why = first
        ? `HTTPFilter ${keyOf(first)} answers it; choose another path`
        : route && takesExactly(route, path)
          ? `${route.origin.kind} ${objectKey(route.origin.namespace, route.origin.name)} matches it exactly; choose another path`
          : `no rule with the filter matches it; choose a path below ${sharedPrefix}`;
      return [{ filter, field, message: `${path} of host ${host} does not reach the filter: ${why}` }];
    }),
  );
}
