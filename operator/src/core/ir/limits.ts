// The size limits and memory costs of Envoy that translation relies on.
import { parseQuantity } from "../kubernetes-facts/index.ts";
import type { ProxyDeployment } from "./proxy.ts";

/**
 * The number and size of headers that requests and responses may have. Applications with many cookies and links come
 * near Envoy's defaults of 100 headers and 60 KiB.
 */
export const maxHeaders = { count: 1_000, kibibytes: 128 } as const;

/**
 * The limit of Envoy's heap if its container has no memory limit. Envoy's docs recommend this size for edge proxies.
 */
export const defaultHeapBytes = 2 * 1024 ** 3;

/** The share of the container's memory limit that Envoy's heap may take. Envoy also needs memory outside of its heap. */
export const heapShare = 0.85;

/**
 * The limit of Envoy's heap: a share of its memory limit. Without such a limit, the heap may grow to twice the memory
 * request, to leave room for bursts.
 */
export function heapLimitOf({ resources }: ProxyDeployment = {}): number {
  const limit = parseQuantity(resources?.limits?.["memory"] ?? "") ?? 0;
  if (limit > 0) return Math.floor(limit * heapShare);
  return Math.max(defaultHeapBytes, 2 * (parseQuantity(resources?.requests?.["memory"] ?? "") ?? 0));
}

/**
 * The largest program (in RE2's instructions, as Envoy counts them) of a regular expression in a route. Envoy's own
 * limit of 100 rejects ordinary regexes; its runtime key `re2.max_program_size.error_level` has to be at least this.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/api-v3/type/matcher/v3/regex.proto
 */
export const maxRegexProgramSize = 10_000;

/** The largest module that Envoy can download, which it holds in memory until it has all of it. */
export const maxModuleBytes = 256 * 1024 * 1024;

/** What Envoy takes, in bytes. `npm run bench -- unattended` measures it, in `sizes` and `soak`. */
export const memoryCosts = {
  envoy: 66 * 1024 ** 2,
  worker: 512 * 1024,
  /** In each worker, and outside of the heap, like the cache. */
  script: 190 * 1024,
  /** A full cache takes about so many times its `maxSize`. */
  cacheFactor: 1.5,
  /** A paused download over HTTP/1.1, besides its buffer. */
  download: 110 * 1024,
  /** The token bucket of one client in a local rate limit. */
  limitedClient: 667,
} as const;
