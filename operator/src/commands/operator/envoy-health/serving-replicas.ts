import type { EndpointSlice } from "@gatewright/crd-types/discovery/v1";
import type { Reconciler } from "../../../serve/reconcile/index.ts";

/** The Service through which Envoys reach the operator. */
const service = "gatewright";

/** Returns a function that lists the operator's ready pods by name. Call it before the reconciler's first round. */
export function followServingReplicas(
  { store, onRound }: Pick<Reconciler, "store" | "onRound">,
  namespace: string,
): () => readonly string[] {
  const slices = store.objects.EndpointSlice;
  const changes = slices.watch();
  const own = new Map<string, EndpointSlice>();
  onRound(() => {
    for (const key of changes.take()) {
      const slice = key.startsWith(`${namespace}/`) ? slices.get(key) : undefined;
      if (slice?.metadata.labels?.["kubernetes.io/service-name"] === service) own.set(key, slice);
      else own.delete(key);
    }
  });
  return () =>
    [...own.values()]
      .flatMap(({ endpoints }) => endpoints ?? [])
      .flatMap(({ conditions, targetRef }) => (conditions?.ready === false ? [] : (targetRef?.name ?? [])));
}
