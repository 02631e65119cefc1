// Merges Ingresses into hosts, as the controller does before it writes nginx.conf.
import { compareText, listOf } from "../../../core/lib/index.ts";
import { dig, keyOf } from "../input/objects.ts";
import type { Notes } from "../report/notes.ts";
import { type Controller, redirectStatusOf } from "./controller.ts";
import { anyHost, type Backend, type Ingress, type IngressPath } from "./ingress.ts";
import { globalStatements, parseSettings, type Settings } from "./settings.ts";
import { parseSnippet, type Statement } from "./snippet.ts";
import { isHostname, isReference, parseList, qualified, type Reference } from "./values.ts";

export type Location = IngressPath & {
  readonly settings: Settings;
  /**
   * Set for the location `/` that the controller adds if no Ingress has that path. It has the annotations of the host's
   * oldest Ingress.
   */
  readonly isFallback?: true;
  readonly canary?: { readonly settings: Settings; readonly backend: Backend };
};

export type Server = {
  readonly host: string;
  /** The server's Ingresses except canaries, the oldest first. */
  readonly members: readonly [Settings, ...Settings[]];
  /** The server's locations, with the longest path first. */
  readonly locations: readonly Location[];
  /** Whether the paths of the host are regexes. If one path is a regex, ingress-nginx treats all as regexes. */
  readonly isRegex: boolean;
  /** The Ingress that gives the host TLS, and its Secret. Without a Secret, the host has the default certificate. */
  readonly tls: { readonly settings: Settings; readonly secret: Reference | undefined } | undefined;
  /** The statements that apply to all locations of the server. */
  readonly statements: readonly Statement[];
};

/** Everything that one controller serves. */
export type Site = { readonly controller: Controller; readonly servers: ReadonlyMap<string, Server> };

/** The oldest Ingress of a host that has this annotation, which decides settings for the whole host. */
export const firstWith = ({ members }: Pick<Server, "members">, name: string): Settings | undefined =>
  members.find(({ own }) => own.get(name));

export const wildcardOf = (host: string): string => host.replace(/^[^.]+/, "*");

export const usesRegex = ({ path, settings }: Location): boolean =>
  settings.isOn("use-regex") || (settings.get("rewrite-target") ?? path) !== path;

export const isPassthrough = ({ host, members }: Server): boolean =>
  host !== anyHost && members.some(({ isOn }) => isOn("ssl-passthrough"));

export function buildSite(served: readonly Settings[], controller: Controller, notes: Notes): Site {
  const shared = globalStatements(controller);
  const claims = served.flatMap((settings) => hostsOf(settings.ingress).map((host) => ({ host, settings })));
  const servers = new Map<string, Server>();
  for (const [host, all] of Map.groupBy(claims, (claim) => claim.host)) {
    const { main: [oldest, ...others] = [], canaries = [] } = Object.groupBy(
      all.map(({ settings }) => settings),
      ({ isOn }) => (isOn("canary") ? "canaries" : "main"),
    );
    const locations = mergePaths(host, oldest ? [oldest, ...others] : [], canaries, controller, notes);
    if (oldest === undefined) continue;
    const members = [oldest, ...others] as const;
    const snippet = parseSnippet("server-snippet", firstWith({ members }, "server-snippet")?.get("server-snippet"));
    const statements = [...shared, ...snippet, ...appRoot(locations)];
    servers.set(host, {
      host,
      members,
      locations,
      isRegex: locations.some(usesRegex),
      tls: tlsOf(host, members),
      statements,
    });
  }
  for (const server of servers.values().toArray())
    for (const { other, topic, source } of otherNames(server, controller, notes)) {
      const owner = servers.get(other.host);
      if (owner === undefined) servers.set(other.host, other);
      else if (owner.locations !== server.locations)
        notes.add(
          { source, topic, hosts: [server.host] },
          "not served",
          `${other.host}: Ingress ${keyOf(owner.members[0].ingress)} has this hostname, and takes precedence`,
        );
    }
  for (const [host, server] of servers)
    if (server.tls === undefined) servers.set(host, { ...server, tls: servers.get(wildcardOf(host))?.tls });
  return { controller, servers };
}

export const hostsOf = ({ rules }: Ingress): readonly string[] =>
  rules.length === 0 ? [anyHost] : [...new Set(rules.map(({ host }) => host))];

function pathsOf(settings: Settings, host: string, notes: Notes): readonly IngressPath[] {
  const { rules, defaultBackend } = settings.ingress;
  if (rules.length === 0) return [{ path: "/", type: "Prefix", backend: defaultBackend }];
  const isPrefix = (path: IngressPath) =>
    path.path.endsWith("/") ||
    usesRegex({ ...path, settings }) ||
    notes.ask(
      { topic: "implementation-specific", hosts: [host] },
      "a path such as /img of type ImplementationSpecific also matches /imgs, unless you decide otherwise",
      {
        prefix: "treat it as Prefix, as the last release of the controller does",
        "string-prefix": "keep it, as a plain location of nginx does",
      },
    ) === "prefix";
  return rules
    .flatMap((rule) => (rule.host === host ? rule.paths : []))
    .map((path) => (path.type === "ImplementationSpecific" && isPrefix(path) ? { ...path, type: "Prefix" } : path));
}

