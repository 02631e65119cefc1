// Adapts a user's `jwt_authn` config for Envoy, and lists the headers and query parameters that it sets or reads.
import { create } from "@bufbuild/protobuf";
import {
  type JwtAuthentication,
  JwtAuthenticationSchema,
  JwtCacheConfigSchema,
  type JwtClaimToHeader,
  JwtClaimToHeaderSchema,
  type JwtProvider,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import { claimPaths } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { type AuthScheme, buildScript, luaFiles, type PreparedFilter, verifiedTokenCache } from "../kit/index.ts";
import { hardenJwtRulePaths } from "./paths.ts";

export function prepareJwt(config: JwtAuthentication): PreparedFilter {
  const providers = Object.values(config.providers);
  const sets = providers.flatMap(({ forwardPayloadHeader, claimToHeaders }) => [
    forwardPayloadHeader,
    ...claimToHeaders.map(({ headerName }) => headerName),
  ]);
  const reads = providers.flatMap(({ fromHeaders }) => fromHeaders.map(({ name }) => name));
  for (const provider of providers) {
    provider.claimToHeaders = provider.claimToHeaders.flatMap(expandClaimPaths);
    if (provider.jwksSourceSpecifier.case === "localJwks")
      provider.jwtCacheConfig ??= create(JwtCacheConfigSchema, verifiedTokenCache);
  }
  const cookies = providers.flatMap(({ fromCookies }) => fromCookies);
  return {
    typedConfig: packAny(JwtAuthenticationSchema, hardenJwtRulePaths(config)),
    leaders: cookies.length === 0 ? [] : [buildScript("token_cookies", tokenCookies, { names: cookies })],
    identityHeaders: { sets, reads },
    hiddenParameters: providers.flatMap(removedTokenParameters),
    schemes: providers.flatMap(schemesOf),
  };
}

const tokenCookies = luaFiles("jwt-authn/token-cookies.lua");

/**
 * Expands an entry of `claimToHeaders` into one for each interpretation of the claim's name: a dot may mean nesting, or
 * be part of a key. Envoy itself would split `claimName` at each dot.
 */
function expandClaimPaths(copy: JwtClaimToHeader): readonly JwtClaimToHeader[] {
  const { headerName, claimName } = copy;
  if (!claimName.includes(".")) return [copy];
  return claimPaths(claimName).map((path) =>
    create(JwtClaimToHeaderSchema, { headerName, claimPath: path.map((key) => ({ key })) }),
  );
}

export const hasDefaultSources = ({ fromHeaders, fromParams, fromCookies }: JwtProvider): boolean =>
  fromHeaders.length + fromParams.length + fromCookies.length === 0;

const schemesOf = (provider: JwtProvider): readonly AuthScheme[] =>
  hasDefaultSources(provider)
    ? [{ header: "authorization", scheme: "Bearer" }]
    : provider.fromHeaders
        .filter(({ valuePrefix }) => /^\S+ $/.test(valuePrefix))
        .map(({ name, valuePrefix }) => ({ header: name.toLowerCase(), scheme: valuePrefix.trim() }));

function removedTokenParameters(provider: JwtProvider): readonly string[] {
  if (provider.forward) return [];
  return hasDefaultSources(provider) ? ["access_token"] : provider.fromParams;
}
