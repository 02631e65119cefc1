// The IR of Envoy's HTTP connection manager. `KeptSlashes` has the opt-outs from its path normalization.
import type { Telemetry } from "./telemetry.ts";

export type KeptSlashes = {
  /** Forwards paths with escaped slashes unchanged, instead of redirecting to the decoded path. */
  readonly keepsEscapedSlashes?: true;
  readonly rejectsEscapedSlashes?: true;
  readonly keepsRepeatedSlashes?: true;
};

export type HttpConnectionManager = KeptSlashes &
  Omit<Telemetry, "accessLog"> & {
    /** Key and name of the route table. */
    readonly routeTable: string;
  };
