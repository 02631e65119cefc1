// Finds the other Gatewright operators of a cluster by watching their Leases, so that no two write the same status.
import type { Lease } from "@gatewright/crd-types/coordination/v1";
import {
  type ApiServer,
  createListWatch,
  type ListWatch,
  type ListWatchOptions,
  type RawObject,
  resourcePath,
} from "../kubernetes/index.ts";
import type { Clock, Logger } from "../../core/lib/index.ts";
import { isLeaseOf, isOlderLease, leaseSelector, watchedNamespacesOf } from "./lease-owner.ts";
import { leaseHolder } from "./lease-spec.ts";

export type OtherOperatorsOptions = {
  readonly api: ApiServer;
  /** This operator's namespace. */
  readonly namespace: string;
  readonly controllerName: string;
  readonly logger: Logger;
  readonly clock: Clock;
  /** A monotonic clock. Default: `performance.now`. */
  readonly monotonicMs?: () => number;
  /** Replaces the list-watch in tests. */
  readonly watch?: (options: ListWatchOptions) => Pick<ListWatch, "state" | "close">;
};

export type OtherOperators = {
  /** Whether the Leases have been listed, or listing them failed although the API server is reachable. */
  readonly isKnown: () => boolean;
  /**
   * The Lease of an operator in another namespace that leads for the same controller name. Both operators would write
   * to the same Gateways.
   */
  readonly namesake: () => Lease | undefined;
  /** Whether another operator runs, or has run, in a namespace. */
  readonly isHome: (namespace: string) => boolean;
  /** The namespaces for which `isHome` is true. */
  readonly homes: () => readonly string[];
  /**
   * Whether this is the oldest running operator that watches the namespace; without a namespace, the oldest that
   * watches all. Only the oldest writes the status of objects that several operators read.
   */
  readonly isFirst: (namespace?: string) => boolean;
  /** Calls the listener when the result of `isHome` or `isOldestWatcher` may have changed. */
  readonly onChange: (listener: () => void) => void;
  readonly close: () => void;
};

type ObservedLease = { readonly lease: Lease; readonly text: string; readonly atMs: number };

/** A running operator renews its Lease every two seconds; this long without a change means that it is gone. */
const operatorGoneAfterMs = 60_000;

export function createOtherOperators(options: OtherOperatorsOptions): OtherOperators {
  const { api, namespace, controllerName, logger, clock, watch = createListWatch } = options;
  const monotonicMs = options.monotonicMs ?? (() => performance.now());
  const otherLeases = new Map<string, ObservedLease>();
  const listeners = new Set<() => void>();
  let ownLease: Lease | undefined;
  let lastNotified = "";
  let hasWarned = false;

  /** A Lease's age counts from when this process sees it change, because clocks of machines are not compared. */
  function observeLease(key: string, object: RawObject): void {
    if (!isLease(object)) return;
    if (object.metadata.namespace === namespace && isLeaseOf(object, controllerName)) {
      ownLease = object;
      return;
    }
    const text = JSON.stringify(object.spec ?? {});
    if (otherLeases.get(key)?.text !== text) otherLeases.set(key, { lease: object, text, atMs: monotonicMs() });
  }

  /** For each running operator whose Lease is older than ours, the namespaces that it watches; undefined for all. */
  const olderOperators = () =>
    [...otherLeases.values()]
      .filter(
        ({ lease, atMs }) =>
          monotonicMs() < atMs + operatorGoneAfterMs && (ownLease === undefined || !isOlderLease(ownLease, lease)),
      )
      .map(({ lease }) => watchedNamespacesOf(lease));

  const isOldestWatcher = (inNamespace?: string): boolean =>
    olderOperators().every(
      (watched) => watched !== undefined && (inNamespace === undefined || !watched.includes(inNamespace)),
    );

  const otherOperatorNamespaces = (): readonly string[] =>
    [...otherLeases.values()].flatMap(({ lease: { metadata } }) =>
      metadata.namespace === undefined || metadata.namespace === namespace ? [] : [metadata.namespace],
    );

  function notify(): void {
    const stateKey = `${JSON.stringify(olderOperators())} ${[...otherLeases.values()].map(({ lease }) => lease.metadata.namespace).join(" ")}`;
    if (stateKey === lastNotified) return;
    lastNotified = stateKey;
    for (const listener of listeners) listener();
  }

  let cancel = clock.after(operatorGoneAfterMs, function recheck() {
    notify();
    cancel = clock.after(operatorGoneAfterMs, recheck);
  });

  function warnOfMissingRights(): void {
    if (hasWarned || leases.state().trouble?.kind !== "forbidden") return;
    hasWarned = true;
    logger.warn(
      {},
      "cannot look for other operators in the cluster: a ClusterRole must allow list and watch on leases in coordination.k8s.io",
    );
  }

  const leases = watch({
    api,
    logger,
    clock,
    path: resourcePath({ group: "coordination.k8s.io", version: "v1", plural: "leases" }),
    name: "Lease",
    selectors: { labelSelector: leaseSelector },
    isOptional: true,
    onEvents: (events) => {
      for (const event of events)
        if (event.kind === "present") observeLease(event.key, event.object);
        else otherLeases.delete(event.key);
      notify();
    },
    onState: warnOfMissingRights,
  });

  return {
    isKnown: () => {
      const { isListed, trouble } = leases.state();
      return isListed || (trouble !== undefined && trouble.kind !== "unreachable");
    },
    namesake: () =>
      [...otherLeases.values()].find(
        ({ lease, atMs }) =>
          isLeaseOf(lease, controllerName) &&
          leaseHolder(lease) !== "" &&
          monotonicMs() < atMs + (lease.spec?.leaseDurationSeconds ?? 15) * 1_000,
      )?.lease,
    isHome: (inNamespace) => otherOperatorNamespaces().includes(inNamespace),
    homes: otherOperatorNamespaces,
    isFirst: isOldestWatcher,
    onChange: (listener) => void listeners.add(listener),
    close: () => {
      cancel();
      leases.close();
    },
  };
}

// Only narrows the type: the API server has already validated its objects.
const isLease = (object: RawObject): object is RawObject & Lease => "spec" in object;
