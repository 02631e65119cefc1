// The `oidc` filter: Envoy's `oauth2` logs in and keeps the session, and `jwt_authn` verifies its ID token.
//
// The steps around `oauth2` take 13 % of a logged-in request, and none can be removed:
// - `header_mutation` in place of the script could only remove all cookies, also the application's.
// - Correcting only the responses to requests without a session would let a cache store refreshed cookies.
// - Verifying the ID token only at the callback would keep sessions whose key is revoked, and leave filters without
//   claims.
// - Writing claims only if a filter reads them would hide them from logs and extensions, and an extension that denies
//   by a claim would admit everybody.
// - A script that expects one `Cookie` header would miss cookies. Look again when `oauth2` can remove its own cookies.
//
// `oauth2` alone verifies no token, lets its cookies reach the backend, and runs only on its routes. So a script
// removes the cookies, and the host gets routes for the callback and the logout, on which the rule's other filters do
// not run. Each filter's session key is an HMAC of its name, issuer, client and cookie domain. With one key for all, an
// application's cookies would be valid for another. A key from the client secret would end all sessions at its
// rotation, and a stored key would make a new filter wait for the leader. The secrets come by SDS, so a new OIDC filter
// takes one round trip longer than other guards.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import {
  CookieConfig_SameSite,
  OAuth2Config_AuthType,
  OAuth2Schema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/oauth2/v3/oauth_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { adsConfigSource, packAny } from "../../core/proto/index.ts";
import { replayNoEffect } from "../../core/replay/index.ts";
import {
  buildScript,
  type FilterDefinition,
  firstServerOf,
  luaFiles,
  type NamedFilter,
  normalizeSchemes,
  providerCallClusterName,
  regexStringMatcher,
  removeForgedHeaders,
} from "../kit/index.ts";
import { form, idTokenHeader, type OidcLogin } from "./form.ts";
import { replayLogin } from "./replay.ts";
import { restoreCookies } from "./request.ts";
import { formEncoded, oidcCookiePrefix, oidcFilterKey, oidcPathsOf, oidcSecretsOf } from "./session.ts";
import { buildOidcTokenVerifier } from "./verifier.ts";

/** A format string for the scheme and host that the client has used. Only trusted proxies can set these headers. */
const requestOriginFormat = "%REQ(x-forwarded-proto)%://%REQ(x-forwarded-host?:authority)%";

const exactMatcher = (value: string) => ({ matchPattern: { case: "exact", value } }) as const;
const pathMatcher = (path: string) => ({ rule: { case: "path", value: exactMatcher(path) } }) as const;

/**
 * Matches requests that are not a browser's navigation, and so get no redirect to the login. Scripts, images and API
 * clients cannot follow it, and each attempt would leave cookies behind. A POST would come back as a GET.
 */
const nonNavigationMatchers = [
  {
    name: ":method",
    headerMatchSpecifier: { case: "stringMatch", value: regexStringMatcher("GET|HEAD") },
    invertMatch: true,
  } as const,
  {
    name: "sec-fetch-mode",
    headerMatchSpecifier: { case: "stringMatch", value: exactMatcher("navigate") },
    invertMatch: true,
  } as const,
  {
    name: "accept",
    headerMatchSpecifier: { case: "stringMatch", value: { matchPattern: { case: "contains", value: "text/html" } } },
    invertMatch: true,
    treatMissingHeaderAsEmpty: true,
  } as const,
];

/** Matches the requests of API clients. They need no session, and the verifier checks their token. */
const bearerTokenMatcher = {
  name: "authorization",
  headerMatchSpecifier: {
    case: "stringMatch",
    value: { matchPattern: { case: "prefix", value: "Bearer " }, ignoreCase: true },
  },
} as const;

const sameSiteLax = { sameSite: CookieConfig_SameSite.LAX };

/**
 * The token endpoint, as `oauth2` calls it. An added query parameter carries settings to the internal listener, which
 * removes it before it calls the provider. An Envoy without that listener passes the parameter on, which is harmless:
 * providers must ignore unknown parameters (RFC 6749, section 3.2).
 */
function tokenEndpointOf(filter: RequestFilter<OidcLogin>) {
  const { cluster } = firstServerOf(filter);
  const [url = ""] = filter.config.tokenEndpoint.split("#");
  const settings = [oidcFilterKey(filter), cluster, ...(filter.config.triesBasicAuth ? ["basic"] : [])];
  return {
    uri: `${url}${url.includes("?") ? "&" : "?"}gatewright=${settings.map(formEncoded).join(",")}`,
    httpUpstreamType: { case: "cluster", value: providerCallClusterName(cluster) },
    timeout: durationFromMs(10_000),
  } as const;
}

