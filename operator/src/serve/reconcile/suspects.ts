// Lists the Kubernetes objects that may have caused a NACK of routes or of an ECDS resource (a stage), and builds dry
// runs to bisect them: test copies of the resource that end in a deliberate error, the mark.
import { quarantineKey, quarantineKeyIn } from "../../gatewayapi/index.ts";
import {
  type Ir,
  keyOfPart,
  type Origin,
  resourceUseKey,
  routeTableKeyOf,
  scriptNameOf,
  type VirtualHost,
  virtualHostKeyOf,
} from "../../core/ir/index.ts";
import { failedScriptOf, type XdsAck, type XdsResource } from "../../core/envoy-facts/index.ts";
import {
  buildDryRunHost,
  buildDryRunStage,
  buildDryRunTable,
  type DryRun,
  filtersOfRoute,
  type XdsTables,
} from "../../xds/index.ts";

/** A version of a resource, as Envoy's ACK or NACK names it. */
export type SentResource = Pick<XdsAck, "proxy" | "type"> & XdsAck["resources"][number];

/** The objects that a resource was made from, each by its `quarantineKey`. */
export type Suspects = {
  /** HTTPFilters, overrides and TrafficExtensions. */
  readonly filters: readonly string[];
  readonly routes: readonly string[];
  /** The object that an error of Envoy names as its cause, if it names one. */
  readonly namedIn: (error: string) => string | undefined;
  /** Builds a dry run of the resource without some objects. Envoy's error has `mark` if all the rest is valid. */
  readonly dryRun: (leftOut: ReadonlySet<string>, mark: string) => XdsResource | undefined;
};

type SuspectContent = {
  readonly filters: readonly Origin[];
  readonly routes: readonly Origin[];
  readonly build: (run: DryRun) => Omit<XdsResource, "name"> | undefined;
};

/** Undefined if another version of the resource has been published since. */
export function suspectsOf(
  ir: Ir,
  xds: XdsTables,
  sent: SentResource,
  published: Pick<XdsResource, "version" | "facts"> | undefined,
): Suspects | undefined {
  const { proxy, type, name, version } = sent;
  if (published?.version !== version) return undefined;
  const content = type === "extension" ? ecdsSuspectContent(xds, sent) : routeSuspectContent(ir, xds, sent);
  if (content === undefined) return undefined;
  const suspectKeyOf = (origin: Origin) => {
    const key = quarantineKey(origin.kind, origin.namespace, origin.name);
    return type === "extension" ? quarantineKeyIn(key, proxy) : key;
  };
  return {
    filters: [...new Set(content.filters.map(suspectKeyOf))],
    routes: [...new Set(content.routes.map(suspectKeyOf))],
    namedIn: (error) => {
      const script = failedScriptOf(error);
      const origin = content.filters.find((each) => scriptNameOf(each) === script);
      return origin && suspectKeyOf(origin);
    },
    dryRun: (leftOut, mark) => {
      const built = content.build({ mark, isLeftOut: (origin) => leftOut.has(suspectKeyOf(origin)) });
      // A dry run of routes has all the modules of the resource, but a dry run of a stage may lack some.
      const facts = type === "extension" ? undefined : published.facts;
      // Envoy rejects a response as a whole, so a dry run must be sent in a response of its own.
      return built && { name, ...(facts && { facts }), ...built, isSentAlone: true };
    },
  };
}

function ecdsSuspectContent(xds: XdsTables, { proxy, name }: SentResource): SuspectContent | undefined {
  const group = xds.extensionGroups.get(resourceUseKey(proxy, name));
  if (group === undefined) return undefined;
  const filters = group.extensions.flatMap(({ origin, code }) =>
    code.kind === "lua" || "file" in code ? [origin] : [],
  );
  return { filters, routes: [], build: (run) => buildDryRunStage(name, group, run) };
}

function routeSuspectContent(ir: Ir, xds: XdsTables, { type, name }: SentResource): SuspectContent | undefined {
  if (type === "virtualHost") {
    const host = ir.virtualHosts.get(virtualHostKeyOf(name));
    const table = host && ir.routeTables.get(host.routeTable);
    if (host === undefined || table === undefined) return undefined;
    return {
      filters: filterOriginsOf(host),
      routes: routeOriginsOf(host),
      build: (run) => buildDryRunHost(name, host, table, run),
    };
  }
  const key = routeTableKeyOf(name);
  const table = ir.routeTables.get(key);
  if (table === undefined) return undefined;
  const isPart = keyOfPart(name) !== undefined;
  // A table with VHDS has only the limits of its hosts.
  const keys = isPart ? xds.hostsOfPart(name) : table.discovery === "vhds" ? [] : (ir.virtualHostsOf.get(key) ?? []);
  const hosts = [...keys].flatMap((each) => ir.virtualHosts.get(each) ?? []);
  const limits = isPart ? [...keys].flatMap(xds.limitsOfHost) : xds.limitsIn(key);
  return {
    filters: [...hosts.flatMap(filterOriginsOf), ...limits.map(({ origin }) => origin)],
    routes: hosts.flatMap(routeOriginsOf),
    build: (run) => buildDryRunTable(name, { hosts, limits, modules: xds.modulesIn(key) }, table, run),
  };
}

/** The HTTPFilters of a virtual host's routes, of their backends and of its listener, and the routes' overrides. */
const filterOriginsOf = ({ routes, filters = [] }: VirtualHost): readonly Origin[] =>
  [...routes.flatMap(filtersOfRoute), ...filters, ...routes.flatMap(({ overrides = [] }) => overrides)].flatMap(
    ({ origin }) => origin ?? [],
  );

const routeOriginsOf = ({ routes }: VirtualHost): readonly Origin[] => routes.map(({ origin }) => origin);
