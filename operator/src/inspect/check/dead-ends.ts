import { hostsOwnedByOthers, parseRouteKey, type ParentView, type RankedRoute } from "../../gatewayapi/index.ts";
import { type RedirectAction, type RouteMatch, virtualHostKey } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import type { Reporter, Told } from "./reporter.ts";
import type { Translated } from "./translate.ts";

type DeadEnd = Pick<Told, "field" | "rule" | "message" | "hint">;

/** Reports routes that are accepted and still cannot work. */
export function tellDeadEnds(translated: Translated, assumed: ReadonlySet<string>, reporter: Reporter): void {
  const { attachments, listenerGroups, rules, store } = translated;
  for (const routeKey of attachments.keys()) {
    const { kind, key } = parseRouteKey(routeKey);
    const spec = store.objects[kind].get(key)?.spec;
    const hostnames = spec !== undefined && "hostnames" in spec ? (spec.hostnames ?? []) : [];
    const parents = attachments.get(routeKey)?.parents.filter(({ parent }) => !assumed.has(parent)) ?? [];
    const routes = rules.get(routeKey)?.rules.flatMap((rule) => rule.routes) ?? [];
    const found: readonly DeadEnd[] = [
      ...hostsOwnedByOthers(listenerGroups, { parents }, hostnames).map((owned) => ({
        ...owned,
        rule: "owned-hostname" as const,
      })),
      ...routes.flatMap(unsendableQueries),
      ...routes.flatMap((ranked) => redirectLoops(translated, parents, ranked)),
    ];
    for (const deadEnd of found) reporter.tell({ kind, key, severity: "warning", ...deadEnd });
  }
}

/** Matches the characters that a client must encode in the value of a query parameter. */
const unsendable = /[^!-~]+|[&#]/gu;

const unsendableQueries = ({ route, rank }: RankedRoute): readonly DeadEnd[] =>
  route.match.queryParams.flatMap(({ kind, name, value }) => {
    const encoded = value.toWellFormed().replaceAll(unsendable, encodeURIComponent);
    if (kind !== "exact" || encoded === value) return [];
    return [
      {
        field: `spec.rules[${rank.rule}].matches[${rank.match}].queryParams`,
        rule: "unencoded-query",
        message: `parameter ${name} never equals ${JSON.stringify(value)}: Envoy compares values without decoding them`,
        hint: `write ${encoded}${value.includes(" ") ? "; HTML forms send + for a space" : ""}`,
      },
    ];
  });

function redirectLoops(
  { listenerGroups, ir }: Translated,
  parents: readonly ParentView[],
  { route, rank }: RankedRoute,
): readonly DeadEnd[] {
  const { action, match } = route;
  if (action.kind !== "redirect" || !matchesAgain(action, match)) return [];
  return parents.flatMap(({ parent, gateway, listeners }) =>
    listeners.flatMap(({ listener, port, hosts, routeTable }): readonly DeadEnd[] => {
      const scheme = ir.proxies.get(gateway)?.clients?.httpsPorts?.includes(port)
        ? "https"
        : (listenerGroups
            .get(parent)
            ?.listeners.find(({ name }) => name === listener)
            ?.protocol.toLowerCase() ?? "http");
      const targetPort = action.port ?? (action.scheme === undefined ? port : { http: 80, https: 443 }[action.scheme]);
      if ((action.scheme ?? scheme) !== scheme || targetPort !== port) return [];
      const hostAt = (host: string) => ir.virtualHosts.get(virtualHostKey(routeTable, host));
      const loops = hosts.some((host) => {
        const target = action.host ?? host;
        const routes = hostAt(host)?.routes ?? [];
        // Another route may take the redirected requests first.
        const first = routes.find((other) => deepEqual(other.match, match));
        // A redirect to another name than this virtual host's is not reported, since DNS may send it to another server.
        return host === target && first?.name === route.name;
      });
      const message = `on listener ${listener} of ${parent} the rule redirects requests to their own URL, which is a redirect loop`;
      return loops
        ? [
            {
              field: `spec.rules[${rank.rule}].filters`,
              rule: "redirect-loop",
              message,
              hint: "sectionName in parentRefs attaches the route to one listener",
            },
          ]
        : [];
    }),
  );
}

function matchesAgain({ path, query, status }: RedirectAction, match: RouteMatch): boolean {
  // The redirected request may not match again: except after 307 and 308, clients switch to GET, and headers such as
  // x-forwarded-proto may differ the second time.
  if ((status < 307 && (match.method ?? "GET") !== "GET") || match.headers.length > 0 || match.marks) return false;
  if (query !== undefined && match.queryParams.length > 0) return false;
  return path === undefined || (match.path.kind !== "regex" && "value" in path && path.value === match.path.value);
}
