import { performance } from "node:perf_hooks";
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from "prom-client";

export type MetricSample = { readonly labels?: Readonly<Record<string, string>>; readonly value: number };

/** A metric that is read on each scrape, so that the code that counts does not depend on Prometheus. */
export type MetricDefinition = {
  /** By https://prometheus.io/docs/practices/naming/: the unit last, `_total` for counters. */
  readonly name: string;
  readonly help: string;
  readonly kind: "counter" | "gauge";
  readonly labels?: readonly string[];
  readonly read: () => readonly MetricSample[];
};

export type Metrics = {
  readonly define: (definition: MetricDefinition) => void;
  /** Creates a histogram of seconds; returns the function that records one. */
  readonly histogram: (name: string, help: string, buckets: readonly number[]) => (seconds: number) => void;
  readonly contentType: string;
  /** All metrics in Prometheus' text format. */
  readonly text: () => Promise<string>;
};

/**
 * The longest interval that a timer can have. It in effect turns off prom-client's timer for event loop lag, which
 * would fire a hundred times a second and be most of an idle operator's work. The metrics in `eventLoop` give the
 * average lag instead.
 */
const maxTimerMs = 2 ** 31 - 1;

const eventLoop: readonly MetricDefinition[] = [
  {
    name: "nodejs_eventloop_busy_seconds_total",
    help: "Time that the event loop was busy.",
    kind: "counter",
    read: () => [{ value: performance.eventLoopUtilization().active / 1_000 }],
  },
  {
    name: "nodejs_eventloop_turns_total",
    help: "Turns of the event loop. Busy time divided by turns is the average time that an event waits.",
    kind: "counter",
    read: () => [{ value: performance.nodeTiming.uvMetricsInfo.loopCount }],
  },
];

/** Creates a Prometheus registry that includes the metrics of the Node process. */
export function createMetrics(): Metrics {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: maxTimerMs });
  for (const { name } of registry.getMetricsAsArray())
    if (name.startsWith("nodejs_eventloop_lag_")) registry.removeSingleMetric(name);
  function define({ name, help, kind, labels = [], read }: MetricDefinition): void {
    const common = { name, help, labelNames: labels, registers: [] };
    const metric =
      kind === "gauge"
        ? new Gauge({
            ...common,
            collect() {
              this.reset();
              for (const sample of read()) this.set(sample.labels ?? {}, sample.value);
            },
          })
        : new Counter({
            ...common,
            collect() {
              this.reset();
              for (const sample of read()) this.inc(sample.labels ?? {}, sample.value);
            },
          });
    registry.registerMetric(metric);
  }
  for (const definition of eventLoop) define(definition);
  return {
    define,
    histogram: (name, help, buckets) => {
      const histogram = new Histogram({ name, help, buckets: [...buckets], registers: [registry] });
      return (seconds) => histogram.observe(seconds);
    },
    contentType: registry.contentType,
    text: () => registry.metrics(),
  };
}
