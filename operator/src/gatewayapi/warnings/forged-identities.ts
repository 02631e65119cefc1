// Warns if a client can forge an identity header, because two rules for one path have different authentication. Each
// filter removes only its own headers, so an API key's holder could send the other rule's `basicAuth` user.
import { coversPaths, hostRulesOf, sharesBackend } from "../../access/index.ts";
import { formatOrigin, hasValueConditions, isSameRule, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { warningOf } from "../problem.ts";
import { replacesHeader, routeIdentityHeaders } from "../routes/index.ts";
import { hostWarning, type HostWarning, isUserWrittenRule } from "./host-warning.ts";

function* forgeableHeaderWarnings(host: VirtualHost, own: Route, other: Route): Generator<HostWarning> {
  const names = routeIdentityHeaders(other).filter((name) => !replacesHeader(host, own, name));
  if (names.length === 0 || !isUserWrittenRule(own)) return;
  const message = `a client can choose between this rule and ${formatOrigin(other.origin)}, whose authentication sets ${names.join(", ")}, and can forge that here; add a RequestHeaderModifier with remove: [${names.join(", ")}] to this rule`;
  yield hostWarning(own.origin, warningOf("forged-identity", message, own.origin.field));
}

export function* forgedIdentityWarnings(host: VirtualHost): Generator<HostWarning> {
  const { routes } = host;
  if (
    !routes.some(({ match }) => hasValueConditions(match)) ||
    routes.every((each) => routeIdentityHeaders(each).length === 0)
  )
    return;
  const { all, near } = hostRulesOf(host);
  for (const chosen of all.filter(({ route }) => hasValueConditions(route.match) && route.action.kind === "forward")) {
    const { path, method } = chosen.route.match;
    // The rules that a request gets without the header or the parameter.
    for (const other of near(chosen).filter(({ index }) => index > chosen.index)) {
      const { match, origin } = other.route;
      if (!coversPaths(match.path, path) || (method && match.method && method !== match.method)) continue;
      if (sharesBackend(other, chosen) && !isSameRule(origin, chosen.route.origin)) {
        yield* forgeableHeaderWarnings(host, chosen.route, other.route);
        yield* forgeableHeaderWarnings(host, other.route, chosen.route);
      }
      if (!hasValueConditions(match) && (match.method ?? method) === method) break;
    }
  }
}
