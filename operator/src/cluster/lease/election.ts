// Leader election among the operator's replicas, through a Kubernetes Lease.
import type { Lease } from "@gatewright/crd-types/coordination/v1";
import {
  apiFailure,
  type ApiRequest,
  type ApiResponse,
  type ApiServer,
  ApiUnreachableError,
  isSuccess,
  resourcePath,
} from "../kubernetes/index.ts";
import type { Clock, Logger } from "../../core/lib/index.ts";
import { hashedLeaseName, isLeaseOfOtherController, isOlderLease, withOwnerAnnotations } from "./lease-owner.ts";
import { acquiredLeaseSpec, leaseHolder, releasedLeaseSpec } from "./lease-spec.ts";
import type { OtherOperators } from "./other-operators.ts";

export type LeaderElectionOptions = {
  readonly api: ApiServer;
  readonly namespace: string;
  /**
   * The name of the Lease that the replicas share. A hash is appended if another controller in the namespace uses that
   * name.
   */
  readonly name: string;
  readonly controllerName: string;
  /** The namespaces that this operator watches, for other operators to know; undefined: all. */
  readonly watched?: () => readonly string[] | undefined;
  /** Operators in other namespaces with the same controller name. The first one to lead stays the leader. */
  readonly others?: Pick<OtherOperators, "isKnown" | "namesake">;
  /** Must be unique to this process, or two replicas would lead. See `leaseIdentity`. */
  readonly identity: string;
  readonly logger: Logger;
  readonly clock: Clock;
  /** The wall clock. It only appears in the Lease for people; no decision depends on it. */
  readonly now: () => Date;
  /** A monotonic clock. Default: `performance.now`. */
  readonly monotonicMs?: () => number;
  readonly random?: () => number;
  /** How long other replicas wait for a leader that does not renew. Default: 15,000. */
  readonly leaseDurationMs?: number;
  /**
   * How long this replica leads after it sent its last renewal. Default: 10,000. It is shorter than `leaseDurationMs`,
   * so that running requests can end before another replica takes over.
   */
  readonly renewDeadlineMs?: number;
  /** Default: 2,000. */
  readonly retryPeriodMs?: number;
};

/**
 * Follows the rules of client-go. Clocks of different machines are never compared: the Lease expires when this replica
 * has seen no change for its duration.
 */
export type LeaderElection = {
  readonly start: () => void;
  /** Compares the time on each call, so it is false after the deadline even if everything else hangs. */
  readonly isLeader: () => boolean;
  /** Returns a function that unsubscribes. */
  readonly onChange: (listener: (leads: boolean) => void) => () => void;
  /** While this is set, the replica gives up the Lease and does not ask for it. */
  readonly standAside: (isAbstaining: boolean) => void;
  readonly stats: () => LeaderElectionStats;
  /** Stops leading at once. Resolves when the Lease is released, or could not be. */
  readonly stop: () => Promise<void>;
};

type LeaderElectionStats = {
  readonly leads: boolean;
  /** The last known holder of the Lease; empty if there is none. */
  readonly holder: string;
  /** How often the Lease has changed its holder, according to the Lease. */
  readonly leaseTransitions: number;
  /** How often this replica became the leader. */
  readonly acquired: number;
  /** Failed attempts to read, acquire or renew the Lease. A Lease held by another replica is not a failure. */
  readonly failures: number;
};

type LeaseAttempt =
  /** `sentMs` is when the write that took or renewed the Lease was sent. */
  | { readonly kind: "held"; readonly sentMs: number }
  | { readonly kind: "taken"; readonly holder: string }
  /** An operator in another namespace leads for the same controller name. */
  | { readonly kind: "yielded"; readonly to: Lease }
  /** The Lease changed in between; the next attempt shows who holds it. */
  | { readonly kind: "missed" }
  | { readonly kind: "failed"; readonly scope: string; readonly message: string };

/** Spreads the retries by up to this multiple of the retry period. */
const jitterFactor = 1.2;

