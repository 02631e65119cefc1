// Chooses the canary Envoys that get a new revision of a Wasm or dynamic module before the others, and compares their
// health with that of the others.
//
// A build can pass its test load and still fail under traffic. The shared xDS configuration names the new revision, and
// responses to the other Envoys are rewritten to name the previous one. A second configuration would double statuses
// and NACKs, and pausing all updates would delay other guards. A replaced pod does not restart
// the wait, so nobody can hold an update back. The wait of 45 s lets Envoy's watchdog end a hung Envoy. A new guard has
// no previous revision, so it goes to all Envoys at once. If the guard is a network filter, the other Envoys drain
// twice.
//
// A canary's share of 5xx must exceed that of the other Envoys, or a backend could be the cause. It must also exceed
// the canary's own earlier share, or a single client could be the cause. We read the pods' counters; if we cannot reach
// them, we notice only crashes and hangs. Load reports and the metrics service would need a new bootstrap, and load
// reports omit a module's local replies. A Gateway's owner can make a build look bad, but the previous build then
// stays, so no guard is lost.
import { compareText, sumOf } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import type { ModuleFailure } from "../../modules/index.ts";
import { type EnvoyRuntime, isSameRuntime } from "./crash-attribution.ts";

/** How many requests an Envoy has responded to since it started, and how many of them with 5xx. */
export type ResponseCounts = { readonly all: number; readonly errors: number };

/** A pod of a Gateway that runs and is not being deleted. */
export type EnvoyPod = {
  /** The Envoy's ID as a client of xDS. */
  readonly envoy: string;
  readonly isReady: boolean;
  /** The pod's image and environment. Undefined if it also differs in other ways from what the operator deploys. */
  readonly runtime: EnvoyRuntime | undefined;
  /** Reads the Envoy's counts of responses. Undefined if it does not respond. */
  readonly answers: () => Promise<ResponseCounts | undefined>;
  /** Reads a path of the Envoy's statistics. Undefined if it does not respond. */
  readonly statistics?: (path: string) => Promise<string | undefined>;
};

/** The pods of each configuration that has a module. */
export type PodsByConfiguration = readonly (readonly EnvoyPod[])[];

/**
 * Returns the IDs of the canaries: one ready Envoy of each Gateway that has several. It prefers pods with the
 * GatewayClass's image and environment, since a failure in another pod does not roll the module back on other Gateways.
 */
export function chooseCanaries(fleet: PodsByConfiguration, runtime: EnvoyRuntime): readonly string[] {
  const readyPodsByGateway = fleet
    .map((pods) => pods.filter(({ isReady }) => isReady))
    .filter((ready) => ready.length > 1)
    .toSorted((left, right) => right.length - left.length);
  const pickOnePerGateway = (isEligible: (pod: EnvoyPod) => boolean) =>
    readyPodsByGateway.flatMap(
      (ready) => ready.flatMap((pod) => (isEligible(pod) ? [pod.envoy] : [])).toSorted(compareText)[0] ?? [],
    );
  const withClassRuntime = pickOnePerGateway((pod) => fleet.length === 1 || isSameRuntime(runtime, pod.runtime));
  // If there are no such pods, take pods that somebody has changed. A mutating webhook may change all pods of a
  // cluster, and a new revision must still go to a few Envoys first.
  const chosen = withClassRuntime.length > 0 ? withClassRuntime : pickOnePerGateway((pod) => pod.runtime === undefined);
  // At most `maxCanaries` are chosen. Namespaces take turns, so that the idle Gateways of one cannot take all those
  // slots.
  const byNamespace = Map.groupBy(chosen, namespaceOf);
  const indexInNamespace = (envoy: string) => byNamespace.get(namespaceOf(envoy))?.indexOf(envoy) ?? 0;
  return chosen.toSorted((left, right) => indexInNamespace(left) - indexInNamespace(right)).slice(0, maxCanaries);
}

const maxCanaries = 8;
const maxBaselineEnvoys = 4;
const minErrors = 5;
/**
 * How long a canary must be unready and silent before it counts as hung. If it has crashed instead, the more
 * informative report of the crash can arrive meanwhile.
 */
const hangTimeoutMs = 4_000;

