// Prometheus metrics that name the objects which need attention, and the memory cost of each namespace's routes.
import { fieldOf } from "../core/lib/index.ts";
import type { MetricDefinition } from "../core/telemetry/index.ts";
import { type DesiredStatus, statusKey } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";

type ObjectMetricSources = Pick<Reconciler, "statuses"> & Partial<Pick<Reconciler, "bugs" | "translation">>;

export const objectMetrics = (tables: ObjectMetricSources): readonly MetricDefinition[] => [
  notServedMetric(tables),
  failedStepsMetric(tables),
  staleKeysMetric(tables),
  crashedPluginsMetric(tables),
  ...namespaceCostMetrics(tables),
];

/** Whether an accepted route has lost all its hosts to other listeners. */
function hasNoHost({ kind, key, problems }: DesiredStatus, translation: ObjectMetricSources["translation"]): boolean {
  if (!problems?.some(({ reason }) => reason === "owned-hostname")) return false;
  const attachment = translation?.attachments.get(kind === "HTTPRoute" ? key : `${kind} ${key}`);
  return attachment?.parents.every(({ listeners }) => listeners.every(({ hosts }) => hosts.length === 0)) === true;
}

const notServedMetric = ({ statuses, translation }: ObjectMetricSources): MetricDefinition => ({
  name: "gatewright_object_not_served",
  help: "An object that is not in effect, wholly or in part, with the reason of its first failed condition.",
  kind: "gauge",
  labels: ["kind", "object", "reason"],
  read: () =>
    [...statuses.keys()].flatMap((name) => {
      const desired = statuses.get(name);
      const failure = conditionsIn(desired?.status).find(isFailure);
      if (desired === undefined || (failure === undefined && !hasNoHost(desired, translation))) return [];
      const reason = failure === undefined ? "OwnedHostname" : String(fieldOf(failure, "reason"));
      return [{ labels: { kind: desired.kind, object: desired.key, reason }, value: 1 }];
    }),
});

const failedStepsMetric = ({ bugs }: ObjectMetricSources): MetricDefinition => ({
  name: "gatewright_translation_failures",
  help: "The entries for which a step of translation fails, which is a bug, by what is closed for them.",
  kind: "gauge",
  labels: ["closes"],
  read: () =>
    [...Map.groupBy(bugs?.() ?? [], ({ closes }) => closes)].map(([closes, { length }]) => ({
      labels: { closes },
      value: length,
    })),
});

const staleKeysMetric = ({ statuses }: ObjectMetricSources): MetricDefinition => ({
  name: "gatewright_httpfilter_keys_stale",
  help: "1 for each HTTPFilter whose keys could not be fetched from its provider, 0 for each whose keys are fresh.",
  kind: "gauge",
  labels: ["object"],
  read: () =>
    [...statuses.keys()].flatMap((name) => {
      const desired = name.startsWith("HTTPFilter ") ? statuses.get(name) : undefined;
      const fresh = conditionsIn(desired?.status).find((each) => fieldOf(each, "type") === "KeysFresh");
      if (desired === undefined || fresh === undefined) return [];
      return [{ labels: { object: desired.key }, value: fieldOf(fresh, "status") === "True" ? 0 : 1 }];
    }),
});

const crashedPluginsMetric = ({ statuses }: ObjectMetricSources): MetricDefinition => ({
  name: "gatewright_plugin_crashed",
  help: "1 for each TrafficExtension whose wasm plugin has crashed within the last ten minutes.",
  kind: "gauge",
  labels: ["extension"],
  read: () =>
    [...statuses.keys()].flatMap((name) => {
      const desired = name.startsWith("TrafficExtension ") ? statuses.get(name) : undefined;
      const hasCrashed = conditionsIn(desired?.status).some((each) => fieldOf(each, "type") === "Stable");
      return desired && hasCrashed ? [{ labels: { extension: desired.key }, value: 1 }] : [];
    }),
});

function namespaceCostMetrics({ translation }: ObjectMetricSources): readonly MetricDefinition[] {
  const costs = translation?.budgets.costs;
  const gauge = (name: string, help: string, part: "cost" | "budget"): MetricDefinition => ({
    name,
    help,
    kind: "gauge",
    // Prometheus sets the label `namespace` to the operator's namespace, so we cannot use that label.
    labels: ["gateway", "route_namespace"],
    read: () =>
      [...(costs?.keys() ?? [])]
        .flatMap((key) => costs?.get(key) ?? [])
        .map(({ gateway, namespace, bytes, budget }) => ({
          labels: { gateway, route_namespace: namespace },
          value: part === "cost" ? bytes : budget.bytes,
        })),
  });
  return [
    gauge(
      "gatewright_namespace_configuration_bytes",
      "The estimated memory of a namespace's routes in each Envoy of a Gateway.",
      "cost",
    ),
    gauge(
      "gatewright_namespace_budget_bytes",
      "The budget for that memory, whether the class enforces it or not.",
      "budget",
    ),
  ];
}

function listAt(holder: unknown, field: string): readonly unknown[] {
  const value = fieldOf(holder, field);
  return Array.isArray(value) ? value : [];
}

const conditionsIn = (status: unknown): readonly unknown[] =>
  [status, ...["parents", "ancestors", "listeners"].flatMap((field) => listAt(status, field))].flatMap((holder) =>
    listAt(holder, "conditions"),
  );

const failingStatusByType: ReadonlyMap<unknown, string> = new Map([
  ["Accepted", "False"],
  ["ResolvedRefs", "False"],
  ["Programmed", "False"],
  ["PartiallyInvalid", "True"],
]);

const isFailure = (condition: unknown) =>
  failingStatusByType.get(fieldOf(condition, "type")) === fieldOf(condition, "status");

/** A metric of the stored HTTPFilters that a new release, or a new allow-list, no longer accepts. */
export const rejectedFiltersMetric = ({
  store,
  statuses,
}: Pick<Reconciler, "store" | "statuses">): MetricDefinition => ({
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
