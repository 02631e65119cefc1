// Derives the state of a TrafficExtension's module for translation and statuses: pending, ready or failed. A trial is a
// test load in a separate Envoy, and an override is the configuration that one route gives the module.
import type { ModuleState, ReadyModule } from "../../modules/index.ts";
import { servingModuleOf } from "../relay/index.ts";
import {
  isDesiredRevisionServed,
  type ModuleLifecycle,
  needsRetrial,
  retrialVerdictId,
  rollbackOfDesired,
  timeoutVerdictId,
} from "./lifecycle.ts";
import { overridePairsOf, withheldOverrides } from "./override-trials.ts";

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

/** Returns the builds, current and replaced, that accept per-route configuration. */
export function buildsWithRouteConfig({ serving }: FileStates): readonly ReadyModule[] {
  const module = servingModuleOf(serving);
  return module ? [module, ...(module.replaced ?? [])].filter((build) => build.acceptsRouteConfig) : [];
}

export function moduleStateOf(
  lifecycle: ModuleLifecycle,
  files: FileStates,
  { awaits, ignoredCrash }: StatusNotes,
): ModuleState | undefined {
  const pendingTrialState = { kind: "pending", isOnTrial: true, ...(awaits && { awaits }) } as const;
  const state = isDesiredRevisionServed(lifecycle)
    ? stateOfServingRevision(lifecycle, files.serving, ignoredCrash)
    : stateOfCandidateRevision(lifecycle, files, pendingTrialState);
  if (state === undefined) return undefined;
  const values = lifecycle.wanted.values && { values: lifecycle.wanted.values };
  const withheld = withheldOverrides(lifecycle, buildsWithRouteConfig(files));
  const previous = servingModuleOf(state);
  const awaitsArchTrial = state.kind === "ready" && files.untried.length > 0;
  if (previous === undefined || (withheld.length === 0 && !awaitsArchTrial))
    return values ? { ...state, ...values } : state;
  const hasAllVerdicts = !awaitsArchTrial && withheld.every(({ failure }) => failure);
  return hasAllVerdicts ? { ...state, withheld, ...values } : { ...pendingTrialState, previous, withheld, ...values };
}

function stateOfServingRevision(
  lifecycle: ModuleLifecycle,
  state: ModuleState | undefined,
  crash: StatusNotes["ignoredCrash"],
): ModuleState | undefined {
  const [latest] = lifecycle.served;
  if (state?.kind !== "ready" || latest === undefined) return state;
  const { failure } = lifecycle.verdicts[retrialVerdictId(lifecycle)] ?? {};
  if (failure) {
    const message = `Gateways do not get the new image or environment of the class, because it fails its trial there: ${failure.message}`;
    return { kind: "failed", reason: failure.reason, message, previous: state };
  }
  const [overrideUntried] = overridePairsOf(lifecycle, latest).flatMap(({ verdict }) => verdict?.untried ?? []);
  const [archUntried] = Object.values(latest.processors ?? {}).flatMap((verdict) => verdict.untried ?? []);
  const untriedReason = latest.untried ?? archUntried ?? (overrideUntried && `for an override, ${overrideUntried}`);
  return {
    ...state,
    ...(untriedReason !== undefined && { untried: untriedReason }),
    ...(crash?.sinceMs === latest.sinceMs && { ignoredCrashAt: crash.proxy }),
    ...(needsRetrial(lifecycle) && { isOnRetrial: true }),
    ...(latest.first && { first: { envoys: latest.first, durationMs: lifecycle.wanted.firstEnvoyMs ?? 0 } }),
  };
}

function stateOfCandidateRevision(
  lifecycle: ModuleLifecycle,
  { serving, candidate = { kind: "pending" } }: FileStates,
  pendingTrialState: ModuleState,
) {
  const module = servingModuleOf(serving);
  const previous = module && { previous: module };
  const failure = rollbackOfDesired(lifecycle) ?? lifecycle.verdicts[timeoutVerdictId(lifecycle)]?.failure;
  if (failure) return { kind: "failed", reason: failure.reason, message: failure.message, ...previous } as const;
  if (candidate.kind === "ready") return { ...pendingTrialState, ...previous };
  const { previous: _, ...candidateProgress } = candidate;
  return { ...candidateProgress, ...previous };
}
