// These tests use no network: DNS results and responses come from tables.
import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { Sensitive, systemClock } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { openRepository, parseImageReference } from "../oci/index.ts";
import { createHttpClient, type HttpClientOptions } from "./client.ts";
import type { HttpRequest, Transport } from "./transport.ts";

type Answer = { readonly status: number; readonly headers?: Readonly<Record<string, string>>; readonly body?: string };

const hosts: Readonly<Record<string, readonly string[]>> = {
  "registry.example": ["192.0.2.1"],
  "files.example": ["192.0.2.2"],
  "tokens.example": ["192.0.2.3"],
  "half.example": ["192.0.2.4", "169.254.169.254"],
  "metadata.example": ["169.254.169.254"],
  localhost: ["127.0.0.1", "::1"],
};

/** A fake network with responses by URL. */
function network(answers: Readonly<Record<string, Answer>>, options: HttpClientOptions = {}) {
  const sent: HttpRequest[] = [];
  const client = createHttpClient({
    env: {},
    resolve: async (host) => hosts[host] ?? [],
    transport: async (request) => {
      sent.push(request);
      const answer = answers[request.url.href] ?? { status: 404 };
      return {
        status: answer.status,
        headers: answer.headers ?? {},
        body: Readable.from([Buffer.from(answer.body ?? "")]),
      };
    },
    ...options,
  });
  return { client, sent, urls: () => sent.map(({ url }) => url.href) };
}

const { signal } = new AbortController();
const redirect = (location: string): Answer => ({ status: 302, headers: { location } });
const forbidden = (message: RegExp) => (error: unknown) => {
  assert.ok(error instanceof ModuleFault);
  assert.equal(error.reason, "Forbidden");
  assert.match(error.message, message);
  return true;
};

describe("createHttpClient()", () => {
  it("sends nothing to blocked addresses", async () => {
    const { client, sent } = network({});
    for (const url of [
      "http://169.254.169.254/latest/meta-data",
      "http://metadata.example/",
      "https://half.example/",
      "http://localhost:8080/",
      "http://127.0.0.1/",
      "http://2130706433/",
      "http://0x7f.1/",
      "http://[::1]/",
      "http://[::ffff:169.254.169.254]/",
      "http://[fe80::1]/",
      "http://100.100.100.200/",
    ])
      await assert.rejects(client.get(new URL(url), { signal }), forbidden(/modules may not come from there$/), url);
    assert.deepEqual(sent, []);
  });

  it("does not follow a redirect to a blocked address", async () => {
    const { client, urls } = network({ "https://registry.example/a": redirect("https://metadata.example/b") });
    await assert.rejects(
      client.get(new URL("https://registry.example/a"), { signal }),
      forbidden(/a link-local address/),
    );
    assert.deepEqual(urls(), ["https://registry.example/a"]);
  });

  it("connects to the checked address, without a second DNS lookup", async () => {
    const { client, sent } = network({ "https://registry.example/a": { status: 200 } });
    await client.get(new URL("https://registry.example/a"), { signal });
    assert.deepEqual(sent[0]?.addresses, ["192.0.2.1"]);
  });

  it("does not forward credentials to another host or without TLS", async () => {
    const { client, sent } = network({
      "https://registry.example/a": redirect("/b"),
      "https://registry.example/b": redirect("https://files.example/c"),
      "https://files.example/c": redirect("http://files.example/d"),
    });
    const authorization = new Sensitive("Basic secret");
    await assert.rejects(
      client.get(new URL("https://registry.example/a"), { signal, authorization }),
      forbidden(/redirects to files.example, which has no TLS/),
    );
    assert.deepEqual(
      sent.map(({ headers }) => headers["authorization"]),
      ["Basic secret", "Basic secret", undefined],
    );
  });

  it("ends a chain of redirects", async () => {
    const { client, sent } = network({ "https://registry.example/a": redirect("/a") });
    await assert.rejects(client.get(new URL("https://registry.example/a"), { signal }), /redirects too often/);
    assert.equal(sent.length, 11);
  });

  it("rejects credentials in a URL, and other schemes", async () => {
    const { client } = network({});
    await assert.rejects(
      client.get(new URL("https://me:pass@registry.example/"), { signal }),
      forbidden(/belong in a Secret/),
    );
    await assert.rejects(client.get(new URL("ftp://registry.example/"), { signal }), forbidden(/ftp:/));
  });
});

