import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { hasChainScope } from "../../gatewayapi/index.ts";
import type { Change } from "../../core/store/index.ts";

export type ChainFilterTracker = {
  /** Receives created, updated and deleted objects. */
  readonly observe: (changes: readonly Change[]) => void;
  /** The filters with their targets and creation times, but without their configuration. */
  readonly list: () => readonly HTTPFilter[];
};

/** Tracks the HTTPFilters of scope `chain`, so that the admission webhook can refuse a second one for a Service. */
export function createChainFilterTracker(): ChainFilterTracker {
  const filters = new Map<string, HTTPFilter>();
  let listed: readonly HTTPFilter[] | undefined;

  function track(key: string, object: HTTPFilter | undefined): void {
    if (object !== undefined && hasChainScope(object)) filters.set(key, withoutConfig(object));
    else if (!filters.delete(key)) return;
    listed = undefined;
  }

  return {
    observe: (changes) => {
      for (const change of changes) if (change.kind === "HTTPFilter") track(change.key, change.object);
    },
    list: () => (listed ??= [...filters.values()]),
  };
}

const withoutConfig = ({ apiVersion, kind, metadata, spec: { scope, targetRefs } }: HTTPFilter): HTTPFilter => {
  const { name, namespace, creationTimestamp } = metadata;
  return {
    apiVersion,
    kind,
    metadata: {
      ...(name !== undefined && { name }),
      ...(namespace !== undefined && { namespace }),
      ...(creationTimestamp !== undefined && { creationTimestamp }),
    },
    spec: { ...(scope !== undefined && { scope }), ...(targetRefs !== undefined && { targetRefs }) },
  };
};
