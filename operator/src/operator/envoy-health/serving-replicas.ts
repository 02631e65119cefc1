import type { EndpointSlice } from "@gatewright/crd-types/discovery/v1";
import type { Reconciler } from "../../serve/reconcile/index.ts";

/** The Service through which Envoys reach the operator. */
const operatorServiceName = "gatewright";

/** Returns a function that lists the operator's ready pods by name. Call it before the reconciler's first round. */
export function followServingReplicas(
  { store, onRound }: Pick<Reconciler, "store" | "onRound">,
  namespace: string,
): () => readonly string[] {
  const slices = store.objects.EndpointSlice;
  const changes = slices.watch();
  const operatorSlices = new Map<string, EndpointSlice>();
  onRound(() => {
    for (const key of changes.take()) {
      const slice = key.startsWith(`${namespace}/`) ? slices.get(key) : undefined;
      if (slice?.metadata.labels?.["kubernetes.io/service-name"] === operatorServiceName)
        operatorSlices.set(key, slice);
      else operatorSlices.delete(key);
    }
  });
  return () =>
    [...operatorSlices.values()]
      .flatMap(({ endpoints }) => endpoints ?? [])
      .flatMap(({ conditions, targetRef }) => (conditions?.ready === false ? [] : (targetRef?.name ?? [])));
}
