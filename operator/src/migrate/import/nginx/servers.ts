// Merges Ingresses into nginx's `server` and `location` blocks, as ingress-nginx does before it writes nginx.conf.
import { compareText, listOf } from "../../../core/lib/index.ts";
import { dig, namespacedName } from "../input/objects.ts";
import type { ImportNotes } from "../report/notes.ts";
import { type NginxController, redirectStatusOf } from "./controller.ts";
import { anyHost, type Ingress, type IngressBackend, type IngressPath } from "./ingress.ts";
import { globalStatements, type IngressSettings, parseSettings } from "./settings.ts";
import { type NginxStatement, parseSnippet } from "./snippet.ts";
import { isHostname, isValidNamespacedName, type NamespacedName, parseList, parseNamespacedRef } from "./values.ts";

export type NginxLocation = IngressPath & {
  readonly settings: IngressSettings;
  /** Set for the `/` that the controller adds if no Ingress has it, with the oldest Ingress's annotations. */
  readonly isFallback?: true;
  readonly canary?: { readonly settings: IngressSettings; readonly backend: IngressBackend };
};

export type NginxServer = {
  readonly host: string;
  /** The server's Ingresses except canaries, the oldest first. */
  readonly members: readonly [IngressSettings, ...IngressSettings[]];
  /** The server's locations, with the longest path first. */
  readonly locations: readonly NginxLocation[];
  /** Whether the paths of the host are regexes. If one path is a regex, ingress-nginx treats all as regexes. */
  readonly isRegex: boolean;
  /** The Ingress that gives the host TLS, and its Secret. Without a Secret, the host has the default certificate. */
  readonly tls: { readonly settings: IngressSettings; readonly secret: NamespacedName | undefined } | undefined;
  /** The statements that apply to all locations of the server. */
  readonly statements: readonly NginxStatement[];
};

/** Everything that one controller serves. */
export type NginxConfig = { readonly controller: NginxController; readonly servers: ReadonlyMap<string, NginxServer> };

/** The oldest Ingress of a host that has this annotation, which decides settings for the whole host. */
export const oldestWithAnnotation = (
  { members }: Pick<NginxServer, "members">,
  name: string,
): IngressSettings | undefined => members.find(({ own }) => own.get(name));

export const wildcardOf = (host: string): string => host.replace(/^[^.]+/, "*");

export const usesRegex = ({ path, settings }: NginxLocation): boolean =>
  settings.isOn("use-regex") || (settings.get("rewrite-target") ?? path) !== path;

export const isPassthrough = ({ host, members }: NginxServer): boolean =>
  host !== anyHost && members.some(({ isOn }) => isOn("ssl-passthrough"));

