// Builds the `jwt_authn` of the `oidc` filter. Bearer tokens are a field of `oidc`, not a second filter. If passing
// either `oidc` or `jwt` were enough, a rule could not require both, and a route could add a `jwt` to bypass its
// Gateway's authentication.
import {
  JwtAuthenticationSchema,
  type JwtProviderSchema,
  type RequirementRuleSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { claimPaths } from "../../core/lib/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import {
  buildOnDemandRemoteJwks,
  claimsKey,
  type NamedFilter,
  type RouteMatchInit,
  verifiedTokenCache,
} from "../kit/index.ts";
import { idTokenHeader, type OidcLogin } from "./form.ts";
import { oidcCookiePrefix } from "./session.ts";

type JwtProviderInit = Init<typeof JwtProviderSchema>;
type NamedJwtProviders = readonly (readonly [name: string, provider: JwtProviderInit])[];

/** Verifies the ID token of a session, or the token of an API client. */
export function buildOidcTokenVerifier(filter: RequestFilter<OidcLogin>): NamedFilter {
  const { clientId, forwardsIdToken, forwardsAccessToken, bearerAudiences } = filter.config;
  const sessionProviders = providersOf("login", filter, {
    audiences: [clientId],
    fromHeaders: [{ name: idTokenHeader }],
    forward: forwardsIdToken,
  });
  const bearerProviders =
    bearerAudiences &&
    providersOf("bearer", filter, {
      audiences: [...bearerAudiences],
      fromHeaders: [{ name: "authorization", valuePrefix: "Bearer " }],
      forward: forwardsAccessToken,
    });
  const providers = Object.fromEntries([...sessionProviders, ...(bearerProviders ?? [])]);
  // Only the last provider records its failure in metadata, which ends the session. Envoy tries that provider only
  // after all others have failed.
  for (const [name, last] of sessionProviders.slice(-1))
    providers[name] = { ...last, failedStatusInMetadata: oidcCookiePrefix(filter) };
  const hasSession = { name: idTokenHeader, headerMatchSpecifier: { case: "presentMatch", value: true } } as const;
  const rules = bearerProviders
    ? [buildRuleRequiringAny(sessionProviders, [hasSession]), buildRuleRequiringAny(bearerProviders)]
    : [buildRuleRequiringAny(sessionProviders)];
  return { name: "envoy.filters.http.jwt_authn", typedConfig: packAny(JwtAuthenticationSchema, { providers, rules }) };
}

/**
 * The providers for `jwt_authn`: first one for each issuer with the keys that Envoy has, and then one for each issuer
 * that asks for new keys.
 */
function providersOf(
  name: string,
  { config: { tokenIssuers, keys, claimsToHeaders }, keySources = [] }: RequestFilter<OidcLogin>,
  tokenSettings: Pick<JwtProviderInit, "audiences" | "fromHeaders" | "forward">,
): NamedJwtProviders {
  const common = {
    ...tokenSettings,
    requireExpiration: true,
    payloadInMetadata: claimsKey,
    claimToHeaders: claimsToHeaders.flatMap(({ claim, header }) =>
      claimPaths(claim).map((path) => ({ headerName: header, claimPath: path.map((key) => ({ key })) })),
    ),
  };
  const sources: readonly NonNullable<JwtProviderInit["jwksSourceSpecifier"]>[] = [
    { case: "localJwks", value: { specifier: { case: "inlineString", value: keys } } },
    ...keySources.map((source) => ({ case: "remoteJwks", value: buildOnDemandRemoteJwks(source) }) as const),
  ];
  return sources
    .flatMap((jwksSourceSpecifier) =>
      tokenIssuers.map((issuer) => ({
        ...common,
        issuer,
        jwksSourceSpecifier,
        ...(jwksSourceSpecifier.case === "localJwks" && { jwtCacheConfig: verifiedTokenCache }),
      })),
    )
    .map((provider, index) => [index === 0 ? name : `${name}-${index}`, provider]);
}

function buildRuleRequiringAny(
  providers: NamedJwtProviders,
  headers: RouteMatchInit["headers"] = [],
): Init<typeof RequirementRuleSchema> {
  const requirements = providers.map(([value]) => ({ requiresType: { case: "providerName", value } }) as const);
  const [only] = requirements;
  const any = { requiresType: { case: "requiresAny", value: { requirements } } } as const;
  return {
    match: { pathSpecifier: { case: "prefix", value: "/" }, headers },
    requirementType: { case: "requires", value: only && requirements.length === 1 ? only : any },
  };
}
