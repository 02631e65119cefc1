// The quarantine has the Kubernetes objects that make Envoy NACK a route table, a virtual host or an ECDS resource.
// Translation leaves them out, so that everything else is served. A suspect is the key of an object that may be the
// cause, and a dry run is a test copy of the resource without some suspects, which Envoy checks but never serves.
import { keyOfPart } from "../../core/ir/index.ts";
import { parseQuarantineKey, type RejectedConfig } from "../../gatewayapi/index.ts";
import type { Logger, SourceTable } from "../../core/lib/index.ts";
import type { ResourceChange, XdsAck } from "../../core/envoy-facts/index.ts";
import {
  createCulpritSearch,
  type CulpritSearch,
  nextCulpritSearchStep,
  recordSearchAttempt,
} from "./culprit-search.ts";
import type { SentResource, Suspects } from "./suspects.ts";

/** What the quarantine needs to know about the published configuration. */
export type QuarantineView = {
  /** The objects that a resource was made from. Undefined if another version has been published since. */
  readonly suspectsOf: (sent: SentResource) => Suspects | undefined;
  /** Whether this is the version of the resource that translation has built last. */
  readonly isCurrent: (sent: SentResource) => boolean;
  /** Publishes a dry run in place of a rejected resource. The next change of that resource replaces it. */
  readonly publish: (proxy: string, change: ResourceChange) => void;
  /** The `metadata.generation` of an object, or undefined if it was deleted. By `quarantineKey`. */
  readonly contentOf: (suspect: string) => string | undefined;
  /** Whether the object is left out already because Envoys of another replica reject it. Default: never. */
  readonly isRejectedElsewhere?: (suspect: string) => boolean;
  /** Called for a rejected resource in which no single object is the cause. */
  readonly onUnexplained?: (sent: SentResource, error: string) => void;
};

export type Quarantine = {
  /** Processes an ACK or NACK. Returns true if the quarantine has changed, so that the loop must run again. */
  readonly handle: (ack: XdsAck) => boolean;
  /** Call it after each publication, to end the searches in changed resources. Returns true as `handle` does. */
  readonly published: () => boolean;
  /** Call it when objects have changed: they get another chance. Returns true if one of them was in quarantine. */
  readonly forget: (changed: Iterable<string>) => boolean;
  /** Returns a function that quarantines an object, unless it has changed since this call. For outside searches. */
  readonly accuse: (suspect: string, proxy: string) => (error: string) => void;
  /** Gives objects another chance although they have not changed. */
  readonly release: (isSelected: (suspect: string) => boolean) => void;
};

type RejectedVersion = SentResource & { readonly error: string };

type QuarantineSearch = {
  readonly rejected: RejectedVersion;
  readonly search: CulpritSearch;
  readonly dryRun: Suspects["dryRun"];
  /** The version of the dry run that Envoy has yet to reject, and the suspects in it. */
  readonly attempt: { readonly version: string; readonly kept: readonly string[] };
};

/**
 * An object gets into `table` at once if Envoy's error names it, or if it is the only new one in the resource.
 * Otherwise a binary search with dry runs finds it.
 */
