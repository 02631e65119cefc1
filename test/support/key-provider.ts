import { generateKeyPairSync, type webcrypto, sign } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Certificate } from "./certificates.ts";

/** Node's type lacks members such as `kid` and `x5c`. */
export type Jwk = webcrypto.JsonWebKey & Readonly<Record<string, unknown>>;

export type SigningKey = { readonly jwk: Jwk; readonly tokenOf: (claims: object) => string };

const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");

export function makeSigningKey(kid: string, alg: "ES256" | "RS256" | "EdDSA" = "ES256"): SigningKey {
  const { publicKey, privateKey } = {
    ES256: () => generateKeyPairSync("ec", { namedCurve: "P-256" }),
    RS256: () => generateKeyPairSync("rsa", { modulusLength: 2048 }),
    EdDSA: () => generateKeyPairSync("ed25519"),
  }[alg]();
  return {
    jwk: { ...publicKey.export({ format: "jwk" }), kid, alg, use: "sig" },
    tokenOf: (claims) => {
      const text = `${encode({ alg, kid })}.${encode(claims)}`;
      const key = { key: privateKey, dsaEncoding: "ieee-p1363" } as const;
      return `${text}.${sign(alg === "EdDSA" ? null : "sha256", Buffer.from(text), key).toString("base64url")}`;
    },
  };
}

/** Serves a discovery document, and keys at `/keys`. */
export type KeyProvider = {
  readonly port: number;
  readonly url: string;
  issuer: string;
  keys: readonly Jwk[];
  /** Takes all requests while it is set. */
  instead: RequestListener | undefined;
  readonly requests: { readonly path: string; readonly headers: IncomingHttpHeaders }[];
  readonly stop: () => void;
  readonly start: () => Promise<void>;
};

export async function startKeyProvider(keys: readonly Jwk[], tls?: Certificate): Promise<KeyProvider> {
  const listener: RequestListener = (request, response) => {
    const { url: path = "", headers } = request;
    provider.requests.push({ path, headers });
    const { issuer, instead } = provider;
    if (instead !== undefined) return instead(request, response);
    const document = { issuer, jwks_uri: `${issuer}/keys`, token_endpoint: `${issuer}/t` };
    if (path === "/keys") response.end(JSON.stringify({ keys: provider.keys }));
    else if (path === "/.well-known/openid-configuration") response.end(JSON.stringify(document));
    else response.writeHead(404).end();
  };
  const server = tls
    ? createTlsServer({ cert: tls.certificate, key: tls.privateKey }, listener)
    : createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const url = `${tls ? "https" : "http"}://127.0.0.1:${port}`;
  const provider: KeyProvider = {
    port,
    url,
    issuer: url,
    keys,
    instead: undefined,
    requests: [],
    stop: () => server.close().closeAllConnections(),
    start: async () => {
      await once(server.listen(port, "127.0.0.1"), "listening");
    },
  };
  return provider;
}
