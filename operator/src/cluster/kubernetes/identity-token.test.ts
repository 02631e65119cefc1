import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createOidcTokenSource } from "./identity-token.ts";

const tokenUntil = (seconds: number): string =>
  `e30.${Buffer.from(JSON.stringify({ exp: Date.now() / 1_000 + seconds })).toString("base64url")}.y`;

describe("createOidcTokenSource()", () => {
  let issuer: Server;
  let url: string;
  let answer: object;
  const asked: string[] = [];

  beforeEach(async () => {
    asked.length = 0;
    issuer = createServer((request, response) => {
      let body = "";
      request.on("data", (chunk) => (body += String(chunk)));
      request.on("end", () => {
        asked.push(`${request.method} ${request.url} ${body}`.trim());
        const isMetadata = request.url === "/.well-known/openid-configuration";
        response.writeHead("error" in answer && !isMetadata ? 400 : 200);
        response.end(JSON.stringify(isMetadata ? { token_endpoint: `${url}/token` } : answer));
      });
    });
    issuer.listen(0, "127.0.0.1");
    await once(issuer, "listening");
    url = `http://127.0.0.1:${(issuer.address() as AddressInfo).port}`;
  });
  afterEach(() => {
    issuer.closeAllConnections();
    issuer.close();
  });

  const configured = (more: Readonly<Record<string, string>>) =>
    createOidcTokenSource({ name: "oidc", config: { "idp-issuer-url": `${url}/`, "client-id": "me", ...more } });

  it("uses the token of the kubeconfig while it is valid", async () => {
    const token = tokenUntil(60);
    assert.equal(await configured({ "id-token": token })(), token);
    assert.deepEqual(asked, []);
  });

  it("refreshes an expired token, each time with the latest refresh token", async () => {
    const ask = configured({ "id-token": tokenUntil(-60), "refresh-token": "first" });
    answer = { id_token: tokenUntil(5), refresh_token: "second" };
    await ask();
    const lasting = tokenUntil(600);
    answer = { id_token: lasting };
    assert.deepEqual([await ask(), await ask()], [lasting, lasting]);
    const form = (token: string) =>
      `POST /token grant_type=refresh_token&refresh_token=${token}&client_id=me&client_secret=`;
    const metadata = "GET /.well-known/openid-configuration";
    assert.deepEqual(asked, [metadata, form("first"), metadata, form("second")]);
  });

  it("reports errors without showing a token", async () => {
    await assert.rejects(
      configured({ "id-token": "s3cr3t" })(),
      /^Error: the id-token has expired, and cannot be refreshed$/,
    );
    const ask = configured({ "refresh-token": "s3cr3t" });
    answer = { error: "s3cr3t" };
    await assert.rejects(ask(), /^Error: the id-token could not be refreshed at http:[^ ]*: the response is 400$/);
    answer = {};
    await assert.rejects(ask(), /returned no id_token$/);
  });
});
