import { create } from "@bufbuild/protobuf";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { HeaderValueOption_HeaderAppendAction } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import type { RouteTable } from "../../core/ir/index.ts";
import { type FilterConfigs, type LimitInstance, tableLimitConfigs } from "../filters/index.ts";
import { adsConfigSource, encode, typeUrl } from "../../core/proto/index.ts";
import { type EncodedResource, resourceFromBytes } from "../resource.ts";
import { contentVersion } from "../version.ts";
import { candidatesAmong, chooseSharedLists, CompactForm, type EncodedHost, type ListCandidate } from "./compact.ts";
import { allTableNeeds, headersOfTable, type TableHeaderNeed } from "./retries.ts";

/** The protobuf field number of `virtual_hosts` in RouteConfiguration. */
const virtualHostsField = RouteConfigurationSchema.field.virtualHosts.number;

/**
 * The header `alt-svc`, which announces HTTP/3 for an hour. The header of a rule or a backend takes precedence.
 * https://www.rfc-editor.org/rfc/rfc7838
 */
const altSvcHeader = (authority: string) => ({
  header: { key: "alt-svc", value: `h3="${authority}"; ma=3600` },
  appendAction: HeaderValueOption_HeaderAppendAction.ADD_IF_ABSENT,
});

export type TableHead = Pick<RouteTable, "name" | "discovery" | "http3Authority"> & {
  /** What the routes of its hosts need. Default: all that any route can need. */
  readonly needs?: readonly TableHeaderNeed[];
};

/** Assembles a route table from its encoded virtual hosts. Reusing their bytes makes an edit cheap. */
export function buildRouteTable(
  { name, discovery, http3Authority, needs = allTableNeeds }: TableHead,
  hosts: readonly EncodedHost[],
  limits: readonly LimitInstance[],
  configs: FilterConfigs,
  removedRequestHeaders: readonly string[] = [],
): EncodedResource {
  const head = create(RouteConfigurationSchema, {
    name,
    // Clients name the port in `Host` where it is not the default one; Gateway API's hostnames have none.
    ignorePortInHostMatching: true,
    // Envoy need not check that clusters exist: they are sent before their routes, and a route to a missing cluster
    // fails only its own requests.
    validateClusters: false,
    requestHeadersToAdd: [...headersOfTable(needs)],
    requestHeadersToRemove: [...removedRequestHeaders],
    // Clients need not know how fast backends are.
    responseHeadersToRemove: ["x-envoy-upstream-service-time"],
    responseHeadersToAdd: http3Authority === undefined ? [] : [altSvcHeader(http3Authority)],
    typedPerFilterConfig: { ...tableLimitConfigs(limits), ...configs },
    ...(discovery === "vhds" ? { vhds: { configSource: adsConfigSource() } } : {}),
  });
  const encodedHead = encode(RouteConfigurationSchema, head);
  const encoded = resourceFromBytes(
    typeUrl(RouteConfigurationSchema),
    appendEncodedHosts(
      encodedHead,
      hosts.map(({ body }) => body),
    ),
  );
  const { ids, encodeLists } = chooseSharedLists(candidatesAmong(hosts));
  if (ids.length === 0) return encoded;
  // In a part, reading `body` makes a copy. That would share a block of Node's buffer pool with a kept compact variant.
  const compactHost = (host: EncodedHost) =>
    host.compact?.lists.some((id) => ids.includes(id)) ? host.compact.bodyWith(ids) : host.body;
  const bodyWith = () => appendEncodedHosts(Buffer.concat([encodedHead, encodeLists()]), hosts.map(compactHost));
  return { ...encoded, compact: new CompactForm([], bodyWith) };
}

function appendEncodedHosts(encodedHead: Uint8Array, hosts: readonly Uint8Array[]): Uint8Array {
  const writer = new BinaryWriter().raw(encodedHead);
  for (const body of hosts) writer.tag(virtualHostsField, WireType.LengthDelimited).bytes(body);
  return writer.finish();
}

/** Adds a compact variant to a table whose hosts are separate resources. Its version covers both variants. */
export function withSharedListVariant(table: EncodedResource, candidates: readonly ListCandidate[]): EncodedResource {
  const { ids, encodeLists } = chooseSharedLists(candidates);
  if (ids.length === 0) return table;
  const version = contentVersion(Buffer.from([table.version, ...ids].join()));
  return { ...table, version, compact: new CompactForm(ids, () => Buffer.concat([table.body, encodeLists()])) };
}

/** Tells the code that delivers modules which of them a route table runs. */
export function withModuleFacts(table: EncodedResource, modules: FilterConfigs): EncodedResource {
  const names = Object.keys(modules);
  return names.length > 0 ? { ...table, facts: { modules: names } } : table;
}