function mergePaths(
  host: string,
  members: readonly Settings[],
  canaries: readonly Settings[],
  controller: Controller,
  notes: Notes,
): readonly Location[] {
  const locations = new Map<string, Location>();
  for (const settings of [...members, ...canaries])
    for (const path of pathsOf(settings, host, notes)) {
      const key = path.type === "Exact" ? `= ${path.path}` : path.path;
      const winner = locations.get(key);
      const backend = path.backend && resolvePort(path.backend, controller);
      const lose = (why: string) =>
        notes.add(
          { source: settings.ingress, topic: "rules", hosts: [host] },
          "not served",
          `path ${path.path}: ${why}`,
        );
      if (backend === undefined) lose("the controller supports only Services as backends");
      else if (!settings.isOn("canary")) {
        if (winner === undefined) locations.set(key, { ...path, backend, settings });
        else lose(`Ingress ${keyOf(winner.settings.ingress)} has the same path, and takes precedence`);
      } else if (winner === undefined) lose("a canary needs another Ingress with the same host and path");
      else if (winner.canary) lose(`Ingress ${keyOf(winner.canary.settings.ingress)} is its canary already`);
      else locations.set(key, { ...winner, canary: { settings, backend } });
    }
  const [oldest] = members;
  if (oldest !== undefined && !locations.has("/")) locations.set("/", fallback(host, oldest, controller));
  return [...locations.values()].toSorted(
    (left, right) => right.path.length - left.path.length || compareText(right.path, left.path),
  );
}

function fallback(host: string, oldest: Settings, controller: Controller): Location {
  const { ingress } = oldest;
  const settings = host === anyHost ? parseSettings(ingress, new Map(), controller) : oldest;
  const stated = host === anyHost ? undefined : ingress.defaultBackend;
  const backend = stated ? resolvePort(stated, controller) : errorBackend(settings, controller);
  return { path: "/", type: "Prefix", backend, settings, isFallback: true };
}

/** The first port of the Service that serves error pages and unknown paths. */
export function errorBackend({ get, ingress }: Settings, { flags, lookup }: Controller): Backend | undefined {
  const service = qualified(get("default-backend") ?? flags.get("default-backend-service") ?? "", ingress.namespace);
  const port = dig(listOf(dig(lookup("Service", keyOf(service))?.value, "spec", "ports"))[0], "port");
  return isReference(service) ? { ...service, port: typeof port === "number" ? port : "first" } : undefined;
}

/** Resolves the port of a backend as the controller does: by its number, its name or its target port. */
export function resolvePort(backend: Backend, { lookup }: Controller): Backend {
  const ports = listOf(dig(lookup("Service", keyOf(backend))?.value, "spec", "ports"));
  const port = dig(
    ports.find((each) => ["port", "name", "targetPort"].some((field) => dig(each, field) === backend.port)),
    "port",
  );
  return typeof port === "number" ? { ...backend, port } : backend;
}

function tlsOf(host: string, members: readonly Settings[]): Server["tls"] {
  const settings = members.find(({ ingress }) => ingress.tls.length > 0);
  if (settings === undefined || host === anyHost) return undefined;
  const { tls, namespace } = settings.ingress;
  // If no entry names the host, ingress-nginx also looks for it in the certificates of the other entries. We cannot,
  // because we do not read their Secrets.
  const entry =
    tls.find(({ hosts }) => hosts.includes(host)) ??
    tls.find(({ hosts }) => hosts.length === 0 || hosts.includes(wildcardOf(host)));
  return { settings, secret: entry?.secret ? { namespace, name: entry.secret } : undefined };
}

function appRoot(locations: readonly Location[]): readonly Statement[] {
  const target = locations.map(({ settings }) => settings.get("app-root")).find((root) => root?.startsWith("/"));
  return target === undefined
    ? []
    : [{ kind: "rewrite", topic: "app-root", pattern: "^/$", target, status: 302, keepsQuery: false }];
}

/**
 * `other` is the server for a further host name. `topic` is the annotation that asks for it, on the Ingress `source`.
 */
type OtherName = { readonly other: Server; readonly topic: string; readonly source: Ingress | undefined };

/** The servers for `server-alias` and `from-to-www-redirect`. */
function otherNames(server: Server, controller: Controller, notes: Notes): readonly OtherName[] {
  const aliasing = firstWith(server, "server-alias");
  const names = parseList(aliasing?.get("server-alias")?.toLowerCase().replaceAll(/\s+/g, ","));
  for (const name of names.filter((each) => !isHostname(each)))
    notes.confirm(
      { source: aliasing?.ingress, topic: "server-alias", hosts: [server.host] },
      `${name} is not a hostname, and is not imported`,
    );
  const aliases = names
    .filter(isHostname)
    .map((host) => ({ other: { ...server, host }, topic: "server-alias", source: aliasing?.ingress }));
  const topic = "from-to-www-redirect";
  const redirecting = server.members.find(({ isOn }) => isOn(topic));
  if (redirecting === undefined || server.host.startsWith("*")) return aliases;
  const host = server.host.startsWith("www.") ? server.host.slice("www.".length) : `www.${server.host}`;
  const settings = parseSettings(redirecting.ingress, new Map([[topic, "true"]]), controller);
  const target = `$scheme://${server.host}$request_uri`;
  const tls = tlsOf(host, server.members);
  const other: Server = {
    host,
    members: [settings],
    locations: [{ path: "/", type: "Prefix", backend: undefined, settings }],
    isRegex: false,
    tls: tls?.secret ? tls : server.tls,
    statements: [
      { kind: "rewrite", topic, pattern: "^", target, status: redirectStatusOf(controller), keepsQuery: false },
    ],
  };
  return [...aliases, { other, topic, source: redirecting.ingress }];
}
