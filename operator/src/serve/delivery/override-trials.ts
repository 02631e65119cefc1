// Runs trials of overrides, the settings that single routes give a module. Each pair of an override and a build needs
// its own verdict.
import { halves } from "../../core/lib/index.ts";
import type { ReadyModule, RouteSettings, WantedModule, WithheldOverride } from "../../modules/index.ts";
import { idOf, type Verdict } from "./trial-record.ts";

export type Build = Pick<ReadyModule, "sha256" | "settings">;
export type Verdicts = Readonly<Record<string, Verdict>>;
type Judged = { readonly wanted: WantedModule; readonly verdicts: Verdicts };
type Pair = { readonly id: string; readonly override: RouteSettings; readonly verdict: Verdict | undefined };

/** The size limit of one batch of overrides, since the bootstrap of a trial has to fit into a Secret. */
const maxBatchLength = 200_000;

/** Caches the hashes of overrides: one may have 64 KiB, and they are looked up at each change of any module. */
const hashed = new WeakMap<readonly RouteSettings[], ReadonlyMap<string, RouteSettings>>();

export function pairsOf({ wanted: { overrides }, verdicts }: Judged, { sha256, settings = "{}" }: Build): Pair[] {
  if (overrides === undefined) return [];
  const byId = hashed.get(overrides) ?? new Map(overrides.map((each) => [idOf(each.filterName, each.config), each]));
  hashed.set(overrides, byId);
  const build = idOf(sha256, JSON.parse(settings).filterName);
  return [...byId].map(([own, override]) => ({ id: build + own, override, verdict: verdicts[build + own] }));
}

export const untriedPairs = (life: Judged, build: Build): Pair[] =>
  pairsOf(life, build).filter(({ verdict }) => verdict === undefined);

export const verdictsFor = (pairs: readonly Pair[], verdict: Verdict): Verdicts =>
  Object.fromEntries(pairs.map(({ id }) => [id, verdict]));

/** Loads the overrides together. If that fails, it tries each half, until it has found the bad ones. */
export async function* judgeOverrides(
  pairs: readonly Pair[],
  load: (overrides: readonly RouteSettings[]) => Promise<Verdict>,
): AsyncGenerator<{ readonly kind: "judged"; readonly verdicts: Verdicts }> {
  const batches = [pairs];
  for (let batch = batches.shift(); batch?.length; batch = batches.shift()) {
    const overrides = batch.map(({ override }) => override);
    const isTooLong = batch.length > 1 && JSON.stringify(overrides).length > maxBatchLength;
    const verdict = isTooLong ? undefined : await load(overrides);
    if (verdict === undefined || (verdict.failure && batch.length > 1)) batches.unshift(...halves(batch));
    else yield { kind: "judged", verdicts: verdictsFor(batch, verdict) };
  }
}

/**
 * The overrides that Envoys must not get, because they have failed or still await their trial. If a build's file is
 * lost, no trial is possible, so its untried overrides are let through.
 */
export const withheldOverrides = (life: Judged, builds: readonly ReadyModule[]): readonly WithheldOverride[] =>
  builds.flatMap((build) =>
    pairsOf(life, build).flatMap(({ override, verdict }): readonly WithheldOverride[] => {
      if (verdict === undefined) return build.isLost ? [] : [override];
      return verdict.failure ? [{ ...override, failure: verdict.failure }] : [];
    }),
  );
