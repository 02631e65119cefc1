import { type Clock, type FetchJob, type Logger, messageOf, type NextAttempt } from "../core/lib/index.ts";
import { isSignatureReason, ModuleFault } from "./fault.ts";
import type { ObtainContext, ObtainedModule } from "./obtain-module.ts";
import type { ModuleFailureReason, WantedModule } from "./types.ts";

/** The state of one download. */
export type DownloadProgress =
  | { readonly kind: "pending" }
  | { readonly kind: "ready"; readonly module: ObtainedModule }
  | {
      readonly kind: "failed";
      readonly reason: ModuleFailureReason;
      readonly message: string;
      /** The last build from this URL with an accepted signature, if a later one's signature is refused. */
      readonly earlier?: ObtainedModule;
    };

export type JobOptions = {
  readonly obtain: (signal: AbortSignal, onFetch: ObtainContext["onFetch"]) => Promise<ObtainedModule>;
  readonly wanted: WantedModule;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly stopped: AbortSignal;
  readonly onProgress: () => void;
};

/** A slower download is reported as failed, although it continues, so that no listener waits longer for it. */
const slowDownloadMs = 10_000;
/** The timeout for one attempt, even if data still arrives. */
const attemptTimeoutMs = 600_000;
const transientBackoff = { firstMs: 2_000, maxMs: 60_000 };
/** The backoff for failures that a person has to fix. */
const permanentBackoff = { firstMs: 30_000, maxMs: 600_000 };

/** Downloads one wasm or dynamic module, reports its progress, and asks for retries with backoff. */
export class DownloadJob implements FetchJob {
  readonly #options: JobOptions;
  #progress: DownloadProgress = { kind: "pending" };
  #isBusy = false;
  #cancelTimer: (() => void) | undefined;

  constructor(options: JobOptions) {
    this.#options = options;
  }

  get progress(): DownloadProgress {
    return this.#progress;
  }

  /** Whether the job has this file, and is not fetching it again. */
  has(sha256: string): boolean {
    return !this.#isBusy && this.#progress.kind === "ready" && this.#progress.module.sha256 === sha256;
  }

  async attempt(): Promise<NextAttempt> {
    const { obtain, stopped } = this.#options;
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(attemptTimeoutMs)]);
    let cached: ObtainedModule | undefined;
    this.#isBusy = true;
    try {
      const module = await obtain(signal, (earlier) => this.#startSlowDownloadTimer((cached = earlier)));
      this.#endAttempt();
      if (!stopped.aborted) this.#succeed(module);
      return {};
    } catch (error) {
      this.#endAttempt();
      return stopped.aborted ? {} : this.#fail(error, cached);
    }
  }

  /**
   * Starts the timer after which a download is reported as slow. It is called only before the source is asked, not
   * during a copy from another replica, since that replica serves the Envoys meanwhile. A local file gets no timer: it
   * cannot hang as a server can.
   */
  #startSlowDownloadTimer(earlier: ObtainedModule | undefined): void {
    if (/^file:/i.test(this.#options.wanted.request.url)) return;
    const message = `the download has not finished after ${slowDownloadMs / 1000} s and continues`;
    this.#cancelTimer = this.#options.clock.after(slowDownloadMs, () => {
      if (this.#progress.kind !== "pending" || this.#options.stopped.aborted) return;
      if (earlier === undefined) this.#setProgress({ kind: "failed", reason: "FetchFailed", message });
      else this.#succeed({ ...earlier, warning: `an earlier download is in use: ${message}` });
    });
  }

  #endAttempt(): void {
    this.#isBusy = false;
    this.#cancelTimer?.();
  }

  #succeed(module: ObtainedModule): void {
    const { logger, wanted } = this.#options;
    const { requester, url } = wanted.request;
    logger.info({ extension: requester, url, sha256: module.sha256 }, "the module is fetched and verified");
    if (module.warning !== undefined) logger.warn({ extension: requester, url }, module.warning);
    this.#setProgress({ kind: "ready", module });
  }

  #fail(error: unknown, earlier: ObtainedModule | undefined): NextAttempt {
    const { logger, wanted } = this.#options;
    const { requester, url } = wanted.request;
    const fault =
      error instanceof ModuleFault ? error : new ModuleFault("FetchFailed", messageOf(error), { isPassing: true });
    const { reason, message } = fault;
    const hasChanged = this.#progress.kind !== "failed" || this.#progress.message !== message;
    if (hasChanged) logger.warn({ extension: requester, url, reason, problem: message }, "the module cannot be used");
    this.#setProgress({ kind: "failed", reason, message, ...(earlier && isSignatureReason(reason) && { earlier }) });
    if (fault.isFinal) return {};
    return {
      withinMs: permanentBackoff.maxMs,
      retry: { ...(fault.isPassing ? transientBackoff : permanentBackoff), minPauseMs: fault.retryAfterMs },
    };
  }

  #setProgress(progress: DownloadProgress): void {
    this.#progress = progress;
    this.#options.onProgress();
  }
}
