/**
 * The number and size of headers that requests and responses may have. Applications with many cookies and links come
 * near Envoy's defaults of 100 headers and 60 KiB.
 */
export const maxHeaders = { count: 1_000, kibibytes: 128 } as const;

/**
 * The limit of Envoy's heap if its container has no memory limit. Envoy's docs recommend this size for edge proxies.
 */
export const defaultHeapBytes = 2 * 1024 ** 3;

/**
 * The largest program (in RE2's instructions, as Envoy counts them) of a regular expression in a route. Envoy's own
 * limit of 100 rejects ordinary regexes; its runtime key `re2.max_program_size.error_level` has to be at least this.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/api-v3/type/matcher/v3/regex.proto
 */
export const maxRegexProgramSize = 10_000;

/** The largest module that Envoy can download, which it holds in memory until it has all of it. */
export const maxModuleBytes = 256 * 1024 * 1024;
