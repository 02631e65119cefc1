/**
 * Keeps the process alive until the returned function is called: while the API server is unreachable, no socket does.
 */
export function keepProcessAlive(): () => void {
  const timer = setInterval(() => undefined, 2 ** 30);
  return () => clearInterval(timer);
}
