// Fetches an identity provider's OIDC discovery document and JWKS, by URL or through a Service.
import { type PeerCertificate, checkServerIdentity } from "node:tls";
import type { Provider, ProviderFetchSpec, UpstreamTls } from "../core/ir/index.ts";
import { secureContextWith, systemCaBundle } from "../core/lib/index.ts";
import {
  createHttpClient,
  expectOk,
  type FetchPolicy,
  type FixedUpstream,
  type HttpClient,
  readLimitedBody,
} from "../modules/index.ts";
import { discoveryUrlOf, parseDiscovery, parseKeySet } from "./documents.ts";

export type ProviderFetchRules = { readonly policies: readonly FetchPolicy[]; readonly allowsLoopback: boolean };

const maxDocumentBytes = 1024 * 1024;

/** Makes one attempt. Errors are worded for the filter's author. `nextTurn` lets other work run before parsing. */
export async function fetchProvider(
  wanted: ProviderFetchSpec,
  client: HttpClient,
  signal: AbortSignal,
  nextTurn: () => Promise<void>,
): Promise<Provider> {
  async function read(url: string): Promise<string> {
    const response = await client.get(new URL(url), { headers: { accept: "application/json" }, signal });
    const body = await readLimitedBody(await expectOk(response, url), maxDocumentBytes, url);
    await nextTurn();
    return body.toString();
  }

  async function discover(issuer: string) {
    const url = discoveryUrlOf(issuer);
    const document = parseDiscovery(await read(url), issuer);
    if (document.kind === "invalid") throw new Error(`${url} ${document.message}`);
    return document;
  }

  const discovered = wanted.issuer === undefined ? undefined : await discover(wanted.issuer);
  const keysUrl = wanted.keysUrl ?? discovered?.keysUrl;
  if (keysUrl === undefined) throw new Error("the discovery document has no valid jwks_uri");
  const set = parseKeySet(await read(keysUrl));
  if (set.kind === "invalid") throw new Error(`${keysUrl} ${set.message}`);
  return { keys: set.keys, keysUrl, ...discovered?.endpoints };
}

/** The client obeys the administrator's fetch policies. `attempt` rotates through the endpoints of a Service. */
export function createProviderClient(
  { authorities, backend }: ProviderFetchSpec,
  rules: ProviderFetchRules,
  attempt: number,
): HttpClient {
  const { policies, allowsLoopback } = rules;
  return createHttpClient({
    content: "keys",
    addresses: {
      allowed: policies.flatMap(({ allowedCIDRs = [] }) => allowedCIDRs),
      refused: policies.flatMap(({ blockedCIDRs = [] }) => blockedCIDRs),
      allowsLoopback,
    },
    // Modules can be pinned by a hash, but keys cannot. So a wildcard that allows plain HTTP for registries must not
    // apply to keys, or anybody on the network path could forge them.
    insecureHosts: policies.flatMap(({ insecureHosts = [] }) => insecureHosts).filter((host) => host !== "*"),
    proxiedHosts: policies.flatMap(({ proxiedHosts = [] }) => proxiedHosts),
    authorities: [...policies.map(({ caCertificates }) => caCertificates), authorities].flatMap((pem) => pem ?? []),
    ...(backend && { via: fixedUpstreamOf(backend, attempt) }),
  });
}

function fixedUpstreamOf(
  { service, servers, tls }: NonNullable<ProviderFetchSpec["backend"]>,
  attempt: number,
): FixedUpstream {
  const server = servers[attempt % servers.length];
  if (server === undefined) throw new Error(`Service ${service} has no ready endpoint, or an invalid BackendTLSPolicy`);
  const host = `${server.address.includes(":") ? `[${server.address}]` : server.address}:${server.port}`;
  if (tls === undefined) return { origin: `http://${host}` };
  const { authorities } = tls;
  return {
    origin: `https://${host}`,
    tls: {
      servername: tls.serverName,
      rejectUnauthorized: authorities.kind !== "unverified",
      secureContext: secureContextWith([authorities.kind === "bundle" ? authorities.pem : systemCaBundle()]),
      checkServerIdentity: (_, certificate) =>
        hasExpectedSan(certificate, tls)
          ? undefined
          : new Error("its certificate has none of the names that the BackendTLSPolicy expects"),
    },
  };
}

/**
 * Whether a certificate has one of the expected names. As in Envoy, only subject alternative names count. Splitting
 * their list at commas is safe, because Node escapes commas within a name.
 */
function hasExpectedSan(certificate: PeerCertificate, { subjectAltNames }: UpstreamTls): boolean {
  const names = certificate.subjectaltname?.split(", ") ?? [];
  return subjectAltNames.some(({ kind, value }) =>
    kind === "uri"
      ? names.includes(`URI:${value}`)
      : names.some((name) => name.startsWith("DNS:")) && checkServerIdentity(value, certificate) === undefined,
  );
}
