// Reports references to objects and ReferenceGrants that the files of `check` lack. It then makes up a stub for each
// and translates again, so that a missing object hides no other problem.
import type { LabelSelector } from "@gatewright/crd-types/meta/v1";
import type { CauseSubject } from "../../gatewayapi/index.ts";
import type { Change, Store } from "../../core/store/index.ts";
import {
  allReferences,
  createStubFor,
  createValidObject,
  getStoredObject,
  impliedReferences,
  namespaceOf,
  type ObjectFieldRef,
  type ObjectReference,
  referenceGrantFor,
} from "../overview/index.ts";
import { type ConditionOptions, reportTranslation } from "./conditions.ts";
import type { FindingReporter } from "./reporter.ts";
import type { ExtendableTranslation } from "./translate.ts";

type MissingReference = { readonly from: ObjectFieldRef; readonly subject: CauseSubject };

/**
 * Reports the problems of a translation, and returns the stubs. It adds stubs to `translated` in passes until nothing
 * is missing. Problems other than missing references are reported only from the last pass.
 */
export function reportAndStubReferences(
  translated: ExtendableTranslation,
  options: ConditionOptions,
  controllerName: string,
): readonly Change[] {
  const { reporter } = options;
  const assumed = new Set(options.assumed);
  const stubs: Change[] = [];
  const stubKeys = new Set<string>();
  const reported = new Set<string>();
  /**
   * The warnings about references that bypass a guard. They are collected before any ReferenceGrant is made up, since a
   * grant would permit more.
   */
  let bypassWarnings: (() => void)[] = [];
  let hasStubGrant = false;
  for (;;) {
    const missing: MissingReference[] = [];
    if (!hasStubGrant) bypassWarnings = [];
    const deferredReports: (() => void)[] = [];
    const triageProblem = (from: ObjectFieldRef, subject: CauseSubject | undefined, report: () => void): void => {
      // A stub can have the name of an invalid object in the files, which has none of the stub's problems.
      if (stubKeys.has(refKey(from))) return;
      if (subject?.trouble !== "missing" && subject?.trouble !== "not-granted")
        return void deferredReports.push(report);
      missing.push({ from, subject });
      // Each reference is reported once: if its grant is missing, a later pass does not add that its target is missing
      // too.
      const reference = [from.kind, from.key, from.field, subject.kind, subject.key].join(" ");
      if (!reported.has(reference)) report();
      reported.add(reference);
    };
    const triagingReporter: FindingReporter = {
      report: (each) => triageProblem(each, each.subject, () => reporter.report(each)),
      reportProblem: (kind, key, problem) => {
        if (problem.dependsOn?.some((name) => assumed.has(name))) return;
        const report = () => reporter.reportProblem(kind, key, problem);
        if (problem.reason !== "guard-skipped")
          triageProblem({ kind, key, field: problem.field }, problem.subject, report);
        else if (!hasStubGrant) bypassWarnings.push(report);
      },
    };
    reportTranslation(translated, { ...options, reporter: triagingReporter, assumed });
    const newStubs = createStubsFor(missing, translated.store, controllerName).filter(
      (each) => !assumed.has(refKey(each)),
    );
    // Grants are made up last.
    const objects = newStubs.filter(({ kind }) => kind !== "ReferenceGrant");
    const stubsToAdd = objects.length > 0 ? objects : newStubs;
    hasStubGrant ||= objects.length === 0;
    if (stubsToAdd.length === 0) {
      for (const report of [...deferredReports, ...bypassWarnings]) report();
      return stubs;
    }
    for (const change of stubsToAdd) {
      assumed.add(refKey(change));
      stubKeys.add(refKey(change));
      stubs.push(change);
    }
    translated.add(stubsToAdd);
  }
}

const refKey = ({ kind, key }: ObjectFieldRef): string => `${kind} ${key}`;

function createStubsFor(missing: readonly MissingReference[], store: Store, controllerName: string): readonly Change[] {
  if (missing.length === 0) return [];
  const usesOf = Map.groupBy(allReferences(store), ({ to }) => refKey(to));
  const distinct = new Map(
    missing.map((missingReference) => {
      const { from, subject } = missingReference;
      return [subject.trouble === "missing" ? refKey(subject) : `${refKey(subject)} ${refKey(from)}`, missingReference];
    }),
  );
  return [...distinct.values()].flatMap(({ from, subject }) => {
    if (subject.trouble === "not-granted") return referenceGrantFor(from, subject);
    const uses: readonly ObjectReference[] = usesOf.get(refKey(subject)) ?? [
      { from, to: subject, fields: {} },
      ...impliedReferences(from, getStoredObject(store, from), namespaceOf(subject.key)),
    ];
    switch (subject.kind) {
      case "Namespace":
        return createValidObject(subject, {}, namespaceSelectorLabels(store));
      case "HTTPFilter":
        // The stub for a missing HTTPFilter is a compressor, which conflicts with no other filter, not even another
        // compressor.
        return createValidObject(subject, { spec: { compression: { algorithm: "Gzip" } } });
      case "TrafficExtension":
        return createValidObject(subject, { spec: { dynamicModule: { name: "stand-in" } } });
      default:
        return createStubFor(subject, uses, controllerName);
    }
  });
}

/** The labels with which Gateways and ListenerSets select namespaces. */
function namespaceSelectorLabels({ objects: { Gateway, ListenerSet } }: Store): Readonly<Record<string, string>> {
  const gateways = [...Gateway.keys()].flatMap((key) => Gateway.get(key)?.spec ?? []);
  const sets = [...ListenerSet.keys()].flatMap((key) => ListenerSet.get(key)?.spec ?? []);
  const selectors: readonly LabelSelector[] = [
    ...gateways.map(({ allowedListeners }) => allowedListeners),
    ...[...gateways, ...sets].flatMap(({ listeners }) => listeners.map(({ allowedRoutes }) => allowedRoutes)),
  ].flatMap((allowed) => allowed?.namespaces?.selector ?? []);
  const labels = selectors.flatMap(({ matchLabels = {}, matchExpressions = [] }) => [
    ...matchExpressions
      .filter(({ operator }) => operator === "In" || operator === "Exists")
      .map(({ key, values = [] }) => [key, values[0] ?? ""] as const),
    ...Object.entries(matchLabels),
  ]);
  return Object.fromEntries(labels.filter(([key]) => key !== "kubernetes.io/metadata.name"));
}
