/** Says what is going on, and says it again every `pulseMs`. Work that ends at once, as with a full cache, prints nothing. */
export async function withProgress<T>(
  what: string,
  work: () => Promise<T>,
  { report = console.error, quietMs = 2_000, pulseMs = 15_000 } = {},
): Promise<T> {
  const startedMs = performance.now();
  const first = setTimeout(() => report(`- ${what}`), quietMs);
  const pulse = setInterval(
    () => report(`- ${what}: ${Math.round((performance.now() - startedMs) / 1000)} s`),
    pulseMs,
  );
  try {
    return await work();
  } finally {
    clearTimeout(first);
    clearInterval(pulse);
  }
}
