import { chainSuspect, listenerSuspect } from "../../gatewayapi/index.ts";
import { type FilterChain, type Listener, useKey } from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { dryRunsOfChains } from "../../xds/index.ts";
import { type DryRunRequest, type DrySearch, findFailing } from "./dry-runs.ts";
import type { SearchContext } from "./secret-search.ts";

/** The object of a chain. For a TLSRoute, `within` names the chain of its listener. */
type ChainOwner = { readonly suspect: string; readonly namespace: string; readonly within?: string };

type OwnedChain = ChainOwner & { readonly chain: FilterChain; readonly hold: (error: string) => void };

/** `unexplained`: chains fail, but no single object is known to be the cause. */
export type ChainsResult =
  { readonly kind: "passed" | "found" } | { readonly kind: "unexplained"; readonly error: string };

/** How many filter chains are tried to find one that passes. */
const maxWitnesses = 16;

/**
 * Finds the listeners and routes whose filter chains Envoy rejects, among `suspected`.
 *
 * The chains of a port share settings, such as logs and extensions. So a chain is a culprit only if a *witness*, another
 * chain like it, has passed.
 */
export function* searchChains(
  listener: Listener,
  suspected: readonly FilterChain[],
  context: SearchContext,
): DrySearch<ChainsResult> {
  const { xds, proxy } = context;
  const encoded = xds.listener.get(useKey(proxy, listener.name));
  const parts = ownedChainsOf(listener, context);
  if (encoded === undefined) return { kind: "passed" };
  const build = dryRunsOfChains(encoded, (name) => xds.secret.get(useKey(proxy, name)));
  const runOf = (some: readonly OwnedChain[]): DryRunRequest => ({
    type: "listener",
    build: (mark) =>
      build(
        some.map(({ chain }) => chain.name),
        mark,
      ),
  });
  const names = new Set(suspected.map(({ name }) => name));
  const failed = new Map<string, { readonly part: OwnedChain; readonly error: string }>();
  let result: ChainsResult = { kind: "passed" };
  for (const alike of Map.groupBy(parts, ({ chain }) => chain.http === undefined).values()) {
    const suspects = alike.filter(({ chain }) => names.has(chain.name));
    const ofAll = suspects.length === 0 ? undefined : yield runOf(suspects);
    if (ofAll === undefined) continue;
    result = { kind: "unexplained", error: ofAll };
    for (const witness of witnessesAmong(alike.length > 1 ? alike : parts)) {
      if ((yield runOf([witness])) !== undefined) continue;
      yield* findFailing(suspects, runOf, (part, error) => failed.set(part.chain.name, { part, error }));
      break;
    }
  }
  for (const { part, error } of failed.values()) if (!failed.has(part.within ?? "")) part.hold(error);
  return failed.size > 0 ? { kind: "found" } : result;
}

/** One chain of each namespace comes first, so that one team's chains cannot use up the tries. */
function witnessesAmong(parts: readonly OwnedChain[]): readonly OwnedChain[] {
  const firsts = [...Map.groupBy(parts, ({ namespace }) => namespace).values()].flatMap((own) => own.slice(0, 1));
  return [...new Set([...firsts, ...parts])].slice(0, maxWitnesses);
}

/**
 * The chains that belong to one object. A chain is named after the ID of its listener. For TLS, a slash and a host
 * follow; if that is not the listener's own, it comes from a TLSRoute.
 */
function ownedChainsOf(
  { filterChains, port }: Listener,
  { translation, proxy, accuse, isHeld }: SearchContext,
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
        owners.set(chain, { suspect: listenerSuspect(parent, name), namespace: group.namespace });
      byTable.set(routeTable, { id, within: chain });
    }
  }
  // The oldest route gets a host.
  const ageOf = (route: string) => `${rules.get(route)?.createdAt} ${route}`;
  const routes = [...attachments.keys()].filter((route) => route.startsWith("TLSRoute "));
  for (const suspect of routes.toSorted((left, right) => compareText(ageOf(left), ageOf(right)))) {
    const namespace = suspect.slice("TLSRoute ".length, suspect.indexOf("/"));
    for (const { routeTable, hosts } of attachments.get(suspect)?.parents.flatMap(({ listeners }) => listeners) ?? []) {
      const { id, within } = byTable.get(routeTable) ?? {};
      for (const host of hosts)
        if (within && !owners.has(`${id}/${host}`)) owners.set(`${id}/${host}`, { suspect, namespace, within });
    }
  }
  return filterChains.flatMap((chain) => {
    const owner = owners.get(chain.name);
    if (owner === undefined) return [];
    const isHostsFault = owner.within !== undefined && isHeld(owner.suspect);
    return [{ ...owner, chain, hold: accuse(isHostsFault ? chainSuspect(proxy, chain.name) : owner.suspect) }];
  });
}
