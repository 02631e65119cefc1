// Keeps the reconciler's deprecated exports working for programs that were written against earlier releases.
import { nodesConfiguration } from "../core/ir/index.ts";
import type { Adaptation, ResourceSuffix, EnvoyLocation } from "../core/lib/index.ts";
import * as reconcile from "../serve/reconcile/index.ts";

export {
  /** @deprecated */ type XdsAck as Answer,
  /** @deprecated */ type EncodedResource,
  /** @deprecated */ type Reconciler,
  /** @deprecated */ type ResourceChange,
  /** @deprecated */ type Round,
  /** @deprecated */ type SharedRejection,
} from "../serve/reconcile/index.ts";
export {
  /** @deprecated */ type Verdict,
} from "./lib.ts";
export {
  /** @deprecated Use `SharedRejection`. */
  type SharedRejection as SharedRefusal,
} from "../serve/reconcile/index.ts";

/** @deprecated */
export type Publisher = reconcile.Publisher & {
  readonly locate?: (nodeId: string, location: EnvoyLocation | undefined) => void;
  readonly amend?: (proxy: string, nodeId: string, amendments: readonly ResourceSuffix[]) => void;
};

/** @deprecated */
export type ReconcilerOptions = Omit<reconcile.ReconcilerOptions, "publisher" | "readStatistics"> & {
  readonly publisher?: Publisher;
  readonly readStatistics?: (proxy: string, path: string) => readonly Promise<string | undefined>[];
};

/** @deprecated Creates the reconciler, also for a publisher that has `locate` and `amend` in place of `adapt`. */
export function createReconciler({ readStatistics: read, ...others }: ReconcilerOptions): reconcile.Reconciler {
  // The position of an Envoy's answer stands in for its name.
  const readStatistics = (proxy: string, path: string) =>
    new Map(read?.(proxy, path).map((answer, at) => [String(at), answer]));
  const options = { ...others, ...(read && { readStatistics }) };
  const { publisher } = options;
  if (publisher === undefined) return reconcile.createReconciler(options);
  const adapt: reconcile.Publisher["adapt"] = (nodeId, owner, adaptations) =>
    owner === "location"
      ? publisher.locate?.(nodeId, adaptations.map(locationOf)[0])
      : publisher.amend?.(nodesConfiguration, nodeId, adaptations.map(amendmentOf));
  // A proxy keeps the methods of a publisher that is the instance of a class. Its target is a copy, since a proxy of a
  // frozen object must return that object's own values.
  const get = (_: Publisher, key: string | symbol): unknown => {
    const value: unknown = key === "adapt" ? adapt : Reflect.get(publisher, key);
    return typeof value === "function" ? value.bind(publisher) : value;
  };
  return reconcile.createReconciler({ ...options, publisher: new Proxy({ ...publisher }, { get }) });
}

// An adaptation shows what it was made of when it is applied to a blank resource.
const blank = { name: "", version: "", typeUrl: "", body: new Uint8Array() };

function locationOf({ apply }: Adaptation): EnvoyLocation | undefined {
  let location: EnvoyLocation | undefined;
  apply({ ...blank, variantAt: (asked) => void (location = asked) });
  return location;
}

function amendmentOf({ type, name = "", apply }: Adaptation): ResourceSuffix {
  const { version, body } = apply(blank);
  return { type, name, version: version.slice("-".length), body };
}
