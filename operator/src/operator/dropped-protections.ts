import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { EventRecorder } from "../cluster/writer/kubernetes/index.ts";
import { lostProtections } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import { eventSubjectOf } from "./regarding.ts";

/**
 * Returns a function to call after each reconciliation. It emits a Warning event if a GatewayClass's `parametersRef`
 * moves to a MeshConfig that lacks security settings of the former one. The status says so only while that exists.
 */
export function reportDroppedProtections(
  { store, translation: { classes } }: Pick<Reconciler, "store" | "translation">,
  events: Pick<EventRecorder, "tell">,
): () => void {
  const changed = classes.watch();
  const lastMeshConfigs = new Map<string, MeshConfig>();
  return () => {
    for (const name of changed.take()) {
      const { mesh, stated } = classes.get(name) ?? {};
      const after = mesh && { ...mesh, spec: stated?.spec ?? {} };
      const [before, object] = [lastMeshConfigs.get(name), store.objects.GatewayClass.get(name)];
      if (after === undefined) lastMeshConfigs.delete(name);
      else lastMeshConfigs.set(name, after);
      if (!before || !after || !object || before.metadata.name === after.metadata.name) continue;
      const lost = lostProtections(before.spec, after.spec).join(", ");
      const note = `the class now refers to MeshConfig ${after.metadata.name}, which lacks ${lost} of MeshConfig ${before.metadata.name}`;
      if (lost !== "")
        events.tell(eventSubjectOf(name, object), {
          type: "Warning",
          action: "ChangeParameters",
          reason: "ProtectionDropped",
          note,
        });
    }
  };
}
