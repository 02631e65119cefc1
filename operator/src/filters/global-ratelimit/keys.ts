// Clients choose the values of headers, which may be long, secret or no UTF-8. So the service only gets a digest of them.
import type { RateLimitKeys } from "@gatewright/crd-types/config/v1";
import { claimPaths } from "../../core/lib/index.ts";
import { apiKeyClient, buildScript, claimsKey, luaFiles, type NamedFilter } from "../kit/index.ts";

const source = luaFiles("global-ratelimit/sha256.lua", "global-ratelimit/key.lua");

/** Where the script leaves the digest. HTTPFilters cannot write to this namespace. */
const digest = { namespace: "gatewright.limit", key: "key" };

export const needsIdentity = ({ claims = [], apiKeyClient: byClient }: RateLimitKeys): boolean =>
  claims.length > 0 || byClient === true;

const needsDigest = (keys: RateLimitKeys): boolean => needsIdentity(keys) || (keys.headers ?? []).length > 0;

/** Runs before the limit. The order of names does not matter, so that an edit of it keeps the counts. */
export function digestKeys(keys: RateLimitKeys): readonly NamedFilter[] {
  if (!needsDigest(keys)) return [];
  const { headers = [], claims = [] } = keys;
  const inToken = (claim: string) =>
    claimPaths(claim).map((path) => ["envoy.filters.http.jwt_authn", claimsKey, ...path]);
  const metadata = [
    ...(claims.length > 0 ? ["iss", ...claims.toSorted()] : []).map(inToken),
    ...(keys.apiKeyClient === true ? [[[apiKeyClient.namespace, apiKeyClient.key]]] : []),
  ];
  const names = headers.map((name) => name.toLowerCase().replace(/^host$/, ":authority")).toSorted();
  return [buildScript("limit_key", source, { ...digest, headers: names, metadata })];
}

/** The entries of a descriptor. Without a default, Envoy would not count a request that lacks the digest. */
export function keyActions(keys: RateLimitKeys) {
  const metadataKey = { key: digest.namespace, path: [{ segment: { case: "key", value: digest.key } } as const] };
  const ofDigest = { case: "metadata", value: { descriptorKey: "key", metadataKey, defaultValue: "none" } } as const;
  return [
    ...(keys.clientAddress === true ? [{ case: "remoteAddress", value: {} } as const] : []),
    ...(needsDigest(keys) ? [ofDigest] : []),
  ];
}
