import type { Session } from "../cluster/session.ts";
import type { Figures } from "../cluster/workload.ts";
import type { LoadGenerator } from "../traffic/generator.ts";

/** What the tests of one implementation share in one round. */
export type Turn = {
  readonly session: Session;
  readonly generator: LoadGenerator;
  /** Of the tests that run for a fixed time. */
  readonly lengthMs: number;
  readonly record: (workload: string, figures: Figures) => void;
};
