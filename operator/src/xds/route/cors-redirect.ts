import type { Route } from "../../core/ir/index.ts";
import { exposedHeaders, originMatch } from "./cors.ts";
import { escapePercent, type HeaderOptionInit } from "./headers.ts";
import { buildMatch, narrowToOrigin } from "./match.ts";
import type { RouteInit } from "./route-init.ts";

// Adds CORS to redirects and direct responses. Envoy's CORS filter works only on requests that are to be forwarded.

/** The action of a route for preflights. The CORS filter responds to all of them, so nothing is forwarded. */
export const preflightAction: NonNullable<RouteInit["action"]> = {
  case: "route",
  value: { clusterSpecifier: { case: "cluster", value: "none" } },
};

/**
 * Copies a redirect or direct response for each origin that the route's CORS allows, and adds the headers that let a
 * browser follow it.
 */
export function corsCopiesByOrigin(
  redirect: RouteInit,
  { match, cors }: Pick<Route, "match" | "cors">,
): readonly RouteInit[] {
  if (cors === undefined) return [];
  const exposed = exposedHeaders(cors);
  const corsHeaders: readonly HeaderOptionInit[] = [
    { header: { key: "access-control-allow-origin", value: "%REQ(ORIGIN)%" } },
    ...(cors.allowCredentials ? [{ header: { key: "access-control-allow-credentials", value: "true" } }] : []),
    ...(exposed.length > 0
      ? [{ header: { key: "access-control-expose-headers", value: escapePercent(exposed.join(",")) } }]
      : []),
  ];
  return cors.allowOrigins.map((origin) => ({
    ...redirect,
    match: narrowToOrigin(buildMatch(match), originMatch(origin)),
    responseHeadersToAdd: [...(redirect.responseHeadersToAdd ?? []), ...corsHeaders],
  }));
}
