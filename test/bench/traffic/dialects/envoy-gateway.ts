import path from "node:path";
import { gatewayName, type KubernetesObject, namespace } from "../../cluster/objects.ts";
import { parameters, systemNamespace, writeSecret } from "../../cluster/sides/envoy-gateway.ts";
import {
  callbackPath,
  clientId,
  clientSecret,
  collector,
  type Dialect,
  identityProvider,
  issuer,
  processor,
  requestsPerDay,
  serverTimeout,
  type Setup,
} from "./dialect.ts";

export const policy = (kind: string, target: { kind: string; name: string }, spec: object): KubernetesObject => ({
  apiVersion: "gateway.envoyproxy.io/v1alpha1",
  kind,
  metadata: { name: target.name, namespace },
  spec: { targetRefs: [{ group: "gateway.networking.k8s.io", ...target }], ...spec },
});

const ofRoute = (kind: string, name: string, spec: object): Setup => ({
  objects: [policy(kind, { kind: "HTTPRoute", name }, spec)],
});

/** Without `mergeType`, the route would lose the retries of the Gateway's policy. */
const trafficOf = (route: string, spec: object) =>
  ofRoute("BackendTrafficPolicy", route, { mergeType: "StrategicMerge", ...spec });

const ofGateway = (kind: string, spec: object) => policy(kind, { kind: "Gateway", name: gatewayName }, spec);

const providerUrl = issuer.replace("https", "http");
const tokens = {
  name: "main",
  issuer,
  audiences: [clientId],
  remoteJWKS: { uri: `${providerUrl}/keys`, backendRefs: [identityProvider] },
};
const oidc = {
  provider: {
    issuer,
    authorizationEndpoint: `${issuer}/authorize`,
    tokenEndpoint: `${providerUrl}/token`,
    backendRefs: [identityProvider],
  },
  clientID: clientId,
  clientSecret,
  redirectURL: `%REQ(x-forwarded-proto)%://%REQ(:authority)%${callbackPath}`,
  cookieNames: { idToken: "IdToken" },
};

/** The spec of a ClientTrafficPolicy. */
export const clientProtections = {
  timeout: { http: { requestHeadersReceivedTimeout: "60s" } },
  scheme: "MatchBackend",
  headers: {
    host: { stripTrailingHostDot: true },
    earlyRequestHeaders: {
      removeOnMatch: [
        { type: "RegularExpression", value: "^x[-_](?:forwarded[-_].*|real[-_]ip)" },
        { type: "Exact", value: "forwarded" },
      ],
    },
  },
};

export const envoyGateway: Dialect = {
  jwt: (route) => ofRoute("SecurityPolicy", route, { jwt: { providers: [tokens] } }),
  oidc: (route, isProtected) =>
    ofRoute("SecurityPolicy", route, {
      oidc,
      // Its login alone does not verify the ID token.
      ...(isProtected && { jwt: { providers: [{ ...tokens, extractFrom: { cookies: ["IdToken"] } }] } }),
    }),
  // A route's own policy replaces that of the Gateway.
  gatewayLogin: (open) => [
    policy("SecurityPolicy", { kind: "HTTPRoute", name: open }, { authorization: { defaultAction: "Allow" } }),
    ofGateway("SecurityPolicy", { oidc }),
  ],
  globalRateLimit: (route) =>
    trafficOf(route, { rateLimit: { global: { rules: [{ limit: { requests: requestsPerDay, unit: "Day" } }] } } }),
  externalProcessor: (route) =>
    ofRoute("EnvoyExtensionPolicy", route, {
      extProc: [
        { backendRefs: [processor], messageTimeout: serverTimeout, processingMode: { request: {}, response: {} } },
      ],
    }),
  routeMetrics: (route) => trafficOf(route, { telemetry: { metrics: { routeStatName: "%ROUTE_NAME%" } } }),
  tracing: () => ({
    parameters: parameters(undefined, {
      tracing: { samplingRate: 1, provider: { type: "OpenTelemetry", backendRefs: [collector] } },
    }),
  }),
  // It would deploy the service with these: limits come by xDS, and both connections have mutual TLS.
  rateLimitService: async ({ bed }) => {
    const folder = path.join(bed.folder, "rate-limit-identity");
    await writeSecret(bed.api, "envoy-rate-limit", folder);
    const [certificate, key, authority] = [`${folder}/tls.crt`, `${folder}/tls.key`, `${folder}/ca.crt`];
    return {
      service: { namespace: systemNamespace, name: "envoy-ratelimit", portName: "http" },
      environment: {
        CONFIG_TYPE: "GRPC_XDS_SOTW",
        CONFIG_GRPC_XDS_NODE_ID: "envoy-ratelimit",
        CONFIG_GRPC_XDS_SERVER_URL: "127.0.0.1:18001",
        CONFIG_GRPC_XDS_SERVER_USE_TLS: "true",
        CONFIG_GRPC_XDS_SERVER_TLS_SAN: "envoy-gateway",
        CONFIG_GRPC_XDS_CLIENT_TLS_CERT: certificate,
        CONFIG_GRPC_XDS_CLIENT_TLS_KEY: key,
        CONFIG_GRPC_XDS_SERVER_TLS_CACERT: authority,
        GRPC_SERVER_USE_TLS: "true",
        GRPC_SERVER_TLS_CERT: certificate,
        GRPC_SERVER_TLS_KEY: key,
        GRPC_SERVER_TLS_CA_CERT: authority,
        FORCE_START_WITHOUT_INITIAL_CONFIG: "true",
        HEALTHY_WITH_AT_LEAST_ONE_CONFIG_LOADED: "false",
      },
    };
  },
  // Only the service, which it does not start here, would use this Redis.
  settings: {
    rateLimit: {
      backend: { type: "Redis", redis: { url: "localhost:6379" } },
      timeout: serverTimeout,
      failClosed: true,
    },
  },
  // It normalizes paths and finds the client's address by default.
  protections: [
    ofGateway("BackendTrafficPolicy", {
      retry: {
        numRetries: 5,
        retryOn: { triggers: ["connect-failure", "refused-stream", "reset-before-request"] },
        perRetry: { backOff: { baseInterval: "1ms", maxInterval: "10ms" } },
      },
    }),
    ofGateway("ClientTrafficPolicy", clientProtections),
  ],
};
