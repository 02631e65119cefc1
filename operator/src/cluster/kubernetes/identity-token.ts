// Gets and refreshes the ID token of a kubeconfig's `oidc` auth-provider.
import { readFile } from "node:fs/promises";
import http from "node:http";
import https from "node:https";
import { OpenIDConnectAuth } from "@kubernetes/client-node/dist/oidc_auth.js";
import { awaitResponse, fieldsOf, messageOf, readUpTo, textOf } from "../../core/lib/index.ts";
import type { UserFields } from "./kubeconfig-file.ts";

type OidcConfig = Readonly<Record<string, string>>;

/** A refreshed token is replaced this long before it expires. */
const marginSeconds = 10;
const timeoutMs = 30_000;

/**
 * New tokens stay in memory; the kubeconfig is not changed.
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#option-1-oidc-authenticator
 */
export function createOidcTokenSource({ name, config = {} }: NonNullable<UserFields["auth-provider"]>) {
  const auth = new OpenIDConnectAuth();
  // A missing or malformed token is replaced by one that counts as expired. Otherwise client-node would not refresh a
  // missing token, and would quote a malformed one in its error.
  const token = expiryOf(config["id-token"] ?? "") > 0 ? config["id-token"] : "expired";
  const user = { name: "", authProvider: { name, config: { ...config, "id-token": token } } };
  return async (): Promise<string> => {
    if (!auth.isAuthProvider(user))
      throw new Error(`the auth-provider ${name} is no longer supported: kubectl uses a plugin (exec) instead`);
    const headers: Record<string, string> = {};
    await auth.applyAuthentication(user, { headers }, { refresh: (latest: string) => refreshIdToken(config, latest) });
    if (headers["Authorization"] === undefined) throw new Error("the id-token has expired, and cannot be refreshed");
    return headers["Authorization"].replace("Bearer ", "");
  };
}

/**
 * Gets a new ID token from the issuer. We do not use client-node's code for this, because it sends no client secret,
 * and mistakes the lifetime of a token for its time of expiry.
 */
async function refreshIdToken(config: OidcConfig, refreshToken: string) {
  const issuer = config["idp-issuer-url"] ?? "";
  const data = config["idp-certificate-authority-data"];
  const file = config["idp-certificate-authority"];
  try {
    const ca = data ? Buffer.from(data, "base64") : file ? await readFile(file) : undefined;
    const metadata = await fetchJson(`${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`, ca);
    const tokens = await fetchJson(textOf(metadata["token_endpoint"]), ca, {
      grant_type: "refresh_token",
      refresh_token: refreshToken,
      client_id: config["client-id"] ?? "",
      client_secret: config["client-secret"] ?? "",
    });
    const token = textOf(tokens["id_token"]);
    if (token === "") throw new Error("it returned no id_token");
    const next = textOf(tokens["refresh_token"]) || refreshToken;
    return { id_token: token, refresh_token: next, expires_at: expiryOf(token) - marginSeconds };
  } catch (error) {
    throw new Error(`the id-token could not be refreshed at ${issuer}: ${messageOf(error)}`, { cause: error });
  }
}

function expiryOf(token: string): number {
  try {
    return OpenIDConnectAuth.expirationFromToken(token) || 0;
  } catch {
    return 0;
  }
}

async function fetchJson(
  url: string,
  ca: Buffer | undefined,
  form?: Readonly<Record<string, string>>,
): Promise<Readonly<Record<string, unknown>>> {
  const body = form && new URLSearchParams(form).toString();
  const request = (url.startsWith("http:") ? http : https).request(url, {
    method: form === undefined ? "GET" : "POST",
    signal: AbortSignal.timeout(timeoutMs),
    ...(ca !== undefined && { ca }),
    headers: { accept: "application/json", ...(form && { "content-type": "application/x-www-form-urlencoded" }) },
  });
  const response = await awaitResponse(request.end(body));
  const content = await readUpTo(response, Infinity);
  // The response may contain a token, so it is not quoted.
  if (response.statusCode !== 200) throw new Error(`the response is ${response.statusCode}`);
  return fieldsOf(JSON.parse(content.toString()));
}
