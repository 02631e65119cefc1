// What the example of each page in docs/reference/filters must do.
import assert from "node:assert/strict";
import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { gzipSync } from "node:zlib";
import type { Answer, SendOptions } from "../../support/http-client.ts";

/** `seen` has the headers that reached the backend, and its body as `body`; it is empty if Envoy answered. */
type Ask = (
  options?: SendOptions & { readonly path?: string },
) => Promise<Answer & { readonly seen: Readonly<Record<string, string>> }>;

const post = (type: string, body: string | Uint8Array, headers = {}) => ({
  method: "POST",
  path: "/greet.Greeter/Hello",
  headers: { "content-type": type, ...headers },
  body,
});
const message = "\n\u0002hi";
const frame = `\0\0\0\0\u0004${message}`;
const tenant = { headers: { "x-tenant": "shop" } };

const provider = generateKeyPairSync("ed25519");

/** Puts the key of this test's provider into the example, as its reader would. */
export const withOwnKey = (example: string): string =>
  example.replace(/\{"kty".*?\}/, JSON.stringify(provider.publicKey.export({ format: "jwk" })));

function token(key: KeyObject): string {
  const claims = [{ alg: "EdDSA" }, { iss: "https://id.example.com", aud: "shop", sub: "admin" }];
  const text = claims.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `Bearer ${text}.${sign(undefined, Buffer.from(text), key).toString("base64url")}`;
}

const authenticates =
  (header: string, [right, wrong]: readonly [string, string], [told, who]: readonly [string, string]) =>
  async (ask: Ask) => {
    assert.equal((await ask()).status, 401);
    assert.equal((await ask({ headers: { [header]: wrong } })).status, 401);
    assert.equal((await ask({ headers: { [header]: right, [told]: "forged" } })).seen[told], who);
  };

async function limitsBodies(ask: Ask) {
  assert.equal((await ask(post("text/plain", "a".repeat(1024)))).status, 200);
  assert.equal((await ask(post("text/plain", "a".repeat(1025)))).status, 413);
}

/** `logged` waits for a text in the access log. */
type Effect = (ask: Ask, logged: (text: string) => Promise<void>) => Promise<void>;

const logs =
  (request: Parameters<Ask>[0], text: string): Effect =>
  async (ask, logged) => {
    await ask(request);
    await logged(text);
  };

