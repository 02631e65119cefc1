import { readFile } from "node:fs/promises";
import http from "node:http";
import https from "node:https";
import { fieldsOf, messageOf, textOf } from "../../core/lib/index.ts";
import type { User } from "./kubeconfig-file.ts";

/** A token that expires within this time is refreshed now. */
const marginMs = 10_000;
const timeoutMs = 30_000;

/**
 * Implements kubectl's auth-provider `oidc`: uses the token of the kubeconfig, and refreshes it when it has expired.
 * New tokens stay in memory; the kubeconfig is not changed.
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#option-1-oidc-authenticator
 */
export function createIdentityToken({ name, config }: NonNullable<User["authProvider"]>): () => Promise<string> {
  let token = config["id-token"] ?? "";
  let refreshToken = config["refresh-token"] ?? "";
  return async () => {
    if (name !== "oidc")
      throw new Error(`the auth-provider ${name} is no longer supported: kubectl uses a plugin (exec) instead`);
    if (expiryOf(token) > Date.now() + marginMs) return token;
    const issuer = config["idp-issuer-url"] ?? "";
    if (refreshToken === "" || issuer === "") throw new Error("the id-token has expired, and cannot be refreshed");
    const data = config["idp-certificate-authority-data"];
    const file = config["idp-certificate-authority"];
    const ca = data ? Buffer.from(data, "base64") : file ? await readFile(file) : undefined;
    try {
      const metadata = await ask(`${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`, ca);
      const answer = await ask(textOf(metadata["token_endpoint"]), ca, {
        grant_type: "refresh_token",
        refresh_token: refreshToken,
        client_id: config["client-id"] ?? "",
        client_secret: config["client-secret"] ?? "",
      });
      token = textOf(answer["id_token"]);
      refreshToken = textOf(answer["refresh_token"]) || refreshToken;
    } catch (error) {
      throw new Error(`the id-token could not be refreshed at ${issuer}: ${messageOf(error)}`, { cause: error });
    }
    if (token === "") throw new Error(`${issuer} returned no id_token`);
    return token;
  };
}

function expiryOf(token: string): number {
  try {
    const claims: unknown = JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString());
    return Number(fieldsOf(claims)["exp"]) * 1_000;
  } catch {
    return 0;
  }
}

async function ask(
  url: string,
  ca: Buffer | undefined,
  form?: Readonly<Record<string, string>>,
): Promise<Readonly<Record<string, unknown>>> {
  const body = form && new URLSearchParams(form).toString();
  const { status, text } = await new Promise<{ status: number; text: string }>((done, fail) => {
    const request = (url.startsWith("http:") ? http : https).request(
      url,
      {
        method: form === undefined ? "GET" : "POST",
        signal: AbortSignal.timeout(timeoutMs),
        ...(ca !== undefined && { ca }),
        headers: { accept: "application/json", ...(form && { "content-type": "application/x-www-form-urlencoded" }) },
      },
      (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("error", fail);
        response.on("end", () => done({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() }));
      },
    );
    request.on("error", fail);
    request.end(body);
  });
  // The response may contain a token, so it is not quoted.
  if (status !== 200) throw new Error(`the response is ${status}`);
  return fieldsOf(JSON.parse(text));
}
