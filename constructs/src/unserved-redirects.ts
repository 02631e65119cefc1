// Finds the routes of the app's own Gateways that redirect to HTTPS although no listener serves the redirect's target.
import type { ApiObject } from "cdk8s";
import { listAt, valueAt } from "./json.ts";
import { resolutionOf } from "./kubernetes-object.ts";
import type { Problem } from "./resolve.ts";
import { manifestOf } from "./unchanged.ts";

/** The ports that a Gateway or ListenerSet serves with TLS. A port that is not a number may turn out to be any port. */
function tlsPortsOf(owner: ApiObject): readonly unknown[] {
  const { spec } = manifestOf(owner);
  const secure = listAt(spec, "listeners").filter((listener) => valueAt(listener, "tls") !== undefined);
  return [...secure.map((listener) => valueAt(listener, "port")), ...(spec?.allowedListeners ? ["any"] : [])];
}

/** Returns a function that checks one of these objects. */
export function unservedRedirectsAmong(objects: readonly ApiObject[]): (route: ApiObject) => readonly Problem[] {
  const owners = objects.filter(({ kind }) => kind === "Gateway" || kind === "ListenerSet");
  const tlsPorts = new Map<ApiObject | undefined, readonly unknown[]>(owners.map((each) => [each, tlsPortsOf(each)]));
  return (route) => {
    if (route.kind !== "HTTPRoute") return [];
    const parents = resolutionOf(route)
      .uses.filter(({ field }) => field.startsWith("spec.parentRefs"))
      .map(({ origin }) => origin?.object);
    if (parents.length === 0 || parents.some((each) => each?.kind !== "Gateway" || !tlsPorts.has(each))) return [];
    const own = parents.flatMap((parent) => tlsPorts.get(parent) ?? []);
    const problems = listAt(manifestOf(route), "spec.rules").flatMap((rule, index) =>
      listAt(rule, "filters")
        .flatMap((filter) => faultOf(filter, own.length > 0 ? own : [...tlsPorts.values()].flat()) ?? [])
        .map(
          (message) =>
            ({ severity: "warning", field: `spec.rules[${index}].filters`, rule: "no-https", message }) as const,
        ),
    );
    return problems.slice(0, 1);
  };
}

const isKnown = (port: unknown): port is number => typeof port === "number" && port > 0;

function faultOf(filter: unknown, served: readonly unknown[]): string | undefined {
  const [scheme, hostname, port = 443] = ["scheme", "hostname", "port"].map((name) =>
    valueAt(filter, `requestRedirect.${name}`),
  );
  if (scheme !== "https" || hostname !== undefined) return undefined;
  if (served.length === 0) return "it redirects to HTTPS, but no listener of the app serves HTTPS";
  if (!isKnown(port) || !served.every(isKnown) || served.includes(port)) return undefined;
  return `it redirects to port ${port}, but HTTPS is served on ${[...new Set(served)].join(" and ")}; set the redirect's option \`port\`, unless a load balancer maps the ports`;
}