export function createQuarantine(table: SourceTable<RejectedConfig>, view: QuarantineView, logger: Logger): Quarantine {
  /** The last version of each object that some Envoy has found valid. */
  const acceptedVersions = new Map<string, string>();
  /** One search at a time runs in each configuration, since one bad object is often in many resources. */
  const searches = new Map<string, QuarantineSearch>();
  /** The rejected resources that have not been examined yet, by proxy, type and name. */
  const queuedRejections = new Map<string, RejectedVersion>();
  /** The objects that have been left out since the last publication. Resources with them are about to be replaced. */
  const justQuarantined = new Set<string>();

  const isQuarantined = (suspect: string) =>
    table.get(suspect) !== undefined || view.isRejectedElsewhere?.(suspect) === true;
  const isNew = (suspect: string) => acceptedVersions.get(objectKeyOfSuspect(suspect)) !== view.contentOf(suspect);

  function markAccepted(suspects: readonly string[]): void {
    for (const suspect of suspects) {
      const objectVersion = view.contentOf(suspect);
      if (objectVersion !== undefined && !isQuarantined(suspect))
        acceptedVersions.set(objectKeyOfSuspect(suspect), objectVersion);
    }
  }

  function quarantine(culprit: string, proxy: string, message: string): void {
    const objectVersion = view.contentOf(culprit);
    if (objectVersion === undefined) return;
    table.set(culprit, { message, content: objectVersion });
    justQuarantined.add(culprit);
    logger.warn(
      { proxy, object: culprit, envoy: message },
      "Envoy rejects the configuration of this object; it is left out until it changes",
    );
  }

  function startSearch(rejected: RejectedVersion): void {
    const { proxy, error } = rejected;
    const candidates = view.suspectsOf(rejected);
    if (candidates === undefined) return view.onUnexplained?.(rejected, error);
    if ([...candidates.filters, ...candidates.routes].some((each) => justQuarantined.has(each))) return;
    const filters = candidates.filters.filter((each) => !isQuarantined(each));
    const newObjects = [...candidates.routes.filter((each) => !isQuarantined(each)), ...filters].filter(isNew);
    // A filter that Envoy has accepted before may be the cause too: code can load once and fail the next time, and a
    // value from a Secret can change. Routes are ordered before the new filters, which cannot be tried without them.
    const suspects = [...filters.filter((each) => !isNew(each)), ...newObjects];
    // A part has the hosts of many teams, so only a dry run can tell there that the new object is the cause.
    const isObvious = newObjects.length === 1 && (suspects.length === 1 || keyOfPart(rejected.name) === undefined);
    const isAlone = rejected.type === "extension" && suspects.length === 1;
    const soleSuspect = isObvious || isAlone ? suspects.at(-1) : undefined;
    const culprit = candidates.namedIn(error) ?? soleSuspect;
    if (culprit === undefined) continueSearch(rejected, createCulpritSearch(suspects, error), candidates.dryRun);
    else quarantine(culprit, proxy, error);
  }

  function continueSearch(rejected: RejectedVersion, search: CulpritSearch, dryRun: Suspects["dryRun"]): void {
    const { proxy, type, name } = rejected;
    const step = nextCulpritSearchStep(search);
    searches.delete(proxy);
    if (step.kind === "found") return quarantine(step.culprit, proxy, step.error);
    const resource =
      step.kind === "attempt" ? dryRun(new Set(step.leftOut), dryRunMarkerOf(rejected, step.kept)) : undefined;
    if (step.kind === "none" || resource === undefined) {
      view.onUnexplained?.(rejected, search.error);
      const about = { proxy, type, resource: name, envoy: search.error };
      return logger.error(about, "Envoy rejects a resource, and no single object is the cause");
    }
    searches.set(proxy, { rejected, search, dryRun, attempt: { version: resource.version, kept: step.kept } });
    view.publish(proxy, { type, name, resource });
  }

  /** Starts the searches that are due. Returns whether an object has been left out since the last publication. */
  function startQueuedSearches(): boolean {
    for (const [key, rejected] of queuedRejections) {
      if (searches.has(rejected.proxy)) continue;
      queuedRejections.delete(key);
      startSearch(rejected);
    }
    return justQuarantined.size > 0;
  }

  function onAckOrNack(sent: SentResource, error: string | undefined): void {
    const running = searches.get(sent.proxy);
    if (running?.attempt.version === sent.version) {
      const { rejected, search, dryRun, attempt } = running;
      const hasPassed = error === undefined || error.includes(dryRunMarkerOf(rejected, attempt.kept));
      if (hasPassed) markAccepted(attempt.kept);
      continueSearch(rejected, recordSearchAttempt(search, hasPassed ? undefined : error), dryRun);
    } else if (error === undefined) {
      const candidates = view.suspectsOf(sent);
      if (candidates !== undefined) markAccepted([...candidates.filters, ...candidates.routes]);
    } else if (view.isCurrent(sent)) {
      // The rejected version has been published again, and has replaced the dry run.
      if (running !== undefined && resourceKey(running.rejected) === resourceKey(sent)) searches.delete(sent.proxy);
      queuedRejections.set(resourceKey(sent), { ...sent, error });
    }
  }

  return {
    handle: ({ kind, proxy, type, resources, message }) => {
      if (type !== "route" && type !== "virtualHost" && type !== "extension") return false;
      for (const resource of resources)
        onAckOrNack({ proxy, type, ...resource }, kind === "refused" ? message : undefined);
      return startQueuedSearches();
    },
    published: () => {
      justQuarantined.clear();
      for (const [proxy, { rejected }] of searches) if (!view.isCurrent(rejected)) searches.delete(proxy);
      return startQueuedSearches();
    },
    forget: (changed) => {
      const objects = new Set(changed);
      for (const object of objects) acceptedVersions.delete(object);
      const outdated = [...table.keys()].filter(
        (suspect) =>
          objects.has(objectKeyOfSuspect(suspect)) && table.get(suspect)?.content !== view.contentOf(suspect),
      );
      for (const suspect of outdated) table.set(suspect, undefined);
      return outdated.length > 0;
    },
    accuse: (suspect, proxy) => {
      const objectVersion = view.contentOf(suspect);
      return (error) => {
        if (view.contentOf(suspect) === objectVersion) quarantine(suspect, proxy, error);
      };
    },
    release: (isSelected) => {
      for (const suspect of table.keys()) if (isSelected(suspect)) table.set(suspect, undefined);
    },
  };
}

const resourceKey = ({ proxy, type, name }: SentResource): string => `${proxy} ${type} ${name}`;

/**
 * The marker that Envoy's error contains if a dry run is otherwise valid. A user's error cannot imitate it, because the
 * version is a hash of everything that users have written. Each attempt has its own marker, since Envoy would not be
 * sent the same content twice in a row, and so would not respond.
 */
const dryRunMarkerOf = ({ version }: SentResource, kept: readonly string[]): string =>
  `dry-run-${kept.length}-${Buffer.from(version).toString("hex")}.invalid`;

function objectKeyOfSuspect(suspect: string): string {
  const { kind, key } = parseQuarantineKey(suspect);
  return `${kind} ${key}`;
}
