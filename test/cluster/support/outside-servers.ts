// Runs in the lab's network, until its input ends: a forward proxy, and behind it a server with an identity provider
// and a module. The server listens on the node's loopback, which no pod reaches. Any line asks for the proxy's URL.
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { createInterface } from "node:readline";
import { addresses } from "../../lab/addresses.ts";
import { startForwardProxy } from "../../support/forward-proxy.ts";
import { makeSigningKey } from "../../support/key-provider.ts";

const { host, cert, key, moduleFile } = JSON.parse(process.argv[2] ?? "");
const issuer = `https://${host}`;
const signer = makeSigningKey("one");
const token = signer.tokenOf({ iss: issuer, aud: "app", exp: Math.round(Date.now() / 1_000) + 3_600 });

const answers: Readonly<Record<string, string | Buffer>> = {
  "/.well-known/openid-configuration": JSON.stringify({
    issuer,
    authorization_endpoint: `${issuer}/authorize`,
    token_endpoint: `${issuer}/token`,
    jwks_uri: `${issuer}/keys`,
  }),
  "/keys": JSON.stringify({ keys: [signer.jwk] }),
  "/token": JSON.stringify({ access_token: "access", id_token: token, expires_in: 3_600 }),
  "/libhello.so": readFileSync(moduleFile),
};

createServer({ cert, key }, ({ url = "" }, response) => response.end(answers[url])).listen(443, "127.0.0.1");
const proxy = await startForwardProxy({ address: addresses.node, hosts: { [host]: "127.0.0.1" } });
for await (const _ of createInterface(process.stdin)) process.stdout.write(`${JSON.stringify(proxy.url)}\n`);
await proxy.stop();
process.exit();
