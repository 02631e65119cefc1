import type { Http2Session } from "node:http2";

/** When each unanswered ping was sent. */
const pingedAt = new WeakMap<Http2Session, number>();

/** How long a connection's ping has been unanswered; 0 if none is. */
export function unansweredPingMs(session: Http2Session | undefined): number {
  const atMs = session && pingedAt.get(session);
  return atMs === undefined ? 0 : performance.now() - atMs;
}

/**
 * Pings the client, and destroys the connection if no reply comes in time. Returns a function that stops it. Pings are
 * more frequent than the timeout, so that `unansweredPingMs` soon shows a dead connection, while an Envoy that is only
 * busy keeps its connection.
 */
export function keepAlive(session: Http2Session, timeoutMs: number): () => void {
  let deadline: NodeJS.Timeout | undefined;
  const timer = setInterval(() => {
    if (pingedAt.has(session) || session.destroyed || session.closed) return;
    pingedAt.set(session, performance.now());
    deadline = setTimeout(() => session.destroy(), timeoutMs).unref();
    session.ping((error) => {
      if (error !== null) return;
      clearTimeout(deadline);
      pingedAt.delete(session);
    });
  }, timeoutMs / 3).unref();
  return () => {
    clearInterval(timer);
    clearTimeout(deadline);
  };
}