/**
 * Whether an Envoy has more errors than chance explains: at least five, and a share that exceeds the others' by five
 * percentage points and by four standard errors.
 */
export function hasHigherErrorRate(canaryCounts: ResponseCounts, baselineCounts: ResponseCounts): boolean {
  if (canaryCounts.errors < minErrors || baselineCounts.all < minErrors) return false;
  const pooledErrorRate = (canaryCounts.errors + baselineCounts.errors) / (canaryCounts.all + baselineCounts.all);
  const standardError = Math.sqrt(
    pooledErrorRate * (1 - pooledErrorRate) * (1 / canaryCounts.all + 1 / baselineCounts.all),
  );
  return (
    canaryCounts.errors / canaryCounts.all - baselineCounts.errors / baselineCounts.all >
    Math.max(0.05, 4 * standardError)
  );
}

type CanaryHealth =
  { readonly kind: "well" | "unready" | "gone" } | { readonly kind: "failed"; readonly failure: ModuleFailure };

/**
 * Returns a function that compares the canaries of one revision with the others of their Gateways, counting from its
 * first call.
 */
export function createCanaryHealthCheck(
  canaryIds: readonly string[],
): (fleet: PodsByConfiguration, nowMs: number) => Promise<CanaryHealth> {
  const initialCounts = new Map<string, ResponseCounts>();
  const silentSinceMs = new Map<string, number>();

  async function countsSinceStart({
    envoy,
    answers: readResponseCounts,
  }: EnvoyPod): Promise<ResponseCounts | undefined> {
    const now = await readResponseCounts();
    if (now === undefined) return undefined;
    const known = initialCounts.get(envoy);
    // The counters of a restarted Envoy begin again.
    const start = known && known.all <= now.all ? known : now;
    initialCounts.set(envoy, start);
    return { all: now.all - start.all, errors: now.errors - start.errors };
  }

  async function checkCanary(pod: EnvoyPod, pods: readonly EnvoyPod[], nowMs: number): Promise<CanaryHealth> {
    const baselinePods = pods.filter((each) => each !== pod && each.isReady).slice(0, maxBaselineEnvoys);
    const [canaryCounts, ...rest] = await Promise.all([pod, ...baselinePods].map(countsSinceStart));
    const sum = (field: keyof ResponseCounts) => sumOf(rest, (each) => each?.[field] ?? 0);
    const baselineCounts = { all: sum("all"), errors: sum("errors") };
    // Also compare with the Envoy's own past: a client that keeps its connection can give one Envoy all errors,
    // whatever the module.
    const before = initialCounts.get(pod.envoy);
    const baselines = [baselineCounts, ...(before && before.all >= minErrors ? [before] : [])];
    if (canaryCounts && baselines.every((each) => hasHigherErrorRate(canaryCounts, each))) {
      const message = `the Envoy ${pod.envoy} answered ${canaryCounts.errors} of ${canaryCounts.all} requests with 5xx, and the others ${baselineCounts.errors} of ${baselineCounts.all}`;
      return { kind: "failed", failure: { reason: "FailedInTraffic", message } };
    }
    const sinceMs = silentSinceMs.get(pod.envoy) ?? nowMs;
    silentSinceMs.delete(pod.envoy);
    if (canaryCounts || pod.isReady) return { kind: "well" };
    silentSinceMs.set(pod.envoy, sinceMs);
    if (nowMs - sinceMs < hangTimeoutMs) return { kind: "unready" };
    // If this Envoy has never responded to us, and no other Envoy of its Gateway is ready, do not blame the module.
    if (before === undefined && baselinePods.length === 0) return { kind: "gone" };
    const message = `the Envoy ${pod.envoy} hangs: it is not ready, and does not answer`;
    return { kind: "failed", failure: { reason: "CrashedInTraffic", message } };
  }

  return async (fleet, nowMs) => {
    const all = await Promise.all(
      fleet.flatMap((pods) =>
        pods.filter(({ envoy }) => canaryIds.includes(envoy)).map((pod) => checkCanary(pod, pods, nowMs)),
      ),
    );
    const [worst] = ["failed", "unready", "well"].flatMap((kind) => all.filter((each) => each.kind === kind));
    return worst ?? { kind: "gone" };
  };
}
