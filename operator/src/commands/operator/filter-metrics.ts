import type { Reconciler } from "../../serve/reconcile/index.ts";
import { statusKey } from "../../gatewayapi/index.ts";
import { fieldOf } from "../../core/lib/index.ts";
import type { MetricDefinition } from "../../core/telemetry/index.ts";

/** A metric of the stored HTTPFilters that a new release, or a new allow-list, no longer accepts. */
export const rejectedFilters = ({ store, statuses }: Pick<Reconciler, "store" | "statuses">): MetricDefinition => ({
  name: "gatewright_httpfilters_rejected",
  help: "HTTPFilters whose condition Accepted is False.",
  kind: "gauge",
  labels: ["reason"],
  read: () => {
    const rejections = [...store.objects.HTTPFilter.keys()]
      .flatMap((key) => statuses.get(statusKey("HTTPFilter", key))?.status["conditions"])
      .filter((condition) => fieldOf(condition, "status") === "False");
    const byReason = Map.groupBy(rejections, (condition) => String(fieldOf(condition, "reason")));
    return [...byReason].map(([reason, { length }]) => ({ labels: { reason }, value: length }));
  },
});
