// An OpenID Connect provider with the habits of real ones, which asks nobody for a password. The first segment of a path is the realm.
import { generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { EventEmitter } from "node:events";
import type { IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { startHttpServer } from "./http-server.ts";

export type Habits = {
  /** Default: `app`. */
  readonly clientId?: string;
  /** Without it, the client is public. */
  readonly secret?: string;
  readonly needsNoUserAgent?: boolean;
  /** Replaces fields of the answer to a refresh. */
  readonly onRefresh?: object;
  /** Answers each refresh with 400 and these fields. */
  readonly refusal?: object;
  readonly takesOnlyBasic?: boolean;
  /** As with Hydra, the discovery document does not tell which method the client takes. */
  readonly offersBoth?: boolean;
  /** Discovery then names an issuer with `{tenantid}`. */
  readonly tenant?: string;
  readonly logoutQuery?: string;
  readonly idTokenBytes?: number;
  /** Refreshes wait for it. */
  readonly gate?: Promise<unknown>;
};

export type StrictProvider = Awaited<ReturnType<typeof startStrictProvider>>;

const encode = (json: object) => Buffer.from(JSON.stringify(json)).toString("base64url");
const newKey = () => ({ kid: randomBytes(4).toString("hex"), ...generateKeyPairSync("ed25519") });
const formDecoded = (value: string) => new URLSearchParams(`=${value}`).get("");

/** Codes and refresh tokens work once, and have characters that a form must encode. Token calls need a User-Agent. */
export async function startStrictProvider(realms: Record<string, Habits>, origin?: string) {
  const keys = new Map(Object.keys(realms).map((realm) => [realm, newKey()]));
  const grants = new Set<string>();
  /** `REALM/ENDPOINT`, or `REALM/GRANT_TYPE`. */
  const calls: string[] = [];
  const events = new EventEmitter();
  const issuerOf = (realm: string) => `${origin ?? `http://127.0.0.1:${server.port}`}/${realm}`;

  function grant(): string {
    const value = `a+b/%41=${randomBytes(9).toString("hex")}`;
    grants.add(value);
    return value;
  }

  function tokenOf(realm: string, claims: object, { kid, privateKey } = keys.get(realm) ?? newKey()): string {
    const iss = issuerOf(realms[realm]?.tenant ?? realm);
    const payload = { iss, sub: "ann", exp: Math.floor(Date.now() / 1_000) + 3_600, ...claims };
    const signed = `${encode({ alg: "EdDSA", kid })}.${encode(payload)}`;
    return `${signed}.${sign(null, Buffer.from(signed), privateKey).toString("base64url")}`;
  }

  async function redeem(realm: string, request: IncomingMessage): Promise<readonly [number, object]> {
    const { clientId = "app", secret, takesOnlyBasic, onRefresh, ...habits } = realms[realm] ?? {};
    const form = new URLSearchParams(await text(request));
    const isRefresh = form.get("grant_type") === "refresh_token";
    calls.push(`${realm}/${form.get("grant_type")}`);
    events.emit("token");
    if (request.headers["user-agent"] === undefined && !habits.needsNoUserAgent) return [403, {}];
    const basic = atob(request.headers.authorization?.slice("Basic ".length) ?? "");
    const [id, sent] = takesOnlyBasic
      ? basic.split(":").map(formDecoded)
      : [form.get("client_id"), form.get("client_secret")];
    if (id !== clientId || (sent ?? undefined) !== secret)
      return [401, { error: "invalid_client", error_description: `${sent} is the wrong secret` }];
    if (isRefresh && habits.refusal) return [400, habits.refusal];
    if (!grants.delete(form.get(isRefresh ? "refresh_token" : "code") ?? "")) return [400, { error: "invalid_grant" }];
    if (isRefresh) await habits.gate;
    const idToken = tokenOf(realm, { aud: clientId, more: "x".repeat(habits.idTokenBytes ?? 0) });
    const tokens = { access_token: "opaque", token_type: "Bearer", expires_in: 3_600, refresh_token: grant() };
    return [200, { ...tokens, id_token: idToken, ...(isRefresh && onRefresh) }];
  }

  function discovery(realm: string): object {
    const { tenant, logoutQuery = "", takesOnlyBasic, offersBoth } = realms[realm] ?? {};
    const base = issuerOf(realm);
    return {
      issuer: tenant === undefined ? base : issuerOf("{tenantid}"),
      authorization_endpoint: `${base}/auth`,
      token_endpoint: `${base}/token`,
      end_session_endpoint: `${base}/logout${logoutQuery}`,
      jwks_uri: `${base}/keys`,
      ...(takesOnlyBasic && !offersBoth && { token_endpoint_auth_methods_supported: ["client_secret_basic"] }),
    };
  }

  const server = await startHttpServer((request, response) => {
    const { pathname, searchParams: query } = new URL(request.url ?? "", "http://provider");
    const [, realm = "", endpoint] = pathname.split("/");
    const answer = (status: number, body: object) => response.writeHead(status).end(JSON.stringify(body));
    const key = keys.get(realm);
    calls.push(`${realm}/${endpoint}`);
    if (endpoint === "token") void redeem(realm, request).then(([status, body]) => answer(status, body));
    else if (endpoint === "keys")
      answer(200, { keys: [{ ...key?.publicKey.export({ format: "jwk" }), kid: key?.kid }] });
    else if (endpoint !== "auth") answer(200, discovery(realm));
    else if (query.get("client_id") !== (realms[realm]?.clientId ?? "app")) answer(400, {});
    else {
      const result = new URLSearchParams({ code: grant(), state: query.get("state") ?? "" });
      response.writeHead(302, { location: `${query.get("redirect_uri")}?${result.toString()}` }).end();
    }
  });

  return {
    ...server,
    issuerOf,
    events,
    tokenOf: (realm: string, claims: object) => tokenOf(realm, claims),
    forge: (realm: string, claims: object) => tokenOf(realm, claims, newKey()),
    /** As Dex does: the new key signs at once. */
    rotateKey: (realm: string) => void keys.set(realm, newKey()),
    count: (call: string) => calls.filter((each) => each === call).length,
  };
}
