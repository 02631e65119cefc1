// Finds the rendered objects that Helm, Argo CD or Flux never applies, never updates, or deletes again, such as hooks.
// `diff` and `exposure` report them as gaps, since the cluster may differ from their manifests.
import { fieldOf, fieldsOf, textOf } from "../../../core/lib/index.ts";
import { isTranslated } from "../../check/index.ts";
import type { Pair } from "../../request-classes/index.ts";
import type { ReviewGap } from "../results.ts";
import type { ReviewVersion } from "../versions.ts";
import {
  comparableContent,
  differingObjects,
  gapForObject,
  type InputObject,
  inputObjects,
  objectTitle,
} from "./entry.ts";

/** Annotations, each with the values that have an effect. */
type AnnotationPatterns = Readonly<Record<string, RegExp>>;

/** With these, the cluster may lack an object. */
const skipAnnotations: AnnotationPatterns = {
  "helm.sh/hook": /^(?!.*-install).+/,
  "helm.sh/hook-delete-policy": /hook-succeeded/,
  "argocd.argoproj.io/hook": /^(?!.*Sync\b).+/,
  "argocd.argoproj.io/hook-delete-policy": /HookSucceeded/,
  "kustomize.toolkit.fluxcd.io/reconcile": /^disabled$/i,
  "kustomize.toolkit.fluxcd.io/ssa": /^ignore$/i,
  "config.kubernetes.io/local-config": /^(?!false$)/,
};

/** With these, a tool applies an object only once. */
const applyOnceAnnotations: AnnotationPatterns = {
  "helm.sh/hook": /^(?!.*-upgrade).*-install/,
  "kustomize.toolkit.fluxcd.io/ssa": /^IfNotPresent$/i,
};

/** Flux reads these annotations from labels too. */
function findAnnotation({ value: { metadata } }: InputObject, patterns: AnnotationPatterns): string | undefined {
  for (const [name, values] of Object.entries(patterns))
    for (const section of name.includes(".fluxcd.") ? ["annotation", "label"] : ["annotation"]) {
      const annotationValue = fieldsOf(fieldOf(metadata, `${section}s`))[name];
      if (annotationValue !== undefined && values.test(textOf(annotationValue))) return `${section} ${name}`;
    }
  return undefined;
}

/** Hooks often create objects of the core group, whose absence exposes nothing. */
const nonCoreObjectsIn = (version: ReviewVersion): readonly InputObject[] =>
  inputObjects(version).filter((each) => each.group !== "" && isTranslated(each));

const skippedObjectsIn = (version: ReviewVersion): readonly InputObject[] =>
  nonCoreObjectsIn(version).filter((each) => findAnnotation(each, skipAnnotations));

const toGap = (each: InputObject): ReviewGap =>
  gapForObject(each, `the cluster may lack it, because of its ${findAnnotation(each, skipAnnotations)}`);

export const transientObjectGaps = (version: ReviewVersion): readonly ReviewGap[] =>
  skippedObjectsIn(version).map(toGap);

export function editedTransientGaps(versions: Pair<ReviewVersion>): readonly ReviewGap[] {
  const appliedOnce = new Set(
    nonCoreObjectsIn(versions[1]).flatMap((each) =>
      findAnnotation(each, applyOnceAnnotations) ? objectTitle(each) : [],
    ),
  );
  const unapplied = differingObjects(
    versions,
    (version) => nonCoreObjectsIn(version).filter((each) => appliedOnce.has(objectTitle(each))),
    (each) => [comparableContent(each), fieldOf(each.value["metadata"], "labels")],
  );
  return [
    ...differingObjects(versions, skippedObjectsIn, (each) => findAnnotation(each, skipAnnotations)).map(toGap),
    ...unapplied.map((each) =>
      gapForObject(
        each,
        `the cluster may not get this version of it, because of its ${findAnnotation(each, applyOnceAnnotations)}`,
      ),
    ),
  ];
}
