import path from "node:path";
import { Worker } from "node:worker_threads";
import { type Clock, messageOf } from "../../core/lib/index.ts";
import type { ValidationContext } from "./validators.ts";
import type { ReviewRequest, ReviewResult, ThreadMessage } from "./review-thread.ts";
import { type CompletedReview, reviewAdmission } from "./review.ts";

export type ReviewerOptions = {
  readonly surroundings: () => ValidationContext;
  readonly clock: Clock;
};

export type Reviewer = {
  /** Resolves to undefined if the text is not an AdmissionReview. Rejects on a timeout or if the worker fails. */
  readonly review: (text: Buffer) => Promise<CompletedReview | undefined>;
  /** Whether the worker thread for large reviews is running. */
  readonly hasThread: () => boolean;
  readonly close: () => Promise<void>;
};

/** The largest review that runs on the main thread. These take a few milliseconds, 50 at worst. */
const maxInlineBytes = 8 * 1024;
/** How long a review may take, including its time in the queue. It equals the API server's timeout for the webhook. */
const deadlineMs = 10_000;
/** How long an idle worker thread is kept. It takes some 50 MiB, and about a second of CPU to start again. */
const idleMs = 60_000;

type ReviewJob = {
  readonly request: ReviewRequest;
  readonly cancelDeadline: () => void;
  readonly resolve: (report: ReviewResult) => void;
  readonly reject: (error: Error) => void;
};

/** Handles small AdmissionReviews inline, and large ones sequentially in a worker thread. */
export function createReviewer({ surroundings: validationContext, clock }: ReviewerOptions): Reviewer {
  const waiting: ReviewJob[] = [];
  let thread: Worker | undefined;
  /**
   * A thread gets no review while it starts, so that no timeout can end it. On a busy node, each retry would otherwise
   * start from scratch.
   */
  let hasStarted = false;
  let current: ReviewJob | undefined;
  let cancelIdle: (() => void) | undefined;

  function dispatchNextJob(): void {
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
      dispatchNextJob();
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
    if (failed !== undefined) rejectJob(failed, error);
    void stop().then(() => {
      if (current === undefined && waiting.length > 0) dispatchNextJob();
    });
  }

  function rejectJob({ cancelDeadline, reject }: ReviewJob, error: Error): void {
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

  function timeOutJob(job: ReviewJob): void {
    const error = new Error("it took too long");
    if (job === current) return fail(error);
    waiting.splice(waiting.indexOf(job), 1);
    rejectJob(job, error);
  }

  return {
    review: async (text) => {
      if (text.length <= maxInlineBytes) return reviewAdmission(text.toString(), validationContext());
      return await new Promise<ReviewResult>((resolve, reject) => {
        const cancelDeadline = clock.after(deadlineMs, () => timeOutJob(job));
        const job: ReviewJob = {
          request: { text, surroundings: validationContext() },
          cancelDeadline,
          resolve,
          reject,
        };
        waiting.push(job);
        if (current === undefined) dispatchNextJob();
      });
    },
    hasThread: () => thread !== undefined,
    close: async () => {
      const ended = new Error("the operator ends");
      for (const job of waiting.splice(0)) rejectJob(job, ended);
      if (current !== undefined) rejectJob(current, ended);
      await stop();
    },
  };
}
