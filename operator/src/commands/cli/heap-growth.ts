import { constants, PerformanceObserver } from "node:perf_hooks";
import { setFlagsFromString } from "node:v8";
import { fieldOf } from "../../core/lib/index.ts";

/**
 * An operator still allocates fast for this long after it has started: Envoys fetch their whole configuration, and the
 * leader loads cdk8s.
 */
const busyAfterStartMs = 5_000;

/**
 * Limits the peak of the operator's heap by V8 flags. Call the returned function once the operator has started. The
 * flags are set at run time, because NODE_OPTIONS does not accept them. Setting them invalidates the compile cache of
 * later imports.
 */
export function limitHeapGrowth(): () => void {
  const observer = new PerformanceObserver((list) => {
    const kinds = list.getEntries().map((entry) => fieldOf(fieldOf(entry.toJSON(), "detail"), "kind"));
    if (!kinds.includes(constants.NODE_PERFORMANCE_GC_MAJOR)) return;
    observer.disconnect();
    // By default V8 lets the heap grow up to fourfold between two full collections. We allow that once, while the heap
    // is small, because it saves five collections during the start. From now on, it may grow by 30 percent.
    setFlagsFromString("--heap-growing-percent=30");
    // Incremental marking avoids pauses, but frees nothing that is allocated while it runs. A starting operator
    // allocates fast, so it is off until the start is over.
    if (isStarting) setFlagsFromString("--no-incremental-marking");
  });
  let isStarting = true;
  observer.observe({ type: "gc" });
  function endStartupPhase(): void {
    isStarting = false;
    setFlagsFromString("--incremental-marking");
  }
  return () => void setTimeout(endStartupPhase, busyAfterStartMs).unref();
}
