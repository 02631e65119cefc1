// The options for trials, which test-load a new Wasm or dynamic module in a separate Envoy before it serves traffic.
import type { Clock, Logger } from "../../core/lib/index.ts";
import type { TryModule } from "./candidate.ts";
import type { EnvoyPod } from "./canaries.ts";

export type TrialsOptions = {
  /** Runs the trial of a module. If undefined, Envoys get modules at once, and none is withdrawn. */
  readonly tryModule?: TryModule;
  /** The wall clock, in milliseconds since 1970. */
  readonly nowMs?: () => number;
  readonly clock?: Clock;
  /** What only an operator in a cluster has. It is absent in standalone mode. */
  readonly cluster?: {
    /** The image of a class that names none. */
    readonly defaultImage: string;
    readonly isLeader: () => boolean;
    readonly podsOf: (proxy: string) => readonly EnvoyPod[];
  };
  readonly logger: Logger;
};