export const filterEffects: Readonly<Record<string, Effect>> = {
  api_key_auth: authenticates("x-api-key", ["example-key", "other"], ["x-client", "billing"]),
  bandwidth_limit: async (ask) => {
    // Without the limit this takes milliseconds. A busy machine cannot make it faster than the limit allows.
    const startMs = performance.now();
    assert.equal((await ask(post("text/plain", "a".repeat(160 * 1024)))).body.length, 160 * 1024);
    assert.ok(performance.now() - startMs > 500);
  },
  basic_auth: authenticates(
    "authorization",
    [`Basic ${btoa("admin:secret")}`, `Basic ${btoa("admin:other")}`],
    ["x-user", "admin"],
  ),
  body_size_limit: limitsBodies,
  buffer: limitsBodies,
  cdn_loop: async (ask) => {
    assert.equal((await ask()).seen["cdn-loop"], "edge.example.com");
    assert.equal((await ask({ headers: { "cdn-loop": "edge.example.com" } })).status, 502);
  },
  compressor: async (ask) => {
    const { headers, body } = await ask(post("text/plain", "a".repeat(1000), { "accept-encoding": "gzip" }));
    assert.equal(headers["content-encoding"], "gzip");
    assert.ok(body.length < 100);
  },
  connect_grpc_bridge: async (ask) => {
    const { seen, body } = await ask(post("application/proto", message, { "connect-protocol-version": "1" }));
    assert.deepEqual([seen["body"], body], [frame, message]);
  },
  cors: async (ask) => {
    const preflight = (origin: string) =>
      ask({ method: "OPTIONS", headers: { origin, "access-control-request-method": "PUT" } });
    assert.equal((await preflight("https://shop.example.com")).headers["access-control-allow-methods"], "GET, PUT");
    assert.equal((await preflight("https://other.example.com")).headers["access-control-allow-origin"], undefined);
  },
  csrf: async (ask) => {
    const own = (await ask()).seen[":authority"];
    assert.equal((await ask(post("text/plain", "", { origin: `http://${own}` }))).status, 200);
    assert.equal((await ask(post("text/plain", "", { origin: "http://other.example.com" }))).status, 403);
  },
  custom_response: async (ask) => {
    assert.equal((await ask({ headers: { "x-status": "502" } })).body, "Please try again later.");
    assert.equal((await ask()).body, "");
  },
  decompressor: async (ask) =>
    assert.equal(
      (await ask(post("text/plain", gzipSync("plain"), { "content-encoding": "gzip" }))).seen["body"],
      "plain",
    ),
  fault: async (ask) => {
    assert.equal((await ask({ headers: { "x-chaos": "1" } })).status, 503);
    assert.equal((await ask()).status, 200);
  },
  grpc_http1_bridge: async (ask) =>
    assert.equal((await ask(post("application/grpc", frame))).headers["grpc-status"], "0"),
  grpc_http1_reverse_bridge: async (ask) => {
    const { seen } = await ask(post("application/grpc", frame));
    assert.deepEqual([seen["content-type"], seen["body"]], ["application/x-protobuf", message]);
  },
  grpc_json_transcoder: async (ask) => {
    const { seen, body } = await ask({ path: "/hello/world" });
    assert.deepEqual([seen[":path"], body], ["/greet.Greeter/Hello", '{"text":"world"}']);
  },
  grpc_stats: logs(post("application/grpc", frame + frame), "messages=2,2"),
  grpc_web: async (ask) => {
    const { seen, body } = await ask(post("application/grpc-web", frame));
    assert.equal(seen["content-type"], "application/grpc");
    assert.match(body, /hi.*grpc-status:0/s);
  },
  header_mutation: async (ask) => {
    const { seen } = await ask({ headers: { "x-debug": "1" } });
    assert.deepEqual([seen["x-method"], seen["x-debug"]], ["GET", undefined]);
  },
  header_to_metadata: logs(tenant, "metadata=shop"),
  health_check: async (ask) => {
    const { status, seen } = await ask({ path: "/healthz" });
    assert.deepEqual([status, seen], [200, {}]);
  },
  ip_tagging: async (ask) =>
    assert.equal((await ask({ headers: { "x-network": "forged" } })).seen["x-network"], "local"),
  json_to_metadata: logs(post("application/json", '{"tenant":"shop"}'), "metadata=shop"),
  jwt_authn: authenticates(
    "authorization",
    [token(provider.privateKey), token(generateKeyPairSync("ed25519").privateKey)],
    ["x-user", "admin"],
  ),
  local_ratelimit: async (ask) => {
    for (const status of [200, 200, 200, 429]) assert.equal((await ask()).status, status);
    assert.ok(Number((await ask()).headers["retry-after"]) > 0);
  },
  rbac: async (ask) => {
    assert.equal((await ask({ path: "/admin/users" })).status, 403);
    assert.equal((await ask({ headers: { "x-debug": "1" } })).status, 403);
    assert.equal((await ask({ path: "/administration" })).status, 200);
  },
  set_filter_state: logs(tenant, "state=shop"),
  set_metadata: logs({}, "metadata=shop"),
  transform: async (ask) => {
    const forged = { "x-model": "forged", x_model: "forged" };
    const { seen, body } = await ask(post("application/json", '{"model":"a\\"b","n":1}', forged));
    assert.deepEqual([seen["x-model"], seen["x_model"]], ['a"b', undefined]);
    assert.deepEqual(JSON.parse(seen["body"] ?? ""), { model: 'a"b', n: 1, source: "gateway" });
    assert.deepEqual(JSON.parse(body), { model: 'a"b' });
    for (const [type, text] of [
      ["text/plain", "{}"],
      ["application/json", "[1"],
    ] as const) {
      const other = await ask(post(type, text, forged));
      assert.deepEqual([other.seen["x-model"], other.body], [undefined, text]);
    }
    const large = (bytes: number) => post("application/json", JSON.stringify({ text: "a".repeat(bytes) }));
    assert.equal((await ask(large(250_000))).status, 200);
  },
};
