import type { AdsServer } from "../serve/ads/index.ts";
import type { LeaderElection } from "../cluster/lease/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import type { KubernetesSource } from "../cluster/source/index.ts";
import type { MetricDefinition, Metrics, MetricSample } from "../core/telemetry/index.ts";
import type { Applier, EventRecorder, StatusWriter } from "../cluster/writer/index.ts";
import { objectMetrics, rejectedFiltersMetric } from "./object-metrics.ts";

export type MetricSources = {
  readonly version: string;
  readonly reconciler: Reconciler;
  readonly source: KubernetesSource;
  readonly ads: AdsServer;
  readonly election: Pick<LeaderElection, "isLeader" | "stats">;
  readonly statuses: StatusWriter;
  readonly events: EventRecorder;
  readonly applier: Applier;
};

/**
 * The buckets for the duration of a round. They range from a change of one route, which takes a few milliseconds, to
 * the first translation of ten thousand routes.
 */
const roundBuckets = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10];

const singleSample = (value: number): readonly MetricSample[] => [{ value }];
const booleanSample = (is: boolean): readonly MetricSample[] => singleSample(is ? 1 : 0);

/** The operator's metrics. Their names are part of the interface: docs/reference/metrics.md lists them. */
export function defineMetrics(metrics: Metrics, sources: MetricSources): void {
  const definitions = [
    ...pipelineMetrics(sources),
    rejectedFiltersMetric(sources.reconciler),
    ...objectMetrics(sources.reconciler),
    ...sourceMetrics(sources),
    ...adsMetrics(sources),
    ...writerMetrics(sources),
  ];
  for (const definition of definitions) metrics.define(definition);
  const observe = metrics.histogram(
    "gatewright_round_duration_seconds",
    "Duration of a reconciliation, from taking in changes to publishing the results.",
    roundBuckets,
  );
  sources.reconciler.onRound(({ durationMs }) => observe(durationMs / 1000));
}

const pipelineMetrics = ({ version, reconciler }: MetricSources): readonly MetricDefinition[] => [
  {
    name: "gatewright_build_info",
    help: "The running version.",
    kind: "gauge",
    labels: ["version"],
    read: () => [{ labels: { version }, value: 1 }],
  },
  {
    name: "gatewright_computations_total",
    help: "Executed steps of translation: the amount of work, independent of the machine.",
    kind: "counter",
    read: () => singleSample(reconciler.computations()),
  },
  {
    name: "gatewright_proxies",
    help: "Gateways served.",
    kind: "gauge",
    read: () => singleSample(reconciler.ir.proxies.size()),
  },
  {
    name: "gatewright_problems",
    help: "Resources that could not be built and are replaced or left out.",
    kind: "gauge",
    read: () => singleSample(reconciler.xds.problems.size()),
  },
];

function sourceMetrics({ source }: MetricSources): readonly MetricDefinition[] {
  type State = ReturnType<KubernetesSource["state"]> extends ReadonlyMap<string, infer S> ? S : never;
  const perKindMetric = (
    name: string,
    help: string,
    kind: MetricDefinition["kind"],
    read: (state: State) => number,
  ) => ({
    name,
    help,
    kind,
    labels: ["kind"],
    read: () => [...source.state()].map(([label, state]) => ({ labels: { kind: label }, value: read(state) })),
  });
  return [
    {
      name: "gatewright_source_current",
      help: "Whether this replica's view of the cluster is up to date.",
      kind: "gauge",
      read: () => booleanSample(source.isSynced() && source.freshness.view().kind === "current"),
    },
    perKindMetric("gatewright_source_objects", "Known objects of a kind.", "gauge", ({ objects }) => objects),
    perKindMetric(
      "gatewright_source_listed",
      "Whether all objects of a kind have been read.",
      "gauge",
      ({ isListed }) => (isListed ? 1 : 0),
    ),
    perKindMetric("gatewright_source_troubled", "Whether reading a kind currently fails.", "gauge", ({ trouble }) =>
      trouble === undefined ? 0 : 1,
    ),
    perKindMetric(
      "gatewright_source_skipped",
      "Objects with fields that cannot be read.",
      "gauge",
      ({ skipped }) => skipped,
    ),
    perKindMetric("gatewright_source_lists_total", "Lists started.", "counter", ({ lists }) => lists),
    perKindMetric("gatewright_source_watches_total", "Watches started.", "counter", ({ watches }) => watches),
  ];
}

