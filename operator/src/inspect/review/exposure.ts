// Computes `gatewright exposure`: a table of all requests that Gateways serve, and whether each is open or passes a
// guard. A gap is a part of the input whose effect is unknown.
import { compareText } from "../../core/lib/index.ts";
import { routeKeyOf } from "../explain/index.ts";
import { namespaceOf, type ObjectFieldRef } from "../overview/index.ts";
import {
  type Configuration,
  deriveServedClasses,
  hasOnlyUnusualPaths,
  type RequestClass,
  type UndecidedClass,
} from "../request-classes/index.ts";
import { type AllowListEntry, indexAllowList } from "./allowed.ts";
import { kindAndKey } from "./assumptions.ts";
import { assumptionNotes, forbiddenKindGaps, isDetached, unknownEffectGaps } from "./gaps.ts";
import type { Exposure, ExposureLine } from "./results.ts";
import {
  accessOfShare,
  distinct,
  formatFirstFew,
  locateObject,
  toReportedOutcome,
  toReportedRequests,
} from "./reported-outcome.ts";
import { findExposureGaps } from "./unseen/index.ts";
import { translateLeniently } from "./unusable-data.ts";
import { requireGateways, type ReviewOptions, type ReviewSource, type ReviewVersion } from "./versions.ts";

/** A line of the exposure table, with the objects that it names. */
export type ExposureEntry = {
  readonly line: ExposureLine;
  readonly host: string;
  /** Equal for the lines of one host on one port. */
  readonly listenerHost: string;
  readonly rule: ObjectFieldRef | undefined;
  /** Set if `hostOwners` keeps other namespaces from the host. */
  readonly hasOwner?: boolean;
  /** Set if the rule is for a less specific hostname, and takes what no rule of this host matches. */
  readonly isFallback: boolean;
  /** `pods` is equal for Services that select the same port of the same pods. */
  readonly backends: readonly (ObjectFieldRef & { readonly pods?: string | undefined })[];
  /** The objects behind the names in the line's backends and guards. */
  readonly named: ReadonlyMap<string, ObjectFieldRef | undefined>;
};

function entriesOfClass(requestClass: RequestClass | UndecidedClass): readonly ExposureEntry[] {
  const outcome = requestClass.outcomes[1];
  const { gateway, port, scheme, host } = requestClass.listenerHost;
  const parents = requestClass.selected[1].configuration.attachments.get(
    outcome?.rule ? routeKeyOf(outcome.rule.ref) : "",
  )?.parents;
  const isFallback = parents?.every(({ listeners }) => listeners.every(({ hosts }) => !hosts.includes(host))) ?? false;
  const hasOwner = requestClass.selected[1].configuration.hostShares.shareOf(gateway ?? "", "*", host) !== "all";
  const common = {
    isFallback,
    hasOwner,
    host,
    listenerHost: `${gateway} ${scheme} ${port} ${host}`,
    rule: outcome?.rule?.ref,
  };
  if (outcome === undefined) {
    const unknown = { rule: "", backends: [], answer: "", access: "cannot-say", guards: [], otherGuards: [] } as const;
    const remark = `exposure does not evaluate ${requestClass.kind === "undecided" ? requestClass.reason : ""}`;
    return [
      { ...common, line: { ...toReportedRequests(requestClass), ...unknown, remark }, backends: [], named: new Map() },
    ];
  }
  if (outcome.rule === undefined) return [];
  const requests = toReportedRequests(requestClass);
  const remark = requestClass.kind === "undecided" && {
    remark: `other rules may take all of these requests: ${requestClass.reason}`,
  };
  // Backends with different guards get a line each.
  const groups = Map.groupBy(outcome.shares, (share) =>
    [accessOfShare(share), ...toReportedOutcome(outcome, [share]).guards].join(),
  );
  return [...groups.values()].map((shares) => {
    const backends = shares.flatMap(({ backend }) => (backend ? [backend, ...backend.standbys] : []));
    const filters = shares.flatMap(({ filters: passed, refusedBy }) => [...passed, ...(refusedBy ? [refusedBy] : [])]);
    const causes = distinct(shares.flatMap((share) => share.causes ?? []).map(({ message }) => message));
    return {
      ...common,
      line: { ...requests, ...toReportedOutcome(outcome, shares), ...remark, ...(causes.length > 0 && { causes }) },
      backends: backends.map(({ ref, pods }) => ({ ...ref, pods })),
      named: new Map(
        [...backends, ...filters, ...filters.flatMap(({ pages }) => pages ?? [])].map(({ name, ref }) => [name, ref]),
      ),
    };
  });
}