function authTypeOf({ clientSecret, usesBasicAuth }: OidcLogin): OAuth2Config_AuthType {
  // A public client uses this type, because with it Envoy sends only the client's ID, and needs no certificate.
  if (clientSecret === undefined) return OAuth2Config_AuthType.TLS_CLIENT_AUTH;
  return usesBasicAuth ? OAuth2Config_AuthType.BASIC_AUTH : OAuth2Config_AuthType.URL_ENCODED_BODY;
}

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/oauth2_filter */
function buildOAuth2Filter(filter: RequestFilter<OidcLogin>): NamedFilter {
  const { config } = filter;
  const [callback, logout] = oidcPathsOf(filter);
  const { client, sessions } = oidcSecretsOf(filter);
  const prefix = oidcCookiePrefix(filter);
  const typedConfig = packAny(OAuth2Schema, {
    config: {
      authorizationEndpoint: config.authorizationEndpoint,
      tokenEndpoint: tokenEndpointOf(filter),
      ...(config.endSessionEndpoint !== undefined && {
        endSessionEndpoint: config.endSessionEndpoint,
        postLogoutRedirectUri: { config: { case: "uri", value: `${requestOriginFormat}/` } },
      }),
      redirectUri: requestOriginFormat + callback.path,
      originalRequestUri: requestOriginFormat,
      redirectPathMatcher: pathMatcher(callback.path),
      signoutPath: pathMatcher(logout.path),
      denyRedirectMatcher: nonNavigationMatchers,
      passThroughMatcher: config.bearerAudiences ? [bearerTokenMatcher] : [],
      authScopes: config.scopes.map(formEncoded),
      authType: authTypeOf(config),
      useRefreshToken: config.usesRefreshToken,
      disableAccessTokenSetCookie: !config.forwardsAccessToken,
      // The lifetime of an access token whose provider states none.
      defaultExpiresIn: durationFromMs(300_000),
      forwardIdToken: { header: idTokenHeader },
      forwardBearerToken: config.forwardsAccessToken,
      preserveAuthorizationHeader: !config.forwardsAccessToken,
      credentials: {
        clientId: formEncoded(config.clientId),
        ...(client && { tokenSecret: { name: client.name, sdsConfig: adsConfigSource() } }),
        tokenFormation: { case: "hmacSecret", value: { name: sessions.name, sdsConfig: adsConfigSource() } },
        cookieDomain: config.cookieDomain ?? "",
        cookieNames: {
          bearerToken: `${prefix}access`,
          idToken: `${prefix}id`,
          refreshToken: `${prefix}refresh`,
          oauthHmac: `${prefix}hmac`,
          oauthExpires: `${prefix}expires`,
          oauthNonce: `${prefix}nonce`,
          codeVerifier: `${prefix}verifier`,
        },
      },
      cookieConfigs: {
        bearerTokenCookieConfig: sameSiteLax,
        idTokenCookieConfig: sameSiteLax,
        refreshTokenCookieConfig: sameSiteLax,
        oauthHmacCookieConfig: sameSiteLax,
        oauthExpiresCookieConfig: sameSiteLax,
        oauthNonceCookieConfig: sameSiteLax,
        codeVerifierCookieConfig: sameSiteLax,
      },
      // The number of cookies for a token is limited, because the headers of a request must fit into 60 KiB.
      tokenCookieChunking: { maxChunks: config.forwardsAccessToken ? 8 : 12 },
    },
  });
  return { name: "envoy.filters.http.oauth2", typedConfig };
}

const source = luaFiles(
  "kit/cookies.lua",
  "kit/login-page.lua",
  "oidc/request.lua",
  "oidc/report.lua",
  "oidc/answers.lua",
);

/** Prepares requests for `oauth2`, and corrects its responses. Two scripts would cost each request more than one. */
function buildLoginScript(filter: RequestFilter<OidcLogin>): NamedFilter {
  const { cookieDomain, endSessionEndpoint } = filter.config;
  const [callback, logout] = oidcPathsOf(filter);
  // Reading the context would add 1.5 % to a request's cost, so the prefix is in the code. That is safe: it is a
  // digest, not user input.
  const code = () => `local cookie_prefix = "${oidcCookiePrefix(filter)}"\n${source()}`;
  return buildScript("login_answers", code, {
    filter: oidcFilterKey(filter),
    domain: cookieDomain === undefined ? "" : `; Domain=${cookieDomain}`,
    callback: callback.path,
    logout: logout.path,
    ...(endSessionEndpoint !== undefined && { endSession: endSessionEndpoint }),
  });
}

const claimHeadersOf = ({ claimsToHeaders }: OidcLogin) => claimsToHeaders.map(({ header }) => header.toLowerCase());

const identityHeadersOf = (login: OidcLogin): readonly string[] => [idTokenHeader, ...claimHeadersOf(login)];

function forgedClaimHeaderRemoval(login: OidcLogin) {
  const before = removeForgedHeaders({ sets: claimHeadersOf(login), reads: [] });
  return before.length > 0 && { before };
}

export const oidc: FilterDefinition<OidcLogin> = {
  name: "oidc",
  refusals: /^oauth\.(?!logged_in|sign_out|race_redirect)/,
  traits: { keepsPath: true, isGuard: true, authenticates: true, provides: "claims" },
  form,
  build: (filter) => ({
    ...forgedClaimHeaderRemoval(filter.config),
    filters: [buildLoginScript(filter), buildOAuth2Filter(filter)],
    after: [
      restoreCookies(),
      ...normalizeSchemes(filter.config.bearerAudiences && [{ header: "authorization", scheme: "Bearer" }]),
    ],
    last: buildOidcTokenVerifier(filter),
  }),
  secretsOf: (filter) => Object.values(oidcSecretsOf(filter)).flatMap((secret) => secret ?? []),
  tokenClusterOf: (filter) => ({ name: providerCallClusterName(firstServerOf(filter).cluster) }),
  cookiePrefixOf: oidcCookiePrefix,
  // `Authorization` stays, since the webhooks on public paths have credentials of their own.
  identityHeadersOf,
  pathsOf: oidcPathsOf,
  urlOf: ({ tokenEndpoint, direct }) => direct && { ...direct, url: tokenEndpoint },
  headersOf: (login) => ({
    writes: [...identityHeadersOf(login), ...(login.forwardsAccessToken ? ["authorization"] : [])],
    reads: (header) => header === "cookie",
  }),
  replays: { oauth2: replayLogin, login_answers: replayNoEffect, login_cookies: replayNoEffect },
};