describe("A registry that requires a token", () => {
  const manifest = "https://registry.example/v2/team/module/manifests/v1";
  const challenge = (realm: string): Answer => ({
    status: 401,
    headers: { "www-authenticate": `Bearer realm="${realm}",service="registry",scope="repository:team/module:pull"` },
  });
  const open = (client: ReturnType<typeof network>["client"], clock = systemClock) =>
    openRepository(parseImageReference("registry.example/team/module:v1"), {
      client,
      clock,
      signal,
      credentials: { kind: "password", user: "me", password: new Sensitive("secret") },
    });

  it("gets it from the token server", async () => {
    const token = "https://tokens.example/t?service=registry&scope=repository%3Ateam%2Fmodule%3Apull";
    const { client, sent } = network({
      [manifest]: challenge("https://tokens.example/t"),
      [token]: { status: 200, body: `{"token": "abc"}` },
    });
    await assert.rejects(open(client).manifest("v1"), /the server does not allow it/);
    assert.deepEqual(
      sent.map(({ headers, url }) => [url.host, headers["authorization"]]),
      [
        ["registry.example", undefined],
        ["tokens.example", `Basic ${Buffer.from("me:secret").toString("base64")}`],
        ["registry.example", "Bearer abc"],
      ],
    );
  });

  it("asks for each scope of the challenge", async () => {
    const headers = { "www-authenticate": 'Bearer realm="https://tokens.example/t",service="a b",scope="c d"' };
    const { client, urls } = network({ [manifest]: { status: 401, headers } });
    await assert.rejects(open(client).manifest("v1"));
    assert.equal(urls()[1], "https://tokens.example/t?service=a+b&scope=c&scope=d");
  });

  it("gives no password to a host that the registry redirects to", async () => {
    const storage = "https://files.example/a";
    const { client, sent } = network({
      [manifest]: redirect(storage),
      [storage]: { status: 401, headers: { "www-authenticate": "Basic" } },
    });
    await assert.rejects(open(client).manifest("v1"), /redirects to files.example, which asks for credentials/);
    assert.deepEqual(
      sent.map(({ headers }) => headers["authorization"]),
      [undefined, undefined],
    );
  });

  it("is asked at port 80 if 443 is closed and insecureHosts has it", async () => {
    const transport: Transport = async ({ url }) => {
      if (url.protocol === "https:") throw Object.assign(new Error("closed"), { code: "ECONNREFUSED" });
      return { status: 200, headers: {}, body: Readable.from([Buffer.from("{}")]) };
    };
    const at = (insecureHosts: readonly string[]) =>
      open(network({}, { transport, insecureHosts }).client, { after: (_, action) => systemClock.after(0, action) });
    assert.equal(String((await at(["registry.example"]).manifest("v1")).bytes), "{}");
    await assert.rejects(at([]).manifest("v1"), /cannot be reached: closed/);
  });

  it("waits as long as a rate limit asks, and reports the registry's message", async () => {
    const body = JSON.stringify({ errors: [{ code: "TOOMANYREQUESTS", message: "pull limit\nreached" }] });
    for (const [after, retryAfterMs, retries] of [
      ["7", 7_000, 4],
      ["120", 120_000, 0],
      ["Thu, 01 Jan 2026 00:01:00 GMT", 60_000, 0],
    ] as const) {
      const headers = { "retry-after": after, date: "Thu, 01 Jan 2026 00:00:00 GMT" };
      const pauses: number[] = [];
      const repository = open(network({ [manifest]: { status: 429, headers, body } }).client, {
        after: (delayMs, action) => {
          pauses.push(delayMs);
          return systemClock.after(0, action);
        },
      });
      await assert.rejects(repository.manifest("v1"), {
        message: /429: pull limit reached$/,
        isPassing: true,
        retryAfterMs,
      });
      assert.deepEqual(
        pauses,
        Array.from({ length: retries }, () => retryAfterMs),
      );
    }
  });

  it("cannot name an arbitrary token server", async () => {
    for (const [realm, message] of [
      ["https://metadata.example/", /a link-local address/],
      ["https://localhost/", /an address of this machine/],
      ["http://tokens.example/", /tokens.example has no TLS/],
    ] as const) {
      const { client, urls } = network({ [manifest]: challenge(realm) });
      await assert.rejects(open(client).manifest("v1"), forbidden(message));
      assert.deepEqual(urls(), [manifest]);
    }
  });
});
