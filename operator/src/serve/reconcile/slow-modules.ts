// Limits how long a TrafficExtension's pending Wasm or dynamic module delays other xDS updates.
import type { ExtensionPlans } from "../../gatewayapi/index.ts";
import type { Clock, SourceTable } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import type { ModuleState, ModuleStore } from "../../modules/index.ts";
import { createFeed, type Feed, moduleFeedSource } from "./feeds.ts";

/** How long a module's download may hold back a new listener, and the other changes of its configuration. */
const downloadWaitMs = 2_000;
/** The same for its test load in a separate Envoy. That is longer, since that Envoy's pod has to start. */
const testLoadWaitMs = 14_000;
/**
 * How long the modules of one namespace may hold back other changes in total, however many extensions it creates
 * meanwhile. This matters because the Envoys of the mesh serve all namespaces.
 */
const namespaceWaitMs = 30_000;

type ModuleSources = {
  readonly states: SourceTable<ReadonlyMap<string, ModuleState>>;
  readonly slow: SourceTable<true>;
};

/** The feed of modules, which also marks an extension as `slow` once its module has been pending for too long. */
export function createModuleFeed(
  store: ModuleStore,
  plans: ExtensionPlans,
  { states, slow }: ModuleSources,
  clock: Clock,
  enqueue: (action: () => void) => void,
): Feed {
  const feed = createFeed(moduleFeedSource(store, plans), states, enqueue);
  /** For each pending extension, the function that cancels its timer. */
  const timers = new Map<string, () => void>();
  /**
   * The namespaces whose modules hold back other changes. Once a namespace's time `isOver`, those changes are published
   * without waiting for it.
   */
  const namespaceWaits = new Map<string, { readonly cancel: () => void; readonly isOver: boolean }>();

  function updateTimer(key: string): void {
    if ([...(states.get(key)?.values() ?? [])].every(({ kind }) => kind !== "pending")) {
      timers.get(key)?.();
      timers.delete(key);
      slow.set(key, undefined);
    } else if (!timers.has(key)) {
      waitForModule(key, downloadWaitMs);
      const namespace = namespaceOf(key);
      if (!namespaceWaits.has(namespace)) waitForNamespace(namespace, 0);
      if (namespaceWaits.get(namespace)?.isOver) slow.set(key, true);
    }
  }

  function waitForNamespace(namespace: string, waitedMs: number): void {
    const awaitedExtensions = () =>
      [...timers.keys()].filter((key) => namespaceOf(key) === namespace && !slow.get(key));
    const isOver = waitedMs >= namespaceWaitMs;
    if (isOver) for (const key of awaitedExtensions()) slow.set(key, true);
    const cancel = clock.after(downloadWaitMs, () =>
      enqueue(() => {
        if (awaitedExtensions().length === 0) namespaceWaits.delete(namespace);
        else waitForNamespace(namespace, waitedMs + downloadWaitMs);
      }),
    );
    namespaceWaits.set(namespace, { cancel, isOver });
  }

  function waitForModule(key: string, totalMs: number): void {
    const cancel = clock.after(downloadWaitMs, () =>
      enqueue(() => {
        if (timers.get(key) !== cancel) return;
        const isOnTrial = [...(states.get(key)?.values() ?? [])].some((state) => "isOnTrial" in state);
        if (isOnTrial && totalMs < testLoadWaitMs) waitForModule(key, totalMs + downloadWaitMs);
        else slow.set(key, true);
      }),
    );
    timers.set(key, cancel);
  }

  return {
    sync: () => {
      const changed = feed.sync();
      for (const key of changed) updateTimer(key);
      return changed;
    },
    close: () => {
      feed.close();
      for (const cancel of timers.values()) cancel();
      for (const { cancel } of namespaceWaits.values()) cancel();
    },
  };
}