export function createLeaderElection(options: LeaderElectionOptions): LeaderElection {
  const { api, namespace, identity, clock, controllerName, others: otherOperators } = options;
  const { leaseDurationMs = 15_000, renewDeadlineMs = 10_000, retryPeriodMs = 2_000, random = Math.random } = options;
  const monotonicMs = options.monotonicMs ?? (() => performance.now());
  if (identity === "" || leaseDurationMs <= renewDeadlineMs || renewDeadlineMs <= retryPeriodMs * jitterFactor)
    throw new Error(
      "the election needs an identity, a lease duration above the renew deadline, and a renew deadline above the retry period",
    );
  const path = { group: "coordination.k8s.io", version: "v1", plural: "leases", namespace };
  let { name } = options;
  let log = options.logger.child({ lease: `${namespace}/${name}` });
  const listeners = new Set<(leads: boolean) => void>();
  /** The Lease in the last response. */
  let lastLease: Lease | undefined;
  /** The last content of the Lease, and when this replica first saw it. */
  let observed = { text: "", atMs: 0 };
  let leadsUntilMs = -Infinity;
  let reportedLeading = false;
  let loggedFailure = "";
  let loggedHolder = "";
  let acquired = 0;
  let failures = 0;
  let isStopped = false;
  let isAbstaining = false;
  let attempt: Promise<void> | undefined;
  let cancelRetry: (() => void) | undefined;
  let cancelDeadline: (() => void) | undefined;

  const isLeader = (): boolean => monotonicMs() < leadsUntilMs;

  function runAttempt(): void {
    if (isStopped) return;
    const startedMs = monotonicMs();
    attempt = tryToLead()
      .catch(attemptFromError)
      .then(handleAttempt)
      .catch((error: unknown) => log.error({ err: error }, "leader election failed; this is a bug"))
      .finally(() => {
        attempt = undefined;
        if (isStopped) return;
        // A slow response has used up part of the time until the deadline, so it shortens the delay.
        const leaderMs = Math.max(0, Math.ceil(startedMs + retryPeriodMs - monotonicMs()));
        const delayMs = isLeader() ? leaderMs : retryPeriodMs * (1 + random() * jitterFactor);
        cancelRetry = clock.after(delayMs, runAttempt);
      });
  }

  function handleAttempt(result: LeaseAttempt): void {
    if (result.kind === "failed") {
      failures++;
      // Log a failure once until it changes or ends.
      if (loggedFailure !== result.scope)
        log.warn({ err: result.message }, "the Lease cannot be acquired or renewed; retrying");
      loggedFailure = result.scope;
    } else {
      if (loggedFailure !== "") log.info({}, "the Lease is accessible again");
      loggedFailure = "";
    }
    // Count from when we sent the renewal. Other replicas count from when they see it, which is later, so we stop
    // leading before they can take over.
    if (result.kind === "held" && !isStopped) leadsUntilMs = result.sentMs + renewDeadlineMs;
    if (result.kind === "taken" || result.kind === "yielded") leadsUntilMs = -Infinity;
    if (result.kind === "taken") logHolder(result.holder);
    if (result.kind === "yielded") logCompetingOperator(result.to);
    notifyLeadership();
  }

  function logHolder(holder: string): void {
    if (holder !== loggedHolder) log.info({ holder }, `${holder} leads`);
    loggedHolder = holder;
  }

  function logCompetingOperator(lease: Lease): void {
    const holder = `${lease.metadata.namespace}/${leaseHolder(lease)}`;
    if (holder !== loggedHolder)
      log.warn(
        { holder, controllerName },
        `an operator in namespace ${lease.metadata.namespace} has the same controller name, ${controllerName}, and is the leader: this operator writes nothing until that one terminates. To run both, give each its own --controller-name`,
      );
    loggedHolder = holder;
  }

  /** Notifies listeners if leadership has changed, and checks again at the deadline. */
  function notifyLeadership(): void {
    cancelDeadline?.();
    const leads = isLeader();
    if (leads) cancelDeadline = clock.after(Math.max(1, Math.ceil(leadsUntilMs - monotonicMs())), notifyLeadership);
    if (leads === reportedLeading) return;
    reportedLeading = leads;
    loggedHolder = leads ? identity : "";
    if (leads) acquired++;
    if (leads) log.info({ identity }, "this replica is the leader and writes from now on");
    else if (isStopped) log.info({ identity }, "this replica is no longer the leader: it is shutting down");
    else if (isAbstaining) log.info({ identity }, "this replica is no longer the leader: it may miss changes");
    else log.warn({ identity }, "this replica is no longer the leader: its Lease was not renewed in time or was taken");
    for (const listener of listeners) {
      try {
        listener(leads);
      } catch (error) {
        log.error({ err: error }, "failed to handle a change of leadership; this is a bug");
      }
    }
  }

  async function tryToLead(): Promise<LeaseAttempt> {
    if (isAbstaining) {
      leadsUntilMs = -Infinity;
      await releaseLease();
      return { kind: "missed" };
    }
    if (otherOperators?.isKnown() === false && !isLeader()) return { kind: "missed" };
    const competitor = otherOperators?.namesake();
    // Yield to another operator that leads for the same controller name. If both lead, the older Lease wins.
    if (competitor === undefined || (isLeader() && lastLease !== undefined && isOlderLease(lastLease, competitor)))
      return await takeOrRenew();
    leadsUntilMs = -Infinity;
    await releaseLease();
    return { kind: "yielded", to: competitor };
  }

  async function takeOrRenew(): Promise<LeaseAttempt> {
    // The leader renews without reading first. If the Lease has changed, it is read below.
    if (lastLease !== undefined && isLeader()) {
      const renewed = await updateLease(lastLease, acquiredLeaseSpec(lastLease.spec, leaseClaim()));
      if (renewed.kind !== "missed") return renewed;
    }
    const response = await send({ method: "GET", path: leasePath() });
    if (response.status === 404) return await createLease();
    if (!isSuccess(response)) return failedAttempt("get", response);
    const lease = observeLease(response);
    if (name === options.name && isLeaseOfOtherController(lease, controllerName)) {
      name = hashedLeaseName(name, controllerName);
      log = options.logger.child({ lease: `${namespace}/${name}` });
      lastLease = undefined;
      return await takeOrRenew();
    }
    const holder = leaseHolder(lease);
    const holderDurationMs = (lease.spec?.leaseDurationSeconds ?? leaseDurationMs / 1_000) * 1_000;
    const isHeld = holder !== "" && holder !== identity && monotonicMs() < observed.atMs + holderDurationMs;
    return isHeld
      ? { kind: "taken", holder }
      : await updateLease(lease, acquiredLeaseSpec(lease.spec ?? {}, leaseClaim()));
  }

  async function createLease(): Promise<LeaseAttempt> {
    const spec = acquiredLeaseSpec(undefined, leaseClaim());
    const body: Lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name, namespace }, spec };
    const sentMs = monotonicMs();
    const response = await send({
      method: "POST",
      path: resourcePath(path),
      body: withOwnerAnnotations(body, controllerName, options.watched?.()),
    });
    if (response.status === 409) return { kind: "missed" };
    if (response.status === 404)
      return { kind: "failed", scope: "namespace", message: `the namespace ${namespace} of the lease does not exist` };
    if (!isSuccess(response)) return failedAttempt("create", response);
    observeLease(response);
    return { kind: "held", sentMs };
  }

  async function updateLease(lease: Lease, spec: Lease["spec"]): Promise<LeaseAttempt> {
    const sentMs = monotonicMs();
    const response = await send({
      method: "PUT",
      path: leasePath(),
      body: { ...withOwnerAnnotations(lease, controllerName, options.watched?.()), spec },
    });
    if (response.status === 409 || response.status === 404) return { kind: "missed" };
    if (!isSuccess(response)) return failedAttempt("update", response);
    observeLease(response);
    return { kind: "held", sentMs };
  }

  const leasePath = () => resourcePath({ ...path, name });

  const leaseClaim = () => ({ identity, leaseDurationMs, now: options.now() });

  /** Sends a request. Its timeout is half of `renewDeadlineMs`, which leaves time for two requests. */
  const send = (request: ApiRequest): Promise<ApiResponse> =>
    api.request({ ...request, timeoutMs: renewDeadlineMs / 2 });

  /** Remembers the Lease in a response. If its spec has changed, also notes when we saw that. */
  function observeLease({ body }: ApiResponse): Lease {
    const lease = asLease(body);
    const text = JSON.stringify(lease.spec ?? {});
    if (text !== observed.text) observed = { text, atMs: monotonicMs() };
    lastLease = lease;
    return lease;
  }

  function failedAttempt(verb: "get" | "create" | "update", response: ApiResponse): LeaseAttempt {
    const message = apiFailure(response);
    const hint =
      response.status === 403
        ? `; a Role in the namespace ${namespace} must allow get, create and update on leases in coordination.k8s.io`
        : "";
    return { kind: "failed", scope: `${verb} ${response.status}`, message: `${verb}: ${message}${hint}` };
  }

  async function releaseLease(): Promise<void> {
    for (let tries = 0; tries < 2 && lastLease !== undefined && leaseHolder(lastLease) === identity; tries++) {
      const result = await updateLease(lastLease, releasedLeaseSpec(lastLease.spec, options.now())).catch(
        attemptFromError,
      );
      if (result.kind === "failed")
        log.warn({ err: result.message }, "the Lease could not be released: other replicas wait until it expires");
      if (result.kind !== "missed") return;
      // The Lease has changed: a renewal whose response was lost, or a new holder.
      const response = await send({ method: "GET", path: leasePath() }).catch(() => undefined);
      if (response === undefined || !isSuccess(response)) return;
      observeLease(response);
    }
  }

  return {
    start: runAttempt,
    isLeader,
    onChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    standAside: (shouldAbstain) => void (isAbstaining = shouldAbstain),
    stats: () => ({
      leads: isLeader(),
      holder: leaseHolder(lastLease),
      leaseTransitions: lastLease?.spec?.leaseTransitions ?? 0,
      acquired,
      failures,
    }),
    stop: async () => {
      isStopped = true;
      cancelRetry?.();
      leadsUntilMs = -Infinity;
      notifyLeadership();
      await attempt;
      await releaseLease();
    },
  };
}

function attemptFromError(error: unknown): LeaseAttempt {
  if (!(error instanceof ApiUnreachableError)) throw error;
  return { kind: "failed", scope: "unreachable", message: error.message };
}

function asLease(body: unknown): Lease {
  if (typeof body !== "object" || body === null)
    throw new ApiUnreachableError("the API server's response is not a Lease");
  const lease: Partial<Lease> = body;
  return { apiVersion: "coordination.k8s.io/v1", kind: "Lease", ...lease, metadata: lease.metadata ?? {} };
}