const isUnguarded = ({ line }: ExposureEntry): boolean => line.access === "open" || line.access === "cannot-say";

/** What the Gateways of a configuration serve, sorted by Gateway, host and URL. */
export function listExposureEntries(configuration: Configuration): readonly ExposureEntry[] {
  const { usual = [], unusual = [] } = Object.groupBy(deriveServedClasses(configuration).classes, (requestClass) =>
    requestClass.kind === "class" && (requestClass.isUnusual || hasOnlyUnusualPaths(requestClass))
      ? "unusual"
      : "usual",
  );
  const served = usual.flatMap(entriesOfClass);
  // Unusual requests get their own line only if they pass without a guard, and the usual ones do not.
  const lineKey = ({ listenerHost, line }: ExposureEntry) => `${listenerHost} ${line.rule} ${line.access}`;
  const lineKeys = new Set(served.map(lineKey));
  const unguardedUnusual = unusual
    .flatMap(entriesOfClass)
    .filter((each) => isUnguarded(each) && !lineKeys.has(lineKey(each)));
  // Classes that differ only in what they leave out share a line, which leaves out what none of them has.
  const all = Map.groupBy([...served, ...unguardedUnusual], ({ line }) => JSON.stringify({ ...line, except: [] }));
  const merged = [...all.values()].map((same) =>
    same.reduce((one, other) => ({
      ...other,
      line: { ...other.line, except: other.line.except.filter((each) => one.line.except.includes(each)) },
    })),
  );
  return merged.toSorted(
    (left, right) =>
      compareText(left.line.gateway ?? "", right.line.gateway ?? "") ||
      compareText(left.host, right.host) ||
      compareText(left.line.url, right.line.url) ||
      left.line.when.length - right.line.when.length,
  );
}

/** The table with its findings. These also cover the lines beyond `maxLines`. */
export function buildExposureTable(
  served: readonly ExposureEntry[],
  maxLines: number,
): Omit<Exposure, "gaps" | "notes"> {
  const byBackend = Map.groupBy(
    served.flatMap((each) => distinct(each.backends.map(kindAndKey)).map((backend) => ({ backend, each }))),
    ({ backend }) => backend,
  );
  const guardedPods = Map.groupBy(
    served.flatMap((each) =>
      isUnguarded(each) ? [] : each.backends.flatMap(({ pods }) => (pods ? { pods, url: each.line.url } : [])),
    ),
    ({ pods }) => pods,
  );
  const partlyGuarded = [...byBackend].flatMap(([backend, own]) => {
    const urlsOf = (isOpen: boolean) =>
      distinct(own.flatMap(({ each }) => (isUnguarded(each) === isOpen ? each.line.url : [])));
    const pods = own.flatMap(({ each }) =>
      each.backends.flatMap((ref) => (kindAndKey(ref) === backend && ref.pods) || []),
    );
    const guardedUrlsOfPods = distinct(pods).flatMap((each) => guardedPods.get(each)?.map(({ url }) => url) ?? []);
    const [guarded, unguarded] = [distinct([...urlsOf(false), ...guardedUrlsOfPods]), urlsOf(true)];
    return guarded.length > 0 && unguarded.length > 0 ? { backend, guarded, unguarded } : [];
  });
  const sharedHostEntries = [...Map.groupBy(served, ({ listenerHost }) => listenerHost).values()].flatMap((own) => {
    const namespaces = distinct(own.flatMap(({ rule }) => (rule ? namespaceOf(rule.key) : []))).toSorted();
    return namespaces.length > 1
      ? { host: own[0]?.host ?? "", namespaces, ...(own[0]?.hasOwner && { hasOwner: true as const }) }
      : [];
  });
  const rest = served.slice(maxLines);
  return {
    v: 1,
    kind: "exposure",
    lines: served.slice(0, maxLines).map(({ line }) => line),
    partlyGuarded,
    sharedHosts: [...new Map(sharedHostEntries.map((each) => [JSON.stringify(each), each])).values()],
    ...(rest.length > 0 && { leftOut: { count: rest.length, hosts: distinct(rest.map(({ host }) => host)) } }),
  };
}

