// A query may hold credentials, and so may a provider's response.
import assert from "node:assert/strict";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { makeSigningKey, startKeyProvider } from "../../support/key-provider.ts";
import { filterRef, manifest } from "../../support/manifest.ts";
import { atPath, rules, typedFilter } from "../support/filters.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { startStandalone } from "../support/standalone.ts";

describe("the logs of refused requests", function () {
  this.timeout(90_000);
  const closing: (() => unknown)[] = [];
  after(() => Promise.all(closing.map((close) => close())));

  it("name the cause, but no query and no response of a provider", async () => {
    const [provider, port] = [await startKeyProvider([]), await freePort()];
    const folder = temporaryFolder("logs");
    closing.push(provider.stop, () => rm(folder, { recursive: true }));
    const { url: issuer } = provider;
    const endpoints = { jwks_uri: issuer, authorization_endpoint: issuer, token_endpoint: `${issuer}/token` };
    const document = JSON.stringify({ issuer, ...endpoints, keys: [makeSigningKey("k").jwk] });
    provider.instead = ({ url }, response) =>
      url === "/token" ? response.writeHead(400).end("SECRET") : response.end(document);
    const rule = (name: string) => ({
      ...atPath(`/${name}`),
      filters: [filterRef(name)],
      backendRefs: [{ name: "app", port: 80 }],
    });
    const client = manifest("Secret", { name: "client", namespace: "team-a" });
    const manifests = joinDocuments(
      gatewayClass,
      httpGateway(port),
      service("app", [provider]),
      JSON.stringify({ ...client, stringData: { "client-secret": "s" } }),
      typedFilter("sso", { oidc: { issuer, clientID: "app", clientSecretFrom: { name: "client" } } }),
      typedFilter("jwt", { jwt: { providers: [{ name: "p", issuer }] } }),
      httpRoute("app", "app.test", rules(rule("sso"), rule("jwt"))),
    );
    const log = join(folder, "access.log");
    const gateway = await startStandalone({ files: { "all.yaml": manifests }, args: ["--access-log", log] });
    closing.push(gateway.close);
    const target = { port, host: "app.test" };
    for (const path of ["/sso", "/jwt"])
      await eventually(target, path, ({ status }) => status === 401, { withinMs: 60_000 });

    const { headers } = await send(target, "/sso?token=SECRET", { headers: { accept: "text/html" } });
    const state = new URL(String(headers["location"])).searchParams.get("state");
    const cookie = [headers["set-cookie"] ?? []]
      .flat()
      .map((each) => each.split(";")[0])
      .join("; ");
    await send(target, `/oauth2/sso/callback?code=SECRET&state=${state}`, { headers: { cookie } });
    const paths = [
      "/sso?token=",
      "/oauth2/sso/callback?code=",
      "/oauth2/sso/callback?error=access_denied&code=",
      "/jwt/last?access_token=",
    ];
    for (const path of paths) await send(target, `${path}SECRET`);

    await poll("the last line", async () => (await readFile(log, "utf8")).includes("/jwt/last") || undefined);
    const lines = await readFile(log, "utf8");
    assert.doesNotMatch(lines + gateway.output(), /SECRET/);
    assert.match(lines, /callback HTTP\/1.1" \d+ - oauth.no_access_token /);
    assert.match(lines, /\/jwt\/last HTTP\/1.1" 401 - jwt_authn_access_denied\{Jwt_is_not_in_the_form/);
  });
});
