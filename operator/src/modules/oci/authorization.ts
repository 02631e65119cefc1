import { fieldOf, parseJson, Sensitive, textOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { expectOk, type HttpClient, readLimitedBody } from "../http/index.ts";
import type { RegistryCredentials } from "./credentials.ts";

export type RegistryAuthOptions = {
  readonly client: HttpClient;
  readonly credentials: RegistryCredentials | undefined;
  /** The scope to ask for if the challenge names none. */
  readonly scope: string;
  readonly signal: AbortSignal;
};

const maxTokenBytes = 1024 * 1024;

/**
 * The `Authorization` header for a registry's challenge. Undefined if there are no credentials to send.
 *
 * https://distribution.github.io/distribution/spec/auth/token/
 */
export async function authorizeAtRegistry(
  registry: URL,
  header: string | undefined,
  options: RegistryAuthOptions,
): Promise<Sensitive | undefined> {
  const { credentials } = options;
  if (credentials?.kind === "registry token") return bearer(credentials.token.reveal());
  const challenge = parseChallenge(header ?? "");
  if (challenge === undefined) return undefined;
  if (challenge.scheme === "basic") return credentials?.kind === "password" ? basic(credentials) : undefined;
  return bearer(await fetchToken(registry, challenge, options));
}

const bearer = (token: string): Sensitive => new Sensitive(`Bearer ${token}`);

const basic = ({ user, password }: Extract<RegistryCredentials, { kind: "password" }>): Sensitive =>
  new Sensitive(`Basic ${Buffer.from(`${user}:${password.reveal()}`).toString("base64")}`);

type Bearer = Extract<Challenge, { scheme: "bearer" }>;

async function fetchToken(registry: URL, challenge: Bearer, options: RegistryAuthOptions): Promise<string> {
  const { client, credentials, scope, signal } = options;
  const realm = URL.canParse(challenge.realm) ? new URL(challenge.realm) : undefined;
  const what = `the token server of ${registry.host}`;
  if (realm === undefined) throw new ModuleFault("FetchFailed", `${what} has no usable URL`);
  const parameters = new URLSearchParams({
    ...(challenge.service !== undefined && { service: challenge.service }),
    scope: challenge.scope || scope,
  });
  const response =
    credentials?.kind === "identity token"
      ? await client.get(realm, { signal, form: refreshForm(parameters, credentials.token) })
      : await client.get(withParameters(realm, parameters), {
          signal,
          authorization: credentials?.kind === "password" ? basic(credentials) : undefined,
        });
  const body = await readLimitedBody(await expectOk(response, what), maxTokenBytes, what);
  const tokenResponse = parseJson(body.toString("utf8"));
  const token = textOf(fieldOf(tokenResponse, "token")) || textOf(fieldOf(tokenResponse, "access_token"));
  if (!/^[\x21-\x7e]+$/.test(token)) throw new ModuleFault("FetchFailed", `${what} gives no token`);
  return token;
}

function withParameters(url: URL, parameters: URLSearchParams): URL {
  const full = new URL(url);
  // A challenge separates scopes by spaces; a query repeats the parameter.
  for (const [name, value] of parameters) {
    full.searchParams.delete(name);
    for (const part of name === "scope" ? value.split(" ") : [value]) full.searchParams.append(name, part);
  }
  return full;
}

/** The form that exchanges a refresh token: https://distribution.github.io/distribution/spec/auth/oauth/ */
function refreshForm(parameters: URLSearchParams, token: Sensitive): Sensitive {
  const form = new URLSearchParams(parameters);
  form.set("grant_type", "refresh_token");
  form.set("client_id", "gatewright");
  form.set("refresh_token", token.reveal());
  return new Sensitive(form.toString());
}

/** A server's authentication challenge, from its header `WWW-Authenticate`. */
type Challenge =
  | { readonly scheme: "basic" }
  | {
      readonly scheme: "bearer";
      readonly realm: string;
      readonly service: string | undefined;
      readonly scope: string | undefined;
    };

/**
 * Reads the first challenge that we support, preferring tokens to passwords.
 *
 * https://www.rfc-editor.org/rfc/rfc9110#section-11.6.1
 */
export function parseChallenge(header: string): Challenge | undefined {
  const schemes = new Map<string, Map<string, string>>();
  let parameters: Map<string, string> | undefined;
  // A word that no `=` follows begins the next challenge.
  for (const { groups = {} } of header.matchAll(
    /(?<name>[\w!#$%&'*+.^`|~-]+)(?:\s*=\s*(?:"(?<quoted>(?:[^"\\]|\\.)*)"|(?<plain>[^\s,"]+)))?/g,
  )) {
    const { name = "", quoted, plain } = groups;
    const value = quoted?.replaceAll(/\\(.)/g, "$1") ?? plain;
    if (value === undefined) schemes.set(name.toLowerCase(), (parameters = new Map()));
    else parameters?.set(name.toLowerCase(), value);
  }
  const bearerParameters = schemes.get("bearer");
  const realm = bearerParameters?.get("realm");
  if (realm !== undefined)
    return {
      scheme: "bearer",
      realm,
      service: bearerParameters?.get("service"),
      scope: bearerParameters?.get("scope"),
    };
  return schemes.has("basic") ? { scheme: "basic" } : undefined;
}
