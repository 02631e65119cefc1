// The HTTP client for URLs that users supply. Each request, also after a redirect or to a token server, may use plain
// HTTP only for loopback and for `insecureHosts`. Otherwise whoever is on the path could replace a module that is named
// by its tag. A total ban would lock out registries in a cluster or on a laptop. As in containerd, the name decides
// what is loopback, and not DNS. The exception is content that is verified by a hash, if somebody has allowed plain
// HTTP for its first URL. Credentials never follow a redirect.
export {
  createHttpClient,
  type FixedUpstream,
  type HttpClient,
  type HttpClientOptions,
  type HttpGetOptions,
  UnreachableFault,
} from "./client.ts";
export { expectOk, interruptedDownloadFault, readLimitedBody } from "./response.ts";
export { type RetryContext, withRetries } from "./retry.ts";
export type { HttpResponse } from "./transport.ts";
