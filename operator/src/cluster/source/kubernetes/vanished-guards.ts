// Kubernetes deletes the objects of a namespace or a CRD for us, in any order. Nobody has then asked for a route to be
// open, so a guard that vanishes in this way stays in force.
import { kinds } from "@gatewright/crd-types";
import { apiFailure, type ApiServer, ApiUnreachableError, isSuccess, resourcePath } from "../../kubernetes/index.ts";
import { type Clock, fieldOf, type Logger, namespaceOf, textOf } from "../../../core/lib/index.ts";
import type { Change, StoredKind } from "../../../core/store/index.ts";
import type { ChangeOrder, Held } from "./change-order.ts";
import { guardKinds, parentKinds, routeKinds, type Stored } from "./protection.ts";

/** What was deleted, and has taken a guard with it. */
export type KeptCause = "CRD" | "namespace";

/** Why the store still has a guard that the cluster lacks. The API server prunes this field, so no user can set it. */
export function keptCauseOf(object: Stored | undefined): KeptCause | undefined {
  const cause = fieldOf(object, "kept");
  return cause === "CRD" || cause === "namespace" ? cause : undefined;
}

export type VanishedGuardsOptions = {
  readonly api: ApiServer;
  readonly order: Pick<ChangeOrder, "latest" | "take">;
  /** Takes a change as if the watch of its kind had reported it. */
  readonly deliver: (change: Change) => void;
  /** Keeps the data of the Secrets and ConfigMaps that a guard refers to. */
  readonly refer: (change: Change) => void;
  /** Whether the cluster has the object, as far as its watch knows. */
  readonly exists: (object: Pick<Change, "kind" | "key">) => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type VanishedGuards = {
  /** Finds the guards that must stay although they are deleted. A text says why that cannot be decided now. */
  readonly revise: (held: readonly Held[]) => Promise<ReadonlyMap<Held, Change> | string>;
  /** Call it with the changes that were applied. */
  readonly observe: (changes: readonly Change[]) => void;
  /**
   * Call it when all kinds are listed. A namespace that is being deleted may have lost guards that we have never seen,
   * so its routes, Gateways and Services are closed.
   */
  readonly closeEndingNamespaces: () => void;
  /** Returns a change as it is, or closed if it is of such a namespace. */
  readonly mark: (change: Change) => Change;
  /** Puts a guard in force that another replica has kept after its CRD was deleted, unless the cluster has it again. */
  readonly keep: (change: Change) => "kept" | "exists";
  /** Ends a guard that is kept since its CRD was deleted. */
  readonly discard: (kind: StoredKind, key: string) => void;
  readonly close: () => void;
};

/** How long we wait for the watch to show that a namespace is being deleted, before we ask the API server again. */
const recheckMs = 2_000;

const closableKinds: readonly StoredKind[] = [...routeKinds, ...parentKinds, "Service"];

const unread = [
  {
    field: "metadata.namespace",
    reason: "UnsupportedValue",
    message: "the namespace was being deleted when the operator started, so its guards may be gone",
  },
];

const withFields = (change: Change, object: Stored, fields: object): Change =>
  Object.assign({ ...change }, { object: { ...object, ...fields } });

export function createVanishedGuards(options: VanishedGuardsOptions): VanishedGuards {
  const { api, order, deliver, exists, logger, clock } = options;
  const ending = new Set<string>();
  const closed = new Set<string>();
  /** The deletions of the guards that stay until their namespace is gone. */
  const deferred = new Map<string, Change>();
  const discards = new WeakSet<Change>();
  let cancelRecheck: (() => void) | undefined;

  /** The metadata of an object, or `gone`. Without the right to read it, we cannot tell, and take it as unchanged. */
  async function read(path: string): Promise<unknown> {
    const accept = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";
    const response = await api.request({ method: "GET", path, accept, timeoutMs: 10_000 });
    if (response.status === 404) return "gone";
    if (isSuccess(response) || response.status === 403) return fieldOf(response.body, "metadata");
    throw new ApiUnreachableError(`${path} cannot be read: ${apiFailure(response)}`);
  }

  async function causeOf({ change, before }: Held, readOnce: typeof read): Promise<KeptCause | undefined> {
    const { group, plural } = kinds[change.kind];
    const definitions = { group: "apiextensions.k8s.io", version: "v1", plural: "customresourcedefinitions" };
    const [namespace, definition] = await Promise.all([
      readOnce(resourcePath({ ...kinds.Namespace, name: namespaceOf(change.key) })),
      readOnce(resourcePath({ ...definitions, name: `${plural}.${group}` })),
    ]);
    const isEnding = (metadata: unknown) => textOf(fieldOf(metadata, "deletionTimestamp")) !== "";
    const isNewer = (metadata: unknown) =>
      Date.parse(textOf(fieldOf(metadata, "creationTimestamp"))) > Date.parse(before?.metadata.creationTimestamp ?? "");
    if (namespace === "gone" || isNewer(namespace)) return undefined;
    if (isEnding(namespace)) return "namespace";
    // A namespace that is not being deleted must be a new one, although it was created within the same second.
    if (keptCauseOf(before) === "namespace") return undefined;
    return definition === "gone" || isEnding(definition) || isNewer(definition) ? "CRD" : undefined;
  }

  async function revise(held: readonly Held[]): Promise<ReadonlyMap<Held, Change> | string> {
    const reads = new Map<string, Promise<unknown>>();
    const readOnce = (path: string) => reads.get(path) ?? reads.set(path, read(path)).get(path) ?? read(path);
    const lost = held.filter(
      ({ change }) => !change.object && guardKinds.includes(change.kind) && !discards.has(change),
    );
    try {
      const causes = await Promise.all(lost.map((each) => causeOf(each, readOnce)));
      return new Map(
        lost.flatMap((each, index) =>
          causes[index] && each.before ? [[each, withFields(each.change, each.before, { kept: causes[index] })]] : [],
        ),
      );
    } catch (error) {
      if (error instanceof ApiUnreachableError) return error.message;
      throw error;
    }
  }

  /** Offers the deletions again whose namespace is no longer being deleted, as far as its watch knows. */
  function recheck(): void {
    const due = [...deferred].filter(([, { key }]) => !ending.has(namespaceOf(key)));
    for (const [name] of due) deferred.delete(name);
    for (const [, deletion] of due) if (!exists(deletion)) deliver(deletion);
  }

  function observe(changes: readonly Change[]): void {
    let hasEnded = false;
    for (const change of changes) {
      const { kind, key, object } = change;
      if (keptCauseOf(object) !== undefined && !exists(change)) options.refer(change);
      if (kind === "Namespace" && object?.metadata.deletionTimestamp !== undefined) ending.add(key);
      else if (kind === "Namespace") {
        closed.delete(key);
        hasEnded = ending.delete(key) || hasEnded;
      } else if (keptCauseOf(object) === "namespace") {
        logger.info({}, `${kind} ${key} stays in force until its namespace is gone`);
        deferred.set(`${kind} ${key}`, { kind, key, object: undefined });
        cancelRecheck?.();
        cancelRecheck = clock.after(recheckMs, recheck);
      }
    }
    if (hasEnded) recheck();
  }

  function mark(change: Change): Change {
    const { kind, key, object } = change;
    if (closed.size === 0 || object === undefined || !closed.has(namespaceOf(key))) return change;
    if (kind === "Service") return { kind, key, object: undefined };
    return closableKinds.includes(kind) ? withFields(change, object, { unread }) : change;
  }

  return {
    revise,
    observe,
    mark,
    closeEndingNamespaces: () => {
      if (ending.size === 0) return;
      for (const namespace of ending) closed.add(namespace);
      logger.info({ namespaces: [...closed] }, "closing the routes of namespaces that are being deleted");
      for (const kind of closableKinds) {
        const objects = [...order.latest(kind)].filter(([key]) => closed.has(namespaceOf(key)));
        order.take(objects.map(([key, object]) => mark(withFields({ kind, key, object: undefined }, object, {}))));
      }
    },
    keep: (change) => {
      if (change.object === undefined || exists(change)) return "exists";
      deliver(withFields(change, change.object, { kept: "CRD" }));
      return "kept";
    },
    discard: (kind, key) => {
      if (exists({ kind, key })) return;
      const deletion: Change = { kind, key, object: undefined };
      discards.add(deletion);
      deliver(deletion);
    },
    close: () => cancelRecheck?.(),
  };
}
