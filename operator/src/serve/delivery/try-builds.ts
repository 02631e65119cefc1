// Runs a trial, a test load in a separate Envoy, for a module's build on each CPU architecture (`processors`).
import type { Logger } from "../../core/lib/index.ts";
import type { RouteSettings, WantedModule } from "../../modules/index.ts";
import { type BuildForArchitecture, classArchitectureOf } from "./builds.ts";
import { trialCandidateOf, trialVerdictOf, type TryModule } from "./candidate.ts";
import type { TrialVerdicts } from "./override-trials.ts";
import type { TrialVerdict } from "./trial-record.ts";

/** The builds that Envoys need now. More can arrive during a trial. */
export type GetRequiredBuilds = () => readonly BuildForArchitecture[];

/** `verdict` is the worst of the verdicts in `processors`. */
type BuildVerdicts = { readonly verdict: TrialVerdict; readonly processors: TrialVerdicts };

/** Tries the builds of one revision, with these overrides or with none. `repeats` counts the trials that have timed out. */
export type TestLoadBuilds = (overrides?: readonly RouteSettings[], repeats?: number) => Promise<BuildVerdicts>;

export const toOverridesLoader =
  (load: TestLoadBuilds) =>
  async (overrides: readonly RouteSettings[]): Promise<TrialVerdict> =>
    (await load(overrides)).verdict;

type BuildTrialOptions = {
  readonly tryModule?: TryModule;
  readonly logger: Logger;
  readonly fileOf: (sha256: string) => string | undefined;
  readonly settings: string | undefined;
  readonly buildsOf: GetRequiredBuilds;
  readonly repeats: number | undefined;
  readonly signal: AbortSignal;
  readonly onWait: (what: string) => void;
};

/** Tries one build after another, until one fails. */
export async function tryBuilds(
  wanted: WantedModule,
  overrides: readonly RouteSettings[] | undefined,
  { tryModule, logger, fileOf, settings = "{}", buildsOf: getBuilds, repeats, signal, onWait }: BuildTrialOptions,
): Promise<BuildVerdicts> {
  const processors: Record<string, TrialVerdict> = {};
  if (tryModule === undefined) return { verdict: {}, processors };
  const nextUntriedBuild = () => getBuilds().find(({ architecture }) => processors[architecture] === undefined);
  for (let build = nextUntriedBuild(); build && !signal.aborted; build = nextUntriedBuild()) {
    const { architecture, module } = build;
    const path = fileOf(module.sha256);
    const candidate = {
      ...trialCandidateOf(wanted, { ...module, settings }, path ?? ""),
      architecture,
      ...(overrides && { overrides }),
      ...(repeats && { repeats }),
    };
    const trial = path
      ? tryModule(candidate, signal, onWait)
      : Promise.reject(new Error("its file is no longer in the cache"));
    const outcome = await trialVerdictOf(trial, candidate);
    onWait("");
    const verdict =
      architecture === classArchitectureOf(wanted) ? outcome : prefixWithArchitecture(architecture, outcome);
    processors[architecture] = verdict;
    if (verdict.failure) return { verdict, processors };
    const fields = { extension: wanted.request.requester, problem: verdict.untried };
    if (verdict.untried && !signal.aborted) logger.warn(fields, "the module is served without a trial");
  }
  return { verdict: Object.values(processors).find(({ untried }) => untried !== undefined) ?? {}, processors };
}

const prefixWithArchitecture = (architecture: string, { failure, untried }: TrialVerdict): TrialVerdict => ({
  ...(failure && { failure: { ...failure, message: `on ${architecture}, ${failure.message}` } }),
  ...(untried !== undefined && { untried: `on ${architecture}, ${untried}` }),
});
