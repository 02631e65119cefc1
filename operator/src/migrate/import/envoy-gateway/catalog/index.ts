import { backendCatalog, envoyProxyCatalog, httpRouteFilterCatalog } from "./others.ts";
import type { FieldCatalog } from "./rows.ts";
import { extensionPolicyCatalog, securityPolicyCatalog } from "./security.ts";
import { backendTrafficCatalog, clientTrafficCatalog } from "./traffic.ts";

export { type CatalogRow, convertPlainSettings, fieldsOfRow } from "./rows.ts";

/** The kinds of Envoy Gateway 1.10 that are converted. */
export const fieldCatalogsByKind: ReadonlyMap<string, FieldCatalog> = new Map([
  ["SecurityPolicy", securityPolicyCatalog],
  ["BackendTrafficPolicy", backendTrafficCatalog],
  ["ClientTrafficPolicy", clientTrafficCatalog],
  ["EnvoyExtensionPolicy", extensionPolicyCatalog],
  ["EnvoyProxy", envoyProxyCatalog],
  ["HTTPRouteFilter", httpRouteFilterCatalog],
  ["Backend", backendCatalog],
]);

/** How all Gateways differ from those of Envoy Gateway, whatever their policies. */
export const generalDifferences = {
  "forwarding-headers":
    "unless a proxy is trusted, Envoy removes the client's X-Forwarded-* and Forwarded headers; Envoy Gateway passes them on",
  "envoy-headers":
    "backends get X-Envoy-* headers, such as the timeout and the path before a rewrite; Envoy Gateway suppresses most of them",
  "unmatched-requests": "the guards of a Gateway also refuse requests that match no rule; Envoy Gateway returns 404",
  "ambiguous-paths": "a path with parameters, such as /admin;x, must pass the guards of /admin too",
  "backend-connections":
    "connecting may take 5 s, not 10 s; a failed connection is retried on another pod; no limit of 1,024 requests applies",
  "backend-protocol":
    "a backend with TLS gets HTTP/1.1 unless the appProtocol of its port asks for HTTP/2; Envoy Gateway offers both",
  "overlapping-certificates":
    "listeners whose certificates share a name keep HTTP/2; Envoy Gateway offers only HTTP/1.1 for them",
  "misdirected-requests":
    "a request with the SNI of one HTTPS listener and the Host of another gets 421; Envoy Gateway routes it by the SNI's listener",
  "idle-streams": "the stream idle timeout is one hour, not 5 minutes",
  "client-state":
    "basic authentication sends one realm in WWW-Authenticate, not one for each URL; compression keeps a weak ETag",
  "grpc-web": "a GRPCRoute serves gRPC-Web only with the filter grpc_web; Envoy Gateway adds that by itself",
  "http-1.0": "HTTP/1.0 is served; Envoy Gateway returns 426",
  "no-pods": "the 503 for a Service without ready pods has a body; Envoy Gateway's has none",
};
