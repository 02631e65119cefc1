// Many small configurations side by side. Each is a site: a host with a ListenerSet, a route and a Service of its own.
import { filterRef, manifest, type Manifest } from "../../support/manifest.ts";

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

export type Filter = {
  /** The spec of an HTTPFilter, in which `SITE` stands for the name of the site. */
  readonly spec?: object;
  /** A filter of the Gateway API, for a list. */
  readonly entry?: object;
};

export type Attached = Filter & { readonly at: Place };

export type Site = {
  readonly filters: readonly Attached[];
  /** The match of the site's rule. By default, it takes every request. */
  readonly match?: object;
  /** The rule of a second route for the same host, and the filters of that route. */
  readonly other?: { readonly path: string; readonly filters: readonly Attached[] };
};

const password = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";

/** The header with which a user logs in. The Secret `staff` has ann and root, and `partners` has bob. */
export const as = (user: string) => ({ authorization: `Basic ${btoa(`${user}:secret`)}` });

export const secrets: readonly Manifest[] = Object.entries({ staff: ["ann", "root"], partners: ["bob"] }).map(
  ([name, users]) =>
    manifest("Secret", name, {
      data: { ".htpasswd": btoa(users.map((user) => `${user}:${password}`).join("\n")) },
    }),
);

function targetOf(at: Place, name: string): object {
  const kind = at.startsWith("listener") ? "ListenerSet" : at === "Service" ? at : "HTTPRoute";
  if (at.endsWith("selector")) return { targetSelectors: [{ kind, matchLabels: { site: name } }] };
  if (at.endsWith("list")) return {};
  return { targetRefs: [{ kind, name, ...(at === "rule by name" && { sectionName: "main" }) }] };
}

const listAt = (place: Place, filters: readonly Attached[], name: string) =>
  filters.flatMap(({ at, entry }, index) => (at === place ? (entry ?? filterRef(`${name}-${index}`)) : []));

/** A route of a site, with the HTTPFilters among `filters`. */
function routeOf(name: string, site: string, match: object, filters: readonly Attached[]): readonly Manifest[] {
  const rule = {
    name: "main",
    matches: [match],
    filters: listAt("rule's list", filters, name),
    ...(!filters.some(({ at, entry = {} }) => at === "rule's list" && "requestRedirect" in entry) && {
      backendRefs: [{ name: site, port: 80, filters: listAt("backendRef's list", filters, name) }],
    }),
  };
  const spec = { parentRefs: [{ kind: "ListenerSet", name: site }], rules: [rule] };
  return [
    manifest("HTTPRoute", name, { spec }, { labels: { site: name } }),
    ...filters.flatMap(({ at, spec: own }, index) =>
      own === undefined
        ? []
        : manifest("HTTPFilter", `${name}-${index}`, {
            spec: { ...JSON.parse(JSON.stringify(own).replaceAll("SITE", site)), ...targetOf(at, name) },
          }),
    ),
  ];
}

/** The objects of a site, apart from its Service. `port` is the Gateway's. */
export function objectsOf({ filters, match = {}, other }: Site, name: string, port: number): readonly Manifest[] {
  const requests = listAt("listener's list", filters, name);
  const listener = { name: "web", port, protocol: "HTTP", hostname: `${name}.test` };
  const listeners = [{ ...listener, ...(requests.length > 0 && { filters: { requests } }) }];
  return [
    manifest("ListenerSet", name, { spec: { parentRef: { name: "gw" }, listeners } }, { labels: { site: name } }),
    ...routeOf(name, name, match, filters),
    ...(other ? routeOf(`${name}-other`, name, { path: { value: other.path } }, other.filters) : []),
  ];
}
