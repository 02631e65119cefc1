/** The pause after a number of failures: doubles each time up to a maximum. Callers add jitter if needed. */
export const growingPause = (
  failures: number,
  { firstMs, maxMs }: { readonly firstMs: number; readonly maxMs: number },
): number => Math.min(maxMs, firstMs * 2 ** failures);
