// Validates how `jwt` and `oidc` refer to an identity provider, whose JWKS the operator fetches.
import type { JWTProvider } from "@gatewright/crd-types/config/v1";
import { type Provider, tenantPlaceholder } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";

const jwksFetchFields = ["keysURL", "backendRef", "caFrom", "refreshInterval", "maxKeyAge"] as const;

export type ProviderRef = Pick<JWTProvider, "issuer" | (typeof jwksFetchFields)[number]> & {
  readonly name?: string;
  /** The filter needs the endpoints of the discovery document, even if it has a `keysURL`. */
  readonly needsEndpoints?: boolean;
  /** The filter lists the tenants that it accepts, so the provider may have an issuer for each. */
  readonly hasTenants?: boolean;
  /** How many providers the filter accepts. It works while one of them has keys. Default: 1. */
  readonly among?: number;
};

/** The first of `jwksFetchFields`, which say how to fetch keys, that the reference sets. */
export const firstJwksFetchField = (ref: ProviderRef): string | undefined =>
  jwksFetchFields.find((field) => ref[field] !== undefined);

export const usesDiscovery = ({ keysURL, needsEndpoints = false }: ProviderRef): boolean =>
  keysURL === undefined || needsEndpoints;

export const jwksRefreshTimesOf = ({ refreshInterval = "5m", maxKeyAge = "24h" }: ProviderRef) => ({
  refreshMs: parseDurationMs(refreshInterval) ?? 0,
  maxAgeMs: parseDurationMs(maxKeyAge) ?? 0,
});

/** Says what is wrong with a reference to a provider. The result's `field` is relative to the reference. */
export function providerProblem(ref: ProviderRef): { readonly field: string; readonly message: string } | undefined {
  const { issuer, keysURL, backendRef, caFrom } = ref;
  if (usesDiscovery(ref) && (!isFetchable(issuer) || /[?#]/.test(issuer)))
    return {
      field: "issuer",
      message:
        "discovery needs an http or https URL without credentials, query or fragment; otherwise, give the keys or their URL",
    };
  if (keysURL !== undefined && !isFetchable(keysURL))
    return { field: "keysURL", message: "must be an http or https URL without credentials" };
  if (backendRef !== undefined && caFrom !== undefined)
    return { field: "caFrom", message: "cannot be combined with backendRef; give the Service a BackendTLSPolicy" };
  const { refreshMs, maxAgeMs } = jwksRefreshTimesOf(ref);
  if (refreshMs < 1_000) return { field: "refreshInterval", message: "must be at least 1s" };
  if (maxAgeMs > refreshMs) return undefined;
  return ref.maxKeyAge === undefined
    ? { field: "refreshInterval", message: "must be shorter than maxKeyAge, which is 24h by default" }
    : { field: "maxKeyAge", message: "must be longer than refreshInterval, which is 5m by default" };
}

function isFetchable(text: string): boolean {
  const url = URL.parse(text);
  return url !== null && /^https?:$/.test(url.protocol) && url.username === "" && url.password === "";
}

/**
 * The cache of verified tokens. With it, Envoy verifies the signature of a recent token only once, but always checks
 * its times, issuer and audience. New keys come with a new, empty cache. Each worker has one for each host, which takes
 * a few kilobytes for each token in it. A provider with remote keys must have none: its cache would outlast the removal
 * of a key.
 */
export const verifiedTokenCache = { jwtCacheSize: 512 };

/** A public key that verifies no token. Nobody has its private key: `x` is the SHA-256 of "nobody". */
const unusableKey = {
  kty: "EC",
  crv: "P-256",
  x: "Y4KzzIgUErd7_K7tAmABwA2eMCXmbCD25-kvB5hRRio",
  y: "zjsi3SLhgazDHIRUBUs2igvb3wh1P8T0x5fsQRNmZlc",
};

/** A placeholder for a provider that has not been fetched. No token is valid with its keys. */
export const placeholderProvider = ({ issuer, hasTenants }: ProviderRef): Provider => ({
  ...(hasTenants && { issuerOfTenants: `${issuer}/${tenantPlaceholder}` }),
  keys: JSON.stringify({ keys: [unusableKey] }),
  authorizationEndpoint: `${issuer}/authorize`,
  tokenEndpoint: `${issuer}/token`,
  endSessionEndpoint: `${issuer}/logout`,
});
