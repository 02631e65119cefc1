import type { Session } from "./session.ts";

/** Figures by name. Times in ms, sizes in bytes or MiB as the name says. */
export type Figures = Readonly<Record<string, number>>;

/** The context of a workload. */
type WorkloadRun = {
  readonly session: Session;
  /** Routes that are there, `routeName(0)` and following. */
  readonly routes: number;
  /** How many changes the plan has for this workload, one after the other. */
  readonly changes: (workload: string) => number;
  /** The duration of the soak workload. */
  readonly soakMs: number;
  readonly report: (line: string) => void;
  /** Records figures under the workload's name, with a suffix if it has several sets. */
  readonly record: (name: string, figures: Figures) => Promise<void>;
};

/** A measured scenario. It leaves a shared cluster as it found it. */
export type Workload = {
  /** Its name on the command line: `W2`. */
  readonly name: string;
  /** Its description in the help. */
  readonly title: string;
  /** It gets a new cluster without routes, in which it must start the implementation and Envoy. */
  readonly hasOwnCluster?: true;
  /** Why an implementation does not support it; undefined if it does. */
  readonly whyNot?: (session: Session) => string | undefined;
  readonly run: (run: WorkloadRun) => Promise<void>;
};
