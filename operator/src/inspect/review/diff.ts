// Computes `gatewright diff`: the request classes (sets of requests that are routed alike) that two versions of the
// manifests handle differently, ranked by importance. A gap is a part of the input whose effect is unknown.
import { compareText, deepEqual } from "../../core/lib/index.ts";
import { namespaceOf } from "../overview/index.ts";
import {
  chooseExample,
  deriveChangedClasses,
  formatExample,
  type Pair,
  type RequestClass,
  type UndecidedClass,
} from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import { changedObjects, createCauseFinder } from "./causes.ts";
import { type ChangeVerdict, createClassifier, markAsOtherSettings } from "./classify.ts";
import { describeEdits } from "./edits.ts";
import {
  assumptionNotes,
  forbiddenKindGaps,
  missingNamespaceGaps,
  notesOnEdits,
  routesUsingFilters,
  unknownEffectGaps,
} from "./gaps.ts";
import { allowedRoutesChangeNotes, createListenerClassifier } from "./listeners.ts";
import { weakenedHostOwnerChanges } from "./owners.ts";
import { type ChangeKind, changeKinds, type Diff, type DiffChange, type ReviewGap } from "./results.ts";
import { distinct, toReportedOutcome, toReportedRequests } from "./reported-outcome.ts";
import { uncoveredDifferenceGaps } from "./unexplained.ts";
import { createUnbuiltTest, findDiffGaps } from "./unseen/index.ts";
import { translateLeniently } from "./unusable-data.ts";
import { requireGateways, type ReviewOptions, type ReviewSource, type ReviewVersion } from "./versions.ts";

export function translateVersions(sources: Pair<ReviewSource>, options: ReviewOptions): Pair<ReviewVersion> {
  const [before, after] = translateLeniently(sources, options);
  if (before === undefined || after === undefined) throw new Error("a source has no translation");
  requireGateways([before, after]);
  return [before, after];
}

type ClassifiedChange = ChangeVerdict & { readonly of: RequestClass | UndecidedClass };

const cannotSay = (remark: string): ChangeVerdict => ({ kinds: ["cannot-say"], differences: [], remarks: [remark] });