export function translateVersion(source: ReviewSource, options: ReviewOptions): ReviewVersion {
  const [version] = translateLeniently([source], options);
  if (version === undefined) throw new Error("a source has no translation");
  requireGateways([version]);
  return version;
}

/** A version never changes, and a test may hold it against several allow-lists. */
const entriesOfVersions = new WeakMap<ReviewVersion, readonly ExposureEntry[]>();

/**
 * Returns the exposure report. `allowList` has the requests that may be open. If `isStrict` and several Gateways are
 * served, only its entries that name their Gateway count.
 */
export function computeExposure(
  version: ReviewVersion,
  maxLines: number,
  allowList?: readonly AllowListEntry[],
  isStrict = false,
): Exposure {
  const served = entriesOfVersions.getOrInsertComputed(version, () => listExposureEntries(version.configuration));
  const routes = [...version.objects.values()].filter((each) => routeKeyOf(each) !== "" || each.kind === "Gateway");
  const { gateways } = version.configuration;
  const servedGateways = [...gateways.keys()].filter((key) => gateways.get(key)?.served).length;
  const servesNothing = servedGateways === 0;
  const entriesWithoutGateway =
    servedGateways > 1 ? (allowList ?? []).filter(({ gateway }) => gateway === undefined) : [];
  const effectiveAllowList =
    isStrict && servedGateways > 1 ? allowList?.filter(({ gateway }) => gateway !== undefined) : allowList;
  const missingGatewayEffect = isStrict ? "so they allow nothing" : "so a route may move to a public one unnoticed";
  // A route of ours that only a MeshConfig could admit may be unprotected, so it counts as a gap. If nothing is served,
  // our Gateways that are not accepted count as gaps too; otherwise an empty table would pass the check.
  const isUnacceptedGateway = ({ kind, key }: ObjectFieldRef) =>
    servesNothing && kind === "Gateway" && gateways.get(key) !== undefined;
  const { ours = [], foreign = [] } = Object.groupBy(routes, (ref) =>
    isDetached(version, ref) && !isUnacceptedGateway(ref) ? "foreign" : "ours",
  );
  const unseen = findExposureGaps(version);
  const unguardedEntries = served.filter(isUnguarded);
  const entriesAllowing = indexAllowList(effectiveAllowList ?? []);
  const used = new Set(unguardedEntries.flatMap(({ line }) => entriesAllowing(line)));
  const unusedAllowedUrls = (effectiveAllowList ?? [])
    .filter((entry) => !used.has(entry))
    .flatMap(({ url, route }) => url ?? route ?? []);
  const notAllowed = unguardedEntries.filter(({ line }) => entriesAllowing(line).length === 0);
  return {
    ...buildExposureTable(served, maxLines),
    ...(effectiveAllowList && {
      notAllowed: notAllowed.map(({ line, rule }) => ({ ...line, ...(rule && locateObject(version, rule)) })),
    }),
    gaps: [...forbiddenKindGaps(version), ...unseen.gaps, ...unknownEffectGaps([version], ours)],
    notes: [
      ...(entriesWithoutGateway.length > 0
        ? [
            `These entries name none of the Gateways, ${missingGatewayEffect}: ${formatFirstFew(entriesWithoutGateway.flatMap(({ url, route }) => url ?? route ?? []))}.`,
          ]
        : []),
      ...(unusedAllowedUrls.length > 0 ? [`Allowed, but not open: ${formatFirstFew(unusedAllowedUrls)}.`] : []),
      ...(foreign.length > 0 ? [`Not served by Gatewright: ${formatFirstFew(foreign.map(kindAndKey), 3)}.`] : []),
      ...unseen.notes,
      ...assumptionNotes(version),
    ],
  };
}
