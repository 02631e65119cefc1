// Gets and refreshes the ID token of a kubeconfig's `oidc` auth-provider. client-node would send no client secret, and
// mistake the lifetime of a token for its time of expiry.
import { readFile } from "node:fs/promises";
import http from "node:http";
import https from "node:https";
import { awaitResponse, fieldsOf, messageOf, parseJson, readUpTo, textOf } from "../../core/lib/index.ts";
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
  let token = config["id-token"] ?? "";
  let refreshToken = config["refresh-token"];
  let validUntilSeconds = expiryOf(token);
  return async (): Promise<string> => {
    if (name !== "oidc")
      throw new Error(`the auth-provider ${name} is no longer supported: kubectl uses a plugin (exec) instead`);
    if (Date.now() / 1_000 <= validUntilSeconds) return token;
    if (!refreshToken || !config["client-id"] || !config["idp-issuer-url"])
      throw new Error("the id-token has expired, and cannot be refreshed");
    ({ token, refreshToken } = await refreshIdToken(config, refreshToken));
    validUntilSeconds = expiryOf(token) - marginSeconds;
    return token;
  };
}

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
    return { token, refreshToken: textOf(tokens["refresh_token"]) || refreshToken };
  } catch (error) {
    throw new Error(`the id-token could not be refreshed at ${issuer}: ${messageOf(error)}`, { cause: error });
  }
}

/** When a JWT expires, in seconds. A missing or malformed one has expired long ago. */
function expiryOf(token: string): number {
  const [, claims = ""] = token.split(".");
  return Number(fieldsOf(parseJson(Buffer.from(claims, "base64url").toString()))["exp"]) || 0;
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
  return fieldsOf(parseJson(content.toString()));
}
