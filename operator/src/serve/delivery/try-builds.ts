// A module has a build for each CPU architecture, and each build has its own trial on that architecture.
import type { Logger } from "../../core/lib/index.ts";
import type { RouteSettings, WantedModule } from "../../modules/index.ts";
import { type ProcessorBuild, usualArchitecture } from "./builds.ts";
import { candidateOf, type TryModule, verdictOf } from "./candidate.ts";
import type { Verdicts } from "./override-trials.ts";
import type { Verdict } from "./trial-record.ts";

/** The builds that Envoys need now. More can arrive during a trial. */
export type BuildsOf = () => readonly ProcessorBuild[];

/** `verdict` is the worst of the verdicts in `processors`. */
type Result = { readonly verdict: Verdict; readonly processors: Verdicts };

/** Tries the builds of one revision, with these overrides or with none. `repeats` counts the trials that have timed out. */
export type Load = (overrides?: readonly RouteSettings[], repeats?: number) => Promise<Result>;

export const verdictBy =
  (load: Load) =>
  async (overrides: readonly RouteSettings[]): Promise<Verdict> =>
    (await load(overrides)).verdict;

type Trial = {
  readonly tryModule?: TryModule;
  readonly logger: Logger;
  readonly fileOf: (sha256: string) => string | undefined;
  readonly settings: string | undefined;
  readonly buildsOf: BuildsOf;
  readonly repeats: number | undefined;
  readonly signal: AbortSignal;
  readonly onWait: (what: string) => void;
};

/** Tries one build after another, until one fails. */
export async function tryBuilds(
  wanted: WantedModule,
  overrides: readonly RouteSettings[] | undefined,
  { tryModule, logger, fileOf, settings = "{}", buildsOf, repeats, signal, onWait }: Trial,
): Promise<Result> {
  const processors: Record<string, Verdict> = {};
  if (tryModule === undefined) return { verdict: {}, processors };
  const next = () => buildsOf().find(({ architecture }) => processors[architecture] === undefined);
  for (let build = next(); build && !signal.aborted; build = next()) {
    const { architecture, module } = build;
    const path = fileOf(module.sha256);
    const candidate = {
      ...candidateOf(wanted, { ...module, settings }, path ?? ""),
      architecture,
      ...(overrides && { overrides }),
      ...(repeats && { repeats }),
    };
    const trial = path
      ? tryModule(candidate, signal, onWait)
      : Promise.reject(new Error("its file is no longer in the cache"));
    const outcome = await verdictOf(trial, candidate);
    onWait("");
    const verdict = architecture === usualArchitecture(wanted) ? outcome : naming(architecture, outcome);
    processors[architecture] = verdict;
    if (verdict.failure) return { verdict, processors };
    const fields = { extension: wanted.request.requester, problem: verdict.untried };
    if (verdict.untried && !signal.aborted) logger.warn(fields, "the module is served without a trial");
  }
  return { verdict: Object.values(processors).find(({ untried }) => untried !== undefined) ?? {}, processors };
}

const naming = (architecture: string, { failure, untried }: Verdict): Verdict => ({
  ...(failure && { failure: { ...failure, message: `on ${architecture}, ${failure.message}` } }),
  ...(untried !== undefined && { untried: `on ${architecture}, ${untried}` }),
});
