// Shrinks RDS and VHDS resources. In their compact variant, a list of HTTP filters that many virtual hosts have is
// stored once, in the route table. Each host reports the lists that it could move there (its offers), and the table
// chooses those that save most: docs/adr/0131-shared-filters-stand-once.md
import { create } from "@bufbuild/protobuf";
import {
  RouteMatchSchema,
  type VirtualHost,
  VirtualHostSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import { compareText, deepEqual } from "../../core/lib/index.ts";
import { encode, typeUrl } from "../../core/proto/index.ts";
import {
  listenerEntryName,
  listFilterName,
  movableLists,
  type NamedFilter,
  sharedListConfigs,
} from "../filters/index.ts";
import { type EncodedResource, encodeResource } from "../resource.ts";
import { concatBytes, decodeHost, HostBytes, type HostParts, joinHost, splitEncodedHost } from "./host-bytes.ts";
import { catchAllRouteName } from "./listener-filters.ts";
import { methodCaseFilter, methodCaseRouteName } from "./method-case.ts";
import { everyPath } from "./route-init.ts";

/**
 * What the compact variant must know of a host's routes. They are most of its bytes, and so are decoded only to be
 * changed.
 */
type RoutesOutline = {
  /** The index of the route that a shared list can replace; -1 if there is none. */
  readonly methodRoute: number;
  /** Whether the last route is a catch-all that no request reaches. */
  readonly endsInVain: boolean;
  readonly hasListOfRules: boolean;
};

/** A list of filters that a host offers to move to its route table. */
export type ListOffer = {
  readonly ids: readonly string[];
  readonly savedBytes: number;
  readonly host: HostParts & RoutesOutline;
  /** Which of the host's lists it is. */
  readonly index: number;
};

export type EncodedHost = Pick<EncodedResource, "body" | "compact"> & {
  readonly offers?: readonly ListOffer[];
  /** Set if the host has offers, or lists of its listener. */
  readonly parts?: ListOffer["host"];
};

const everyRequest = create(RouteMatchSchema, everyPath);

/**
 * Compiling the regex that refuses lower-case methods would be half of a host's cost, so a shared list refuses them
 * instead. But if a filter can make Envoy select the route again, only the route sees the request's final method.
 */
const outlineRoutes = ({ routes, typedPerFilterConfig }: VirtualHost, keepsRoute: boolean): RoutesOutline => ({
  methodRoute: keepsRoute ? routes.findIndex(({ name }) => name === methodCaseRouteName) : -1,
  endsInVain: routes.at(-1)?.name === catchAllRouteName && deepEqual(routes.at(-2)?.match, everyRequest),
  hasListOfRules: listFilterName in typedPerFilterConfig,
});

const movableListsOf = (host: VirtualHost, { methodRoute }: RoutesOutline) =>
  movableLists(host, methodRoute === -1 ? undefined : methodCaseFilter);

/**
 * A compact variant, whose bytes are built only when an Envoy is to get them. Variants with the same `lists` (IDs) are
 * equal.
 */
export class CompactForm {
  readonly lists: readonly string[];
  readonly #build: (ids: readonly string[]) => Uint8Array;
  #last: { readonly ids: string; readonly body: Uint8Array } | undefined;

  constructor(lists: readonly string[], build: (ids: readonly string[]) => Uint8Array) {
    this.lists = lists;
    this.#build = build;
  }

  bodyWith(ids: readonly string[]): Uint8Array {
    if (this.#last?.ids !== ids.join()) this.#last = { ids: ids.join(), body: this.#build(ids) };
    return this.#last.body;
  }
}

/** Encodes a host that may have a compact variant. It keeps its bytes and shared lists, and not its message. */
export function encodeWithOffers(message: VirtualHost, keepsRoute: boolean): EncodedResource & EncodedHost {
  const outline = outlineRoutes(message, keepsRoute);
  const movable = movableListsOf(message, outline);
  if (movable.length === 0 && !(listenerEntryName in message.typedPerFilterConfig))
    return encodeResource(VirtualHostSchema, message);
  const host = Object.assign(new HostBytes(message), outline);
  const offers = movable.map(({ ids, savedBytes }, index) => ({ ids, savedBytes, host, index }));
  return lazyEncodedHost(host, offers);
}

/** A function of its own, so that its closures do not keep the message alive. */
function lazyEncodedHost(
  host: HostBytes & ListOffer["host"],
  offers: readonly ListOffer[],
): EncodedResource & EncodedHost {
  const lists = offers.flatMap(({ ids }) => ids);
  return {
    version: host.version,
    typeUrl: typeUrl(VirtualHostSchema),
    get body() {
      return host.whole();
    },
    offers,
    parts: host,
    compact: new CompactForm(lists, (ids) => compactHost(host, ids)),
  };
}

/** A host without some of the configurations that it shares with others. */
export function withoutConfigs(host: ListOffer["host"], names: readonly string[]): EncodedHost {
  const shared = Object.fromEntries(Object.entries(host.shared ?? {}).filter(([name]) => !names.includes(name)));
  const rest = { body: host.body, shared };
  return host.hasListOfRules ? encodeWithOffers(decodeHost(rest), false) : { body: joinHost(rest) };
}

const filtersOfOffer = ({ host, index }: ListOffer): readonly NamedFilter[] =>
  movableListsOf(decodeHost(host), host)[index]?.filters ?? [];

function compactHost(encoded: ListOffer["host"], sharedListIds: readonly string[]): Uint8Array {
  // Only moving the list of rules changes routes.
  const { host, routes } = encoded.hasListOfRules
    ? { host: decodeHost(encoded), routes: [] }
    : splitEncodedHost(encoded);
  // Envoy rebuilds each route at any edit, even the catch-all after a rule that already takes every request.
  const droppedRouteIndexes = encoded.endsInVain ? [host.routes.length + routes.length - 1] : [];
  for (const { ids, hasFirst, move } of movableListsOf(host, encoded)) {
    const id = ids.find((each) => sharedListIds.includes(each));
    if (id === undefined) continue;
    move(id);
    if (hasFirst) droppedRouteIndexes.push(encoded.methodRoute);
  }
  const isNeeded = (_: unknown, index: number) => !droppedRouteIndexes.includes(index);
  host.routes = host.routes.filter(isNeeded);
  return concatBytes([encode(VirtualHostSchema, host), ...routes.filter(isNeeded)]);
}

/**
 * A list must save a table at least this many bytes, since the checks of a shared list make each of its requests
 * slightly more expensive.
 */
const minSavedBytes = 32_768;

/**
 * An offer that enough hosts make. Its rank grows only when the saving doubles, so that edits rarely change a table's
 * choice.
 */
export type ListCandidate = { readonly offer: ListOffer; readonly rank: number };

export function listCandidateOf(offer: ListOffer | undefined, hosts: number): ListCandidate | undefined {
  const saved = (hosts - 1) * (offer?.savedBytes ?? 0);
  return offer && saved >= minSavedBytes ? { offer, rank: Math.floor(Math.log2(saved)) } : undefined;
}

export const keyOfOffer = ({ ids }: ListOffer): string => ids.join();

export const candidatesAmong = (hosts: readonly EncodedHost[]): readonly ListCandidate[] =>
  [
    ...Map.groupBy(
      hosts.flatMap(({ offers = [] }) => offers),
      keyOfOffer,
    ).values(),
  ].flatMap((equalOffers) => listCandidateOf(equalOffers[0], equalOffers.length) ?? []);

/** Gives each entry of the chain to the list that saves most. Returns their IDs, and the bytes that add them to an encoded table. */
export function chooseSharedLists(candidates: readonly ListCandidate[]) {
  const chosen = new Map<string, ListOffer>();
  const ranked = candidates.toSorted(
    (left, right) => right.rank - left.rank || compareText(keyOfOffer(left.offer), keyOfOffer(right.offer)),
  );
  for (const { offer } of ranked) {
    const id = offer.ids.find(([entry]) => !chosen.keys().some((taken) => taken[0] === entry));
    if (id !== undefined) chosen.set(id, offer);
  }
  const encodeLists = () => {
    const configs = [...chosen].flatMap(([id, offer]) => Object.entries(sharedListConfigs(id, filtersOfOffer(offer))));
    const typedPerFilterConfig = Object.fromEntries(configs);
    return encode(RouteConfigurationSchema, create(RouteConfigurationSchema, { typedPerFilterConfig }));
  };
  return { ids: [...chosen.keys()].toSorted(), encodeLists };
}
