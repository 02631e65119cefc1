import path from "node:path";
import { Worker } from "node:worker_threads";
import { type Clock, messageOf } from "../../core/lib/index.ts";
import type { Surroundings } from "./validators.ts";
import type { Report, ReviewRequest, ThreadMessage } from "./review-thread.ts";
import { review, type Reviewed } from "./review.ts";

export type ReviewerOptions = {
  readonly surroundings: () => Surroundings;
  readonly clock: Clock;
};

export type Reviewer = {
  /** Resolves to undefined if the text is not an AdmissionReview. Rejects on a timeout or if the worker fails. */
  readonly review: (text: Buffer) => Promise<Reviewed | undefined>;
  /** Whether the worker thread for large reviews is running. */
  readonly hasThread: () => boolean;
  readonly close: () => Promise<void>;
};

/**
 * The largest review that runs on the main thread. These take a few milliseconds, 50 at worst. Most HTTPFilters are far
 * smaller.
 */
const maxInlineBytes = 8 * 1024;
/** How long a review may take, including its time in the queue. It equals the API server's timeout for the webhook. */
const deadlineMs = 10_000;
/** How long an idle worker thread is kept. It takes some 50 MiB, and about a second of CPU to start again. */
const idleMs = 60_000;

type Job = {
  readonly request: ReviewRequest;
  readonly cancelDeadline: () => void;
  readonly resolve: (report: Report) => void;
  readonly reject: (error: Error) => void;
};

/** Answers small AdmissionReviews inline, and large ones sequentially in a worker thread. */
export function createReviewer({ surroundings, clock }: ReviewerOptions): Reviewer {
  const waiting: Job[] = [];
  let thread: Worker | undefined;
  /**
   * A thread gets no review while it starts, so that no timeout can end it. On a busy node, each retry would otherwise
   * start from scratch.
   */
  let hasStarted = false;
  let current: Job | undefined;
  let cancelIdle: (() => void) | undefined;

  function next(): void {
    cancelIdle?.();
    current = undefined;
    if (waiting.length === 0) {
      // The worker must not keep the process alive.
      thread?.unref();
      cancelIdle = clock.after(idleMs, () => void stop());
      return;
    }
    thread ??= start();
    thread.ref();
    if (!hasStarted) return;
    current = waiting.shift();
    thread.postMessage(current?.request, []);
  }

  function start(): Worker {
    const file = `./review-thread${path.extname(import.meta.filename)}`;
    const started = new Worker(new URL(file, import.meta.url), { resourceLimits: { maxYoungGenerationSizeMb: 8 } });
    started.on("message", (message: ThreadMessage) => {
      if (started !== thread) return;
      if (message === "started") hasStarted = true;
      else {
        current?.cancelDeadline();
        current?.resolve(message);
      }
      next();
    });
    started.on("error", (error) => {
      if (started === thread) fail(error instanceof Error ? error : new Error(messageOf(error)));
    });
    return started;
  }

  /** Gives up a thread that has become unusable. Waiting reviews get a new one. */
  function fail(error: Error): void {
    // A thread that cannot start also fails one review, or it would be restarted endlessly.
    const failed = hasStarted ? current : waiting.shift();
    if (failed !== undefined) refuse(failed, error);
    void stop().then(() => {
      if (current === undefined && waiting.length > 0) next();
    });
  }

  function refuse({ cancelDeadline, reject }: Job, error: Error): void {
    cancelDeadline();
    reject(error);
  }

  async function stop(): Promise<void> {
    cancelIdle?.();
    const stopped = thread;
    thread = undefined;
    hasStarted = false;
    current = undefined;
    await stopped?.terminate();
  }

  function giveUp(job: Job): void {
    const error = new Error("it took too long");
    if (job === current) return fail(error);
    waiting.splice(waiting.indexOf(job), 1);
    refuse(job, error);
  }

  return {
    review: async (text) => {
      if (text.length <= maxInlineBytes) return review(text.toString(), surroundings());
      return await new Promise<Report>((resolve, reject) => {
        const cancelDeadline = clock.after(deadlineMs, () => giveUp(job));
        const job: Job = { request: { text, surroundings: surroundings() }, cancelDeadline, resolve, reject };
        waiting.push(job);
        if (current === undefined) next();
      });
    },
    hasThread: () => thread !== undefined,
    close: async () => {
      const ended = new Error("the operator ends");
      for (const job of waiting.splice(0)) refuse(job, ended);
      if (current !== undefined) refuse(current, ended);
      await stop();
    },
  };
}
