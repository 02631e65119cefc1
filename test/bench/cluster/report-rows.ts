// The figures of the report, with their names and formats.
import type { SideName } from "./sides/side.ts";

export type Row = {
  readonly title: string;
  readonly workload: string;
  readonly figure: string;
  readonly format: (value: number) => string;
  /** File of a chart over the number of routes.  */
  readonly chart?: { readonly file: string; readonly title: string };
};

export type Group = { readonly title: string; readonly rows: readonly Row[] };

export const ms = (value: number): string =>
  value >= 1000 ? `${Number((value / 1000).toPrecision(3))} s` : `${value.toFixed(value < 10 && value > 0 ? 1 : 0)} ms`;
export const bytes = (value: number): string =>
  value >= 1e6
    ? `${(value / 1e6).toFixed(2)} MB`
    : value >= 1e4
      ? `${(value / 1e3).toFixed(0)} kB`
      : `${Math.round(value)} B`;
export const mebibytes = (value: number): string => `${Math.round(value)} MiB`;
export const count = (value: number): string => String(Math.round(value * 100) / 100);

const seen = (workload: string): readonly Row[] => [
  { title: "latency, p50", workload, figure: "p50Ms", format: ms },
  { title: "latency, p95", workload, figure: "p95Ms", format: ms },
];

const costs = (workload: string, chart?: Row["chart"]): readonly Row[] => [
  { title: "control plane CPU", workload, figure: "sideCpuMs", format: ms, ...(chart && { chart }) },
  { title: "Envoy CPU", workload, figure: "envoyCpuMs", format: ms },
  { title: "bytes to Envoy", workload, figure: "bytes", format: bytes },
];

const wrong = (workload: string, title: string): Row => ({ title, workload, figure: "wrong", format: count });

const cpuChart = { file: "new-route-cpu", title: "Control plane CPU for a new route" };

export const groups: readonly Group[] = [
  {
    title: "A new route",
    rows: [
      ...seen("W2 new route"),
      ...costs("W2 new route", cpuChart),
      wrong("W2 new route", "responses other than 404 and 200"),
    ],
  },
  {
    title: "A changed route",
    rows: [...seen("W2 changed route"), ...costs("W2 changed route")],
  },
  { title: "An edit of weights", rows: [...seen("W16"), ...costs("W16")] },
  {
    title: "A changed endpoint",
    rows: [...seen("W4"), ...costs("W4"), wrong("W4", "responses other than 200")],
  },
  {
    title: "Creating all routes",
    rows: [
      {
        title: "last create until all statuses are written",
        workload: "W1",
        figure: "statusesMs",
        format: ms,
      },
      { title: "last create until the last route responds", workload: "W1", figure: "lastRouteMs", format: ms },
      { title: "control plane CPU", workload: "W1", figure: "sideCpuMs", format: ms },
      { title: "API server CPU", workload: "W1", figure: "apiServerCpuMs", format: ms },
      { title: "status writes per route", workload: "W1", figure: "statusWritesPerRoute", format: count },
    ],
  },
  {
    title: "Start",
    rows: [
      {
        title: "until served",
        workload: "W10",
        figure: "coldStartMs",
        format: ms,
        chart: { file: "cold-start", title: "Cold start" },
      },
      { title: "control plane CPU", workload: "W10", figure: "coldCpuMs", format: ms },
      { title: "peak memory", workload: "W10", figure: "coldPeakMiB", format: mebibytes },
      {
        title: "bytes to a configured Envoy",
        workload: "W10",
        figure: "restartBytes",
        format: bytes,
      },
      { title: "status writes", workload: "W10", figure: "restartStatusWrites", format: count },
    ],
  },
  {
    title: "Idle",
    rows: [
      {
        title: "peak memory, after load and changes",
        workload: "W12",
        figure: "sidePeakMiB",
        format: mebibytes,
      },
      { title: "current memory", workload: "W12", figure: "sideMiB", format: mebibytes },
      { title: "Envoy's memory", workload: "W12", figure: "envoyMiB", format: mebibytes },
      { title: "CPU per second", workload: "W12", figure: "cpuMsPerSecond", format: ms },
    ],
  },
  {
    title: "Route changes under load",
    rows: [wrong("W3", "responses other than 200"), ...costs("W3")],
  },
  {
    title: "A new route during churn",
    rows: [...seen("W5"), wrong("W5", "responses other than 404 and 200"), ...costs("W5")],
  },
  {
    title: "A rotated certificate",
    rows: [
      ...seen("W6 certificate"),
      ...costs("W6 certificate"),
      {
        title: "updated listeners (each drains connections)",
        workload: "W6 certificate",
        figure: "listeners",
        format: count,
      },
    ],
  },
  {
    title: "A replaced CA in a ConfigMap",
    rows: [...seen("W6 authority"), ...costs("W6 authority")],
  },
  {
    title: "A replaced CA in a ClusterTrustBundle",
    rows: [...seen("W6 trust bundle"), ...costs("W6 trust bundle")],
  },
  {
    title: "An edited filter",
    rows: [
      ...seen("W7"),
      ...costs("W7"),
      { title: "updated listeners (each drains connections)", workload: "W7", figure: "listeners", format: count },
    ],
  },
  { title: "A changed route beside 100 hosts with a login", rows: [...seen("W14"), ...costs("W14")] },
  {
    title: "Behind a Gateway's login",
    rows: [
      ...seen("W15"),
      ...costs("W15"),
      { title: "bytes to a new Envoy", workload: "W15", figure: "startBytes", format: bytes },
      { title: "Envoy's memory", workload: "W15", figure: "envoyMiB", format: mebibytes },
    ],
  },
  {
    title: "A new route beside an invalid one",
    rows: [
      ...seen("W8 checked"),
      ...costs("W8 checked"),
      { title: "resources rejected by Envoy", workload: "W8 checked", figure: "refused", format: count },
    ],
  },
  {
    title: "Deleting all routes",
    rows: [
      { title: "until the last responds 404", workload: "W11", figure: "goneMs", format: ms },
      { title: "until the Gateway has no attached routes", workload: "W11", figure: "detachedMs", format: ms },
      { title: "control plane CPU", workload: "W11", figure: "sideCpuMs", format: ms },
      { title: "memory afterwards", workload: "W11", figure: "sideMiB", format: mebibytes },
    ],
  },
];

export const labels: Readonly<Record<SideName, string>> = {
  ours: "Gatewright",
  "ours-split": "Gatewright, split tables",
  "envoy-gateway": "Envoy Gateway",
  "envoy-gateway-qps-500": "Envoy Gateway, qps 500",
  null: "floor",
  traefik: "Traefik",
};

export const colors: Readonly<Record<SideName, string>> = {
  ours: "#1f77d0",
  "ours-split": "#2da44e",
  "envoy-gateway": "#d9720a",
  "envoy-gateway-qps-500": "#b88217",
  null: "#7d8590",
  traefik: "#24a1c1",
};
