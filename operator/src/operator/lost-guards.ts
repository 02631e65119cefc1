// Emits an event and a metric for each route with a rule that a lost guard has closed.
import type { EventRecorder } from "../cluster/writer/index.ts";
import { changeOf } from "../core/store/index.ts";
import type { MetricDefinition } from "../core/telemetry/index.ts";
import { guardLossIn } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import { eventSubjectOf } from "./regarding.ts";

export type LostGuards = {
  /** Call it after each round. */
  readonly update: () => void;
  readonly metric: MetricDefinition;
};

export function createLostGuards(
  { store, statuses }: Pick<Reconciler, "store" | "statuses">,
  events: Pick<EventRecorder, "tell">,
): LostGuards {
  const changed = statuses.watch();
  const closedRoutes = new Map<string, { readonly kind: string; readonly object: string }>();

  function update(name: string): void {
    const desired = statuses.get(name);
    const note = guardLossIn(desired?.status);
    if (desired === undefined || note === undefined) return void closedRoutes.delete(name);
    if (closedRoutes.has(name)) return;
    const { kind, key } = desired;
    closedRoutes.set(name, { kind, object: key });
    const { object } = changeOf(store, kind, key);
    if (object)
      events.tell(eventSubjectOf(key, object), { type: "Warning", action: "FindGuards", reason: "GuardLost", note });
  }

  return {
    update: () => changed.take().forEach(update),
    metric: {
      name: "gatewright_route_guard_lost",
      help: "A route with a rule that is closed because it has lost a guard.",
      kind: "gauge",
      labels: ["kind", "object"],
      read: () => [...closedRoutes.values()].map((labels) => ({ labels, value: 1 })),
    },
  };
}
