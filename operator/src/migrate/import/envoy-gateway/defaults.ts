// The API server applies the CRDs' defaults to Envoy Gateway's objects. In a merge, a default in a route's policy
// overrides an explicit value in the Gateway's policy. So objects from files must get these defaults too.
import { type Fields, fieldsOf, isFields } from "../../../core/lib/index.ts";
import type { SourceObject } from "../input/objects.ts";

const [secret, service] = [
  { group: "", kind: "Secret" },
  { group: "", kind: "Service" },
];

/**
 * By kind and by the path of an object: the defaults of its fields in Envoy Gateway 1.10. The items of lists are not
 * merged field by field, so their defaults are applied by the code that converts them.
 */
const crdDefaults: Readonly<Record<string, Readonly<Record<string, Fields>>>> = {
  SecurityPolicy: {
    // This default is not the CRD's: the merge writes a missing `defaultAction` as null, which removes the parent's.
    authorization: { defaultAction: "Deny" },
    "basicAuth.users": secret,
    "csrf.shadowFraction": { denominator: 100 },
    extAuth: { failOpen: false },
    "extAuth.grpc.backendRef": service,
    "extAuth.http.backendRef": service,
    oidc: { refreshToken: true },
    "oidc.clientIDRef": secret,
    "oidc.clientSecret": secret,
    "oidc.provider.backendRef": service,
  },
  BackendTrafficPolicy: {
    circuitBreaker: {
      maxConnections: 1024,
      maxParallelRequests: 1024,
      maxParallelRetries: 1024,
      maxPendingRequests: 1024,
    },
    "faultInjection.abort": { percentage: 100 },
    "faultInjection.delay": { percentage: 100 },
    "healthCheck.active": { healthyThreshold: 1, interval: "3s", timeout: "1s", unhealthyThreshold: 3 },
    "healthCheck.active.http": { protocol: "Auto" },
    "healthCheck.passive": { baseEjectionTime: "30s", consecutive5XxErrors: 5, interval: "3s", maxEjectionPercent: 10 },
    requestBuffer: { mode: "BufferAndLimit" },
    retry: { numRetries: 2 },
  },
  EnvoyProxy: {
    "backendTLS.clientCertificateRef": secret,
    "provider.kubernetes.envoyService": { externalTrafficPolicy: "Local", type: "LoadBalancer" },
  },
};

function fillDefaultsAt(value: unknown, [name, ...rest]: readonly string[], fields: Fields): unknown {
  if (!isFields(value)) return value;
  if (name !== undefined)
    return name in value ? { ...value, [name]: fillDefaultsAt(value[name], rest, fields) } : value;
  const lacking = Object.entries(fields).filter(([field]) => (value[field] ?? undefined) === undefined);
  return { ...value, ...Object.fromEntries(lacking) };
}

/** An object of Envoy Gateway as the API server would store it. */
export function withCrdDefaults(source: SourceObject): SourceObject {
  const value = Object.entries(Object.hasOwn(crdDefaults, source.kind) ? (crdDefaults[source.kind] ?? {}) : {}).reduce(
    (object: unknown, [path, fields]) => fillDefaultsAt(object, ["spec", ...path.split(".")], fields),
    source.value,
  );
  return { ...source, value: fieldsOf(value) };
}
