// Derives the state of a TrafficExtension's module for translation and statuses: pending, ready or failed. A trial is a
// test load in a separate Envoy, and an override is the configuration that one route gives the module.
import type { ModuleState, ReadyModule } from "../../modules/index.ts";
import { usableOf } from "../relay/index.ts";
import { isWantedServed, type ModuleLifecycle, needsRetrial, repeatId, retrialId, withdrawalOf } from "./lifecycle.ts";
import { pairsOf, withheldOverrides } from "./override-trials.ts";

/** The states of two module files: the one that Envoys get now, and the one that is to be tried. */
export type FileStates = {
  readonly serving: ModuleState | undefined;
  readonly candidate: ModuleState | undefined;
  /** The CPU architectures whose build of the serving revision awaits its trial. */
  readonly untried: readonly string[];
};

/** What only the status needs to know. */
export type StatusNotes = {
  /** What a trial waits for. */
  awaits?: string;
  /**
   * Set if a pod of the configuration `proxy` has crashed, but the crash does not count because somebody had changed
   * the pod. `sinceMs` is that of the revision that was serving, and identifies it.
   */
  ignoredCrash?: { readonly proxy: string; readonly sinceMs: number };
};

/** The builds, current and replaced, that accept per-route configuration. */
export function configuredBuilds({ serving }: FileStates): readonly ReadyModule[] {
  const module = usableOf(serving);
  return module ? [module, ...(module.replaced ?? [])].filter((build) => build.acceptsRouteConfig) : [];
}

export function moduleStateOf(
  lifecycle: ModuleLifecycle,
  files: FileStates,
  { awaits, ignoredCrash }: StatusNotes,
): ModuleState | undefined {
  const onTrial = { kind: "pending", isOnTrial: true, ...(awaits && { awaits }) } as const;
  const state = isWantedServed(lifecycle)
    ? servedState(lifecycle, files.serving, ignoredCrash)
    : candidateState(lifecycle, files, onTrial);
  if (state === undefined) return undefined;
  const values = lifecycle.wanted.values && { values: lifecycle.wanted.values };
  const withheld = withheldOverrides(lifecycle, configuredBuilds(files));
  const previous = usableOf(state);
  const awaitsArchTrial = state.kind === "ready" && files.untried.length > 0;
  if (previous === undefined || (withheld.length === 0 && !awaitsArchTrial))
    return values ? { ...state, ...values } : state;
  const hasAllVerdicts = !awaitsArchTrial && withheld.every(({ failure }) => failure);
  return hasAllVerdicts ? { ...state, withheld, ...values } : { ...onTrial, previous, withheld, ...values };
}

function servedState(
  lifecycle: ModuleLifecycle,
  state: ModuleState | undefined,
  crash: StatusNotes["ignoredCrash"],
): ModuleState | undefined {
  const [latest] = lifecycle.served;
  if (state?.kind !== "ready" || latest === undefined) return state;
  const { failure } = lifecycle.verdicts[retrialId(lifecycle)] ?? {};
  if (failure) {
    const message = `Gateways do not get the new image or environment of the class, because it fails its trial there: ${failure.message}`;
    return { kind: "failed", reason: failure.reason, message, previous: state };
  }
  const [overrideUntried] = pairsOf(lifecycle, latest).flatMap(({ verdict }) => verdict?.untried ?? []);
  const [archUntried] = Object.values(latest.processors ?? {}).flatMap((verdict) => verdict.untried ?? []);
  const untried = latest.untried ?? archUntried ?? (overrideUntried && `for an override, ${overrideUntried}`);
  return {
    ...state,
    ...(untried !== undefined && { untried }),
    ...(crash?.sinceMs === latest.sinceMs && { ignoredCrashAt: crash.proxy }),
    ...(needsRetrial(lifecycle) && { isOnRetrial: true }),
    ...(latest.first && { first: { envoys: latest.first, durationMs: lifecycle.wanted.firstEnvoyMs ?? 0 } }),
  };
}

function candidateState(
  lifecycle: ModuleLifecycle,
  { serving, candidate = { kind: "pending" } }: FileStates,
  onTrial: ModuleState,
) {
  const module = usableOf(serving);
  const previous = module && { previous: module };
  const failure = withdrawalOf(lifecycle) ?? lifecycle.verdicts[repeatId(lifecycle)]?.failure;
  if (failure) return { kind: "failed", reason: failure.reason, message: failure.message, ...previous } as const;
  if (candidate.kind === "ready") return { ...onTrial, ...previous };
  const { previous: _, ...own } = candidate;
  return { ...own, ...previous };
}
