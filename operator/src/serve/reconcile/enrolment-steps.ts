// Switches a Service port of the mesh to mTLS (enrolment) and back (leaving) in steps. Envoys and kernels apply an edit
// at different times, so the steps ensure that traffic works while some nodes are at one step and others at the next.
//
// One update of a caller's route both switches the cluster and drops the filters, so no request skips them or passes
// them twice. A step lasts at least 4 s, for the Envoys of other replicas, and at most 90 s, so that a silent node
// blocks nothing. A new replica puts every port at the last step: that can fail requests, but exposes nothing.
//
// Storing the step in the policy would need a finalizer, which blocks deletions while the operator is down. With a
// fallback to plaintext, anybody who can drop packets could switch the guards off. Asking the user for two edits would
// still change callers and receivers at the same time.
import {
  type ConfigurationKey,
  configurationOf,
  type EnrolmentStep,
  enrolmentSteps,
  type NodeReport,
  nodesConfiguration,
} from "../../core/ir/index.ts";
import type { Clock } from "../../core/lib/index.ts";
import { backendsOfSlice, type Enrolment, type Translation } from "../../gatewayapi/index.ts";
import type { ReconcilerSources } from "./sources.ts";

export type EnrolmentSteps = {
  /** Call it when the graph has settled. Returns whether it must settle again. */
  readonly sync: () => boolean;
  /** Call it after each publication. */
  readonly published: () => void;
  readonly close: () => void;
};

type EnrolmentStepOptions = {
  readonly barrier: ((proxy: ConfigurationKey) => () => boolean) | undefined;
  readonly clock: Clock;
  readonly enqueue: (action: () => void) => void;
};

/** A port that waits at a step. `isApplied` is undefined until the step is published. */
type StepWait = {
  readonly step: EnrolmentStep;
  readonly isLeaving: boolean;
  isApplied?: () => boolean;
  waitedMs: number;
};

const checkMs = 250;
/** The least time that a step takes. It lets the Envoys of other replicas catch up, and running requests finish. */
export const minStepMs = 4_000;
/** The longest wait for the nodes. It exceeds the minute that a node may need to end a busy connection. */
export const maxStepMs = 90_000;

const rankOf = (step: EnrolmentStep | undefined): number => (step === undefined ? -1 : enrolmentSteps.indexOf(step));

export function createEnrolmentSteps(
  { store, enrolmentSteps: steps, nodeReports, meshNodes }: ReconcilerSources,
  { enrolments: { wanted, ports }, ir }: Translation,
  { barrier, clock, enqueue }: EnrolmentStepOptions,
): EnrolmentSteps {
  if (barrier === undefined) return { sync: () => false, published: () => {}, close: () => {} };
  const changed = [wanted.watch(), ports.watch()];
  const waits = new Map<string, StepWait>();
  const due = new Set<string>();
  let isStarting = true;
  let cancelCheck: (() => void) | undefined;

  /**
   * The step at which a newly enrolled port begins. While this replica starts, that is `enforced`: the replica cannot
   * tell how far a port has come, and must not let plain text into one that already requires mTLS.
   */
  function firstStepOf({ service, isImported, problem }: Enrolment, served: () => ReadonlySet<string>): EnrolmentStep {
    const canWait = !isStarting && problem === undefined && meshNodes.get(nodesConfiguration)?.kind === "some";
    return canWait && (isImported || served().has(service)) ? "receiving" : "enforced";
  }

  /** The Services that have endpoints. Others have no traffic that enrolment could break, and can skip the steps. */
  function servicesWithEndpoints(): ReadonlySet<string> {
    const { EndpointSlice } = store.objects;
    const slices = [...EndpointSlice.keys()].flatMap((key) => EndpointSlice.get(key) ?? []);
    return new Set(slices.flatMap((slice) => (slice.endpoints?.length ? backendsOfSlice(slice) : [])));
  }

  function update(key: string, served: () => ReadonlySet<string>): void {
    const [now, last] = [wanted.get(key), steps.get(key) && ports.get(key)];
    const [settings, isLeaving] = [now ?? last, now === undefined];
    const reached = last?.step ?? (now && firstStepOf(now, served));
    const wait = waits.get(key);
    // A port moves on when its wait is over. One that leaves `enforced` moves at once, since allowing plain text again
    // breaks nothing.
    const moves = (due.has(key) && wait?.isLeaving === isLeaving) || (isLeaving && reached === "enforced");
    const step = moves ? enrolmentSteps[rankOf(reached) + (isLeaving ? -1 : 1)] : reached;
    steps.set(key, settings && step && { ...settings, step });
    if (step === undefined || step === "enforced") waits.delete(key);
    else if (wait?.step !== step || wait.isLeaving !== isLeaving) waits.set(key, { step, isLeaving, waitedMs: 0 });
  }

  function hasReached(report: NodeReport | undefined, key: string, { step, isLeaving }: StepWait): boolean {
    const rank = rankOf(report?.steps[key]);
    if (report === undefined || report.problem !== undefined) return false;
    return isLeaving ? rank <= rankOf(step) : rank > rankOf(step) || (rank === rankOf(step) && report.isSettled);
  }

  function isOver(key: string, wait: StepWait): boolean {
    if (wait.waitedMs < minStepMs) return false;
    if (wait.waitedMs >= maxStepMs) return true;
    const reports = [...nodeReports.keys()].map((node) => nodeReports.get(node));
    return wait.isApplied?.() === true && reports.length > 0 && reports.every((each) => hasReached(each, key, wait));
  }

  function poll(): void {
    if (waits.size === 0) return;
    cancelCheck ??= clock.after(checkMs, () => {
      cancelCheck = undefined;
      for (const [key, wait] of waits) {
        wait.waitedMs += checkMs;
        if (isOver(key, wait)) enqueue(() => waits.get(key) === wait && due.add(key));
      }
      poll();
    });
  }

  return {
    sync: () => {
      const keys = new Set([...changed.flatMap((each) => [...each.take()]), ...due]);
      let served: ReadonlySet<string> | undefined;
      for (const key of keys) update(key, () => (served ??= servicesWithEndpoints()));
      due.clear();
      isStarting = false;
      return keys.size > 0;
    },
    published: () => {
      const fresh = [...waits.values()].filter(({ isApplied }) => isApplied === undefined);
      if (fresh.length === 0) return;
      const barriers = [nodesConfiguration, ...[...ir.proxies.keys()].map(configurationOf)].map(barrier);
      for (const wait of fresh) wait.isApplied = () => barriers.every((isPassed) => isPassed());
      poll();
    },
    close: () => cancelCheck?.(),
  };
}
