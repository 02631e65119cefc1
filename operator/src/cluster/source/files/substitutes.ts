// Suggests the Gatewright feature that replaces a policy of Envoy Gateway, Istio or Traefik.
import { fieldOf, listOf } from "../../../core/lib/index.ts";

export type Substitute = {
  /** The replacement's name in messages. */
  readonly text: string;
  /**
   * For a guard: the fields of an HTTPFilter such as `jwt`, Envoy's filters, or other settings that can take its place.
   */
  readonly forms?: readonly string[];
  /**
   * For a setting: the fields or kinds whose presence on a rule, its filters or its backends indicates a replacement.
   * We cannot tell whether it behaves the same.
   */
  readonly signs?: readonly string[];
};

const httpFilterSubstitute = (form: string, ...others: readonly string[]): Substitute => ({
  text: `an HTTPFilter with ${form}`,
  forms: [form, ...others],
});

const [rbac, jwt] = [httpFilterSubstitute("rbac"), httpFilterSubstitute("jwt", "jwt_authn", "oidc")];
const [basicAuth, forwardAuth] = [
  httpFilterSubstitute("basicAuth", "basic_auth"),
  httpFilterSubstitute("forwardAuth", "ext_authz", "oidc"),
];
const rateLimit = httpFilterSubstitute("localRateLimit", "globalRateLimit", "local_ratelimit", "ratelimit");
const bodyLimit = httpFilterSubstitute("bodyLimit", "body_size_limit", "buffer");
const clientCA = { text: "the listener's option gatewright.dev/client-ca", forms: ["client-ca"] };
const extension = { text: "a TrafficExtension", forms: ["TrafficExtension"] };
const apiKeyAuth = httpFilterSubstitute("apiKeyAuth", "api_key_auth");
const anyGuard = {
  text: "an HTTPFilter",
  forms: [rbac, jwt, basicAuth, forwardAuth, apiKeyAuth].flatMap(({ forms = [] }) => forms),
};

/** By group and kind: the substitutes for fields of the spec, or for fields with a value. `*` is for any other spec. */
const substitutesByKind: Readonly<Record<string, Readonly<Record<string, Substitute>>>> = {
  "gateway.envoyproxy.io/SecurityPolicy": {
    oidc: httpFilterSubstitute("oidc"),
    jwt,
    basicAuth,
    apiKeyAuth,
    extAuth: forwardAuth,
    authorization: rbac,
    csrf: httpFilterSubstitute("csrf"),
    cors: { text: "the CORS filter", signs: ["cors"] },
    "*": anyGuard,
  },
  "gateway.envoyproxy.io/BackendTrafficPolicy": {
    rateLimit,
    requestBuffer: bodyLimit,
    "*": {
      text: "a ServicePolicy, an HTTPFilter or routeDefaults of a MeshConfig",
      signs: ["ServicePolicy", "routeDefaults", "timeouts", "retry", "compression", "errorPages", "fault"],
    },
  },
  "gateway.envoyproxy.io/ClientTrafficPolicy": {
    "tls.clientValidation": clientCA,
    "*": { text: "clients of a MeshConfig", signs: ["clients"] },
  },
  "gateway.envoyproxy.io/EnvoyExtensionPolicy": {
    lua: httpFilterSubstitute("lua"),
    extProc: httpFilterSubstitute("externalProcessor", "ext_proc"),
    wasm: extension,
    dynamicModule: extension,
  },
  "security.istio.io/AuthorizationPolicy": {
    "action=CUSTOM": forwardAuth,
    "action=AUDIT": { text: "an HTTPFilter with rbac in the mode AUDIT" },
    "*": rbac,
  },
  "security.istio.io/RequestAuthentication": { "*": jwt },
  "extensions.istio.io/WasmPlugin": {
    "phase=AUTHN": extension,
    "phase=AUTHZ": extension,
    "*": { text: extension.text },
  },
  "traefik.io/Middleware": {
    basicAuth,
    digestAuth: basicAuth,
    forwardAuth,
    ipAllowList: rbac,
    ipWhiteList: rbac,
    rateLimit,
    "buffering.maxRequestBodyBytes": bodyLimit,
    plugin: extension,
    inFlightReq: { text: "circuitBreaker of a ServicePolicy", signs: ["ServicePolicy"] },
    compress: { text: "an HTTPFilter with compression", signs: ["compression"] },
    errors: { text: "an HTTPFilter with errorPages", signs: ["errorPages"] },
    "*": { text: "a filter of the rule, or an HTTPFilter" },
  },
  "traefik.io/TLSOption": { clientAuth: clientCA, "*": { text: "the listener's tls.options" } },
};

/** Whether the patches of an EnvoyPatchPolicy touch filters, matches or TLS. */
export const mayPatchGuard = (patches: unknown): boolean =>
  /auth|rbac|filters|per_?filter|rate_?limit|transport_?socket|validation|direct_?response|Secret|\/match/i.test(
    JSON.stringify(patches ?? ""),
  );

/** Whether `authorization` of a SecurityPolicy refuses nobody. */
const allowsAll = (authorization: unknown): boolean =>
  fieldOf(authorization, "defaultAction") === "Allow" &&
  listOf(fieldOf(authorization, "rules")).every((rule) => fieldOf(rule, "action") === "Allow");

export function substitutesFor(group: string, kind: string, spec: unknown): readonly Substitute[] {
  if (kind === "EnvoyPatchPolicy" && mayPatchGuard(fieldOf(spec, "jsonPatches"))) return [anyGuard];
  const { "*": other, ...byField }: Readonly<Record<string, Substitute>> = substitutesByKind[`${group}/${kind}`] ?? {};
  const found = Object.entries(byField).flatMap(([condition, substitute]) => {
    const [path = "", requiredValue] = condition.split("=");
    const value = path.split(".").reduce(fieldOf, spec) ?? undefined;
    if (path === "authorization" && allowsAll(value)) return { text: rbac.text };
    return value !== undefined && (requiredValue === undefined || value === requiredValue) ? substitute : [];
  });
  const defaultSubstitute = /Security|Auth|Access/.test(kind) ? anyGuard : { text: "an HTTPFilter or a ServicePolicy" };
  return found.length > 0 ? [...new Set(found)] : [other ?? defaultSubstitute];
}
