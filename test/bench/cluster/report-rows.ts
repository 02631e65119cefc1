// The formats of figures, and the names of the sides.
import type { SideName } from "./sides/side.ts";

export type Row = {
  readonly title: string;
  readonly workload: string;
  readonly figure: string;
  readonly format: (value: number) => string;
};

export const ms = (value: number): string =>
  value >= 1000 ? `${Number((value / 1000).toPrecision(3))} s` : `${value.toFixed(value < 10 && value > 0 ? 1 : 0)} ms`;
export const bytes = (value: number): string =>
  value >= 1e6
    ? `${(value / 1e6).toFixed(2)} MB`
    : value >= 1e4
      ? `${(value / 1e3).toFixed(0)} kB`
      : `${Math.round(value)} B`;
export const mebibytes = (value: number): string => `${Math.round(value)} MiB`;
export const instructions = (value: number): string => (Math.round(value / 100) * 100).toLocaleString("en");
export const count = (value: number): string => String(Math.round(value * 100) / 100);

export const labels: Readonly<Record<SideName, string>> = {
  ours: "Gatewright",
  "envoy-gateway": "Envoy Gateway",
  null: "floor",
  traefik: "Traefik",
};
