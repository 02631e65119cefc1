// Parses and validates what an identity provider publishes: its JWKS and its OIDC discovery document.
import { createPublicKey } from "node:crypto";
import { type Provider, tenantPlaceholder } from "../core/ir/index.ts";
import { compareText, type Fields, fieldOf, fieldsOf, isFields, listOf, parseJson, textOf } from "../core/lib/index.ts";

/** What is wrong with a document, as the end of a sentence about it. */
type InvalidDocument = { readonly kind: "invalid"; readonly message: string };

const invalid = (message: string): InvalidDocument => ({ kind: "invalid", message });

/** The maximum size of a provider's keys: each route with the filter carries a copy of them. */
const maxKeysBytes = 64 * 1024;

/** The maximum number of keys in a set. Parsing a key can block the operator for a millisecond. */
const maxKeys = 256;

/** The algorithms that Envoy verifies, by the type and curve of the key. */
const algorithms: ReadonlyMap<string, readonly string[]> = new Map([
  ["RSA ", ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"]],
  ["EC P-256", ["ES256"]],
  ["EC P-384", ["ES384"]],
  ["EC P-521", ["ES512"]],
  ["OKP Ed25519", ["EdDSA"]],
]);

/**
 * Parses a JSON Web Key Set, and keeps only the public keys for signatures. They are sorted and lose their
 * certificates, so that the same keys always give the same text. Other keys are ignored:
 * https://www.rfc-editor.org/rfc/rfc7517#section-5
 */
export function parseKeySet(
  text: string,
  maxCount = maxKeys,
): { readonly kind: "keys"; readonly keys: string } | InvalidDocument {
  const listed = fieldOf(parseJson(text), "keys");
  if (!Array.isArray(listed)) return invalid("is not a JSON Web Key Set");
  if (listed.length > maxCount) return invalid(`has more than ${maxCount} keys`);
  const usable = new Set(listOf(listed).flatMap((key) => formatKey(fieldsOf(key)) ?? []));
  if (usable.size === 0) return invalid("has no public key for signatures");
  const keys = `{"keys":[${[...usable].toSorted(compareText).join(",")}]}`;
  return Buffer.byteLength(keys) > maxKeysBytes
    ? invalid(`has more than ${maxKeysBytes} bytes of keys`)
    : { kind: "keys", keys };
}

function formatKey(key: Fields): string | undefined {
  const { kty, crv, alg, kid, use = "sig" } = key;
  const known = algorithms.get(`${textOf(kty)} ${textOf(crv)}`);
  if (known === undefined || use !== "sig" || Object.hasOwn(key, "d")) return undefined;
  if (alg !== undefined && !known.includes(textOf(alg))) return undefined;
  try {
    const numbers = createPublicKey({ key, format: "jwk" }).export({ format: "jwk" });
    return JSON.stringify({ ...numbers, alg, kid: textOf(kid).toWellFormed() || undefined });
  } catch {
    return undefined;
  }
}

/**
 * The URL of an issuer's discovery document: https://openid.net/specs/openid-connect-discovery-1_0.html#ProviderConfig
 */
export const discoveryUrlOf = (issuer: string): string =>
  `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;

export type OidcDiscoveryDocument = {
  readonly kind: "discovered";
  readonly keysUrl: string | undefined;
  readonly endpoints: Omit<Provider, "keys">;
};

export function parseDiscovery(text: string, issuer: string): OidcDiscoveryDocument | InvalidDocument {
  const document = parseJson(text);
  if (!isFields(document) || typeof document["issuer"] !== "string")
    return invalid("is not an OIDC discovery document");
  if (document["issuer"] !== issuer && !document["issuer"].includes(tenantPlaceholder))
    return invalid(`names the issuer ${JSON.stringify(document["issuer"].slice(0, 200))}, not "${issuer}"`);
  const methods = listOf(document["token_endpoint_auth_methods_supported"]);
  const endpoints = endpointsOf({
    needsBasicAuth: methods.includes("client_secret_basic") && !methods.includes("client_secret_post"),
    issuerOfTenants: document["issuer"],
    authorizationEndpoint: document["authorization_endpoint"],
    tokenEndpoint: document["token_endpoint"],
    endSessionEndpoint: document["end_session_endpoint"],
  });
  return { kind: "discovered", keysUrl: validHttpUrl(document["jwks_uri"]), endpoints };
}

function endpointsOf(fields: Fields): Omit<Provider, "keys"> {
  const urls = ["authorizationEndpoint", "tokenEndpoint", "endSessionEndpoint"].flatMap((name) => {
    const url = validHttpUrl(fields[name]);
    return url === undefined ? [] : [[name, url] as const];
  });
  const issuerOfTenants = validHttpUrl(fields["issuerOfTenants"]);
  return {
    ...Object.fromEntries(urls),
    ...(fields["needsBasicAuth"] === true && { needsBasicAuth: true }),
    ...(issuerOfTenants?.includes(tenantPlaceholder) && { issuerOfTenants }),
  };
}

const validHttpUrl = (value: unknown): string | undefined =>
  typeof value === "string" && /^https?:\/\/[!-~]{1,2048}$/.test(value) && URL.canParse(value) ? value : undefined;

/** The result of a successful fetch, as it is saved. */
export type FetchedProvider = { readonly provider: Provider; readonly atMs: number };

export function parseSavedProvider(text: string): FetchedProvider | undefined {
  const { provider, atMs } = fieldsOf(parseJson(text));
  // An earlier release may have saved more keys than a fetch accepts.
  const set = parseKeySet(textOf(fieldOf(provider, "keys")), Infinity);
  if (set.kind === "invalid" || typeof atMs !== "number" || !(atMs > 0)) return undefined;
  const keysUrl = validHttpUrl(fieldOf(provider, "keysUrl"));
  return {
    provider: { keys: set.keys, ...(keysUrl !== undefined && { keysUrl }), ...endpointsOf(fieldsOf(provider)) },
    // The time is capped, because one in the future would let the keys outlast their maximum age.
    atMs: Math.min(atMs, Date.now()),
  };
}
