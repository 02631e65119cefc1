// Renderers also print objects that their tool never applies, never updates, or deletes again. Such a guard protects
// nothing, or differs from what its manifest says.
import { fieldOf, fieldsOf, textOf } from "../../../core/lib/index.ts";
import type { Pair } from "../../request-classes/index.ts";
import type { Gap } from "../results.ts";
import type { Version } from "../versions.ts";
import { differing, entryFor, essenceOf, isTranslated, objectsOf, titleOf, type Written } from "./entry.ts";

/** Annotations, each with the values that have an effect. */
type Marks = Readonly<Record<string, RegExp>>;

/** With these, the cluster may lack an object. */
const skipping: Marks = {
  "helm.sh/hook": /^(?!.*-install).+/,
  "helm.sh/hook-delete-policy": /hook-succeeded/,
  "argocd.argoproj.io/hook": /^(?!.*Sync\b).+/,
  "argocd.argoproj.io/hook-delete-policy": /HookSucceeded/,
  "kustomize.toolkit.fluxcd.io/reconcile": /^disabled$/i,
  "kustomize.toolkit.fluxcd.io/ssa": /^ignore$/i,
  "config.kubernetes.io/local-config": /^(?!false$)/,
};

/** With these, a tool applies an object only once. */
const freezing: Marks = {
  "helm.sh/hook": /^(?!.*-upgrade).*-install/,
  "kustomize.toolkit.fluxcd.io/ssa": /^IfNotPresent$/i,
};

/** Flux reads its marks from labels too. */
function markOf({ value: { metadata } }: Written, marks: Marks): string | undefined {
  for (const [name, values] of Object.entries(marks))
    for (const place of name.includes(".fluxcd.") ? ["annotation", "label"] : ["annotation"]) {
      const stated = fieldsOf(fieldOf(metadata, `${place}s`))[name];
      if (stated !== undefined && values.test(textOf(stated))) return `${place} ${name}`;
    }
  return undefined;
}

/** Hooks often create objects of the core group, whose absence exposes nothing. */
const oursIn = (version: Version): readonly Written[] =>
  objectsOf(version).filter((each) => each.group !== "" && isTranslated(each));

const skippedIn = (version: Version): readonly Written[] => oursIn(version).filter((each) => markOf(each, skipping));

const entryOf = (each: Written): Gap =>
  entryFor(each, `the cluster may lack it, because of its ${markOf(each, skipping)}`);

export const transientIn = (version: Version): readonly Gap[] => skippedIn(version).map(entryOf);

export function editedTransients(versions: Pair<Version>): readonly Gap[] {
  const frozen = new Set(oursIn(versions[1]).flatMap((each) => (markOf(each, freezing) ? titleOf(each) : [])));
  const unapplied = differing(
    versions,
    (version) => oursIn(version).filter((each) => frozen.has(titleOf(each))),
    (each) => [essenceOf(each), fieldOf(each.value["metadata"], "labels")],
  );
  return [
    ...differing(versions, skippedIn, (each) => markOf(each, skipping)).map(entryOf),
    ...unapplied.map((each) =>
      entryFor(each, `the cluster may not get this version of it, because of its ${markOf(each, freezing)}`),
    ),
  ];
}