/** Compares two versions. Only the `maxClasses` most important classes are described. */
export function diff(versions: Pair<ReviewVersion>, maxClasses: number): Diff {
  const [before, after] = versions;
  const changed = changedObjects(versions);
  const renamed = detectGatewayRename(versions);
  const classify = createClassifier(before.configuration);
  const addUnseenRouteRisk = createListenerClassifier(versions);
  const findCauses = createCauseFinder(versions, changed);
  const isUnbuilt = createUnbuiltTest(versions);
  function judge(requests: RequestClass | UndecidedClass): ChangeVerdict {
    if (requests.kind !== "class") return cannotSay(`diff does not evaluate ${requests.reason}`);
    const verdict = addUnseenRouteRisk(classify(requests), requests);
    const unbuilt = isUnbuilt && findCauses(requests).find(({ object = "" }) => isUnbuilt(object));
    return unbuilt ? cannotSay(`${unbuilt.object} is not rendered in one version, so it may not differ`) : verdict;
  }
  const classified = deriveChangedClasses(before.configuration, after.configuration, renamed).classes.map(
    (requests): ClassifiedChange => ({ of: requests, ...judge(requests) }),
  );
  const isMinor = createIsMinorPredicate(classified);
  const rankOf = (each: ClassifiedChange) => (isMinor(each) ? changeKinds.length : 0) + rankOfKinds(each.kinds);
  const sorted = classified
    .map((each) => ({
      each,
      rank: rankOf(each),
      path: each.of.kind === "class" ? (each.of.sample.get("path")?.[0] ?? "") : "",
    }))
    .toSorted(
      (left, right) =>
        left.rank - right.rank ||
        compareText(left.each.of.listenerHost.host, right.each.of.listenerHost.host) ||
        compareText(left.path, right.path),
    )
    .map(({ each }) => each);
  const ownerLosses = weakenedHostOwnerChanges(versions, changed, renamed);
  const chosen = new Set(interleaveByNamespace(sorted, rankOf).slice(0, maxClasses));
  const described = sorted
    .filter((each) => chosen.has(each))
    .map((each) =>
      addEditRemarks(
        { ...describeChange(each), causes: findCauses(each.of), ...(isMinor(each) && { isMinor: true }) },
        versions,
      ),
    );
  const changes = [...ownerLosses.slice(0, maxClasses), ...described];
  const omittedOwnerLosses = ownerLosses.slice(maxClasses);
  const omitted = sorted.filter((each) => !chosen.has(each));
  const omittedMajor = omitted.filter((each) => !isMinor(each));
  const affectedObjects = new Map(
    [...changed, ...routesUsingFilters(after, changed)].map(({ kind, key }) => [
      kindAndKey({ kind, key }),
      { kind, key },
    ]),
  );
  const rulesWithChanges = new Set(
    classified.flatMap(({ of: requests }) =>
      requests.outcomes.flatMap(({ rule }) => (rule ? kindAndKey(rule.ref) : [])),
    ),
  );
  const unseen = findDiffGaps(versions, changed, rulesWithChanges);
  const gaps = distinctGaps([
    ...forbiddenKindGaps(after),
    ...missingNamespaceGaps(after),
    ...unseen.gaps,
    ...unknownEffectGaps(versions, [...affectedObjects.values()]),
    ...uncoveredDifferenceGaps(versions, changed, renamed),
  ]);
  const kinds = [
    ...[...changes.filter((change) => !change.isMinor), ...omittedMajor, ...omittedOwnerLosses].flatMap(
      (each) => each.kinds,
    ),
    ...gaps.map(() => "cannot-say"),
  ];
  const counts = changeKinds.map((kind) => [kind, kinds.filter((each) => each === kind).length] as const);
  const hosts = distinct([
    ...omittedOwnerLosses.map(({ url }) => url),
    ...omittedMajor.map(({ of: requests }) => requests.listenerHost.host),
  ]);
  const leftOut = {
    count: omittedMajor.length + omittedOwnerLosses.length,
    hosts,
    minor: omitted.length - omittedMajor.length,
  };
  return {
    v: 1,
    kind: "diff",
    counts: Object.fromEntries(counts.filter(([, count]) => count > 0)),
    changes,
    gaps,
    ...(leftOut.count + leftOut.minor > 0 && { leftOut }),
    notes: [
      ...[...renamed].map(([from, to]) => `Gateway ${from} is compared with ${to}, which may get another address.`),
      ...notesOnEdits(versions, changed),
      ...allowedRoutesChangeNotes(versions, changed),
      ...unseen.notes,
      ...assumptionNotes(after, before),
    ],
  };
}

/** If the descriptions of both versions are identical, the remarks name the settings that differ. */
function addEditRemarks(change: DiffChange, versions: Pair<ReviewVersion>): DiffChange {
  if (!change.differences.some(({ before, after }) => after === markAsOtherSettings(before))) return change;
  const edits = change.causes.flatMap(({ object = "" }) => {
    const [kind = "", key = ""] = object.split(" ");
    return describeEdits(versions, { kind, key });
  });
  return { ...change, remarks: [...change.remarks, ...edits] };
}

/** Within a rank, namespaces take turns, so that the many classes of one cannot hide the few of another. */
function interleaveByNamespace(
  sorted: readonly ClassifiedChange[],
  rankOf: (each: ClassifiedChange) => number,
): readonly ClassifiedChange[] {
  const ownerOf = ({ of: requests }: ClassifiedChange) =>
    namespaceOf(requests.outcomes.findLast(({ rule }) => rule)?.rule?.ref.key ?? "");
  return [...Map.groupBy(sorted, (each) => `${rankOf(each)} ${ownerOf(each)}`).values()]
    .flatMap((own) => own.map((each, turn) => ({ each, turn, rank: rankOf(each) })))
    .toSorted((left, right) => left.rank - right.rank || left.turn - right.turn)
    .map(({ each }) => each);
}

/** Newly served requests rank last, although their status changes too. */
const rankOfKinds = ([first = "filters", ...others]: readonly ChangeKind[]): number =>
  changeKinds.indexOf(first === "status" && others.includes("added") ? "added" : first);

const distinctGaps = (gaps: readonly ReviewGap[]): readonly ReviewGap[] =>
  [...Map.groupBy(gaps, ({ object, place, text }) => `${object ?? place} ${text}`).values()].flatMap((own) =>
    own.slice(0, 1),
  );

