/** The settings do not say which cluster to use or how to connect to it. The message is for the user. */
export class ClusterError extends Error {
  override readonly name = "ClusterError";
}
