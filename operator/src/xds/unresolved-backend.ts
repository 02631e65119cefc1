/**
 * The cluster for an unresolved backend. No real cluster can have this name, because ours contain a `/`. So Envoy answers
 * its requests with 500, closes its connections, and drops its datagrams.
 */
export const nowhere = "unresolved-backend";
