// What the import does with each field of Envoy Gateway's SecurityPolicy and EnvoyExtensionPolicy. In paths, `{a,b}` is
// either, `[]` each item, `.*` all below, and `=x|y` these values. A catalog's regex selects its guards: top-level
// fields for which `failClosedOrDrop` makes the targets return 403. It drops any other top-level field as a whole.
import {
  type CatalogRow,
  createFieldCatalog,
  differs,
  dropField,
  failClosedOrDrop,
  needsConfirmation,
  noEffect,
  policyTargetRows,
  same,
} from "./rows.ts";

export const objectRefFields = "{group,kind,name,namespace}";

/** The rows for the fields below `parent` that name a server. */
const serverRows = (parent: string): readonly CatalogRow[] => [
  same(`${parent}.{backendRef,backendRefs[]}.{group,kind,name,namespace,port}`, "backendRef"),
  noEffect(`${parent}.backendRefs[].{weight,fallback}`, "a filter can call only one server"),
  dropField(`${parent}.backendSettings.*`, "give the server's Service a ServicePolicy"),
];

const [provider, rule] = ["jwt.providers[]", "authorization.rules[]"];

export const securityPolicyCatalog = createFieldCatalog(/^(?!cors$)/, [
  ...policyTargetRows,
  differs(
    "cors.{allowOrigins[],allowOriginRegexes[]}",
    "cors; responses get Vary: Origin, and lose the backend's Access-Control-Allow-Credentials unless allowCredentials is set",
  ),
  same("cors.{allowMethods[],allowHeaders[],exposeHeaders[],maxAge,allowCredentials}", "cors"),
  same("csrf.{additionalOrigins[],shadowFraction.{numerator,denominator}}", "csrf"),
  same(`basicAuth.{users.${objectRefFields},forwardUsernameHeader}`, "basicAuth"),
  same(
    `apiKeyAuth.{credentialRefs[].${objectRefFields},extractFrom[].{headers[],params[],cookies[]},forwardClientIDHeader,sanitize}`,
    "apiKeyAuth",
  ),

  same(`jwt.optional ${provider}.{name,issuer,audiences[],claimToHeaders[].{claim,claimPath[],header}}`, "jwt"),
  same(`${provider}.extractFrom.{headers[].{name,valuePrefix},cookies[],params[]}`, "tokenFrom"),
  same(`${provider}.localJWKS.{type=Inline|ValueRef,inline,valueRef.{group,kind,name}}`, "keysFrom"),
  differs(`${provider}.remoteJWKS.uri`, "keysURL; the operator fetches the keys, so it must reach the provider"),
  same(`${provider}.remoteJWKS.cacheDuration`, "refreshInterval"),
  noEffect(`${provider}.remoteJWKS.failedRefetchDuration`, "a failed fetch is repeated within 10 s"),
  ...serverRows(`${provider}.remoteJWKS`),
  dropField("jwt.failOpen", "requests without a valid token get 401; with optional, those without any token pass"),
  failClosedOrDrop(
    `${provider}.recomputeRoute extAuth.recomputeRoute`,
    "the route is not selected again; only an authentication filter that targets a Gateway runs before route selection",
  ),

  differs(
    "oidc.provider.issuer",
    "oidc; users must log in once more. Only browsers get 302; other clients get 401. Set-Cookie has different names and comes with Cache-Control, and the login's cookies are removed from the Cookie header for backends",
  ),
  same("oidc.provider.{authorizationEndpoint,tokenEndpoint,endSessionEndpoint}", "oidc"),
  ...serverRows("oidc.provider"),
  same(
    `oidc.{clientID,{clientIDRef,clientSecret}.${objectRefFields},scopes[],cookieDomain,forwardAccessToken,refreshToken}`,
    "oidc",
  ),
  differs("oidc.logoutPath", "logoutPath; a logout without an ID token sends no empty id_token_hint"),
  differs("oidc.redirectURL", "callbackPath; the scheme and the host are those that the browser has used"),
  same("oidc.passThroughAuthHeader", "bearerTokens"),
  same("oidc.forwardIDToken.header=X-ID-Token|X-Id-Token|x-id-token", "forwardIDToken"),
  dropField("oidc.forwardIDToken.header", "the ID token is sent in X-ID-Token"),
  dropField("oidc.{cookieNames.*,disableTokenEncryption}", "backends get no cookies of the login; use forwardIDToken"),
  dropField("oidc.resources[]", "put the parameter into the query of authorizationEndpoint"),
  dropField("oidc.postLogoutRedirect.*", "after a logout, the browser goes to / of the host"),
  differs(
    "oidc.denyRedirect.*",
    "only a browser that opens a page is redirected; all other unauthenticated requests get 401",
  ),
  differs(
    "oidc.{cookieConfig.*,defaultTokenTTL,defaultRefreshTokenTTL,csrfTokenTTL,codeVerifierTTL}",
    "the cookies have Gatewright's attributes and lifetimes",
  ),

  same("extAuth.{headersToExtAuth[],failOpen,timeout,statusOnError,http.{path,pathOverride}}", "ext_authz"),
  same("extAuth.bodyToExtAuth.{maxRequestBytes,packAsBytes}", "ext_authz"),
  differs("extAuth.http.headersToBackend[]", "ext_authz; the backend never gets the client's own value"),
  ...serverRows("extAuth.{http,grpc}"),
  noEffect(
    "extAuth.contextExtensions.*",
    "an HTTP server never gets it; a gRPC server can get it only as metadata of the call, if you agree",
  ),
  failClosedOrDrop(
    "extAuth.includeRouteMetadata",
    "the auth server does not get this value, although its decision may depend on it",
  ),

  same(`authorization.defaultAction=Allow|Deny ${rule}.{name,action=Allow|Deny}`, "rbac"),
  same(`${rule}.operation.{methods[],path.{type=Exact|PathPrefix|RegularExpression,value,invert}}`, "rbac"),
  same(`${rule}.principal.{clientCIDRs[],headers[].{name,values[]}}`, "rbac"),
  same(`${rule}.principal.jwt.{provider,scopes[],claims[].{name,valueType=String|StringArray,values[]}}`, "rbac"),
  failClosedOrDrop(`${rule}.cel`, "rbac has no CEL conditions"),
  same(`${rule}.principal.clientIPGeoLocations[].{country,asn}`, "rbac"),
  failClosedOrDrop(
    `${rule}.principal.clientIPGeoLocations[].{region,city,isp,anonymous.*}`,
    "rbac knows only countries and autonomous systems",
  ),
]);

