import { type RedirectAction, type RouteMatch, virtualHostKey } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { ParentView, RankedRoute } from "../views.ts";
import { isPlainHttp } from "./host-warning.ts";
import type { WarningSources } from "./sources.ts";

const hint = "sectionName in parentRefs attaches the route to one listener";

/** Warns if a match redirects requests to their own URL at a listener of this parent. */
export function redirectLoopWarnings(
  { route, rank }: RankedRoute,
  { parent, gateway, listeners }: ParentView,
  { clientSettings, virtualHosts }: WarningSources,
): readonly Problem[] {
  const { action, match } = route;
  if (action.kind !== "redirect" || !redirectMatchesAgain(action, match)) return [];
  return listeners.flatMap((at) => {
    const { listener, port, hosts, routeTable } = at;
    const targetPort = action.port ?? (action.scheme === undefined ? port : { http: 80, https: 443 }[action.scheme]);
    if (targetPort !== port) return [];
    const scheme = !isPlainHttp(at) || clientSettings.get(gateway)?.httpsPorts?.includes(port) ? "https" : "http";
    if ((action.scheme ?? scheme) !== scheme) return [];
    // Another route may take the redirected requests first.
    const isFirstAt = (host: string) =>
      virtualHosts.get(virtualHostKey(routeTable, host))?.routes.find((other) => deepEqual(other.match, match))
        ?.name === route.name;
    // A redirect to another name than the virtual host's is not reported, since DNS may send it to another server.
    if (!hosts.some((host) => (action.host ?? host) === host && isFirstAt(host))) return [];
    const message = `on listener ${listener} of ${parent} the rule redirects requests to their own URL, which is a redirect loop`;
    return { ...warningOf("redirect-loop", message, `spec.rules[${rank.rule}].filters`), hint, dependsOn: [parent] };
  });
}

function redirectMatchesAgain({ path, query, status }: RedirectAction, match: RouteMatch): boolean {
  // The redirected request may not match again: except after 307 and 308, clients switch to GET, and headers such as
  // x-forwarded-proto may differ the second time.
  if ((status < 307 && (match.method ?? "GET") !== "GET") || match.headers.length > 0 || match.marks) return false;
  if (query !== undefined && match.queryParams.length > 0) return false;
  return path === undefined || (match.path.kind !== "regex" && "value" in path && path.value === match.path.value);
}