export function buildNginxConfig(
  served: readonly IngressSettings[],
  controller: NginxController,
  notes: ImportNotes,
): NginxConfig {
  const shared = globalStatements(controller);
  const claims = served.flatMap((settings) => ingressHosts(settings.ingress).map((host) => ({ host, settings })));
  const servers = new Map<string, NginxServer>();
  for (const [host, all] of Map.groupBy(claims, (claim) => claim.host)) {
    const { main: [oldest, ...others] = [], canaries = [] } = Object.groupBy(
      all.map(({ settings }) => settings),
      ({ isOn }) => (isOn("canary") ? "canaries" : "main"),
    );
    const locations = mergePaths(host, oldest ? [oldest, ...others] : [], canaries, controller, notes);
    if (oldest === undefined) continue;
    const members = [oldest, ...others] as const;
    const snippet = parseSnippet(
      "server-snippet",
      oldestWithAnnotation({ members }, "server-snippet")?.get("server-snippet"),
    );
    const statements = [...shared, ...snippet, ...appRootRedirect(locations)];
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
    for (const { other, topic, source } of aliasServersOf(server, controller, notes)) {
      const owner = servers.get(other.host);
      if (owner === undefined) servers.set(other.host, other);
      else if (owner.locations !== server.locations)
        notes.add(
          { source, topic, hosts: [server.host] },
          "not served",
          `${other.host}: Ingress ${namespacedName(owner.members[0].ingress)} has this hostname, and takes precedence`,
        );
    }
  for (const [host, server] of servers)
    if (server.tls === undefined) servers.set(host, { ...server, tls: servers.get(wildcardOf(host))?.tls });
  return { controller, servers };
}

export const ingressHosts = ({ rules }: Ingress): readonly string[] =>
  rules.length === 0 ? [anyHost] : [...new Set(rules.map(({ host }) => host))];

function pathsOf(settings: IngressSettings, host: string, notes: ImportNotes): readonly IngressPath[] {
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
  members: readonly IngressSettings[],
  canaries: readonly IngressSettings[],
  controller: NginxController,
  notes: ImportNotes,
): readonly NginxLocation[] {
  const locations = new Map<string, NginxLocation>();
  for (const settings of [...members, ...canaries])
    for (const path of pathsOf(settings, host, notes)) {
      const key = path.type === "Exact" ? `= ${path.path}` : path.path;
      const existing = locations.get(key);
      const backend = path.backend && resolvePort(path.backend, controller);
      const noteUnserved = (why: string) =>
        notes.add(
          { source: settings.ingress, topic: "rules", hosts: [host] },
          "not served",
          `path ${path.path}: ${why}`,
        );
      if (backend === undefined) noteUnserved("the controller supports only Services as backends");
      else if (!settings.isOn("canary")) {
        if (existing === undefined) locations.set(key, { ...path, backend, settings });
        else
          noteUnserved(`Ingress ${namespacedName(existing.settings.ingress)} has the same path, and takes precedence`);
      } else if (existing === undefined) noteUnserved("a canary needs another Ingress with the same host and path");
      else if (existing.canary)
        noteUnserved(`Ingress ${namespacedName(existing.canary.settings.ingress)} is its canary already`);
      else locations.set(key, { ...existing, canary: { settings, backend } });
    }
  const [oldest] = members;
  if (oldest !== undefined && !locations.has("/")) locations.set("/", catchAllLocation(host, oldest, controller));
  return [...locations.values()].toSorted(
    (left, right) => right.path.length - left.path.length || compareText(right.path, left.path),
  );
}

function catchAllLocation(host: string, oldest: IngressSettings, controller: NginxController): NginxLocation {
  const { ingress } = oldest;
  const settings = host === anyHost ? parseSettings(ingress, new Map(), controller) : oldest;
  const stated = host === anyHost ? undefined : ingress.defaultBackend;
  const backend = stated ? resolvePort(stated, controller) : errorPageBackendOf(settings, controller);
  return { path: "/", type: "Prefix", backend, settings, isFallback: true };
}

/** The first port of the Service that serves error pages and unknown paths. */
export function errorPageBackendOf(
  { get, ingress }: IngressSettings,
  { flags, lookup }: NginxController,
): IngressBackend | undefined {
  const service = parseNamespacedRef(
    get("default-backend") ?? flags.get("default-backend-service") ?? "",
    ingress.namespace,
  );
  const port = dig(listOf(dig(lookup("Service", namespacedName(service))?.value, "spec", "ports"))[0], "port");
  return isValidNamespacedName(service) ? { ...service, port: typeof port === "number" ? port : "first" } : undefined;
}

/** Resolves the port of a backend as the controller does: by its number, its name or its target port. */
export function resolvePort(backend: IngressBackend, { lookup }: NginxController): IngressBackend {
  const ports = listOf(dig(lookup("Service", namespacedName(backend))?.value, "spec", "ports"));
  const port = dig(
    ports.find((each) => ["port", "name", "targetPort"].some((field) => dig(each, field) === backend.port)),
    "port",
  );
  return typeof port === "number" ? { ...backend, port } : backend;
}

function tlsOf(host: string, members: readonly IngressSettings[]): NginxServer["tls"] {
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

function appRootRedirect(locations: readonly NginxLocation[]): readonly NginxStatement[] {
  const target = locations.map(({ settings }) => settings.get("app-root")).find((root) => root?.startsWith("/"));
  return target === undefined
    ? []
    : [{ kind: "rewrite", topic: "app-root", pattern: "^/$", target, status: 302, keepsQuery: false }];
}

/**
 * `other` is the server for a further host name. `topic` is the annotation that asks for it, on the Ingress `source`.
 */
type AliasServer = { readonly other: NginxServer; readonly topic: string; readonly source: Ingress | undefined };

/** The servers for `server-alias` and `from-to-www-redirect`. */
function aliasServersOf(server: NginxServer, controller: NginxController, notes: ImportNotes): readonly AliasServer[] {
  const aliasing = oldestWithAnnotation(server, "server-alias");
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
  const other: NginxServer = {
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
