// Renderers also print objects that their tool never applies, or deletes again. Such a guard protects nothing.
import { fieldOf, fieldsOf, textOf } from "../../../core/lib/index.ts";
import type { Pair } from "../../request-classes/index.ts";
import type { Gap } from "../results.ts";
import type { Version } from "../versions.ts";
import { differing, entryFor, isTranslated, objectsOf, type Written } from "./entry.ts";

/** The annotations that have this effect, each with its values. */
const marks = Object.entries({
  "helm.sh/hook": /^(?!.*-install).+/,
  "helm.sh/hook-delete-policy": /hook-succeeded/,
  "argocd.argoproj.io/hook": /^(?!.*Sync\b).+/,
  "argocd.argoproj.io/hook-delete-policy": /HookSucceeded/,
  "kustomize.toolkit.fluxcd.io/reconcile": /^disabled$/i,
  "kustomize.toolkit.fluxcd.io/ssa": /^ignore$/i,
  "config.kubernetes.io/local-config": /^true$/,
});

function markOf({ value }: Written): string | undefined {
  const annotations = fieldsOf(fieldOf(value["metadata"], "annotations"));
  return marks.find(([name, values]) => values.test(textOf(annotations[name])))?.[0];
}

/** Hooks often bring objects of the core group, and the lack of these opens nothing. */
const marked = (version: Version): readonly Written[] =>
  objectsOf(version).filter((each) => each.group !== "" && isTranslated(each) && markOf(each));

const entryOf = (each: Written): Gap =>
  entryFor(each, `the cluster may lack it, because of its annotation ${markOf(each)}`);

export const transientIn = (version: Version): readonly Gap[] => marked(version).map(entryOf);

export const editedTransients = (versions: Pair<Version>): readonly Gap[] =>
  differing(versions, marked, markOf).map(entryOf);
