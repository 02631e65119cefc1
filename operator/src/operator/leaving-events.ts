import type { EventRecorder } from "../cluster/writer/index.ts";
import { describeMtlsDisabling, type Translation } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import { eventSubjectOf } from "./regarding.ts";

/**
 * Emits an event on a Service for each step by which one of its ports switches mTLS off, since the ServicePolicy may be
 * gone by then. So does a port that has lost its policy. Returns the function to call after each reconciliation.
 */
export function reportMtlsDisabling(
  { store, translation }: Pick<Reconciler, "store"> & { readonly translation: Pick<Translation, "enrolments"> },
  events: Pick<EventRecorder, "tell">,
): () => void {
  const { ports, wanted: desiredPorts } = translation.enrolments;
  const changed = ports.watch();
  /** The ports that are switching mTLS off, each with the last event's note. */
  const disablingPorts = new Map<string, { readonly service: string; readonly port: number; readonly note: string }>();

  function recordEvent(key: string, type: "Normal" | "Warning", reason: string, note: string): void {
    const object = store.objects.Service.get(key);
    if (object === undefined) return;
    events.tell(eventSubjectOf(key, object), { type, action: "LeaveMTLS", reason, note });
  }

  return () => {
    for (const key of changed.take()) {
      const [port, before] = [ports.get(key), disablingPorts.get(key)];
      disablingPorts.delete(key);
      if (port === undefined && before)
        recordEvent(before.service, "Normal", "LeftMTLS", `port ${before.port} has left mTLS`);
      const desired = desiredPorts.get(key);
      if (desired?.loss !== undefined) recordEvent(desired.service, "Warning", "GuardLost", desired.loss);
      if (port === undefined || desired !== undefined) continue;
      const note = describeMtlsDisabling(port);
      disablingPorts.set(key, { ...port, note });
      if (note !== before?.note) recordEvent(port.service, "Normal", "LeavingMTLS", note);
    }
  };
}