function describeChange({ of: requests, kinds, differences, remarks }: ClassifiedChange): Omit<DiffChange, "causes"> {
  const [before, after] = requests.outcomes.map((outcome) => toReportedOutcome(outcome));
  const common = {
    ...toReportedRequests(requests),
    kinds,
    ...(before && after && { before, after }),
    differences,
    remarks,
  };
  if (requests.kind === "undecided") return common;
  const { sample, differs } = chooseExample(requests);
  // Two rewrites that are written differently may still do the same.
  if (differs !== false || differences.some(({ what }) => what !== "rewrites"))
    return { ...common, ...formatExample(requests, sample) };
  return {
    ...common,
    kinds: changeKinds.filter((kind) => kind === "cannot-say" || kinds.includes(kind)),
    remarks: [...remarks, "the rewrites are not the same, but agree on all requests that were tried"],
  };
}

/**
 * Most edits also change requests that hardly anyone sends, such as those for `/admin;x` next to `/admin`, or those
 * that get 404 from a new listener. Such a class is minor if related usual requests change at least as seriously.
 */
function createIsMinorPredicate(all: readonly ClassifiedChange[]): (each: ClassifiedChange) => boolean {
  const isUnrouted = ({ of: requests }: ClassifiedChange) =>
    requests.outcomes.every(({ rule, shares }) => !rule && !shares[0]?.backend);
  const isUnusual = (each: ClassifiedChange) =>
    each.of.kind === "class" && (each.of.isUnusual || isUnrouted(each) || isFilterHandledPath(each.of));
  const scopesOf = ({ of: { listenerHost } }: ClassifiedChange) => [
    `${listenerHost.gateway} ${listenerHost.port}`,
    `${listenerHost.gateway} ${listenerHost.port} ${listenerHost.host}`,
  ];
  const usualChangeKeys = new Set(
    all
      .filter((each) => !isUnusual(each))
      .flatMap((each) => scopesOf(each).flatMap((scope) => ["", ...each.kinds].map((kind) => `${scope} ${kind}`))),
  );
  // Even without a route, a listener has one class of usual requests, which stands for its unusual classes.
  const portsWithUsualClass = new Set(
    all.filter(({ of: requests }) => requests.kind === "class" && !requests.isUnusual).map((each) => scopesOf(each)[0]),
  );
  return (each) => {
    const scope = scopesOf(each)[each.of.listenerHost.serverName !== undefined || isUnrouted(each) ? 0 : 1];
    const alarmingKinds = each.kinds.filter((kind) => ["lost-guard", "other-namespace", "cannot-say"].includes(kind));
    if (each.of.kind === "class" && each.of.isUnusual && alarmingKinds.length === 0 && portsWithUsualClass.has(scope))
      return true;
    return isUnusual(each) && ["", ...alarmingKinds].every((kind) => usualChangeKeys.has(`${scope} ${kind}`));
  };
}

/**
 * Whether a filter handles the path itself, as an OIDC filter does its callback, and the path does not move between
 * namespaces.
 */
const isFilterHandledPath = ({ outcomes }: RequestClass): boolean =>
  outcomes.some(({ rule }) => rule?.ref.kind === "HTTPFilter") &&
  distinct(outcomes.flatMap(({ rule }) => (rule ? namespaceOf(rule.ref.key) : []))).length < 2;

/** Pairs a removed Gateway with a new one, if there is one of each and only names and listeners differ. */
function detectGatewayRename([before, after]: Pair<ReviewVersion>): ReadonlyMap<string, string> {
  const onlyIn = ({ configuration: own }: ReviewVersion, { configuration: other }: ReviewVersion) =>
    [...own.gateways.keys()].filter((key) => other.store.objects.Gateway.get(key) === undefined);
  const [[from, ...gone], [to, ...added]] = [onlyIn(before, after), onlyIn(after, before)];
  if (from === undefined || to === undefined || gone.length + added.length > 0) return new Map();
  const comparableSpec = ({ configuration }: ReviewVersion, key: string) => [
    namespaceOf(key),
    { ...configuration.store.objects.Gateway.get(key)?.spec, listeners: undefined },
  ];
  return new Map(deepEqual(comparableSpec(before, from), comparableSpec(after, to)) ? [[from, to]] : []);
}
