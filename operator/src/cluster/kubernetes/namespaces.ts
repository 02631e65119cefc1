// Runs a list-watch for each kind and namespace, for an operator that may read only selected namespaces.
import { type Clock, fieldOf, type Logger, systemClock } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import type { ApiServer } from "./api-server.ts";
import type { CatchUpOptions } from "./catch-up.ts";
import { createListWatch, type ListWatch, type ListWatchOptions, type ListWatchState } from "./list-watch.ts";
import type { RawObject } from "./raw-object.ts";
import type { ReadError } from "./read-failure.ts";
import { namespacedPath } from "./resource-path.ts";
import { newestVersionOf } from "./versions.ts";

type NamespacedWatchOptions = ListWatchOptions & {
  /** Set if a namespace counts as watched even if this kind may not be read there. */
  readonly isDispensable?: boolean;
  /** The watch goes on for a minute in a namespace that is no longer watched, so that its reader can clean up. */
  readonly lingers?: boolean;
};

/** The namespaces that an operator watches. */
export type WatchedNamespaces = {
  /** Whether a namespace is chosen, and all watches have listed their objects in it. */
  readonly has: (namespace: string) => boolean;
  /** The chosen namespaces, in order. Undefined if all are watched. */
  readonly list: () => readonly string[] | undefined;
  /**
   * Watches a namespaced kind in each chosen namespace; `path` is the kind's path without a namespace. The objects of a
   * namespace that is no longer watched are reported as gone.
   */
  readonly watch: (options: NamespacedWatchOptions) => ListWatch;
  /** Calls the listener with each namespace for which `has` has changed. */
  readonly onChange: (listener: (namespace: string) => void) => void;
  readonly close: () => void;
};

export const allNamespaces: WatchedNamespaces = {
  has: () => true,
  list: () => undefined,
  watch: createListWatch,
  onChange: () => undefined,
  close: () => undefined,
};

export type SelectedNamespacesOptions = {
  readonly api: ApiServer;
  readonly logger: Logger;
  /** The operator's namespace, without which it cannot start. */
  readonly own: string;
  readonly names: readonly string[];
  /** Namespaces with this label are watched in addition to `names`. */
  readonly label?: { readonly name: string; readonly value: string } | undefined;
  readonly clock?: Clock;
};

/** How long the start waits for a forbidden namespace. A starting API server forbids everything for a moment. */
const forbiddenGraceMs = 5_000;
export const lingerMs = 60_000;

/** One kind, with a watch for each namespace. */
type KindWatches = {
  options: NamespacedWatchOptions;
  readonly watches: Map<string, ListWatch>;
  isListed: boolean;
  lastReported: string;
};

/** The state of one namespace. In the phase `forbidden` it is still being listed, but nothing waits for it. */
type NamespaceState = { phase: "listing" | "forbidden" | "watched"; cancelGrace?: () => void };

/**
 * Follows the namespaces that are named or have a label. Their objects are read with the permissions that each
 * namespace grants.
 */
