// Delays and retries xDS resources on one stream, for TrafficExtensions with dynamic modules. A stage is the ECDS
// resource with such extensions, and a guard is an extension that authenticates or refuses traffic.
import { withoutBuildSuffix } from "../../core/ir/index.ts";
import { awaitedFiles, backoffDelay, type ResourceType, type XdsResource } from "../../core/lib/index.ts";
import { type PolicyStream, type StreamPolicy, substitutedSuffix } from "../ads/index.ts";

type ScheduledRetry = {
  readonly type: ResourceType;
  readonly resource: XdsResource;
  readonly attempts: number;
  isDelayed: boolean;
  readonly cancel: () => void;
};

const delays = { firstMs: 50, maxMs: 5_000 };
/** How long a new build waits for routes that are rejected, postponed, or keep changing. */
const maxRouteWaitMs = 3_000;

/**
 * It orders them so that no request meets a module without its configuration, or the reverse:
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
export function createModuleOrder(stream: PolicyStream): StreamPolicy {
  /** Keyed by type and name. */
  const retries = new Map<string, ScheduledRetry>();
  /** The modules in each filter that the client is known to run. */
  const running = new Map<string, readonly string[]>();
  /** Why the client rejected the last version of a filter. */
  const errors = new Map<string, string>();

  /** The new builds that have waited for routes. */
  const waits = new Map<string, { readonly version: string; isOver: boolean; readonly cancel: () => void }>();

  const postponed = () => retries.values().filter(({ type, resource }) => stream.lacks(type, resource.name));
  const lacksModules = () => stream.lacking("extension").some(({ facts }) => facts?.modules !== undefined);

  const isOverridden = (build: string) =>
    stream.published("route").some(({ facts }) => facts?.modules?.includes(build));

  /**
   * Whether the filter resource of a stage must wait for the routes. It must if it brings a new build of a module that
   * routes override. Other changes of a stage go before the routes, since a new guard in it may replace one that the
   * routes drop.
   */
  function followsRoutes({ name, version, facts }: XdsResource): boolean {
    const before = running.get(name);
    const isNewBuild = (build: string) =>
      before === undefined ||
      (!before.includes(build) && before.some((old) => withoutBuildSuffix(old) === withoutBuildSuffix(build)));
    const added = facts?.modules?.filter(isNewBuild) ?? [];
    if (added.length === 0 || stream.awaits("extension", name)) return false;
    if (!waits.has(name) && !added.some(isOverridden)) return false;
    if (hasRoutes()) return false;
    if (waits.get(name)?.version !== version) {
      waits.get(name)?.cancel();
      const wait = { version, isOver: false, cancel: stream.after(maxRouteWaitMs, () => void (wait.isOver = true)) };
      waits.set(name, wait);
    }
    return stream.isRollingOut() || waits.get(name)?.isOver === false;
  }

  /**
   * Whether the client has its routes. It may not have asked for them yet: after a reconnect, Envoy subscribes to
   * filters first.
   */
  const hasRoutes = () =>
    stream.hasAsked("route") &&
    stream.isSettled() &&
    (["route", "virtualHost"] as const).every((type) =>
      stream.lacking(type).every(({ name }) => stream.awaits(type, name)),
    );

  /**
   * Forgets which modules ran in filters that are no longer published, as after the removal of their listener. If that
   * listener is added again, it opens at once, so its filters must not wait for its routes.
   */
  function forgetRemoved(): void {
    const published = new Set(stream.published("extension").map(({ name }) => name));
    for (const name of running.keys()) if (!published.has(name)) running.set(name, []);
  }

  function awaitsGuard({ facts }: XdsResource, had = ""): boolean {
    if (facts?.guards === undefined) return false;
    // After a reconnect, Envoy subscribes to listeners before filters, so we do not know yet which guards it has. Hold
    // the listener only if Envoy has a relay's substitute for it.
    if (!stream.hasAsked("extension")) return had.endsWith(substitutedSuffix);
    return facts.guards.some((guard) => stream.lacks("extension", guard));
  }

  function retry(type: ResourceType, resource: XdsResource): void {
    const key = `${type} ${resource.name}`;
    const before = retries.get(key);
    before?.cancel();
    const attempts = before?.resource.version === resource.version ? before.attempts + 1 : 1;
    const cancel = stream.after(backoffDelay(attempts - 1, delays), () => void (next.isDelayed = false));
    const next: ScheduledRetry = { type, resource, attempts, isDelayed: true, cancel };
    retries.set(key, next);
  }

  return {
    holds: (type, resource, had) => {
      const last = retries.size === 0 ? undefined : retries.get(`${type} ${resource.name}`);
      if (last?.isDelayed && last.resource.version === resource.version) return true;
      if (type === "extension") return followsRoutes(resource);
      if (type === "listener") return awaitsGuard(resource, had);
      return type === "route" && stream.awaits(type, resource.name) && lacksModules();
    },
    isHolding: () => lacksModules() || postponed().some(() => true),
    postpones: (type, resources, error) => {
      if (type === "extension" && error !== "") for (const { name } of resources) errors.set(name, error);
      // Envoy 1.40 builds a changed listener with the last filters that it got, even if it rejected them. So a listener
      // that is rejected with a filter's error is not at fault, and is sent again later.
      const hasFilterError = type === "listener" && errors.values().some((each) => error.includes(each));
      if (!hasFilterError && awaitedFiles(error, type === "extension" || type === "listener").length === 0)
        return false;
      for (const resource of resources) retry(type, resource);
      return true;
    },
    answered: (type, { name, facts, isDraining }, isAccepted) => {
      if (isDraining) forgetRemoved();
      if (retries.size > 0) {
        retries.get(`${type} ${name}`)?.cancel();
        retries.delete(`${type} ${name}`);
      }
      if (!isAccepted || type !== "extension") return;
      running.set(name, facts?.modules ?? []);
      errors.delete(name);
      waits.get(name)?.cancel();
      waits.delete(name);
    },
    close: () => {
      for (const { cancel } of [...retries.values(), ...waits.values()]) cancel();
    },
  };
}
