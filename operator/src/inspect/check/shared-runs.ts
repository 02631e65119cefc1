// Lets `check`, `explain` and `exposure` of the same inputs share one validation and one translation, wherever that
// cannot change an answer.
import { isDeepStrictEqual } from "node:util";
import type { Change } from "../../core/store/index.ts";
import { type CheckOptions, type CheckRun, runChecks, translationOf } from "./check.ts";
import type { Input, ReadOptions } from "./read.ts";
import type { ExtendableTranslation } from "./translate.ts";

/** What a review with the same controller and root namespace can take from a run of the checks. */
export type EarlierWork = Pick<ReadOptions, "faultless"> & {
  /** The translation of these objects, with all modules assumed to load, if the run has made it. */
  readonly translationFor: (changes: readonly Change[]) => ExtendableTranslation | undefined;
};

const byName = (changes: readonly Change[]) =>
  new Map(changes.map(({ kind, key, object }) => [`${kind} ${key}`, object]));

function translationIn({ rendered, result }: CheckRun, changes: readonly Change[]): ExtendableTranslation | undefined {
  if (rendered === undefined || rendered.translated.hasLosses()) return undefined;
  if (result().findings.some(({ rule }) => rule === "internal")) return undefined;
  // The order of the objects decides the made-up addresses of Services, which only the mesh's listeners show.
  const isSame = changes.some(({ kind }) => kind === "XMesh")
    ? isDeepStrictEqual(rendered.changes, changes)
    : isDeepStrictEqual(byName(rendered.changes), byName(changes));
  return isSame ? rendered.translated : undefined;
}

/** Nobody may change the inputs afterwards. */
export function createSharedRuns(inputs: readonly Input[], options: CheckOptions) {
  let plain: CheckRun | undefined;
  let withModules: CheckRun | undefined;
  return {
    /** As `check`. */
    check: () => {
      plain ??= runChecks(inputs, options);
      // Only extensions have modules.
      if (plain.rendered?.translated.extensionPlans.size() === 0) withModules ??= plain;
      return plain.result();
    },
    /** As `translateInputs`. */
    translate: () =>
      translationOf((withModules ??= runChecks(inputs, { ...options, faultless: plain?.faultless }, true))),
    /** A review takes the newest cluster with the experimental CRDs for granted. */
    earlierWork: (): EarlierWork | undefined =>
      options.channel === "experimental" && options.kubernetesMinor === undefined
        ? {
            faultless: (plain ?? withModules)?.faultless,
            translationFor: (changes) => withModules && translationIn(withModules, changes),
          }
        : undefined,
  };
}
