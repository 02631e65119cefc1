import { extensionName, httpStages, type TrafficExtension } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";

type Extensions = readonly TrafficExtension[];

/** An edit of one listener's extensions. */
export type Edit = {
  /** What was published last. */
  readonly before: Extensions;
  readonly next: Extensions;
  /** Nothing else is on its way to the listener's Envoys. */
  readonly isAlone: boolean;
  /** Whether the old version of an extension can run beside its new one. */
  readonly canRunTwice: (extension: TrafficExtension) => boolean;
};

export const without = (extensions: Extensions, others: Extensions): Extensions =>
  extensions.filter((each) => !others.some((other) => deepEqual(each, other)));

const hasSameName = (left: TrafficExtension, right: TrafficExtension): boolean =>
  extensionName(left.origin) === extensionName(right.origin);

const isGuard = ({ stage, network }: TrafficExtension): boolean => network?.isGuard ?? stage !== "last";

/** What a listener runs until its Envoys have applied an edit: `next`, and what may refuse requests that a part of the edit will refuse. */
export function withLeaving({ before, next, isAlone, canRunTwice }: Edit): Extensions {
  const leaving = without(before, next).filter((old) => {
    if (old.code.kind === "allow" || old.code.kind === "pending") return false;
    const isEdited = next.some((each) => each.stage === old.stage && hasSameName(each, old));
    return !isEdited || (old.stage !== "network" && isGuard(old) && canRunTwice(old));
  });
  const coming = without(next, before);
  // Envoy updates a stage at once.
  const isAtomic = coming.every(({ stage }) => stage !== "network" && leaving.every((old) => old.stage === stage));
  if (leaving.length === 0 || (isAlone && isAtomic)) return next;

  return [...httpStages, "network"].flatMap((stage) => {
    const own = (extensions: Extensions) => extensions.filter((each) => each.stage === stage);
    const merged = [...own(next)];
    let at = 0;
    for (const old of own(before))
      if (leaving.includes(old)) merged.splice(at++, 0, old);
      else at = merged.findIndex((each) => deepEqual(each, old)) + 1 || at;
    if (stage === "network" || deepEqual(merged, own(before))) return merged;
    return merged.map((each) => (isStillServed(each, next) ? each : standInFor(each)));
  });
}

/** Envoy loads all modules of a changed stage again, but the operator serves only those that an extension asks for. */
const isStillServed = (extension: TrafficExtension, next: Extensions): boolean =>
  !("file" in extension.code) ||
  next.some((each) => hasSameName(each, extension) && each.code.kind === extension.code.kind);

const standInFor = (extension: TrafficExtension): TrafficExtension => ({
  ...extension,
  code: { kind: isGuard(extension) ? "deny" : "allow" },
});
