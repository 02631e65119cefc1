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
import type { ChangeOrderOptions, HeldChange } from "./change-order.ts";
import {
  admittingKinds,
  guardKinds,
  isCustomKind,
  orderedKinds,
  parentKinds,
  policyKinds,
  routeKinds,
  scopesFor,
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

const firstKinds = guardingKinds.filter((kind) => kind !== "EnvoyFilter");

const customKinds = [...orderedKinds].filter(isCustomKind);

/**
 * The marker HTTPFilter. The operator writes to it to learn that its watch has caught up, instead of listing all
 * HTTPFilters. It has no targets.
 */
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
 * Makes the watches catch up that held-back changes depend on. Routes come last: if a route still exists after we have
 * seen no guard for it, then it really had none.
 *
 * This takes one request for each kind, even for a kind without objects: its first guard may be the one that we have
 * missed, and the API server cannot list several kinds at once. Against a mock, HTTP/2 saved only a sixth of the CPU of
 * these requests.
 */
export function createConfirmation({ api, watchOf, dataRead, onDoubt }: ConfirmationOptions): Confirmation {
  async function catchUp(kind: StoredKind, wanted: CatchUpOptions): Promise<string | undefined> {
    if (wanted.scopes?.length === 0) return undefined;
    const watch = watchOf(kind);
    if (watch === undefined) return guardKinds.includes(kind) ? await confirmAbsent(kind) : undefined;
    const failure = await watch.catchUp(wanted);
    if (failure?.kind === "missing") onDoubt();
    return failure && `${kind} cannot be read: ${failure.message}`;
  }

  /** A CRD may be installed, and a guard and its route be created, before discovery has noticed. */
  async function confirmAbsent(kind: StoredKind): Promise<string | undefined> {
    try {
      const response = await api.request({ method: "GET", path: resourcePath(kinds[kind]), query: { limit: 1 } });
      if (response.status === 404 || response.status === 403) return undefined;
      if (isSuccess(response)) onDoubt();
      return `${kind} is not read yet`;
    } catch (error) {
      if (error instanceof ApiUnreachableError) return error.message;
      throw error;
    }
  }

  const newestIn = (some: readonly StoredKind[]) =>
    newestVersionOf(some.map((kind) => watchOf(kind)?.state().newestVersion));

  async function step(some: readonly StoredKind[], wanted: CatchUpOptionsByKind): Promise<string | undefined> {
    // An outdated list must not count. It has to be as new as the changes, and as the lists of the earlier steps.
    const [ofCustom, ofAll] = [newestIn(customKinds), newestIn([...orderedKinds])];
    const floorOf = (kind: StoredKind) => ({
      notBefore: isCustomKind(kind) ? ofCustom : undefined,
      likelyNotBefore: ofAll,
    });
    const failures = await Promise.all(some.map((kind) => catchUp(kind, { ...wanted(kind), ...floorOf(kind) })));
    await dataRead(some);
    return failures.find((failure) => failure !== undefined);
  }

  /** The kinds that matter only with certain guards. An EnvoyFilter does nothing but configure a TrafficExtension. */
  const dependentKinds = (needsServices: boolean): readonly StoredKind[] => [
    ...(needsServices ? (["Service"] as const) : []),
    ...(watchOf("TrafficExtension")?.state().objects ? (["EnvoyFilter"] as const) : []),
  ];

  async function steps(
    wanted: CatchUpOptionsByKind,
    needsServices: () => boolean,
    last: readonly StoredKind[],
    wantedLast = wanted,
  ): Promise<string | undefined> {
    const failure = (await step(firstKinds, wanted)) ?? (await step(dependentKinds(needsServices()), wanted));
    return failure ?? (await step(last, wantedLast));
  }

  /** The newest resourceVersion at which one of these kinds was listed. Undefined if we do not know it. */
  function lastListed(some: readonly StoredKind[]): string | undefined {
    const versions = some.flatMap((kind) => watchOf(kind)?.state() ?? []).map(({ listedVersion }) => listedVersion);
    return versions.includes(undefined) ? undefined : newestVersionOf(versions);
  }

  return {
    confirm: (risk, held, needsServices) => {
      if (risk === "uncovers") return steps(() => ({}), needsServices, [...routeKinds, ...admittingKinds]);
      const own = [...new Set(held.map(({ change }) => change.kind))];
      return steps((kind) => ({ scopes: scopesOfAll(kind, held) }), needsServices, own);
    },
    confirmStart: (needsServices) => {
      const [guards, routes] = [lastListed(guardingKinds), lastListed(routeKinds)];
      const wanted: CatchUpOptionsByKind = (kind) => ({ enough: kind === "Service" ? undefined : routes });
      return steps(wanted, needsServices, routeKinds, () => ({ enough: guards }));
    },
  };
}

function scopesOfAll(kind: StoredKind, held: readonly HeldChange[]): readonly CatchUpScope[] | undefined {
  const scopes = new Map<string, CatchUpScope>();
  for (const { change } of held) {
    const own = scopesFor(kind, change);
    if (own === undefined) return undefined;
    for (const scope of own) scopes.set(`${scope.namespace}/${scope.name}`, scope);
  }
  return [...scopes.values()];
}
