import type { LabelSelector } from "@gatewright/crd-types/meta/v1";
import type { Subject } from "../../gatewayapi/index.ts";
import type { Change, Store } from "../../core/store/index.ts";
import {
  allReferences,
  changeOf,
  grantFor,
  impliedReferences,
  namespaceOf,
  objectAt,
  type Ref,
  type Reference,
  standInFor,
} from "../overview/index.ts";
import type { ConditionOptions } from "./conditions.ts";
import type { Reporter } from "./reporter.ts";
import { tellTranslated } from "./tell.ts";
import type { Extendable } from "./translate.ts";

/** A reference to an object, or the need for a grant, that the files do not satisfy. */
type Lack = { readonly from: Ref; readonly subject: Subject };

/**
 * Reports the problems of a translation. Whatever is missing is reported, and then replaced by a stand-in, so that it hides no other
 * problem. Returns the stand-ins.
 */
export function tellWithStandIns(
  translated: Extendable,
  options: ConditionOptions,
  controllerName: string,
): readonly Change[] {
  const { reporter } = options;
  const assumed = new Set(options.assumed);
  const standIns: Change[] = [];
  const madeUp = new Set<string>();
  const told = new Set<string>();
  /**
   * The warnings about references that bypass a guard. They are collected before any ReferenceGrant is made up, since a
   * grant would permit more.
   */
  let skips: (() => void)[] = [];
  let hasMadeUpGrant = false;
  for (;;) {
    const lacks: Lack[] = [];
    if (!hasMadeUpGrant) skips = [];
    const others: (() => void)[] = [];
    const sort = (from: Ref, subject: Subject | undefined, tell: () => void): void => {
      // A stand-in can have the name of an invalid object in the files, which has none of the stand-in's problems.
      if (madeUp.has(nameOf(from))) return;
      if (subject?.trouble !== "missing" && subject?.trouble !== "not-granted") return void others.push(tell);
      lacks.push({ from, subject });
      // Each reference is reported once: if its grant is missing, a later pass does not add that its target is missing
      // too.
      const reference = [from.kind, from.key, from.field, subject.kind, subject.key].join(" ");
      if (!told.has(reference)) tell();
      told.add(reference);
    };
    const sorting: Reporter = {
      tell: (each) => sort(each, each.subject, () => reporter.tell(each)),
      tellProblem: (kind, key, problem) => {
        if (problem.dependsOn?.some((name) => assumed.has(name))) return;
        const tell = () => reporter.tellProblem(kind, key, problem);
        if (problem.reason !== "guard-skipped") sort({ kind, key, field: problem.field }, problem.subject, tell);
        else if (!hasMadeUpGrant) skips.push(tell);
      },
    };
    tellTranslated(translated, { ...options, reporter: sorting, assumed });
    const all = standInsFor(lacks, translated.store, controllerName).filter((each) => !assumed.has(nameOf(each)));
    // Grants are made up last.
    const objects = all.filter(({ kind }) => kind !== "ReferenceGrant");
    const next = objects.length > 0 ? objects : all;
    hasMadeUpGrant ||= objects.length === 0;
    if (next.length === 0) {
      for (const tell of [...others, ...skips]) tell();
      return standIns;
    }
    for (const change of next) {
      assumed.add(nameOf(change));
      madeUp.add(nameOf(change));
      standIns.push(change);
    }
    translated.add(next);
  }
}

const nameOf = ({ kind, key }: Ref): string => `${kind} ${key}`;

function standInsFor(lacks: readonly Lack[], store: Store, controllerName: string): readonly Change[] {
  if (lacks.length === 0) return [];
  const usesOf = Map.groupBy(allReferences(store), ({ to }) => nameOf(to));
  const distinct = new Map(
    lacks.map((lack) => {
      const { from, subject } = lack;
      return [subject.trouble === "missing" ? nameOf(subject) : `${nameOf(subject)} ${nameOf(from)}`, lack];
    }),
  );
  return [...distinct.values()].flatMap(({ from, subject }) => {
    if (subject.trouble === "not-granted") return grantFor(from, subject);
    const uses: readonly Reference[] = usesOf.get(nameOf(subject)) ?? [
      { from, to: subject, fields: {} },
      ...impliedReferences(from, objectAt(store, from), namespaceOf(subject.key)),
    ];
    switch (subject.kind) {
      case "Namespace":
        return changeOf(subject, {}, wantedLabels(store));
      case "HTTPFilter":
        // The stand-in for a missing HTTPFilter is a compressor, which conflicts with no other filter, not even another
        // compressor.
        return changeOf(subject, { spec: { compression: { algorithm: "Gzip" } } });
      case "TrafficExtension":
        return changeOf(subject, { spec: { dynamicModule: { name: "stand-in" } } });
      default:
        return standInFor(subject, uses, controllerName);
    }
  });
}

/** The labels with which Gateways and ListenerSets select namespaces. */
function wantedLabels({ objects: { Gateway, ListenerSet } }: Store): Readonly<Record<string, string>> {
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
