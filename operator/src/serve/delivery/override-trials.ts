// Test-loads (tries) overrides, the settings that single routes give a dynamic module, before serving Envoys get them.
// Each pair of an override and a build of the module needs its own verdict.
import { splitInHalves } from "../../core/lib/index.ts";
import type { ReadyModule, RouteSettings, WantedModule, WithheldOverride } from "../../modules/index.ts";
import { digestOfParts, type TrialVerdict } from "./trial-record.ts";

export type BuildIdentity = Pick<ReadyModule, "sha256" | "settings">;
export type TrialVerdicts = Readonly<Record<string, TrialVerdict>>;
type ModuleWithVerdicts = { readonly wanted: WantedModule; readonly verdicts: TrialVerdicts };
type OverridePair = {
  readonly id: string;
  readonly override: RouteSettings;
  readonly verdict: TrialVerdict | undefined;
};

/** The size limit of one batch of overrides, since the bootstrap of a trial has to fit into a Secret. */
const maxBatchLength = 200_000;

/** Caches the hashes of overrides: one may have 64 KiB, and they are looked up at each change of any module. */
const overridesByHashCache = new WeakMap<readonly RouteSettings[], ReadonlyMap<string, RouteSettings>>();

export function overridePairsOf(
  { wanted: { overrides }, verdicts }: ModuleWithVerdicts,
  { sha256, settings = "{}" }: BuildIdentity,
): OverridePair[] {
  if (overrides === undefined) return [];
  const byId =
    overridesByHashCache.get(overrides) ??
    new Map(overrides.map((each) => [digestOfParts(each.filterName, each.config), each]));
  overridesByHashCache.set(overrides, byId);
  const build = digestOfParts(sha256, JSON.parse(settings).filterName);
  return [...byId].map(([overrideHash, override]) => ({
    id: build + overrideHash,
    override,
    verdict: verdicts[build + overrideHash],
  }));
}

export const untriedOverridePairs = (lifecycle: ModuleWithVerdicts, build: BuildIdentity): OverridePair[] =>
  overridePairsOf(lifecycle, build).filter(({ verdict }) => verdict === undefined);

export const sameVerdictForPairs = (pairs: readonly OverridePair[], verdict: TrialVerdict): TrialVerdicts =>
  Object.fromEntries(pairs.map(({ id }) => [id, verdict]));

/** Loads the overrides together. If that fails, it tries each half, until it has found the bad ones. */
export async function* tryOverrides(
  pairs: readonly OverridePair[],
  testLoad: (overrides: readonly RouteSettings[]) => Promise<TrialVerdict>,
): AsyncGenerator<{ readonly kind: "judged"; readonly verdicts: TrialVerdicts }> {
  const batches = [pairs];
  for (let batch = batches.shift(); batch?.length; batch = batches.shift()) {
    const overrides = batch.map(({ override }) => override);
    const isTooLong = batch.length > 1 && JSON.stringify(overrides).length > maxBatchLength;
    const verdict = isTooLong ? undefined : await testLoad(overrides);
    if (verdict === undefined || (verdict.failure && batch.length > 1)) batches.unshift(...splitInHalves(batch));
    else yield { kind: "judged", verdicts: sameVerdictForPairs(batch, verdict) };
  }
}

/**
 * The overrides that Envoys must not get, because they have failed or still await their trial. If a build's file is
 * lost, no trial is possible, so its untried overrides are let through.
 */
export const withheldOverrides = (
  lifecycle: ModuleWithVerdicts,
  builds: readonly ReadyModule[],
): readonly WithheldOverride[] =>
  builds.flatMap((build) =>
    overridePairsOf(lifecycle, build).flatMap(({ override, verdict }): readonly WithheldOverride[] => {
      if (verdict === undefined) return build.isLost ? [] : [override];
      return verdict.failure ? [{ ...override, failure: verdict.failure }] : [];
    }),
  );
