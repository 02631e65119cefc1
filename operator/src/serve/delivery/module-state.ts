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

/** What translation and the status learn of an extension. */
export function moduleStateOf(
  life: ModuleLifecycle,
  files: FileStates,
  { awaits, ignoredCrash }: StatusNotes,
): ModuleState | undefined {
  const onTrial = { kind: "pending", isOnTrial: true, ...(awaits && { awaits }) } as const;
  const state = isWantedServed(life)
    ? servedState(life, files.serving, ignoredCrash)
    : candidateState(life, files, onTrial);
  if (state === undefined) return undefined;
  const values = life.wanted.values && { values: life.wanted.values };
  const withheld = withheldOverrides(life, configuredBuilds(files));
  const previous = usableOf(state);
  const isPorting = state.kind === "ready" && files.untried.length > 0;
  if (previous === undefined || (withheld.length === 0 && !isPorting)) return values ? { ...state, ...values } : state;
  const isJudged = !isPorting && withheld.every(({ failure }) => failure);
  return isJudged ? { ...state, withheld, ...values } : { ...onTrial, previous, withheld, ...values };
}

function servedState(
  life: ModuleLifecycle,
  state: ModuleState | undefined,
  crash: StatusNotes["ignoredCrash"],
): ModuleState | undefined {
  const [latest] = life.served;
  if (state?.kind !== "ready" || latest === undefined) return state;
  const { failure } = life.verdicts[retrialId(life)] ?? {};
  if (failure) {
    const message = `Gateways do not get the new image or environment of the class, because it fails its trial there: ${failure.message}`;
    return { kind: "failed", reason: failure.reason, message, previous: state };
  }
  const [ofOverride] = pairsOf(life, latest).flatMap(({ verdict }) => verdict?.untried ?? []);
  const [ofProcessor] = Object.values(latest.processors ?? {}).flatMap((verdict) => verdict.untried ?? []);
  const untried = latest.untried ?? ofProcessor ?? (ofOverride && `for an override, ${ofOverride}`);
  return {
    ...state,
    ...(untried !== undefined && { untried }),
    ...(crash?.sinceMs === latest.sinceMs && { ignoredCrashAt: crash.proxy }),
    ...(needsRetrial(life) && { isOnRetrial: true }),
    ...(latest.first && { first: { envoys: latest.first, durationMs: life.wanted.firstEnvoyMs ?? 0 } }),
  };
}

function candidateState(
  life: ModuleLifecycle,
  { serving, candidate = { kind: "pending" } }: FileStates,
  onTrial: ModuleState,
) {
  const module = usableOf(serving);
  const previous = module && { previous: module };
  const failure = withdrawalOf(life) ?? life.verdicts[repeatId(life)]?.failure;
  if (failure) return { kind: "failed", reason: failure.reason, message: failure.message, ...previous } as const;
  if (candidate.kind === "ready") return { ...onTrial, ...previous };
  const { previous: _, ...own } = candidate;
  return { ...own, ...previous };
}