function adsMetrics({ ads }: MetricSources): readonly MetricDefinition[] {
  const { streams, types, failedHandshakes = [] } = ads.counters;
  type Counters = (typeof types)[keyof typeof types];
  const perTypeCounter = (name: string, help: string, read: (counters: Counters) => number): MetricDefinition => ({
    name,
    help,
    kind: "counter",
    labels: ["type"],
    read: () => Object.entries(types).map(([type, counters]) => ({ labels: { type }, value: read(counters) })),
  });
  return [
    {
      name: "gatewright_ads_streams",
      help: "Connected Envoys.",
      kind: "gauge",
      read: () => singleSample(streams.open),
    },
    {
      name: "gatewright_ads_streams_total",
      help: "Accepted xDS streams.",
      kind: "counter",
      read: () => singleSample(streams.total),
    },
    {
      name: "gatewright_ads_streams_refused_total",
      help: "Rejected xDS streams.",
      kind: "counter",
      read: () => singleSample(streams.refused),
    },
    {
      name: "gatewright_ads_handshakes_failed_total",
      help: "Failed TLS handshakes with xDS clients.",
      kind: "counter",
      labels: ["cause"],
      read: () => [...failedHandshakes].map(([cause, value]) => ({ labels: { cause }, value })),
    },
    {
      name: "gatewright_ads_streams_stuck_total",
      help: "Envoys disconnected because they had stopped reading.",
      kind: "counter",
      read: () => singleSample(streams.stuck),
    },
    {
      name: "gatewright_ads_streams_slow",
      help: "Envoys that currently take more than a second to read a response.",
      kind: "gauge",
      read: () => singleSample(ads.held().slow),
    },
    perTypeCounter("gatewright_ads_responses_total", "Responses sent.", ({ responses }) => responses),
    perTypeCounter(
      "gatewright_ads_bytes_total",
      "Bytes of responses, before compression and framing.",
      ({ bytes }) => bytes,
    ),
    perTypeCounter("gatewright_ads_resources_total", "Resources sent.", ({ resources }) => resources),
    perTypeCounter("gatewright_ads_acks_total", "Responses that Envoys accepted.", ({ acks }) => acks),
    perTypeCounter("gatewright_ads_nacks_total", "Responses that Envoys rejected.", ({ nacks }) => nacks),
    perTypeCounter("gatewright_ads_refused_total", "Resources that Envoys rejected.", ({ refused }) => refused),
  ];
}

const writerMetrics = ({ election, statuses, events, applier }: MetricSources): readonly MetricDefinition[] => [
  {
    name: "gatewright_leader",
    help: "Whether this replica is the leader, which writes to the cluster.",
    kind: "gauge",
    read: () => booleanSample(election.isLeader()),
  },
  {
    name: "gatewright_leader_elections_total",
    help: "How often this replica became the leader.",
    kind: "counter",
    read: () => singleSample(election.stats().acquired),
  },
  {
    name: "gatewright_status_writes_total",
    help: "Completed status writes by outcome.",
    kind: "counter",
    labels: ["kind", "outcome"],
    read: () =>
      statuses.stats().writes.map(({ kind, outcome, count }) => ({ labels: { kind, outcome }, value: count })),
  },
  {
    name: "gatewright_status_writes_pending",
    help: "Statuses queued, being written, or waiting for a retry.",
    kind: "gauge",
    read: () => {
      const { queued, inFlight, waiting } = statuses.stats();
      return singleSample(queued + inFlight + waiting);
    },
  },
  {
    name: "gatewright_events_total",
    help: "Kubernetes events by outcome.",
    kind: "counter",
    labels: ["outcome"],
    read: () => Object.entries(events.stats()).map(([outcome, value]) => ({ labels: { outcome }, value })),
  },
  {
    name: "gatewright_infra_writes_total",
    help: "Writes of Gateways' objects by outcome.",
    kind: "counter",
    labels: ["outcome"],
    read: () => Object.entries(applier.stats().writes).map(([outcome, value]) => ({ labels: { outcome }, value })),
  },
  {
    name: "gatewright_infra_corrections_total",
    help: "Objects restored after an external change or deletion.",
    kind: "counter",
    read: () => singleSample(applier.stats().corrections),
  },
  {
    name: "gatewright_infra_troubled",
    help: "Gateways with an object that could not be applied.",
    kind: "gauge",
    read: () => singleSample(applier.stats().troubled),
  },
];