export const extensionPolicyCatalog = createFieldCatalog(/^/, [
  ...policyTargetRows,
  same("lua[].{type=Inline|ValueRef,valueRef.{group,kind},filterContext.*}", "lua"),
  needsConfirmation(
    differs(
      "lua[].{inline,valueRef.name}",
      "lua; the script is copied, runs in a sandbox after all guards, and returns 500 if it raises an error",
    ),
  ),
  ...serverRows("extProc[]"),
  same(
    "extProc[].{failOpen,messageTimeout,shadowMode,statusOnError,metadata.{accessible,writable}Namespaces[]}",
    "ext_proc",
  ),
  same(
    "extProc[].processingMode.{allowModeOverride,{request,response}.{attributes[],body=Streamed|Buffered|FullDuplexStreamed}}",
    "ext_proc",
  ),
  needsConfirmation(
    differs(
      "wasm[].code.{http,image}.url",
      "a TrafficExtension, which runs for all routes of the Gateway, also for those with a policy of their own",
    ),
  ),
  same(
    "wasm[].{name,rootID,config.*,failOpen,code.{type=HTTP|Image,pullPolicy,{http,image}.sha256}}",
    "a TrafficExtension",
  ),
  same("wasm[].code.image.pullSecretRef.{group,kind,name}", "imagePullSecret"),
  noEffect("wasm[].vmSharingScope", "each extension has its own virtual machine"),
  failClosedOrDrop(
    "wasm[].{env.*,code.{http,image}.tls.*}",
    "write a TrafficExtension with vmConfig.env, or set modules.fetch",
  ),
  failClosedOrDrop(
    "dynamicModule.*",
    "write a TrafficExtension with a dynamicModule that is built for Gatewright's Envoy",
  ),
  failClosedOrDrop(
    "backends.*",
    "name the Services in backendRefs of the script or TrafficExtension, and call them by name",
  ),
]);
