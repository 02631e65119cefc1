import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { type Configuration, Provider } from "oidc-provider";
import { startHttpServer } from "./http-server.ts";

type TokenFault = "down" | "slow" | "garbage" | "forged" | "of another issuer" | "for another client";

export type OidcProvider = {
  readonly issuer: string;
  readonly port: number;
  /** Change it at any time. */
  readonly settings: {
    clientSecret: string;
    tokenSeconds: number;
    /** What the token endpoint does instead of its work. */
    fault?: TokenFault | undefined;
  };
  /** The `grant_type` of each token request that succeeded. */
  readonly grants: readonly string[];
  /** The `Authorization` header of the last token request. */
  readonly authorization: () => string | undefined;
  /** Serves the same provider on another server. */
  readonly handle: (request: IncomingMessage, response: ServerResponse) => void;
  readonly close: () => void;
};

/** Anyone can log in. `admin` is in the group `admins`, and `big` has an ID token that fits no cookie. */
const claimsOf = (sub: string) => ({
  sub,
  email: `${sub}@example.com`,
  groups: sub === "big" ? Array.from({ length: 400 }, (_, index) => `some-group-${index}`) : [`${sub}s`],
});

function spoil(token: string, fault: TokenFault | undefined, key: KeyObject): string {
  if (fault === undefined) return token;
  if (fault === "forged") return `${token.slice(0, -12)}AAAAAAAAAAAA`;
  const [header, payload = ""] = token.split(".");
  const claims = JSON.parse(Buffer.from(payload, "base64url").toString()) as object;
  const changed = { ...claims, [fault === "of another issuer" ? "iss" : "aud"]: "https://other.example" };
  const signed = `${header}.${Buffer.from(JSON.stringify(changed)).toString("base64url")}`;
  return `${signed}.${sign("sha256", Buffer.from(signed), key).toString("base64url")}`;
}

/** A real OpenID Connect provider on loopback, with the clients `app` and `basic`. Its own pages would load fonts from the internet. */
export async function startOidcProvider(origins: readonly string[], paths: readonly string[]): Promise<OidcProvider> {
  const settings: OidcProvider["settings"] = { clientSecret: "first +/%&secret", tokenSeconds: 3600 };
  const grants: string[] = [];
  let authorization: string | undefined;
  const server = await startHttpServer((request, response) => handle(request, response));
  const issuer = `http://127.0.0.1:${server.port}`;
  const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  const provider = new Provider(issuer, configurationOf(origins, paths, settings, key));
  provider.Client.prototype.compareClientSecret = (secret) => secret === settings.clientSecret;
  provider.on("grant.success", ({ oidc }) => grants.push(String(oidc.params?.["grant_type"])));
  provider.use(async (context, next) => {
    await next();
    const body = context.body as { id_token?: string } | undefined;
    if (body?.id_token) body.id_token = spoil(body.id_token, settings.fault, key);
  });
  const serve = provider.callback();

  async function logIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const accountId = new URLSearchParams(await text(request)).get("user") ?? "";
    const { params } = await provider.interactionDetails(request, response);
    const grant = new provider.Grant({ accountId, clientId: String(params["client_id"]) });
    grant.addOIDCScope("openid email profile");
    await provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  }

  function handle(request: IncomingMessage, response: ServerResponse): void {
    const { url = "", method } = request;
    if (url === "/token") authorization = request.headers.authorization;
    if (url === "/token" && settings.fault === "down") request.socket.destroy();
    else if (url === "/token" && settings.fault === "garbage") response.end("<garbage");
    else if (url === "/token" && settings.fault === "slow") request.resume();
    else if (!url.startsWith("/interaction/")) void serve(request, response);
    else if (method === "POST") void logIn(request, response);
    else response.setHeader("content-type", "text/html").end(`<form method="post"><input name="user"></form>`);
  }

  return {
    issuer,
    port: server.port,
    settings,
    grants,
    authorization: () => authorization,
    handle,
    close: server.close,
  };
}

const configurationOf = (
  origins: readonly string[],
  paths: readonly string[],
  settings: OidcProvider["settings"],
  key: KeyObject,
): Configuration => ({
  clients: (["app", "basic"] as const).map((name) => ({
    client_id: name,
    client_secret: "replaced by the settings",
    token_endpoint_auth_method: name === "app" ? "client_secret_post" : "client_secret_basic",
    grant_types: ["authorization_code", "refresh_token"],
    redirect_uris: origins.flatMap((origin) => paths.map((path) => origin + path)),
    post_logout_redirect_uris: origins.map((origin) => `${origin}/`),
  })),
  jwks: { keys: [key.export({ format: "jwk" })] },
  cookies: { keys: ["test"] },
  claims: { openid: ["sub"], email: ["email"], profile: ["groups"] },
  conformIdTokenClaims: false,
  findAccount: (_, accountId) => ({ accountId, claims: () => claimsOf(accountId) }),
  issueRefreshToken: () => true,
  ttl: {
    AccessToken: () => settings.tokenSeconds,
    IdToken: () => settings.tokenSeconds,
    ...Object.fromEntries(["Grant", "Interaction", "RefreshToken", "Session"].map((kind) => [kind, 3600])),
  },
  renderError: (context, error) => void (context.body = error),
  features: {
    devInteractions: { enabled: false },
    rpInitiatedLogout: {
      logoutSource: (context, form) =>
        void (context.body = `<html>${form}<button form="op.logoutForm" name="logout" value="yes">Log out</button>`),
    },
  },
});
