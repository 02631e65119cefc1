import { generateKeyPairSync } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { type Configuration, Provider } from "oidc-provider";
import { startHttpServer } from "./http-server.ts";

export type TokenFault = "down" | "garbage" | "forged";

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

/** A real OpenID Connect provider on loopback, with the client `app`. Its own pages would load fonts from the internet. */
export async function startOidcProvider(origins: readonly string[], paths: readonly string[]): Promise<OidcProvider> {
  const settings: OidcProvider["settings"] = { clientSecret: "first +/%&secret", tokenSeconds: 3600 };
  const grants: string[] = [];
  const server = await startHttpServer((request, response) => handle(request, response));
  const issuer = `http://127.0.0.1:${server.port}`;
  const provider = new Provider(issuer, configurationOf(origins, paths, settings));
  provider.Client.prototype.compareClientSecret = (secret) => secret === settings.clientSecret;
  provider.on("grant.success", ({ oidc }) => grants.push(String(oidc.params?.["grant_type"])));
  provider.use(async (context, next) => {
    await next();
    const body = context.body as { id_token?: string } | undefined;
    if (settings.fault === "forged" && body?.id_token) body.id_token = `${body.id_token.slice(0, -12)}AAAAAAAAAAAA`;
  });
  const serve = provider.callback();

  async function logIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const accountId = new URLSearchParams(await text(request)).get("user") ?? "";
    const grant = new provider.Grant({ accountId, clientId: "app" });
    grant.addOIDCScope("openid email profile");
    await provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  }

  function handle(request: IncomingMessage, response: ServerResponse): void {
    const { url = "", method } = request;
    if (url === "/token" && settings.fault === "down") request.socket.destroy();
    else if (url === "/token" && settings.fault === "garbage") response.end("<garbage");
    else if (!url.startsWith("/interaction/")) void serve(request, response);
    else if (method === "POST") void logIn(request, response);
    else response.setHeader("content-type", "text/html").end(`<form method="post"><input name="user"></form>`);
  }

  return { issuer, port: server.port, settings, grants, handle, close: server.close };
}

const configurationOf = (
  origins: readonly string[],
  paths: readonly string[],
  settings: OidcProvider["settings"],
): Configuration => ({
  clients: [
    {
      client_id: "app",
      client_secret: "replaced by the settings",
      token_endpoint_auth_method: "client_secret_post",
      grant_types: ["authorization_code", "refresh_token"],
      redirect_uris: origins.flatMap((origin) => paths.map((path) => origin + path)),
      post_logout_redirect_uris: origins.map((origin) => `${origin}/`),
    },
  ],
  jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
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
