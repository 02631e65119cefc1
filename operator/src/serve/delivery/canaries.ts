// Chooses the canaries, called first Envoys, that get a new revision of a module before the others, and compares them
// with the others.
//
// A build can pass its trial and still fail under traffic. The shared configuration names the new revision, and the
// relay gives the waiting Envoys the previous one. A second configuration would double statuses and rejections, and
// pausing all updates would delay other guards. A replaced pod does not restart the wait, so nobody can hold an update
// back. The wait of 45 s lets the watchdog end a hung Envoy. A new guard has no previous revision, so it goes to all
// Envoys at once. If the guard is a network filter, the waiting Envoys drain twice.
//
// A canary's share of 5xx must exceed that of the other Envoys, or a backend could be the cause. It must also exceed
// the canary's own earlier share, or a single client could be the cause. We read the pods' counters; if we cannot reach
// them, we notice only crashes and hangs. Load reports and the metrics service would need a new bootstrap, and load
// reports omit a module's local replies. A Gateway's owner can make a build look bad, but the previous build then
// stays, so no guard is lost.
import { compareText, namespaceOf, sumOf } from "../../core/lib/index.ts";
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
 * Chooses one ready Envoy of each Gateway that has several. It prefers pods with the GatewayClass's image and
 * environment, since a failure in another pod does not withdraw the module from other Gateways.
 */
export function chooseCanaries(fleet: PodsByConfiguration, runtime: EnvoyRuntime): readonly string[] {
  const groups = fleet
    .map((pods) => pods.filter(({ isReady }) => isReady))
    .filter((ready) => ready.length > 1)
    .toSorted((left, right) => right.length - left.length);
  const oneOfEach = (fits: (pod: EnvoyPod) => boolean) =>
    groups.flatMap((ready) => ready.flatMap((pod) => (fits(pod) ? [pod.envoy] : [])).toSorted(compareText)[0] ?? []);
  const usual = oneOfEach((pod) => fleet.length === 1 || isSameRuntime(runtime, pod.runtime));
  // If there are no such pods, take pods that somebody has changed. A mutating webhook may change all pods of a
  // cluster, and a new revision must still go to a few Envoys first.
  const chosen = usual.length > 0 ? usual : oneOfEach((pod) => pod.runtime === undefined);
  // At most `maxCanaries` are chosen. Namespaces take turns, so that the idle Gateways of one cannot take all those
  // slots.
  const byNamespace = Map.groupBy(chosen, namespaceOf);
  const turnOf = (envoy: string) => byNamespace.get(namespaceOf(envoy))?.indexOf(envoy) ?? 0;
  return chosen.toSorted((left, right) => turnOf(left) - turnOf(right)).slice(0, maxCanaries);
}

const maxCanaries = 8;
const maxCompared = 4;
const minErrors = 5;
/**
 * How long a first Envoy must be unready and silent before it counts as hung. If it has crashed instead, the more
 * informative report of the crash can arrive meanwhile.
 */
const silenceMs = 4_000;

/**
 * Whether an Envoy has more errors than chance explains: at least five, and a share that exceeds the others' by five
 * percentage points and by four standard errors.
 */
export function isClearlyWorse(own: ResponseCounts, others: ResponseCounts): boolean {
  if (own.errors < minErrors || others.all < minErrors) return false;
  const share = (own.errors + others.errors) / (own.all + others.all);
  const standardError = Math.sqrt(share * (1 - share) * (1 / own.all + 1 / others.all));
  return own.errors / own.all - others.errors / others.all > Math.max(0.05, 4 * standardError);
}

type CanaryHealth =
  { readonly kind: "well" | "unready" | "gone" } | { readonly kind: "failed"; readonly failure: ModuleFailure };

/**
 * Returns a function that compares the first Envoys of one revision with the others of their Gateways, counting from
 * its first call.
 */
export function watchCanaries(
  first: readonly string[],
): (fleet: PodsByConfiguration, nowMs: number) => Promise<CanaryHealth> {
  const atStart = new Map<string, ResponseCounts>();
  const silentSinceMs = new Map<string, number>();

  async function countsOf({ envoy, answers }: EnvoyPod): Promise<ResponseCounts | undefined> {
    const now = await answers();
    if (now === undefined) return undefined;
    const known = atStart.get(envoy);
    // The counters of a restarted Envoy begin again.
    const start = known && known.all <= now.all ? known : now;
    atStart.set(envoy, start);
    return { all: now.all - start.all, errors: now.errors - start.errors };
  }

  async function observe(pod: EnvoyPod, pods: readonly EnvoyPod[], nowMs: number): Promise<CanaryHealth> {
    const compared = pods.filter((each) => each !== pod && each.isReady).slice(0, maxCompared);
    const [own, ...rest] = await Promise.all([pod, ...compared].map(countsOf));
    const sum = (field: keyof ResponseCounts) => sumOf(rest, (each) => each?.[field] ?? 0);
    const others = { all: sum("all"), errors: sum("errors") };
    // Also compare with the Envoy's own past: a client that keeps its connection can give one Envoy all errors,
    // whatever the module.
    const before = atStart.get(pod.envoy);
    const references = [others, ...(before && before.all >= minErrors ? [before] : [])];
    if (own && references.every((each) => isClearlyWorse(own, each))) {
      const message = `the Envoy ${pod.envoy} answered ${own.errors} of ${own.all} requests with 5xx, and the others ${others.errors} of ${others.all}`;
      return { kind: "failed", failure: { reason: "FailedInTraffic", message } };
    }
    const sinceMs = silentSinceMs.get(pod.envoy) ?? nowMs;
    silentSinceMs.delete(pod.envoy);
    if (own || pod.isReady) return { kind: "well" };
    silentSinceMs.set(pod.envoy, sinceMs);
    if (nowMs - sinceMs < silenceMs) return { kind: "unready" };
    // If this Envoy has never responded to us, and no other Envoy of its Gateway is ready, do not blame the module.
    if (before === undefined && compared.length === 0) return { kind: "gone" };
    const message = `the Envoy ${pod.envoy} hangs: it is not ready, and does not answer`;
    return { kind: "failed", failure: { reason: "CrashedInTraffic", message } };
  }

  return async (fleet, nowMs) => {
    const all = await Promise.all(
      fleet.flatMap((pods) =>
        pods.filter(({ envoy }) => first.includes(envoy)).map((pod) => observe(pod, pods, nowMs)),
      ),
    );
    const [worst] = ["failed", "unready", "well"].flatMap((kind) => all.filter((each) => each.kind === kind));
    return worst ?? { kind: "gone" };
  };
}
