// Builds dry runs of routes and ECDS resources (stages), to find the object behind a NACK. A dry run is a resource that
// Envoy builds completely and then rejects, because its last part is deliberately invalid. The error tells whether
// Envoy got that far, and Envoy keeps serving what it had: operator/src/serve/quarantine.md
import { create } from "@bufbuild/protobuf";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Origin, RouteTable, TrafficExtension, VirtualHost } from "../core/ir/index.ts";
import { encode, type Init, typeUrl } from "../core/proto/index.ts";
import type { FilterConfigs, LimitInstance } from "./filters/index.ts";
import { type EncodedResource, resourceFromBytes } from "./resource.ts";
import { buildRouteTable, buildVirtualHost } from "./route/index.ts";
import { buildExtensionGroup, type ExtensionGroup } from "./traffic-extension/index.ts";

export type DryRun = {
  /** A hostname that no request has. Envoy's error contains it if the rest of the resource is valid. */
  readonly mark: string;
  /** Selects the objects whose parts the resource lacks. */
  readonly isLeftOut: (origin: Origin) => boolean;
};

const encodeHost = (host: Init<typeof VirtualHostSchema>) => encode(VirtualHostSchema, create(VirtualHostSchema, host));

/** A host without the parts that are left out. It may lack auth filters, so it gets a hostname that no request has. */
const strippedHost = (host: VirtualHost, hostname: string, table: RouteTable, { isLeftOut }: DryRun): Uint8Array =>
  buildVirtualHost({ ...omitLeftOutParts(host, isLeftOut), host: hostname }, table.name, table.routeAttributes).encoded
    ?.body ?? new Uint8Array();

/** Envoy builds a host's routes and filters before it looks at the hostnames, and rejects a duplicate hostname. */
export function buildDryRunHost(name: string, host: VirtualHost, table: RouteTable, run: DryRun): EncodedResource {
  const parts = [strippedHost(host, run.mark, table, run), encodeHost({ name, domains: [run.mark] })];
  return resourceFromBytes(typeUrl(VirtualHostSchema), Buffer.concat(parts));
}

type TableContent = {
  readonly hosts: readonly VirtualHost[];
  readonly limits: readonly LimitInstance[];
  readonly modules: FilterConfigs;
};

/**
 * Envoy builds a table's own filters first, and then its hosts in their order. `name` may be that of a part. The table
 * never asks for VHDS, since Envoy would then remember its hosts although it rejects them.
 */
export function buildDryRunTable(name: string, content: TableContent, table: RouteTable, run: DryRun): EncodedResource {
  const bodies = [
    ...content.hosts.map((host, at) => strippedHost(host, `${at}.${run.mark}`, table, run)),
    encodeHost({ name: run.mark, domains: [run.mark, run.mark] }),
  ];
  return buildRouteTable(
    { name, discovery: "inline" },
    bodies.map((body) => ({ body })),
    content.limits.filter(({ origin }) => !run.isLeftOut(origin)),
    content.modules,
  );
}

/** The stage may lack guards, so it starts with a filter that refuses all requests. Its last script fails to load. */
export function buildDryRunStage(
  name: string,
  group: ExtensionGroup,
  { mark, isLeftOut }: DryRun,
): EncodedResource | undefined {
  const [first] = group.extensions;
  if (group.stage === "network" || first === undefined) return undefined;
  const { ofService: _, ...template } = first;
  const stub = (role: string, code: TrafficExtension["code"]): TrafficExtension => ({
    ...template,
    origin: { ...template.origin, namespace: "dry_run", name: role },
    code,
  });
  const extensions = [
    stub("start", { kind: "error" }),
    ...group.extensions.filter(({ origin }) => !isLeftOut(origin)),
    stub("end", { kind: "lua", source: `error("${mark}")` }),
  ];
  return buildExtensionGroup(name, { ...group, extensions });
}

/** Copies a part of the IR without the routes, filters and overrides that are left out, whichever list they are in. */
function omitLeftOutParts<T>(part: T, isLeftOut: DryRun["isLeftOut"]): T;
function omitLeftOutParts(part: unknown, isLeftOut: DryRun["isLeftOut"]): unknown {
  if (Array.isArray(part))
    return part.flatMap((item: unknown) =>
      hasOrigin(item) && isLeftOut(item.origin) ? [] : [omitLeftOutParts(item, isLeftOut)],
    );
  if (!isObjectLiteral(part)) return part;
  return Object.fromEntries(
    Object.entries(part).map(([key, value]) => [key, key === "config" ? value : omitLeftOutParts(value, isLeftOut)]),
  );
}

const isObjectLiteral = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

const hasOrigin = (value: unknown): value is { readonly origin: Origin } =>
  isObjectLiteral(value) && isObjectLiteral(value["origin"]);
