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

const pollIntervalMs = 250;
/** The least time that a step takes. It lets the Envoys of other replicas catch up, and running requests finish. */
const minStepMs = 4_000;
/** The longest wait for the nodes. It exceeds the minute that a node may need to end a busy connection. */
const maxStepMs = 90_000;

const stepIndexOf = (step: EnrolmentStep | undefined): number =>
  step === undefined ? -1 : enrolmentSteps.indexOf(step);

export function createEnrolmentSteps(
  { store, enrolmentSteps: steps, nodeReports, meshNodes }: ReconcilerSources,
  { enrolments: { wanted: desiredEnrolments, ports }, ir }: Translation,
  { barrier, clock, enqueue }: EnrolmentStepOptions,
): EnrolmentSteps {
  if (barrier === undefined) return { sync: () => false, published: () => {}, close: () => {} };
  const watchers = [desiredEnrolments.watch(), ports.watch()];
  const waits = new Map<string, StepWait>();
  const dueKeys = new Set<string>();
  let isStarting = true;
  let cancelCheck: (() => void) | undefined;

  /**
   * The step at which a newly enrolled port begins. While this replica starts, that is `enforced`: the replica cannot
   * tell how far a port has come, and must not let plain text into one that already requires mTLS.
   */
  function firstStepOf(
    { service, isImported, problem }: Enrolment,
    getBackedServices: () => ReadonlySet<string>,
  ): EnrolmentStep {
    const canWait = !isStarting && problem === undefined && meshNodes.get(nodesConfiguration)?.kind === "some";
    return canWait && (isImported || getBackedServices().has(service)) ? "receiving" : "enforced";
  }

  /** The Services that have endpoints. Others have no traffic that enrolment could break, and can skip the steps. */
  function servicesWithEndpoints(): ReadonlySet<string> {
    const { EndpointSlice } = store.objects;
    const slices = [...EndpointSlice.keys()].flatMap((key) => EndpointSlice.get(key) ?? []);
    return new Set(slices.flatMap((slice) => (slice.endpoints?.length ? backendsOfSlice(slice) : [])));
  }

  function updateStep(key: string, getBackedServices: () => ReadonlySet<string>): void {
    const [now, last] = [desiredEnrolments.get(key), steps.get(key) && ports.get(key)];
    const [settings, isLeaving] = [now ?? last, now === undefined];
    const currentStep = last?.step ?? (now && firstStepOf(now, getBackedServices));
    const wait = waits.get(key);
    // A port moves on when its wait is over. One that leaves `enforced` moves at once, since allowing plain text again
    // breaks nothing.
    const advances = (dueKeys.has(key) && wait?.isLeaving === isLeaving) || (isLeaving && currentStep === "enforced");
    const step = advances ? enrolmentSteps[stepIndexOf(currentStep) + (isLeaving ? -1 : 1)] : currentStep;
    steps.set(key, settings && step && { ...settings, step });
    if (step === undefined || step === "enforced") waits.delete(key);
    else if (wait?.step !== step || wait.isLeaving !== isLeaving) waits.set(key, { step, isLeaving, waitedMs: 0 });
  }

  function hasNodeReachedStep(report: NodeReport | undefined, key: string, { step, isLeaving }: StepWait): boolean {
    const rank = stepIndexOf(report?.steps[key]);
    if (report === undefined || report.problem !== undefined) return false;
    return isLeaving
      ? rank <= stepIndexOf(step)
      : rank > stepIndexOf(step) || (rank === stepIndexOf(step) && report.isSettled);
  }

  function isWaitOver(key: string, wait: StepWait): boolean {
    if (wait.waitedMs < minStepMs) return false;
    if (wait.waitedMs >= maxStepMs) return true;
    const reports = [...nodeReports.keys()].map((node) => nodeReports.get(node));
    return (
      wait.isApplied?.() === true && reports.length > 0 && reports.every((each) => hasNodeReachedStep(each, key, wait))
    );
  }

  function poll(): void {
    if (waits.size === 0) return;
    cancelCheck ??= clock.after(pollIntervalMs, () => {
      cancelCheck = undefined;
      for (const [key, wait] of waits) {
        wait.waitedMs += pollIntervalMs;
        if (isWaitOver(key, wait)) enqueue(() => waits.get(key) === wait && dueKeys.add(key));
      }
      poll();
    });
  }

  return {
    sync: () => {
      const keys = new Set([...watchers.flatMap((each) => [...each.take()]), ...dueKeys]);
      let getBackedServices: ReadonlySet<string> | undefined;
      for (const key of keys) updateStep(key, () => (getBackedServices ??= servicesWithEndpoints()));
      dueKeys.clear();
      isStarting = false;
      return keys.size > 0;
    },
    published: () => {
      const unpublishedWaits = [...waits.values()].filter(({ isApplied }) => isApplied === undefined);
      if (unpublishedWaits.length === 0) return;
      const barriers = [nodesConfiguration, ...[...ir.proxies.keys()].map(configurationOf)].map(barrier);
      for (const wait of unpublishedWaits) wait.isApplied = () => barriers.every((isPassed) => isPassed());
      poll();
    },
    close: () => cancelCheck?.(),
  };
}
