// The instructions of a logged-in request in Envoy, beside those of a request without a login.
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../e2e/support/manifests.ts";
import { type Answer, eventually } from "../support/http-client.ts";
import { startHttpServer } from "../support/http-server.ts";
import { makeSigningKey } from "../support/key-provider.ts";
import { startCountedGateway } from "./counted-gateway.ts";

const cookiesOf = ({ headers }: Answer) =>
  [headers["set-cookie"] ?? []]
    .flat()
    .map((line) => line.replace(/;.*/, ""))
    .filter((cookie) => !/^[^=]*=(deleted)?$/.test(cookie))
    .join("; ");

function manifests(port: number, backendPort: number, issuer: string): string {
  const object = (apiVersion: string, kind: string, rest: object) =>
    JSON.stringify({ apiVersion, kind, metadata: { name: "sso", namespace: "team-a" }, ...rest });
  const oidc = { issuer, clientID: "app", clientSecretFrom: { name: "sso" } };
  const filter = "{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: sso}}";
  const rules = (filters: string) => `  rules: [{filters: [${filters}], backendRefs: [{name: app, port: 80}]}]`;
  return joinDocuments(
    gatewayClass,
    httpGateway(port),
    service("app", [{ port: backendPort }]),
    object("v1", "Secret", { stringData: { "client-secret": "secret" } }),
    object("config.aether.io/v1", "HTTPFilter", { spec: { oidc } }),
    httpRoute("open", "open.test", rules("")),
    httpRoute("login", "login.test", rules(filter)),
  );
}

/** One document serves for discovery, keys and tokens. */
async function startProvider() {
  const key = makeSigningKey("one", "RS256");
  const server = await startHttpServer((_, response) => response.end(JSON.stringify(document)));
  const issuer = `http://127.0.0.1:${server.port}`;
  const token = key.tokenOf({ iss: issuer, aud: "app", sub: "ann", exp: Math.round(Date.now() / 1_000) + 86_400 });
  const endpoints = ["jwks_uri", "authorization_endpoint", "token_endpoint", "end_session_endpoint"];
  const document = {
    ...Object.fromEntries(["issuer", ...endpoints].map((name) => [name, issuer])),
    keys: [key.jwk],
    access_token: token,
    id_token: token,
    refresh_token: "refresh",
    expires_in: 86_400,
  };
  return { issuer, close: server.close };
}

/** Measures the sources of `commit`, or else these. */
export async function benchLogin(commit?: string): Promise<number> {
  await using started = new AsyncDisposableStack();
  const provider = await startProvider();
  started.defer(provider.close);
  const filesFor = (port: number, backendPort: number) => ({
    "all.yaml": manifests(port, backendPort, provider.issuer),
  });
  const { port, count } = await startCountedGateway(started, filesFor, commit);

  const redirect = (path: string, headers: Record<string, string>) =>
    eventually({ port, host: "login.test" }, path, ({ status }) => status === 302, { headers, withinMs: 600_000 });
  const start = await redirect("/", { accept: "text/html" });
  const state = /state=([^&]+)/.exec(String(start.headers["location"]))?.[1];
  const cookie = cookiesOf(await redirect(`/oauth2/sso/callback?code=1&state=${state}`, { cookie: cookiesOf(start) }));
  await count("without a login", "open.test");
  await count("logged in", "login.test", { headers: { cookie } });
  return 0;
}
