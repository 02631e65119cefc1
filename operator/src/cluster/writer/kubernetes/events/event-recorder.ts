// Writes Kubernetes Events for problems and recoveries, with deduplication and a rate limit.
import { createHash, randomBytes } from "node:crypto";
import type { Clock, Logger } from "../../../../core/lib/index.ts";
import {
  apiFailure,
  type ApiRequest,
  type ApiResponse,
  type ApiServer,
  ApiUnreachableError,
  isNamespaceTerminating,
  isSuccess,
  resourcePath,
} from "../../../kubernetes/index.ts";
import { formatMicroTime } from "../../time.ts";
import type { StatusWrite } from "../status/status-writer.ts";
import { FairQueue } from "./fair-queue.ts";
import { type EventContent, eventsForStatusChange } from "./transitions.ts";

export type EventRecorderOptions = {
  readonly api: ApiServer;
  /** The `reportingController` of the events. */
  readonly controllerName: string;
  /** The replica, for example the name of the pod. */
  readonly instance: string;
  readonly isLeader: () => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
  /** The wall clock. */
  readonly now: () => Date;
  /** A monotonic clock. Default: `performance.now`. */
  readonly monotonicMs?: () => number;
};

/** Best effort: it never delays other work. */
export type EventRecorder = {
  readonly record: (write: StatusWrite) => void;
  /** Records an event that does not come from a change of status. */
  readonly tell: (object: EventRegarding, content: EventContent) => void;
  readonly stats: () => EventRecorderStats;
  readonly close: () => Promise<void>;
};

export type EventRegarding = Pick<StatusWrite, "apiVersion" | "key" | "uid" | "resourceVersion"> & {
  readonly kind: string;
};

type EventRecorderStats = {
  readonly written: number;
  /** Events dropped because of the rate limit. */
  readonly dropped: number;
  readonly failed: number;
};

/** A repeated event only increases the count of the existing one, which is updated this often. */
const seriesUpdateMs = 300_000;
/** The rate limit for all events: a burst, then one every `refillMs`. */
const rateLimitBurst = 50;
const refillMs = 500;
const maxQueuedRequests = 200;
/** How long we write no events in a namespace after a 403, whose cause may be a policy of that namespace alone. */
const forbiddenBackoffMs = 300_000;
const requestTimeoutMs = 10_000;
const maxNameLength = 253;

/** A written event with the count of its repetitions. */
type EventSeries = {
  readonly namespace: string;
  readonly path: string;
  count: number;
  writtenCount: number;
  last: Date;
  cancel: () => void;
};

/** A request, and what to do if it fails. */
type EventRequest = { readonly namespace: string; readonly request: ApiRequest; readonly giveUp: () => void };