export function createSelectedNamespaces(options: SelectedNamespacesOptions): WatchedNamespaces {
  const { api, logger, own: ownNamespace, names, label, clock = systemClock } = options;
  const kinds = new Set<KindWatches>();
  const namespaceStates = new Map<string, NamespaceState>();
  const lingerTimers = new Map<string, () => void>();
  const listeners = new Set<(namespace: string) => void>();
  const has = (namespace: string) => namespaceStates.get(namespace)?.phase === "watched";

  const isChosen = (name: string, { metadata }: RawObject): boolean =>
    name === ownNamespace ||
    names.includes(name) ||
    (label !== undefined && fieldOf(fieldOf(metadata, "labels"), label.name) === label.value);

  function addNamespace(namespace: string): void {
    if (namespaceStates.has(namespace)) return;
    namespaceStates.set(namespace, { phase: "listing" });
    lingerTimers.get(namespace)?.();
    lingerTimers.delete(namespace);
    for (const kind of kinds) startWatch(kind, namespace);
  }

  function startWatch(kind: KindWatches, namespace: string): void {
    if (kind.watches.has(namespace)) return;
    const { path, name, marker } = kind.options;
    const watch = createListWatch({
      ...kind.options,
      path: namespacedPath(namespace, path),
      name: `${name} in namespace ${namespace}`,
      marker: marker?.metadata.namespace === namespace ? marker : undefined,
      // Until the namespace is watched, failures are logged at level debug, because `updatePhase` warns once for all
      // kinds.
      logger: {
        child: (fields) => logger.child(fields),
        debug: (fields, message) => logger.debug(fields, message),
        info: (fields, message) => logger[has(namespace) ? "info" : "debug"](fields, message),
        warn: (fields, message) =>
          logger[has(namespace) || namespace === ownNamespace ? "warn" : "debug"](fields, message),
        error: (fields, message) => logger.error(fields, message),
      },
      onState: () => {
        updatePhase(namespace, watch);
        notifyState(kind);
      },
    });
    kind.watches.set(namespace, watch);
  }

  /** Decides whether a namespace counts as watched, after the state of one of its watches has changed. */
  function updatePhase(namespace: string, changed: ListWatch): void {
    const member = namespaceStates.get(namespace);
    if (member === undefined || member.phase === "watched") return;
    const unlistedWatches = [...kinds].flatMap(({ watches, options: { isDispensable = false } }) => {
      const watch = watches.get(namespace);
      return watch === undefined || isInitialListDone(watch.state(), isDispensable) ? [] : [watch];
    });
    if (unlistedWatches.length === 0) {
      member.cancelGrace?.();
      logger.info({ namespace }, "watching a namespace");
      return setPhase(namespace, member, "watched");
    }
    // One kind could be listed. A RoleBinding grants the rights for all kinds at once, so the others retry now.
    if (changed.state().isListed) for (const watch of unlistedWatches) watch.retry();
    const failure = () =>
      unlistedWatches.map((watch) => watch.state().trouble).find((each) => each?.kind === "forbidden");
    if (namespace === ownNamespace || failure() === undefined) return;
    member.cancelGrace ??= clock.after(forbiddenGraceMs, () => {
      logger.warn(
        { namespace, failure: failure()?.message },
        `namespace ${namespace} is not watched until a RoleBinding there gives the operator its permissions`,
      );
      setPhase(namespace, member, "forbidden");
    });
  }

  function setPhase(namespace: string, member: NamespaceState, phase: NamespaceState["phase"]): void {
    member.phase = phase;
    if (phase === "watched") for (const listener of listeners) listener(namespace);
    for (const kind of kinds) notifyState(kind);
  }

  function removeNamespace(namespace: string): void {
    const wasWatched = has(namespace);
    namespaceStates.get(namespace)?.cancelGrace?.();
    if (!namespaceStates.delete(namespace)) return;
    for (const kind of kinds) if (!kind.options.lingers) stopWatch(kind, namespace);
    const cancel = clock.after(lingerMs, () => {
      lingerTimers.delete(namespace);
      for (const kind of kinds) stopWatch(kind, namespace);
    });
    lingerTimers.set(namespace, cancel);
    if (!wasWatched) return;
    logger.info({ namespace }, "no longer watching a namespace");
    for (const listener of listeners) listener(namespace);
  }

  function stopWatch({ watches, options: { onEvents } }: KindWatches, namespace: string): void {
    const keys = [...(watches.get(namespace)?.keys() ?? [])];
    watches.get(namespace)?.close();
    watches.delete(namespace);
    if (keys.length > 0) onEvents(keys.map((key) => ({ kind: "gone", key })));
  }

  function stateOf(kind: KindWatches): ListWatchState {
    const namespaceListState = namespaceWatch.state();
    const readableNamespaces = [...namespaceStates].filter(([, { phase }]) => phase !== "forbidden");
    const states = readableNamespaces.flatMap(([namespace]) => kind.watches.get(namespace)?.state() ?? []);
    kind.isListed ||=
      namespaceListState.isListed &&
      readableNamespaces.every(([namespace]) => has(namespace)) &&
      states.every(({ isListed }) => isListed);
    const trouble = namespaceListState.trouble ?? states.find((state) => state.trouble !== undefined)?.trouble;
    const sum = (field: "objects" | "lists" | "watches") => states.reduce((all, state) => all + state[field], 0);
    return {
      isListed: kind.isListed,
      ...([namespaceListState, ...states].some((state) => state.isListingAgain) && { isListingAgain: true }),
      newestVersion: newestVersionOf(states.map(({ newestVersion }) => newestVersion)),
      objects: sum("objects"),
      lists: sum("lists"),
      watches: sum("watches"),
      ...(trouble !== undefined && { trouble }),
    };
  }

  /** A namespace that has revoked our permissions must not hold up the others. We cannot read its routes either. */
  async function catchUp(
    { watches }: KindWatches,
    catchUpOptions: CatchUpOptions = {},
  ): Promise<ReadError | undefined> {
    const failures = [...watches].map(async ([namespace, watch]) => {
      const namespaceScopes = catchUpOptions.scopes?.filter((scope) => scope.namespace === namespace);
      if (!has(namespace) || namespaceScopes?.length === 0) return undefined;
      const failure = await watch.catchUp({ ...catchUpOptions, scopes: namespaceScopes });
      return failure?.kind === "forbidden" && namespace !== ownNamespace ? undefined : failure;
    });
    return (await Promise.all(failures)).find((failure) => failure !== undefined);
  }

  function notifyState(kind: KindWatches): void {
    const { isListed, trouble } = stateOf(kind);
    const stateKey = `${isListed} ${trouble?.kind}`;
    if (stateKey === kind.lastReported) return;
    kind.lastReported = stateKey;
    kind.options.onState?.();
  }

  const namespaceWatch = createListWatch({
    api,
    logger,
    clock,
    path: "/api/v1/namespaces",
    name: "Namespace",
    metadataOnly: true,
    onEvents: (events) => {
      for (const event of events)
        if (event.kind === "present" && isChosen(event.key, event.object)) addNamespace(event.key);
        else removeNamespace(event.key);
      for (const kind of kinds) notifyState(kind);
    },
    onState: () => {
      for (const kind of kinds) notifyState(kind);
    },
  });

  return {
    has,
    list: () => [...namespaceStates.keys()].filter(has).toSorted(),
    watch: (watchOptions) => {
      const kind: KindWatches = { options: watchOptions, watches: new Map(), isListed: false, lastReported: "" };
      kinds.add(kind);
      for (const namespace of namespaceStates.keys()) startWatch(kind, namespace);
      return {
        state: () => stateOf(kind),
        keys: () => kind.watches.values().flatMap((watch) => [...watch.keys()]),
        doubt: (key) => kind.watches.get(namespaceOf(key))?.doubt(key),
        moveTo: (path) => {
          kind.options = { ...kind.options, path };
          for (const [namespace, watch] of kind.watches) watch.moveTo(namespacedPath(namespace, path));
        },
        retry: () => {
          for (const watch of kind.watches.values()) watch.retry();
        },
        catchUp: (catchUpOptions) => catchUp(kind, catchUpOptions),
        refresh: (withinMs) => {
          for (const watch of [namespaceWatch, ...kind.watches.values()]) watch.refresh(withinMs);
        },
        close: () => {
          kinds.delete(kind);
          for (const watch of kind.watches.values()) watch.close();
        },
      };
    },
    onChange: (listener) => void listeners.add(listener),
    close: () => {
      namespaceWatch.close();
      for (const { cancelGrace } of namespaceStates.values()) cancelGrace?.();
      for (const cancel of lingerTimers.values()) cancel();
    },
  };
}

/**
 * Whether we can stop waiting for a kind's first list. If we are forbidden to read the kind, we keep waiting unless it
 * is dispensable, because Envoy would lose everything that depends on it. The cause may be only a mistake in a role, or
 * a starting API server.
 */
export const isInitialListDone = ({ isListed, trouble }: ListWatchState, isDispensable: boolean): boolean =>
  isListed || trouble?.kind === "missing" || (trouble?.kind === "forbidden" && isDispensable);
