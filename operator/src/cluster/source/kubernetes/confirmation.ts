// Confirms that a delayed change is safe to apply. Each kind has its own watch, which may be late, so this makes the
// relevant watches catch up: first those of guards, and then those of routes.
import { kinds } from "@gatewright/crd-types";
import {
  type ApiServer,
  ApiUnreachableError,
  type CatchUpOptions,
  isSuccess,
  type CatchUpScope,
  type ListWatch,
  type MarkerObject,
  newestVersionOf,
  resourcePath,
} from "../../kubernetes/index.ts";
import type { StoredKind } from "../../../core/store/index.ts";
import type { ChangeOrderOptions, DelayedChange } from "./change-order.ts";
import {
  catchUpScopesFor,
  guardKinds,
  isCustomKind,
  orderedKinds,
  parentKinds,
  policyKinds,
  routeAdmittingKinds,
  routeKinds,
} from "./protection.ts";

export type ConfirmationOptions = {
  readonly api: ApiServer;
  /** Undefined if the kind is not served, as far as discovery knows. */
  readonly watchOf: (kind: StoredKind) => Pick<ListWatch, "catchUp" | "state"> | undefined;
  /** Resolves when no object of these kinds waits for a Secret or ConfigMap. */
  readonly dataRead: (kinds: readonly StoredKind[]) => Promise<void>;
  /** Called when a kind has come or gone, which discovery may not have noticed yet. */
  readonly onDoubt: () => void;
};

export type Confirmation = {
  readonly confirm: ChangeOrderOptions["confirm"];
  /** Confirms the first lists, which the API server has served at different times. */
  readonly confirmStart: (needsServices: () => boolean) => Promise<string | undefined>;
};

const guardingKinds = [...policyKinds, ...parentKinds];

const kindsCaughtUpFirst = guardingKinds.filter((kind) => kind !== "EnvoyFilter");

const customKinds = [...orderedKinds].filter(isCustomKind);

/** A dummy HTTPFilter. When its watch delivers our write to it, that watch has caught up. */
export const filterMarkerIn = (namespace: string): MarkerObject => ({
  apiVersion: `${kinds.HTTPFilter.group}/${kinds.HTTPFilter.version}`,
  kind: "HTTPFilter",
  metadata: {
    namespace,
    name: "gatewright-marker",
    annotations: {
      "kubernetes.io/description":
        "Has no effect. Gatewright writes to it to learn that it has seen all other HTTPFilters.",
    },
  },
  spec: { idleTimeout: "5m" },
});

type CatchUpOptionsByKind = (kind: StoredKind) => CatchUpOptions;

/**
 * Routes come last: if a route still exists after we have seen no guard for it, then it really had none. Each kind
 * takes a request, even one without objects: its first guard may be the one that we have missed.
 */
export function createConfirmation({
  api,
  watchOf,
  dataRead: waitForReferencedData,
  onDoubt: onServedKindsChanged,
}: ConfirmationOptions): Confirmation {
  async function catchUp(kind: StoredKind, catchUpOptions: CatchUpOptions): Promise<string | undefined> {
    if (catchUpOptions.scopes?.length === 0) return undefined;
    const watch = watchOf(kind);
    if (watch === undefined) return guardKinds.includes(kind) ? await confirmAbsent(kind) : undefined;
    const failure = await watch.catchUp(catchUpOptions);
    if (failure?.kind === "missing") onServedKindsChanged();
    return failure && `${kind} cannot be read: ${failure.message}`;
  }

  /** A CRD may be installed, and a guard and its route be created, before discovery has noticed. */
  async function confirmAbsent(kind: StoredKind): Promise<string | undefined> {
    try {
      const response = await api.request({ method: "GET", path: resourcePath(kinds[kind]), query: { limit: 1 } });
      if (response.status === 404 || response.status === 403) return undefined;
      if (isSuccess(response)) onServedKindsChanged();
      return `${kind} is not read yet`;
    } catch (error) {
      if (error instanceof ApiUnreachableError) return error.message;
      throw error;
    }
  }

  const newestVersionAmong = (chosenKinds: readonly StoredKind[]) =>
    newestVersionOf(chosenKinds.map((kind) => watchOf(kind)?.state().newestVersion));

  async function catchUpKinds(
    chosenKinds: readonly StoredKind[],
    catchUpOptions: CatchUpOptionsByKind,
  ): Promise<string | undefined> {
    // An outdated list must not count. It has to be as new as the changes, and as the lists of the earlier steps.
    const [newestCustom, newestOfAll] = [newestVersionAmong(customKinds), newestVersionAmong([...orderedKinds])];
    const minVersionsOf = (kind: StoredKind) => ({
      notBefore: isCustomKind(kind) ? newestCustom : undefined,
      likelyNotBefore: newestOfAll,
    });
    const failures = await Promise.all(
      chosenKinds.map((kind) => catchUp(kind, { ...catchUpOptions(kind), ...minVersionsOf(kind) })),
    );
    await waitForReferencedData(chosenKinds);
    return failures.find((failure) => failure !== undefined);
  }

  /** The kinds that matter only with certain guards. An EnvoyFilter does nothing but configure a TrafficExtension. */
  const dependentKinds = (needsServices: boolean): readonly StoredKind[] => [
    ...(needsServices ? (["Service"] as const) : []),
    ...(watchOf("TrafficExtension")?.state().objects ? (["EnvoyFilter"] as const) : []),
  ];

  async function catchUpInOrder(
    catchUpOptions: CatchUpOptionsByKind,
    needsServices: () => boolean,
    lastKinds: readonly StoredKind[],
    lastOptions = catchUpOptions,
  ): Promise<string | undefined> {
    const failure =
      (await catchUpKinds(kindsCaughtUpFirst, catchUpOptions)) ??
      (await catchUpKinds(dependentKinds(needsServices()), catchUpOptions));
    return failure ?? (await catchUpKinds(lastKinds, lastOptions));
  }

  /** The newest resourceVersion at which one of these kinds was listed. Undefined if we do not know it. */
  function newestListVersionOf(chosenKinds: readonly StoredKind[]): string | undefined {
    const versions = chosenKinds
      .flatMap((kind) => watchOf(kind)?.state() ?? [])
      .map(({ listedVersion }) => listedVersion);
    return versions.includes(undefined) ? undefined : newestVersionOf(versions);
  }

  return {
    confirm: (risk, delayed, needsServices) => {
      if (risk === "uncovers")
        return catchUpInOrder(() => ({}), needsServices, [...routeKinds, ...routeAdmittingKinds]);
      const own = [...new Set(delayed.map(({ change }) => change.kind))];
      return catchUpInOrder((kind) => ({ scopes: affectedScopes(kind, delayed) }), needsServices, own);
    },
    confirmStart: (needsServices) => {
      const [guards, routes] = [newestListVersionOf(guardingKinds), newestListVersionOf(routeKinds)];
      const catchUpOptions: CatchUpOptionsByKind = (kind) => ({ enough: kind === "Service" ? undefined : routes });
      return catchUpInOrder(catchUpOptions, needsServices, routeKinds, () => ({ enough: guards }));
    },
  };
}

function affectedScopes(kind: StoredKind, delayed: readonly DelayedChange[]): readonly CatchUpScope[] | undefined {
  const scopes = new Map<string, CatchUpScope>();
  for (const { change } of delayed) {
    const own = catchUpScopesFor(kind, change);
    if (own === undefined) return undefined;
    for (const scope of own) scopes.set(`${scope.namespace}/${scope.name}`, scope);
  }
  return [...scopes.values()];
}
