import { gatewayName, namespace } from "../../cluster/objects.ts";
import {
  callbackPath,
  clientId,
  clientSecret,
  collector,
  type Dialect,
  identityProvider,
  issuer,
  openPath,
  processor,
  requestsPerDay,
  serverTimeout,
  type Setup,
} from "./dialect.ts";

const group = "config.aether.io";
const systemNamespace = "gatewright-system";

const filter = (name: string, spec: object): Setup => ({
  objects: [{ apiVersion: `${group}/v1`, kind: "HTTPFilter", metadata: { name, namespace }, spec }],
  extension: { group, kind: "HTTPFilter", name },
});

const telemetry = (settings: object): Setup => ({
  parameters: {
    apiVersion: `${group}/v1`,
    kind: "MeshConfig",
    metadata: { name: "parameters", namespace: systemNamespace },
    spec: { telemetry: settings },
  },
});

const keys = { issuer, keysURL: `${issuer}/keys`, backendRef: identityProvider };
const oidc = {
  ...keys,
  authorizationEndpoint: `${issuer}/authorize`,
  tokenEndpoint: `${issuer}/token`,
  clientID: clientId,
  clientSecretFrom: clientSecret,
  callbackPath,
};

export const ours: Dialect = {
  jwt: (route) => filter(route, { jwt: { providers: [{ name: "main", audiences: [clientId], ...keys }] } }),
  oidc: (route) => filter(route, { oidc }),
  gatewayLogin: () => {
    const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: gatewayName }];
    const except = [{ path: { type: "Exact", value: openPath } }];
    return filter("gateway-login", { targetRefs, oidc, except }).objects ?? [];
  },
  globalRateLimit: (route) =>
    filter(route, {
      globalRateLimit: {
        requests: requestsPerDay,
        per: "24h",
        timeout: serverTimeout,
        failureMode: "Closed",
        rateLimitHeaders: true,
      },
    }),
  externalProcessor: (route) => filter(route, { externalProcessor: { backendRef: processor, timeout: serverTimeout } }),
  routeMetrics: (_, onlyErrors) => telemetry({ routeMetrics: true, backendResponseMetrics: !onlyErrors }),
  onlyErrors: telemetry({ backendResponseMetrics: false }),
  tracing: () =>
    telemetry({ tracing: { mode: "Enabled", provider: { backendRef: collector }, samplingRate: { numerator: 1 } } }),
  rateLimitService: () =>
    Promise.resolve({
      service: { namespace: systemNamespace, name: "gatewright-ratelimit", portName: "grpc" },
      environment: {},
    }),
};
