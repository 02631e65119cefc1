import type { Logger } from "../../core/lib/index.ts";
import { type Capture, failsOpen } from "./captures.ts";
import { failOpenTimeoutMs } from "./nft.ts";

/**
 * Logs and counts lapses: periods in which a fail-open mesh node does not redirect (capture) connections to its Envoy,
 * so that they bypass routes and filters.
 */
export type Lapses = {
  /** Call it when the kernel has these captures, by a write that began at `startedMs`. */
  readonly onWritten: (startedMs: number, captures: readonly Capture[]) => void;
  /**
   * Call it before the node releases the captures that fail open. Pass all desired captures, not only the written ones:
   * the kernel uses a capture before `nft` exits.
   */
  readonly onRelease: (reason: string, captures: readonly Capture[]) => void;
  /**
   * For a while after captures have expired, a message that says so. Captures that were released on purpose
   * (`onRelease`) get no message, because their cause already keeps the node unready.
   */
  readonly problem: () => string | undefined;
  /** The metrics of lapses, in Prometheus' text format. */
  readonly metrics: () => string;
};

/**
 * How long a lapse is reported as a problem. It must outlast the three probes, five seconds apart, after which the
 * kubelet marks a pod as unready.
 */
const lapseReportMs = 30_000;

const lapseMetricName = "gatewright_mesh_capture_lapses_total";

export function createLapses(logger: Logger, now = () => performance.now()): Lapses {
  let count = 0;
  /** Whether a lapse was reported since the last write. */
  let isReported = false;
  /** When the captures that fail open were last renewed. Undefined while the kernel has none. */
  let renewedMs: number | undefined;
  let expiry: { readonly noticedMs: number; readonly reason: string } | undefined;

  function reportLapse(reason: string): void {
    count++;
    isReported = true;
    renewedMs = undefined;
    logger.error({ reason }, "captures have lapsed: connections bypass routes and filters");
  }

  function detectExpiry(): void {
    if (renewedMs === undefined || now() - renewedMs < failOpenTimeoutMs) return;
    const reason = `captures expired, since they were not renewed for ${Math.round((now() - renewedMs) / 1000)} s`;
    expiry = { noticedMs: now(), reason };
    reportLapse(reason);
  }

  return {
    onWritten: (startedMs, captures) => {
      detectExpiry();
      isReported = false;
      renewedMs = captures.some(failsOpen) ? startedMs : undefined;
    },
    onRelease: (reason, captures) => {
      if (!isReported && captures.some(failsOpen)) reportLapse(reason);
    },
    problem: () => {
      detectExpiry();
      return expiry !== undefined && now() - expiry.noticedMs < lapseReportMs ? expiry.reason : undefined;
    },
    metrics: () => {
      detectExpiry();
      const help = "Times that connections began to bypass the routes and filters of this node.";
      return `# HELP ${lapseMetricName} ${help}\n# TYPE ${lapseMetricName} counter\n${lapseMetricName} ${count}\n`;
    },
  };
}