export function createEventRecorder(options: EventRecorderOptions): EventRecorder {
  const { api, controllerName, isLeader, logger, clock } = options;
  const monotonicMs = options.monotonicMs ?? (() => performance.now());
  const reportingController = qualifiedName(controllerName);
  const series = new Map<string, EventSeries>();
  const requestQueue = new FairQueue<EventRequest>(maxQueuedRequests);
  /** When the backoff of each namespace ends. */
  const blockedUntilMs = new Map<string, number>();
  let work: Promise<void> | undefined;
  let cancelRefill: (() => void) | undefined;
  let tokens = rateLimitBurst;
  let filledMs = monotonicMs();
  let loggedProblem = "";
  let loggedDropAtMs = -Infinity;
  const stats = { written: 0, dropped: 0, failed: 0 };

  function record(write: StatusWrite): void {
    for (const each of eventsForStatusChange(write.before, write.after, controllerName, write.problems))
      recordEvent(write, each);
  }

  function recordEvent(object: EventRegarding, content: EventContent): void {
    if (!isLeader()) return;
    const key = JSON.stringify([object.uid, content.type, content.action, content.reason, content.note]);
    const known = series.get(key);
    if (known === undefined) return startSeries(key, object, content);
    known.count++;
    known.last = options.now();
  }

  function startSeries(key: string, object: EventRegarding, content: EventContent): void {
    const event = buildEvent(object, content);
    const { namespace, name } = event.metadata;
    const collection = { group: "events.k8s.io", version: "v1", plural: "events", namespace };
    series.set(key, {
      namespace,
      path: resourcePath({ ...collection, name }),
      count: 1,
      writtenCount: 1,
      last: options.now(),
      cancel: clock.after(seriesUpdateMs, () => writeSeriesCount(key)),
    });
    enqueueRequest({
      namespace,
      request: { method: "POST", path: resourcePath(collection), body: event },
      giveUp: () => endSeries(key),
    });
  }

  function endSeries(key: string): void {
    series.get(key)?.cancel();
    series.delete(key);
  }

  function writeSeriesCount(key: string): void {
    const known = series.get(key);
    if (known === undefined) return;
    if (known.count === known.writtenCount) return endSeries(key);
    const { namespace, path, count, last } = known;
    known.writtenCount = count;
    known.cancel = clock.after(seriesUpdateMs, () => writeSeriesCount(key));
    const body = { series: { count, lastObservedTime: formatMicroTime(last) } };
    enqueueRequest({
      namespace,
      request: { method: "PATCH", path, contentType: "application/merge-patch+json", body },
      giveUp: () => endSeries(key),
    });
  }

  function buildEvent({ apiVersion, kind, key, uid, resourceVersion }: EventRegarding, content: EventContent) {
    const slash = key.indexOf("/");
    const name = key.slice(slash + 1);
    const namespace = slash === -1 ? undefined : key.slice(0, slash);
    const suffix = `.${randomBytes(8).toString("hex")}`;
    return {
      apiVersion: "events.k8s.io/v1",
      kind: "Event",
      metadata: {
        // Events of cluster-scoped objects belong in `default`: https://github.com/kubernetes/kubernetes/issues/6577
        namespace: namespace ?? "default",
        name: `${name.slice(0, maxNameLength - suffix.length).replace(/[^a-z0-9]+$/, "")}${suffix}`,
      },
      eventTime: formatMicroTime(options.now()),
      type: content.type,
      action: content.action,
      reason: content.reason,
      note: content.note,
      regarding: { apiVersion, kind, name, uid, resourceVersion, ...(namespace !== undefined && { namespace }) },
      reportingController,
      reportingInstance: options.instance.slice(0, 128),
    };
  }

  function enqueueRequest(job: EventRequest): void {
    if (monotonicMs() < (blockedUntilMs.get(job.namespace) ?? -Infinity)) return job.giveUp();
    blockedUntilMs.delete(job.namespace);
    const dropped = requestQueue.add(job);
    if (dropped === undefined) return wake();
    dropped.giveUp();
    stats.dropped++;
    if (monotonicMs() - loggedDropAtMs < forbiddenBackoffMs) return;
    loggedDropAtMs = monotonicMs();
    logger.warn({}, "too many events: dropping some");
  }

  function wake(): void {
    cancelRefill?.();
    cancelRefill = undefined;
    work ??= drain()
      .catch((error: unknown) => logger.error({ err: error }, "failed to write an event; this is a bug"))
      .finally(() => {
        work = undefined;
        // Continue later with events that exceed the rate limit.
        if (requestQueue.size > 0) cancelRefill = clock.after(refillMs, wake);
      });
  }

  async function drain(): Promise<void> {
    for (;;) {
      if (!isLeader()) for (const { giveUp } of requestQueue.clear()) giveUp();
      const next = requestQueue.size > 0 && takeToken() ? requestQueue.take() : undefined;
      if (next === undefined) return;
      if (!(await trySend(next))) next.giveUp();
    }
  }

  async function trySend({ namespace, request }: EventRequest): Promise<boolean> {
    try {
      const response = await api.request({ ...request, timeoutMs: requestTimeoutMs });
      if (isSuccess(response)) {
        stats.written++;
        loggedProblem = "";
        return true;
      }
      handleRejection(namespace, response);
    } catch (error) {
      if (!(error instanceof ApiUnreachableError)) throw error;
      failed("unreachable", error.message);
    }
    return false;
  }

  function handleRejection(namespace: string, response: ApiResponse): void {
    const message = apiFailure(response);
    // The namespace is being deleted, or the event has expired.
    if (response.status === 404 || isNamespaceTerminating(response)) return;
    if (response.status !== 403) return failed(`${response.status}`, message);
    blockedUntilMs.set(namespace, monotonicMs() + forbiddenBackoffMs);
    for (const { giveUp } of requestQueue.clear(namespace)) giveUp();
    failed("403", `${message}; a ClusterRole must allow create and patch on events in events.k8s.io`);
  }

  function failed(problem: string, message: string): void {
    stats.failed++;
    if (loggedProblem !== problem) logger.warn({ err: message }, "events cannot be written");
    loggedProblem = problem;
  }

  function takeToken(): boolean {
    const now = monotonicMs();
    tokens = Math.min(rateLimitBurst, tokens + (now - filledMs) / refillMs);
    filledMs = now;
    if (tokens < 1) return false;
    tokens--;
    return true;
  }

  return {
    record,
    tell: recordEvent,
    stats: () => ({ ...stats }),
    close: async () => {
      requestQueue.clear();
      await work;
      cancelRefill?.();
      for (const { cancel } of series.values()) cancel();
      series.clear();
    },
  };
}

const maxQualifiedLength = 63;

/**
 * Converts a controller name to a qualified name, which events need. The path of a controller name may be longer and
 * have more slashes and other characters.
 * https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#syntax-and-character-set
 */
export function qualifiedName(controllerName: string): string {
  const slash = controllerName.indexOf("/");
  const path = controllerName.slice(slash + 1);
  const name = path.replaceAll(/[^-\w.]+/g, "-").replaceAll(/^[^a-z\d]+|[^a-z\d]+$/gi, "");
  return `${controllerName.slice(0, slash + 1)}${name !== "" && name.length <= maxQualifiedLength ? name : truncateWithHash(name, path)}`;
}

function truncateWithHash(name: string, path: string): string {
  const hash = createHash("sha256").update(path).digest("hex").slice(0, 8);
  return `${name.slice(0, maxQualifiedLength - hash.length - 1)}-${hash}`.replace(/^-/, "");
}
