// Finds the Gateway listeners and TLSRoutes whose filter chains make Envoy NACK a listener, and quarantines them:
// translation leaves them out until they change. Each `yield` sends Envoy a dry run, a test listener with some of the
// chains, and returns Envoy's error, or undefined if they are valid.
import { chainQuarantineKey, listenerQuarantineKey } from "../../gatewayapi/index.ts";
import { type FilterChain, type Listener, resourceUseKey } from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { createChainDryRunBuilder } from "../../xds/index.ts";
import { type DryRunRequest, type DryRunSearch, findFailingParts } from "./dry-runs.ts";
import type { SearchContext } from "./secret-search.ts";

/** The object of a chain. `suspect` is its quarantine key. For a TLSRoute, `within` names its listener's chain. */
type ChainOwner = { readonly suspect: string; readonly namespace: string; readonly within?: string };

type OwnedChain = ChainOwner & { readonly chain: FilterChain; readonly hold: (error: string) => void };

/** `unexplained`: chains fail, but no single object is known to be the cause. */
export type ChainsResult =
  { readonly kind: "passed" | "found" } | { readonly kind: "unexplained"; readonly error: string };

/** How many filter chains are tried to find a control that passes. */
const maxControlChains = 16;

/**
 * Bisects the `candidates` to find the filter chains that Envoy rejects. The chains of a port share settings, such as
 * logs and extensions, so a chain is at fault only if a control, another chain like it, has passed. The chain's `hold`
 * then puts its object into quarantine.
 */
export function* findRejectedChains(
  listener: Listener,
  candidates: readonly FilterChain[],
  context: SearchContext,
): DryRunSearch<ChainsResult> {
  const { xds, proxy } = context;
  const encoded = xds.listener.get(resourceUseKey(proxy, listener.name));
  const ownedChains = ownedChainsOf(listener, context);
  if (encoded === undefined) return { kind: "passed" };
  const build = createChainDryRunBuilder(encoded, (name) => xds.secret.get(resourceUseKey(proxy, name)));
  const dryRunOf = (chainSubset: readonly OwnedChain[]): DryRunRequest => ({
    type: "listener",
    build: (dryRunMarker) =>
      build(
        chainSubset.map(({ chain }) => chain.name),
        dryRunMarker,
      ),
  });
  const names = new Set(candidates.map(({ name }) => name));
  const failed = new Map<string, { readonly part: OwnedChain; readonly error: string }>();
  let result: ChainsResult = { kind: "passed" };
  for (const sameProtocolChains of Map.groupBy(ownedChains, ({ chain }) => chain.http === undefined).values()) {
    const tested = sameProtocolChains.filter(({ chain }) => names.has(chain.name));
    const groupError = tested.length === 0 ? undefined : yield dryRunOf(tested);
    if (groupError === undefined) continue;
    result = { kind: "unexplained", error: groupError };
    for (const control of chooseControlChains(sameProtocolChains.length > 1 ? sameProtocolChains : ownedChains)) {
      if ((yield dryRunOf([control])) !== undefined) continue;
      yield* findFailingParts(tested, dryRunOf, (ownedChain, error) =>
        failed.set(ownedChain.chain.name, { part: ownedChain, error }),
      );
      break;
    }
  }
  for (const { part: ownedChain, error } of failed.values())
    if (!failed.has(ownedChain.within ?? "")) ownedChain.hold(error);
  return failed.size > 0 ? { kind: "found" } : result;
}

/** One chain of each namespace comes first, so that one team's chains cannot use up the tries. */
function chooseControlChains(ownedChains: readonly OwnedChain[]): readonly OwnedChain[] {
  const onePerNamespace = [...Map.groupBy(ownedChains, ({ namespace }) => namespace).values()].flatMap((own) =>
    own.slice(0, 1),
  );
  return [...new Set([...onePerNamespace, ...ownedChains])].slice(0, maxControlChains);
}

/**
 * Returns the filter chains that belong to a single object, each with that owner. A chain is named after the ID of its
 * listener. For TLS, a slash and a host follow; if that is not the listener's own, it comes from a TLSRoute.
 */
function ownedChainsOf(
  { filterChains, port }: Listener,
  { translation, proxy, accuse: quarantinerOf, isHeld: isQuarantined }: SearchContext,
): readonly OwnedChain[] {
  const { listenerGroups, attachments, rules } = translation;
  const owners = new Map<string, ChainOwner>();
  const byTable = new Map<string | undefined, { readonly id: string; readonly within: string }>();
  for (const parent of listenerGroups.keys()) {
    const group = listenerGroups.get(parent);
    if (group?.proxy !== proxy) continue;
    for (const listener of group.listeners.filter((each) => each.port === port && each.programmable)) {
      const { id, name, protocol, hostname = "*", routeTable } = listener;
      const chain = protocol === "TLS" ? `${id}/${hostname}` : id;
      // All listeners for plain HTTP share one chain.
      if (protocol !== "HTTP")
        owners.set(chain, { suspect: listenerQuarantineKey(parent, name), namespace: group.namespace });
      byTable.set(routeTable, { id, within: chain });
    }
  }
  // The oldest route gets a host.
  const ageSortKey = (route: string) => `${rules.get(route)?.createdAt} ${route}`;
  const routes = [...attachments.keys()].filter((route) => route.startsWith("TLSRoute "));
  for (const quarantineKey of routes.toSorted((left, right) => compareText(ageSortKey(left), ageSortKey(right)))) {
    const namespace = quarantineKey.slice("TLSRoute ".length, quarantineKey.indexOf("/"));
    for (const { routeTable, hosts } of attachments.get(quarantineKey)?.parents.flatMap(({ listeners }) => listeners) ??
      []) {
      const { id, within: listenerChain } = byTable.get(routeTable) ?? {};
      for (const host of hosts)
        if (listenerChain && !owners.has(`${id}/${host}`))
          owners.set(`${id}/${host}`, { suspect: quarantineKey, namespace, within: listenerChain });
    }
  }
  return filterChains.flatMap((chain) => {
    const owner = owners.get(chain.name);
    if (owner === undefined) return [];
    const quarantinesOnlyChain = owner.within !== undefined && isQuarantined(owner.suspect);
    return [
      {
        ...owner,
        chain,
        hold: quarantinerOf(quarantinesOnlyChain ? chainQuarantineKey(proxy, chain.name) : owner.suspect),
      },
    ];
  });
}
