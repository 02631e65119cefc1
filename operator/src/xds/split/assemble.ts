// Assembles a part of a split route table from its encoded hosts.
import type { VirtualHost } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  disabledEntryConfig,
  type FilterConfigs,
  type LimitInstance,
  listenerEntryName,
  listsOfListener,
} from "../filters/index.ts";
import type { EncodedResource } from "../resource.ts";
import {
  buildRouteTable,
  CompactForm,
  type EncodedHost,
  encodeHostConfigs,
  type TableHead,
  withoutConfigs,
} from "../route/index.ts";
import { checksOf } from "./host-checks.ts";
import { keyHeader } from "./key-module.ts";

export type HostInPart = { readonly host: VirtualHost; readonly encoded: EncodedResource & EncodedHost };

export function assemblePart(
  head: Omit<TableHead, "discovery">,
  hosts: readonly HostInPart[],
  limits: readonly LimitInstance[],
  modules: FilterConfigs,
): EncodedResource {
  const lists = commonListsOf(hosts);
  const encodedHosts = hosts.map((each) => {
    const checks = checksOf(each.host, each.encoded.version);
    const own = lists ? withoutLists(each.encoded, lists) : each.encoded;
    return checks ? withConfigs(own, encodeHostConfigs(checks)) : own;
  });
  return buildRouteTable({ ...head, discovery: "inline" }, encodedHosts, limits, { ...modules, ...lists }, [keyHeader]);
}

/**
 * The lists of the listener, if all hosts that have any have the same. A part arrives in one piece, so it can hold them
 * under their own names. That spares each request the checks of a shared list.
 */
function commonListsOf(hosts: readonly HostInPart[]): FilterConfigs | undefined {
  // The bytes of a host behind an early extension do not show its lists.
  if (hosts.some(({ host }) => host.rerouting === "early")) return undefined;
  const [first, ...others] = hosts.map(({ encoded }) => listsOf(encoded)).filter((each) => listenerEntryName in each);
  return others.every((each) => deepEqual(each, first)) ? first : undefined;
}

const listsOf = ({ parts }: EncodedHost): FilterConfigs => listsOfListener(parts?.shared ?? {});

const withoutListenerEntry = encodeHostConfigs({ [listenerEntryName]: disabledEntryConfig });

const withoutLists = (host: EncodedHost, lists: FilterConfigs): EncodedHost =>
  host.parts && listenerEntryName in listsOf(host)
    ? withoutConfigs(host.parts, Object.keys(lists))
    : withConfigs(host, withoutListenerEntry);

/** Protobuf merges messages that follow each other. */
function withConfigs({ body, compact, offers = [] }: EncodedHost, configs: Uint8Array): EncodedHost {
  const append = (bytes: Uint8Array) => Buffer.concat([bytes, configs]);
  const inPart = compact && new CompactForm(compact.lists, (ids) => append(compact.bodyWith(ids)));
  return { body: append(body), offers, ...(inPart && { compact: inPart }) };
}
