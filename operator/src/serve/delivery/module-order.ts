// Delays and retries xDS resources on one stream, for TrafficExtensions with dynamic modules. A stage is the ECDS
// resource with such extensions.
import { withoutBuildSuffix } from "../../core/ir/index.ts";
import { backoffDelay } from "../../core/lib/index.ts";
import { pendingModuleHashes, type ResourceType, type XdsResource } from "../../core/envoy-facts/index.ts";
import { type PolicyStream, type StreamPolicy, substitutedSuffix } from "../ads/index.ts";

type ScheduledRetry = {
  readonly type: ResourceType;
  readonly resource: XdsResource;
  readonly attempts: number;
  isDelayed: boolean;
  readonly cancel: () => void;
};

const retryBackoff = { firstMs: 50, maxMs: 5_000 };
/** How long a new build waits for routes that are rejected, postponed, or keep changing. */
const maxRouteWaitMs = 3_000;

/**
 * Returns a stream policy that orders resources so that no request meets a module without its configuration, or the
 * reverse:
 *
 * - A new build is sent after the routes that configure it. Those routes carry overrides for both the old and the new
 *   build.
 * - A new listener gets its route table after its modules. Otherwise Envoy would open the listener as soon as it
 *   rejects one of them, and return 500.
 * - If a listener changes because its network guard has, it is sent after that guard. The clients that it drains then
 *   reconnect to the new code.
 * - A resource that was rejected for a missing file is sent again after growing delays, since Envoy does not report
 *   when the file arrives.
 */
export function createModuleOrderPolicy(stream: PolicyStream): StreamPolicy {
  /** Keyed by type and name. */
  const retries = new Map<string, ScheduledRetry>();
  /** The modules in each filter that the client is known to run. */
  const modulesByFilter = new Map<string, readonly string[]>();
  /** Why the client rejected the last version of a filter. */
  const lastNackByFilter = new Map<string, string>();

  /** The new builds that have waited for routes. */
  const routeWaits = new Map<string, { readonly version: string; isOver: boolean; readonly cancel: () => void }>();

  const pendingRetries = () => retries.values().filter(({ type, resource }) => stream.lacks(type, resource.name));
  const clientLacksModules = () => stream.lacking("extension").some(({ facts }) => facts?.modules !== undefined);

  const hasRouteOverrides = (build: string) =>
    stream.published("route").some(({ facts }) => facts?.modules?.includes(build));

  /**
   * Whether the filter resource of a stage must wait for the routes. It must if it brings a new build of a module that
   * routes override. Other changes of a stage go before the routes, since a new guard in it may replace one that the
   * routes drop.
   */
  function mustWaitForRoutes({ name, version, facts }: XdsResource): boolean {
    const before = modulesByFilter.get(name);
    const isNewBuild = (build: string) =>
      before === undefined ||
      (!before.includes(build) && before.some((old) => withoutBuildSuffix(old) === withoutBuildSuffix(build)));
    const newBuilds = facts?.modules?.filter(isNewBuild) ?? [];
    if (newBuilds.length === 0 || stream.awaits("extension", name)) return false;
    if (!routeWaits.has(name) && !newBuilds.some(hasRouteOverrides)) return false;
    if (clientHasAllRoutes()) return false;
    if (routeWaits.get(name)?.version !== version) {
      routeWaits.get(name)?.cancel();
      const wait = { version, isOver: false, cancel: stream.after(maxRouteWaitMs, () => void (wait.isOver = true)) };
      routeWaits.set(name, wait);
    }
    return stream.isRollingOut() || routeWaits.get(name)?.isOver === false;
  }

  /**
   * Whether the client has its routes. It may not have asked for them yet: after a reconnect, Envoy subscribes to
   * filters first.
   */
  const clientHasAllRoutes = () =>
    stream.hasAsked("route") &&
    stream.isSettled() &&
    (["route", "virtualHost"] as const).every((type) =>
      stream.lacking(type).every(({ name }) => stream.awaits(type, name)),
    );

  /**
   * Forgets which modules ran in filters that are no longer published, as after the removal of their listener. If that
   * listener is added again, it opens at once, so its filters must not wait for its routes.
   */
  function forgetRemovedFilters(): void {
    const published = new Set(stream.published("extension").map(({ name }) => name));
    for (const name of modulesByFilter.keys()) if (!published.has(name)) modulesByFilter.set(name, []);
  }

  function mustWaitForGuard({ facts }: XdsResource, clientVersion = ""): boolean {
    if (facts?.guards === undefined) return false;
    // After a reconnect, Envoy subscribes to listeners before filters, so we do not know yet which guards it has. Hold
    // the listener only if Envoy's version of it is a substitute, which we sent because a module's file was missing.
    if (!stream.hasAsked("extension")) return clientVersion.endsWith(substitutedSuffix);
    return facts.guards.some((guard) => stream.lacks("extension", guard));
  }

  function scheduleRetry(type: ResourceType, resource: XdsResource): void {
    const key = `${type} ${resource.name}`;
    const before = retries.get(key);
    before?.cancel();
    const attempts = before?.resource.version === resource.version ? before.attempts + 1 : 1;
    const cancel = stream.after(backoffDelay(attempts - 1, retryBackoff), () => void (next.isDelayed = false));
    const next: ScheduledRetry = { type, resource, attempts, isDelayed: true, cancel };
    retries.set(key, next);
  }

  return {
    holds: (type, resource, clientVersion) => {
      const last = retries.size === 0 ? undefined : retries.get(`${type} ${resource.name}`);
      if (last?.isDelayed && last.resource.version === resource.version) return true;
      if (type === "extension") return mustWaitForRoutes(resource);
      if (type === "listener") return mustWaitForGuard(resource, clientVersion);
      return type === "route" && stream.awaits(type, resource.name) && clientLacksModules();
    },
    isHolding: () => clientLacksModules() || pendingRetries().some(() => true),
    postpones: (type, resources, error) => {
      if (type === "extension" && error !== "") for (const { name } of resources) lastNackByFilter.set(name, error);
      // Envoy 1.40 builds a changed listener with the last filters that it got, even if it rejected them. So a listener
      // that is rejected with a filter's error is not at fault, and is sent again later.
      const hasFilterError = type === "listener" && lastNackByFilter.values().some((each) => error.includes(each));
      if (!hasFilterError && pendingModuleHashes(error, type === "extension" || type === "listener").length === 0)
        return false;
      for (const resource of resources) scheduleRetry(type, resource);
      return true;
    },
    answered: (type, { name, facts, isDraining }, isAccepted) => {
      if (isDraining) forgetRemovedFilters();
      if (retries.size > 0) {
        retries.get(`${type} ${name}`)?.cancel();
        retries.delete(`${type} ${name}`);
      }
      if (!isAccepted || type !== "extension") return;
      modulesByFilter.set(name, facts?.modules ?? []);
      lastNackByFilter.delete(name);
      routeWaits.get(name)?.cancel();
      routeWaits.delete(name);
    },
    close: () => {
      for (const { cancel } of [...retries.values(), ...routeWaits.values()]) cancel();
    },
  };
}
