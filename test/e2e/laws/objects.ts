// The objects of a host. It has a ListenerSet in the Gateway's namespace, and a route for each rule.
import { extensionFilterNames } from "../../../operator/src/filters/index.ts";
import { filterRef, manifest, type Manifest } from "../../support/manifest.ts";
import { admit, parseManifests } from "../../support/translation.ts";
import { values } from "../support/combination-gateway.ts";
import { allowingClass } from "../support/filters.ts";
import type { Exception, Guard, Host, Rule } from "./hosts.ts";

const namespaces = ["team-a", "shop", "blog", "other"];

export const hostnameOf = (site: string) => `app.${site}.test`;

export const filterOf = (namespace: string, name: string, spec: object) =>
  admit(manifest("HTTPFilter", name, { spec }, { namespace }));

function backendRefOf(backend: string) {
  const [namespace = "", name = "", port] = backend.split(/[/:]/);
  return { namespace, name, port: Number(port) };
}

/** `servers` has the port on loopback of each backend. */
function servicesOf(servers: ReadonlyMap<string, number>): readonly Manifest[] {
  const all = [...servers].map(([backend, target]) => ({ ...backendRefOf(backend), target }));
  return [...Map.groupBy(all, ({ namespace, name }) => `${namespace}/${name}`)].flatMap(([key, own]) => {
    const { namespace, name } = backendRefOf(key);
    const slice = {
      addressType: "IPv4",
      ports: own.map(({ port, target }) => ({ name: `p${port}`, port: target })),
      endpoints: [{ addresses: ["127.0.0.1"] }],
    };
    return [
      manifest(
        "Service",
        name,
        { spec: { ports: own.map(({ port }) => ({ name: `p${port}`, port })) } },
        { namespace },
      ),
      manifest("EndpointSlice", name, slice, {
        namespace,
        labels: { "kubernetes.io/service-name": name },
      }),
    ];
  });
}

const extras = {
  limit: { localRateLimit: { requests: 100_000, per: "1s" } },
  script: { lua: { inlineCode: 'function envoy_on_response(h) h:headers():replace("x-frame-options", "DENY") end' } },
};

/** What all hosts share. */
export function platformOf(
  port: number,
  servers: ReadonlyMap<string, number>,
  authorizer: number,
): readonly Manifest[] {
  const settings = {
    extensionFilters: { allowed: extensionFilterNames },
    paths: { repeatedSlashes: "KeepUnchanged" },
    trafficExtensions: { luaNamespaces: ["*"] },
  };
  const gateway = {
    gatewayClassName: "gatewright",
    allowedListeners: { namespaces: { from: "Same" } },
    listeners: [{ name: "rest", port, protocol: "HTTP" }],
  };
  const grant = {
    from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "other" }],
    to: [{ group: "", kind: "Service", name: "shared" }],
  };
  return [
    ...parseManifests(allowingClass([], settings)),
    manifest("Gateway", "gw", { spec: gateway }),
    manifest("ReferenceGrant", "shared", { spec: grant }, { namespace: "shop" }),
    ...servicesOf(new Map([...servers, ...namespaces.map((each) => [`${each}/helper:80`, authorizer] as const)])),
    ...namespaces.flatMap((namespace) => [
      ...values.map((each) => ({ ...each, metadata: { ...each.metadata, namespace } })),
      ...Object.entries(extras).map(([name, spec]) => filterOf(namespace, name, spec)),
      ...[403, 404, 410].map((status) => filterOf(namespace, `status-${status}`, { directResponse: { status } })),
    ]),
  ].map((each) => admit(each));
}

const loginSpecs = {
  basicAuth: { usersFrom: { name: "users" }, forwardPassword: false },
  apiKeyAuth: { keysFrom: { name: "values" } },
  forwardAuth: { backendRef: { name: "helper", port: 80 }, path: "/verify" },
};

const nameOf = (site: string, { login }: Guard) => `${site}-${login.toLowerCase()}`;

export function guardOf(site: string, guard: Guard, rules: readonly Rule[], more = {}): Manifest {
  const exceptionOf = ({ routes, isOfHost, ...rest }: Exception) => ({
    ...rest,
    ...(isOfHost && { hostnames: [hostnameOf(site)] }),
    ...(routes && {
      routes: rules
        .filter(({ name }) => routes.includes(name))
        .map(({ name, namespace }) => ({ name: `${site}-${name}`, namespace })),
    }),
  });
  const { namespace, login, except } = guard;
  return filterOf(namespace, nameOf(site, guard), {
    [login]: loginSpecs[login],
    ...(except.length > 0 && { except: except.map(exceptionOf) }),
    ...more,
  });
}

/** The entry of a route's `rules`. */
export function entryOf(site: string, { match, guard, to, rewrite, extra }: Rule) {
  const path =
    match.path.type === "PathPrefix"
      ? { type: "ReplacePrefixMatch", replacePrefixMatch: rewrite?.path }
      : { type: "ReplaceFullPath", replaceFullPath: rewrite?.path };
  const listed = [extra !== "retry" && extra, guard && nameOf(site, guard), typeof to === "number" && `status-${to}`];
  return {
    matches: [match],
    filters: [
      ...listed.flatMap((name) => (name ? [filterRef(name)] : [])),
      ...(rewrite ? [{ type: "URLRewrite", urlRewrite: { ...rewrite, ...(rewrite.path && { path }) } }] : []),
    ],
    ...(extra === "retry" && { retry: { attempts: 2 } }),
    ...(typeof to === "string" && { backendRefs: [backendRefOf(to)] }),
  };
}

export function routeOf(
  site: string,
  { name, namespace }: Rule,
  entry: object,
  hostnames = [hostnameOf(site)],
): Manifest {
  const parentRefs = [{ kind: "ListenerSet", namespace: "team-a", name: site }];
  return admit(
    manifest("HTTPRoute", `${site}-${name}`, { spec: { parentRefs, hostnames, rules: [entry] } }, { namespace }),
  );
}

export function objectsOf(site: string, { guard, rules }: Host, port: number): readonly Manifest[] {
  const web = {
    name: "web",
    port,
    protocol: "HTTP",
    hostname: `*.${site}.test`,
    allowedRoutes: { namespaces: { from: "All" } },
  };
  return [
    admit(manifest("ListenerSet", site, { spec: { parentRef: { name: "gw" }, listeners: [web] } })),
    ...(guard ? [guardOf(site, guard, rules, { targetRefs: [{ kind: "ListenerSet", name: site }] })] : []),
    ...[...new Set(rules.flatMap((rule) => rule.guard ?? []))].map((each) => guardOf(site, each, rules)),
    ...rules.map((rule) => routeOf(site, rule, entryOf(site, rule))),
  ];
}
