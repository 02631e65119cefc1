// Many small configurations side by side. Each is a site: a host with a ListenerSet, a route and a Service of its own.
import type { EchoBackend } from "../../support/echo-backend.ts";
import { classWith, manifest } from "../../explain/support/tables.ts";
import { filterRef } from "./filters.ts";
import { joinDocuments, service } from "./manifests.ts";

/** The ways to attach a filter, in the order in which a request gets to them. */
export const places = [
  "listener by name",
  "listener by selector",
  "listener's list",
  "Service",
  "route by name",
  "route by selector",
  "rule by name",
  "rule's list",
  "backendRef's list",
] as const;

export type Place = (typeof places)[number];

export const orderings = ["AsWritten", "Fixed"] as const;

export type Attached = {
  readonly at: Place;
  /** The spec of an HTTPFilter, in which `SITE` stands for the name of the site. */
  readonly spec?: object;
  /** A filter of the Gateway API, for a list. */
  readonly entry?: object;
};

export type Site = {
  readonly ordering: (typeof orderings)[number];
  readonly filters: readonly Attached[];
  /** The match of the site's rule. By default, it takes every request. */
  readonly match?: object;
  /** The rule of a second route for the same host, and its filters. */
  readonly other?: { readonly path: string; readonly filters: readonly Omit<Attached, "at">[] };
};

const password = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";

/** The header with which a user logs in. The Secret `staff` has ann and root, and `partners` has bob. */
export const as = (user: string) => ({ authorization: `Basic ${btoa(`${user}:secret`)}` });

/** The classes, their Gateways and the Secrets of all sites. */
export const commonTo = (ports: readonly number[]): string =>
  joinDocuments(
    ...orderings.flatMap((ordering, index) => [
      classWith(ordering.toLowerCase(), {
        extensionFilters: { ordering },
        trafficExtensions: { luaNamespaces: ["team-a"] },
      }),
      manifest("Gateway", `team-a/${ordering.toLowerCase()}`, {
        gatewayClassName: ordering.toLowerCase(),
        allowedListeners: { namespaces: { from: "Same" } },
        listeners: [{ name: "web", port: ports[index], protocol: "HTTP", hostname: "none.test" }],
      }),
    ]),
    manifest("Secret", "team-a/staff", { stringData: { ".htpasswd": `ann:${password}\nroot:${password}` } }),
    manifest("Secret", "team-a/partners", { stringData: { ".htpasswd": `bob:${password}` } }),
    manifest("Secret", "team-a/keys", { stringData: { ann: "1" } }),
  );

function targetOf(at: Place | undefined, name: string): object {
  const kind = at?.startsWith("listener") ? "ListenerSet" : at === "Service" ? at : "HTTPRoute";
  if (at?.endsWith("selector")) return { targetSelectors: [{ kind, matchLabels: { site: name } }] };
  if (at === undefined || at.endsWith("list")) return {};
  return { targetRefs: [{ kind, name, ...(at === "rule by name" && { sectionName: "main" }) }] };
}

export function manifestsOf(site: Site, name: string, port: number, backend: EchoBackend): string {
  const all = [...site.filters, ...(site.other?.filters ?? []).map((each) => ({ ...each, at: undefined }))];
  const listAt = (place: Place | undefined) =>
    all.flatMap(({ at, entry }, index) => (at === place ? (entry ?? filterRef(`${name}-${index}`)) : []));
  const labelled = { labels: { site: name } };
  const route = (own: string, rule: object, metadata = {}) =>
    manifest("HTTPRoute", `team-a/${own}`, { parentRefs: [{ kind: "ListenerSet", name }], rules: [rule] }, metadata);
  const requests = listAt("listener's list");
  const listener = { name: "web", port, protocol: "HTTP", hostname: `${name}.test` };
  return joinDocuments(
    service(name, [backend]),
    manifest(
      "ListenerSet",
      `team-a/${name}`,
      {
        parentRef: { name: site.ordering.toLowerCase() },
        listeners: [{ ...listener, ...(requests.length > 0 && { filters: { requests } }) }],
      },
      labelled,
    ),
    route(
      name,
      {
        name: "main",
        matches: [site.match ?? {}],
        filters: listAt("rule's list"),
        backendRefs: [{ name, port: 80, filters: listAt("backendRef's list") }],
      },
      labelled,
    ),
    ...(site.other ? [site.other] : []).map(({ path }) =>
      route(`${name}-other`, {
        matches: [{ path: { value: path } }],
        filters: listAt(undefined),
        backendRefs: [{ name, port: 80 }],
      }),
    ),
    ...all.flatMap(({ at, spec }, index) =>
      spec
        ? manifest("HTTPFilter", `team-a/${name}-${index}`, { ...spec, ...targetOf(at, name) }).replaceAll("SITE", name)
        : [],
    ),
  );
}
