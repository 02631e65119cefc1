// The Prometheus metrics of Wasm and dynamic modules: their cache, their downloads, canaries and rollbacks.
import type { RunningModuleStore } from "../../modules/index.ts";
import type { MetricDefinition } from "../../core/telemetry/index.ts";
import type { ConversionCounters } from "../relay/index.ts";
import { type ModuleLifecycle, rollbackOfDesired } from "./lifecycle.ts";

const labeledCounter = (
  name: string,
  help: string,
  label: string,
  read: () => Iterable<readonly [string, number]>,
): MetricDefinition => ({
  name,
  help,
  kind: "counter",
  labels: [label],
  read: () => [...read()].map(([key, value]) => ({ labels: { [label]: key }, value })),
});

const extensionKeyOf = ({ wanted }: ModuleLifecycle): string => wanted.request.requester.replace(/^\w+ /, "");

export const lifecycleMetrics = (lifecycles: () => readonly ModuleLifecycle[]): readonly MetricDefinition[] => [
  {
    name: "gatewright_module_on_first_envoy",
    help: "1 for each extension whose new build or configuration runs on the first Envoys only.",
    kind: "gauge",
    labels: ["extension"],
    read: () =>
      [
        ...new Set(
          lifecycles().flatMap((lifecycle) => (lifecycle.served[0]?.first ? [extensionKeyOf(lifecycle)] : [])),
        ),
      ].map((extension) => ({
        labels: { extension },
        value: 1,
      })),
  },
  {
    name: "gatewright_module_withdrawn",
    help: "1 for each extension whose dynamic module has failed its trial, or has failed in traffic.",
    kind: "gauge",
    labels: ["extension", "reason"],
    read: () =>
      lifecycles().flatMap((lifecycle) => {
        const { reason } = rollbackOfDesired(lifecycle) ?? {};
        return reason ? [{ labels: { extension: extensionKeyOf(lifecycle), reason }, value: 1 }] : [];
      }),
  },
];

/** The metrics that the operator and the agent (Envoy's sidecar) share. */
export const moduleMetrics = (
  { counters, hashesInUse }: RunningModuleStore,
  conversions: ConversionCounters,
): readonly MetricDefinition[] => [
  {
    name: "gatewright_module_cache_entries",
    help: "Cached modules that are in use.",
    kind: "gauge",
    read: () => [{ value: hashesInUse().size }],
  },
  labeledCounter("gatewright_module_cache_lookups_total", "Lookups in the module cache.", "hit", () => [
    ["true", counters.hits],
    ["false", counters.fetches],
  ]),
  labeledCounter(
    "gatewright_module_fetches_total",
    "Attempts to fetch a module from its source.",
    "result",
    () => counters.results,
  ),
  {
    name: "gatewright_module_fetch_seconds_total",
    help: "Time spent fetching modules.",
    kind: "counter",
    read: () => [{ value: counters.fetchSeconds }],
  },
  labeledCounter(
    "gatewright_module_conversions_total",
    "xDS responses whose modules were resolved for an Envoy.",
    "result",
    () => Object.entries(conversions),
  ),
];
