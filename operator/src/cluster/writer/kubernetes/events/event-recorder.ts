import { randomBytes } from "node:crypto";
import {
  apiFailure,
  type ApiRequest,
  type ApiResponse,
  type ApiServer,
  ApiUnreachableError,
  isOfEndingNamespace,
  isSuccess,
  resourcePath,
} from "../../../kubernetes/index.ts";
import type { Clock, Logger } from "../../../../core/lib/index.ts";
import { formatMicroTime } from "../../time.ts";
import { FairQueue } from "./fair-queue.ts";
import { type Happening, happeningsIn } from "./transitions.ts";
import { qualifiedName } from "./qualified-name.ts";
import type { StatusWrite } from "../status/status-writer.ts";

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

/**
 * Records problems and recoveries as events of their object, which `kubectl describe` shows. Best effort: it never
 * delays other work.
 */
export type EventRecorder = {
  readonly record: (write: StatusWrite) => void;
  /** Records an event that does not come from a change of status. */
  readonly tell: (object: Regarding, happening: Happening) => void;
  readonly stats: () => EventRecorderStats;
  readonly close: () => Promise<void>;
};

export type Regarding = Pick<StatusWrite, "apiVersion" | "key" | "uid" | "resourceVersion"> & { readonly kind: string };

export type EventRecorderStats = {
  readonly written: number;
  /** Events dropped because of the rate limit. */
  readonly dropped: number;
  readonly failed: number;
};

/** A repeated event only increases the count of the existing one, which is updated this often. */
const seriesMs = 300_000;
/** The rate limit for all events: a burst, then one every `refillMs`. */
const burst = 50;
const refillMs = 500;
const maxWaiting = 200;
/**
 * How long we write no events in a namespace after a 403. Other namespaces go on, since the cause may be a policy of
 * that namespace alone.
 */
const pauseMs = 300_000;
const requestTimeoutMs = 10_000;
const maxNameLength = 253;

/** A written event with the count of its repetitions. */
type Series = {
  readonly namespace: string;
  readonly path: string;
  count: number;
  told: number;
  last: Date;
  cancel: () => void;
};

/** A request, and what to do if it fails. */
type Job = { readonly namespace: string; readonly request: ApiRequest; readonly giveUp: () => void };

export function createEventRecorder(options: EventRecorderOptions): EventRecorder {
  const { api, controllerName, isLeader, logger, clock } = options;
  const monotonicMs = options.monotonicMs ?? (() => performance.now());
  const reportingController = qualifiedName(controllerName);
  const series = new Map<string, Series>();
  const waiting = new FairQueue<Job>(maxWaiting);
  /** When the pause of each namespace ends. */
  const pauses = new Map<string, number>();
  let work: Promise<void> | undefined;
  let cancelRefill: (() => void) | undefined;
  let tokens = burst;
  let filledMs = monotonicMs();
  let toldProblem = "";
  let toldDroppedMs = -Infinity;
  const stats = { written: 0, dropped: 0, failed: 0 };

  function record(write: StatusWrite): void {
    for (const each of happeningsIn(write.before, write.after, controllerName, write.problems)) tell(write, each);
  }

  function tell(object: Regarding, happening: Happening): void {
    if (!isLeader()) return;
    const key = JSON.stringify([object.uid, happening.type, happening.action, happening.reason, happening.note]);
    const known = series.get(key);
    if (known === undefined) return begin(key, object, happening);
    known.count++;
    known.last = options.now();
  }

  function begin(key: string, object: Regarding, happening: Happening): void {
    const event = eventOf(object, happening);
    const { namespace, name } = event.metadata;
    const collection = { group: "events.k8s.io", version: "v1", plural: "events", namespace };
    series.set(key, {
      namespace,
      path: resourcePath({ ...collection, name }),
      count: 1,
      told: 1,
      last: options.now(),
      cancel: clock.after(seriesMs, () => tellCount(key)),
    });
    send({
      namespace,
      request: { method: "POST", path: resourcePath(collection), body: event },
      giveUp: () => end(key),
    });
  }

  function end(key: string): void {
    series.get(key)?.cancel();
    series.delete(key);
  }

  function tellCount(key: string): void {
    const known = series.get(key);
    if (known === undefined) return;
    if (known.count === known.told) return end(key);
    const { namespace, path, count, last } = known;
    known.told = count;
    known.cancel = clock.after(seriesMs, () => tellCount(key));
    const body = { series: { count, lastObservedTime: formatMicroTime(last) } };
    send({
      namespace,
      request: { method: "PATCH", path, contentType: "application/merge-patch+json", body },
      giveUp: () => end(key),
    });
  }

  function eventOf({ apiVersion, kind, key, uid, resourceVersion }: Regarding, happening: Happening) {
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
      type: happening.type,
      action: happening.action,
      reason: happening.reason,
      note: happening.note,
      regarding: { apiVersion, kind, name, uid, resourceVersion, ...(namespace !== undefined && { namespace }) },
      reportingController,
      reportingInstance: options.instance.slice(0, 128),
    };
  }

  function send(job: Job): void {
    if (monotonicMs() < (pauses.get(job.namespace) ?? -Infinity)) return job.giveUp();
    pauses.delete(job.namespace);
    const dropped = waiting.add(job);
    if (dropped === undefined) return wake();
    dropped.giveUp();
    stats.dropped++;
    if (monotonicMs() - toldDroppedMs < pauseMs) return;
    toldDroppedMs = monotonicMs();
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
        if (waiting.size > 0) cancelRefill = clock.after(refillMs, wake);
      });
  }

  async function drain(): Promise<void> {
    for (;;) {
      if (!isLeader()) for (const { giveUp } of waiting.clear()) giveUp();
      const next = waiting.size > 0 && takeToken() ? waiting.take() : undefined;
      if (next === undefined) return;
      if (!(await isDone(next))) next.giveUp();
    }
  }

  async function isDone({ namespace, request }: Job): Promise<boolean> {
    try {
      const response = await api.request({ ...request, timeoutMs: requestTimeoutMs });
      if (isSuccess(response)) {
        stats.written++;
        toldProblem = "";
        return true;
      }
      refused(namespace, response);
    } catch (error) {
      if (!(error instanceof ApiUnreachableError)) throw error;
      failed("unreachable", error.message);
    }
    return false;
  }

  function refused(namespace: string, response: ApiResponse): void {
    const message = apiFailure(response);
    // The namespace is being deleted, or the event has expired.
    if (response.status === 404 || isOfEndingNamespace(response)) return;
    if (response.status !== 403) return failed(`${response.status}`, message);
    pauses.set(namespace, monotonicMs() + pauseMs);
    for (const { giveUp } of waiting.clear(namespace)) giveUp();
    failed("403", `${message}; a ClusterRole must allow create and patch on events in events.k8s.io`);
  }

  function failed(problem: string, message: string): void {
    stats.failed++;
    if (toldProblem !== problem) logger.warn({ err: message }, "events cannot be written");
    toldProblem = problem;
  }

  function takeToken(): boolean {
    const now = monotonicMs();
    tokens = Math.min(burst, tokens + (now - filledMs) / refillMs);
    filledMs = now;
    if (tokens < 1) return false;
    tokens--;
    return true;
  }

  return {
    record,
    tell,
    stats: () => ({ ...stats }),
    close: async () => {
      waiting.clear();
      await work;
      cancelRefill?.();
      for (const { cancel } of series.values()) cancel();
      series.clear();
    },
  };
}
