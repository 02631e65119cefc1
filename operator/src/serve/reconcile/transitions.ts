// Keeps old TrafficExtensions running until the Envoys have ACKed all of an edit (a transition). Envoy gets ECDS
// resources (stages), routes and listeners one by one, so a request could otherwise miss both the old and the new
// authentication or other guard: operator/src/gatewayapi/extensions/stages.md#edits
import {
  type ConfigurationKey,
  extensionName,
  hasNetworkExtensions,
  type Ir,
  type Listener,
  listenerKey,
  parseResourceUseKey,
  resourceUseKey,
  type TrafficExtension,
} from "../../core/ir/index.ts";
import { type Clock, deepEqual, type Graph, type SourceTable, type Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import type { XdsTables } from "../../xds/index.ts";
import { extensionsDuringEdit, withoutExtensions } from "./leaving-extensions.ts";
import type { Publisher } from "./publisher.ts";

type Extensions = readonly TrafficExtension[];

/** An edit of a listener's extensions that its Envoys have yet to apply. */
type Transition = {
  readonly proxy: ConfigurationKey;
  /** Keys of the TrafficExtensions that are new or changed. */
  readonly coming: ReadonlySet<string>;
  /** Tells whether the Envoys have applied the edit. Undefined until the edit is published. */
  isApplied: (() => boolean) | undefined;
  checks: number;
};

/** What a round has done to routes. */
type RouteChanges = {
  readonly concern: (proxy: ConfigurationKey) => boolean;
  /** The configurations whose virtual hosts have changed. */
  readonly ofHosts: () => ReadonlySet<ConfigurationKey>;
  /** The extensions that have got their first override or lost their last, by `resourceUseKey`. */
  readonly overridden: ReadonlySet<string>;
};

export type Transitions = {
  /** Call it when the graph has settled. Returns whether it must settle again. */
  readonly sync: () => boolean;
  /** Whether the changes of a configuration are held back until the module of an extension has been fetched. */
  readonly isHeld: (proxy: ConfigurationKey) => boolean;
  /** Call it after each publication. */
  readonly published: () => void;
  /** Call it with each ACK or NACK of an Envoy. */
  readonly answered: (proxy: ConfigurationKey, isRejection: boolean) => void;
  readonly close: () => void;
};

type TransitionOptions = {
  readonly barrier: Publisher["barrier"];
  /** Filled with the keys of the TrafficExtensions that some Envoy has yet to apply. */
  readonly unapplied: SourceTable<true>;
  readonly isPublished: (proxy: ConfigurationKey) => boolean;
  readonly isRejected: (key: string, proxy: ConfigurationKey) => boolean;
  readonly clock: Clock;
  readonly enqueue: (action: () => void) => void;
};

/** How often we check whether all Envoys have applied an edit. The xDS server reports only the first ACK. */
const pollIntervalMs = 100;
/**
 * How often a transition is checked before it ends anyway, so that an Envoy that does not acknowledge it holds up the
 * others for a minute at most.
 */
const maxChecks = 600;

const extensionKeyOf = ({ origin }: TrafficExtension): string => objectKey(origin.namespace, origin.name);

/**
 * Returns `served`, the listeners as Envoys get them, and `overlapping`, which replaces a listener's extensions during
 * an edit.
 */
export function createServedListeners(graph: Graph, listeners: Table<Listener>) {
  const overlapping = graph.source<Extensions>("overlapping extensions", deepEqual);
  const served = graph.map("served listeners", {
    from: listeners,
    compute: (listener, key): Listener | undefined => {
      const extensions = overlapping.get(key);
      // Leave out the QUIC listener while the TCP listener still runs a network extension, which HTTP/3 would bypass.
      if (listener.quic && hasNetworkExtensions(overlapping.get(listenerKey(listener.proxy, listener.port))))
        return undefined;
      return extensions ? { ...listener, extensions } : listener;
    },
    equal: Object.is,
  });
  return { served, overlapping };
}

export function createTransitions(
  graph: Graph,
  { ir, xds, overlapping }: { readonly ir: Ir; readonly xds: XdsTables; readonly overlapping: SourceTable<Extensions> },
  { barrier, isPublished, unapplied, isRejected, clock, enqueue }: TransitionOptions,
): Transitions {
  if (barrier === undefined)
    return { sync: () => false, isHeld: () => false, published: () => {}, answered: () => {}, close: () => {} };
  const changedListeners = ir.listeners.watch();
  const [changedTables, changedHosts] = [xds.route.watch(), xds.virtualHost.watch()];
  const hostsByOverride = graph.index("hosts by overridden extension", ir.virtualHosts, ({ proxy, modules = [] }) =>
    modules.map(({ extension }) => resourceUseKey(proxy, extension)),
  );
  const overridden = graph.join("overridden extensions", { keysOf: [hostsByOverride], compute: () => true });
  const changedOverridden = overridden.watch();
  /** The listeners as of the last round. This map and the next two are keyed by listener key. */
  const lastListeners = new Map<string, Listener>();
  const activeByListener = new Map<string, Transition>();
  const finished = new Map<string, Transition>();
  let pausedProxies = new Set<ConfigurationKey>();
  /**
   * `RouteChanges.overridden` of earlier rounds that Envoys have not received, because their configuration is held
   * back.
   */
  let heldOverridden = new Set<string>();
  /** The same for `RouteChanges.ofHosts`. */
  let heldHosts = new Set<ConfigurationKey>();
  let cancelCheck: (() => void) | undefined;

  function beginTransition(key: string, last: Extensions, listener: Listener, changes: RouteChanges): void {
    const { proxy, extensions: next = [], awaits } = listener;
    const before = overlapping.get(key) ?? last;
    const extensions = extensionsDuringEdit({
      before,
      next,
      isAlone:
        !changes.concern(proxy) && awaits === undefined && !pausedProxies.has(proxy) && barrier?.(proxy)() === true,
      changesHosts: changes.ofHosts().has(proxy),
      overridden: ({ origin }) => {
        const use = resourceUseKey(proxy, extensionName(origin));
        if (changes.overridden.has(use)) return overridden.get(use) ? "after" : "before";
        return overridden.get(use) ? "throughout" : "never";
      },
      isRejected: (extension) => isRejected(extensionKeyOf(extension), proxy),
    });
    overlapping.set(key, deepEqual(extensions, next) ? undefined : extensions);
    const incomingKeys = new Set([
      ...(activeByListener.get(key)?.coming ?? []),
      ...withoutExtensions(next, before).map(extensionKeyOf),
    ]);
    activeByListener.set(key, { proxy, coming: incomingKeys, isApplied: undefined, checks: 0 });
  }

  function finishTransition(key: string, transition: Transition, changes: RouteChanges): void {
    const listener = lastListeners.get(key);
    const { extensions: next = [], awaits } = listener ?? {};
    if (listener && withoutExtensions(next, overlapping.get(key) ?? next).length > 0)
      beginTransition(key, next, listener, changes);
    else if (awaits !== undefined) activeByListener.set(key, { ...transition, coming: new Set() });
    else if (overlapping.get(key) === undefined) endTransition(key);
    else {
      // Old guards may refuse what the new ones allow, so the edit is in effect only once the Envoys have dropped them.
      overlapping.set(key, undefined);
      activeByListener.set(key, { ...transition, isApplied: undefined });
    }
  }

  function takeRouteChanges(): RouteChanges {
    const proxiesOf = (keys: Iterable<string>, earlier: Iterable<ConfigurationKey> = []) => {
      let proxies: ReadonlySet<ConfigurationKey> | undefined;
      return () => (proxies ??= new Set([...earlier, ...[...keys].map((key) => parseResourceUseKey(key).proxy)]));
    };
    const [tableProxies, ofHosts] = [proxiesOf(changedTables.take()), proxiesOf(changedHosts.take(), heldHosts)];
    return {
      concern: (proxy) => tableProxies().has(proxy) || ofHosts().has(proxy),
      ofHosts,
      overridden: heldOverridden.symmetricDifference(changedOverridden.take()),
    };
  }

  function endTransition(key: string): void {
    activeByListener.delete(key);
    overlapping.set(key, undefined);
  }

  function sync(): boolean {
    const wasRunning = activeByListener.size > 0;
    const changes = takeRouteChanges();
    for (const key of changedListeners.take()) {
      const [last, listener] = [lastListeners.get(key), ir.listeners.get(key)];
      if (listener === undefined) {
        lastListeners.delete(key);
        endTransition(key);
        continue;
      }
      lastListeners.set(key, listener);
      // A new listener that waits for a module counts as an edit too: if it was removed shortly before, Envoy would
      // open it with its old stages. The exception is a configuration's first publication, which must be complete.
      const isEdit = last
        ? last.awaits !== listener.awaits || !deepEqual(last.extensions, listener.extensions)
        : listener.awaits === "briefly" && isPublished(listener.proxy);
      if (isEdit) beginTransition(key, last?.extensions ?? [], listener, changes);
    }
    for (const [key, transition] of finished)
      if (activeByListener.get(key) === transition) finishTransition(key, transition, changes);
    finished.clear();
    if (!wasRunning && activeByListener.size === 0) return false;
    pausedProxies = new Set(
      [...activeByListener].flatMap(([key, { proxy }]) =>
        lastListeners.get(key)?.awaits === "briefly" ? [proxy] : [],
      ),
    );
    heldOverridden = new Set(
      changes.overridden.values().filter((use) => pausedProxies.has(parseResourceUseKey(use).proxy)),
    );
    heldHosts = new Set(pausedProxies.values().filter((proxy) => changes.ofHosts().has(proxy)));
    const incomingKeys = new Set(activeByListener.values().flatMap((transition) => transition.coming));
    for (const key of incomingKeys.union(new Set(unapplied.keys())))
      unapplied.set(key, incomingKeys.has(key) || undefined);
    return true;
  }

  /**
   * Looks for transitions whose edit the Envoys have applied. It only queues their end for a later round, so that the
   * quarantine can first handle a rejection that is on its way.
   */
  function queueAppliedTransitions(): void {
    for (const [key, transition] of activeByListener) {
      const { isApplied, checks, coming: incomingKeys } = transition;
      if (incomingKeys.size === 0 && lastListeners.get(key)?.awaits !== undefined) continue;
      if (isApplied?.() === true || checks > maxChecks) enqueue(() => finished.set(key, transition));
    }
  }

  function poll(): void {
    if (activeByListener.size === 0) return;
    cancelCheck ??= clock.after(pollIntervalMs, () => {
      cancelCheck = undefined;
      for (const transition of activeByListener.values()) transition.checks++;
      queueAppliedTransitions();
      poll();
    });
  }

  return {
    sync,
    isHeld: (proxy) => pausedProxies.has(proxy),
    published: () => {
      for (const transition of activeByListener.values())
        if (!pausedProxies.has(transition.proxy)) transition.isApplied ??= barrier(transition.proxy);
      queueAppliedTransitions();
      poll();
    },
    answered: (proxy, isRejection) => {
      const proxyTransitions = [...activeByListener].filter(([, transition]) => transition.proxy === proxy);
      if (proxyTransitions.length === 0) return;
      if (!isRejection) return queueAppliedTransitions();
      // After a rejection, wait anew: the next round publishes a replacement, which the Envoys must apply too.
      for (const [key, transition] of proxyTransitions)
        activeByListener.set(key, { ...transition, isApplied: undefined });
      enqueue(() => {});
    },
    close: () => cancelCheck?.(),
  };
}

/** Returns a function that records which extensions each listener runs. The graph need not settle again after it. */
export function followRunningExtensions(
  listeners: Table<Listener>,
  activeByListener: SourceTable<readonly TrafficExtension[]>,
): () => void {
  const changed = listeners.watch();
  return () => {
    for (const key of changed.take()) {
      const listener = listeners.get(key);
      activeByListener.set(key, listener && (listener.extensions ?? []));
    }
  };
}
