import assert from "node:assert/strict";
import { type KeyProvider, makeSigningKey, startKeyProvider } from "../../../test/support/key-provider.ts";
import type { ProviderFetchSpec } from "../core/ir/index.ts";
import { silentLogger } from "../core/lib/index.ts";
import type { FetchPolicy } from "../modules/index.ts";
import { createProviderStore, type ProviderStore } from "./store.ts";

describe("createProviderStore()", () => {
  const [one, two] = [makeSigningKey("one").jwk, makeSigningKey("two").jwk];
  let provider: KeyProvider;
  let store: ProviderStore;
  let wanted: ProviderFetchSpec;
  let timers: Set<{ readonly delayMs: number; readonly action: () => void }>;
  let saved: Map<string, string>;
  let [nowMs, changes] = [0, 0];

  function open(allowsLoopback = true): void {
    const after = (delayMs: number, action: () => void) => {
      const timer = { delayMs, action };
      timers.add(timer);
      return () => void timers.delete(timer);
    };
    const memory = {
      read: (id: string) => saved.get(id),
      write: (id: string, text: string) => void saved.set(id, text),
    };
    store = createProviderStore({ logger: silentLogger, memory, allowsLoopback, clock: { after }, nowMs: () => nowMs });
    store.onChange(() => changes++);
  }

  beforeEach(async () => {
    provider = await startKeyProvider([one, two]);
    wanted = { id: "a", issuer: provider.url, refreshMs: 300_000, maxAgeMs: 3_600_000 };
    [timers, saved, nowMs, changes] = [new Set(), new Map<string, string>(), 1_000_000, 0];
    open();
  });
  afterEach(() => {
    store.close();
    provider.stop();
  });

  const attempts = () => store.metrics[1]?.read().reduce((sum, { value }) => sum + value, 0) ?? 0;
  async function attempted(begin: () => void): Promise<void> {
    const before = attempts();
    begin();
    while (attempts() === before) await new Promise((resolve) => setImmediate(resolve));
  }
  const want = (policy: FetchPolicy = {}) => attempted(() => store.want([wanted], [policy]));
  const delays = () => [...timers].map(({ delayMs }) => delayMs);
  const again = () => attempted(() => [...timers][0]?.action());
  const failure = () => store.state(wanted).failure ?? "";

  it("fetches once for equal providers, at the shortest interval, and reports no unchanged keys", async () => {
    await attempted(() => store.want([{ ...wanted, refreshMs: 60_000 }, wanted], []));
    assert.deepEqual([provider.requests.length, delays(), changes], [2, [60_000], 1]);
    assert.equal(store.state(wanted).provider?.tokenEndpoint, `${provider.url}/t`);
    provider.keys = [{ ...two, x5c: ["AA=="] }, one];
    await again();
    assert.deepEqual([provider.requests.length, changes], [4, 1]);
    store.want([], []);
    assert.deepEqual(delays(), []);
  });

  it("fetches for a token with an unknown key, and distinguishes a failure from an unknown provider", async () => {
    await want();
    provider.keys = [two];
    assert.deepEqual((await store.fetchKeys("a"))?.match(/"kid":"\w+"/g), ['"kid":"two"']);
    provider.stop();
    nowMs += 5_000;
    assert.deepEqual([await store.fetchKeys("a"), await store.fetchKeys("b")], ["", undefined]);
  });

  it("retries within a second, and later at least every ten seconds", async () => {
    provider.stop();
    await want();
    assert.ok(Math.max(...delays()) <= 1_000);
    for (let count = 0; count < 8; count++) await again();
    assert.ok(Math.max(...delays()) <= 10_000);
    assert.equal(store.metrics[0]?.read()[0]?.value, Infinity);
  });

  it("retries no faster than the share of a namespace allows, unless another namespace has room", async () => {
    provider.stop();
    const crowded = { ...wanted, minPauseMs: 25_000 };
    await attempted(() => store.want([crowded], []));
    assert.deepEqual(delays(), [25_000]);
    store.want([{ ...wanted, minPauseMs: 250 }, crowded], []);
    await again();
    assert.ok(Math.max(...delays()) <= 2_000);
  });

  it("lets other work run between the attempts of many providers", async () => {
    // Without a server, an attempt fails without waiting for anything.
    const backend = { service: "a/b", servers: [] };
    store.want(
      ["a", "b", "c", "d"].map((id) => ({ ...wanted, id, backend })),
      [],
    );
    const seen = new Set<number>();
    while (attempts() < 4) {
      await new Promise((resolve) => setImmediate(resolve));
      seen.add(attempts());
    }
    assert.deepEqual(
      [...seen].filter((count) => count > 0),
      [1, 2, 3, 4],
    );
  });

  it("gives up on a response that does not end", async () => {
    const asked = Promise.withResolvers<void>();
    provider.instead = (_, response) => void response.write("{", () => asked.resolve());
    store.want([wanted], []);
    await asked.promise;
    await again();
    assert.match(failure(), /did not answer within 10 s/);
  });

  it("starts with the saved keys and endpoints, and bounds their age", async () => {
    await want();
    const good = store.state(wanted);
    store.close();
    provider.stop();
    open();
    nowMs += wanted.maxAgeMs;
    store.want([wanted], []);
    assert.deepEqual(store.state(wanted), good);
    await attempted(() => undefined);
    assert.deepEqual(store.metrics[0]?.read(), [{ labels: { url: provider.url }, value: 3_600 }]);
    nowMs++;
    assert.deepEqual(store.state(wanted), { failure: failure(), fetchedAtMs: 1_000_000 });
  });

  it("takes the keys that another replica has saved while its own fetches fail", async () => {
    provider.stop();
    await want();
    saved.set("a", JSON.stringify({ provider: { keys: JSON.stringify({ keys: [one] }) }, atMs: nowMs }));
    await again();
    assert.match(store.state(wanted).provider?.keys ?? "", /"kid":"one"/);
  });

  const documents: readonly (readonly [string, (issuer: string) => unknown, RegExp])[] = [
    ["another issuer", (issuer) => ({ issuer: `${issuer}/` }), /names the issuer "http:.*\/", not "http:/],
    ["no URL of keys", (issuer) => ({ issuer, jwks_uri: "file:///keys" }), /no valid jwks_uri/],
    ["no key set", (issuer) => ({ issuer, jwks_uri: issuer }), /is not a JSON Web Key Set/],
    ["no usable key", (issuer) => ({ issuer, jwks_uri: issuer, keys: [{ kty: "oct", k: "AA" }] }), /no public key/],
    ["too many keys", (issuer) => ({ issuer, jwks_uri: issuer, keys: Array(257).fill(one) }), /more than 256 keys/],
    ["too many bytes", () => "x".repeat(2 ** 20), /has more than 1048576 bytes/],
  ];
  for (const [title, documentOf, message] of documents)
    it(`keeps the last good keys after a document with ${title}`, async () => {
      await want();
      const good = store.state(wanted).provider;
      provider.instead = (_, response) => response.end(JSON.stringify(documentOf(provider.url)));
      await again();
      assert.match(failure(), message);
      assert.deepEqual(store.state(wanted).provider, good);
    });

  it("applies the address rules to redirects and discovered URLs", async () => {
    const blocked = `http://127.0.0.2:${provider.port}/keys`;
    provider.instead = (_, response) => response.writeHead(302, { location: blocked }).end();
    await want({ blockedCIDRs: ["127.0.0.2/32"] });
    assert.match(failure(), /administrator has blocked \(127.0.0.2\): keys may not come from there/);
    provider.instead = (_, response) => response.end(JSON.stringify({ issuer: provider.url, jwks_uri: blocked }));
    await again();
    assert.match(failure(), /administrator has blocked/);
  });

  it("blocks loopback in a cluster, also for a Service, until the rules allow it", async () => {
    open(false);
    await want();
    assert.match(failure(), /is an address of this machine/);
    wanted = { ...wanted, backend: { service: "a/b", servers: [{ address: "127.0.0.1", port: provider.port }] } };
    await want();
    assert.match(failure(), /is an address of this machine/);
    assert.equal(provider.requests.length, 0);
    await want({ allowedCIDRs: ["127.0.0.1/32"] });
    assert.equal(failure(), "");
  });

  it("allows plain HTTP only for a host that insecureHosts names", async () => {
    // Loopback, but not by a name that allows plain HTTP.
    const host = "[::ffff:7f00:1]";
    wanted = { id: "a", keysUrl: `http://${host}:${provider.port}/keys`, refreshMs: 1_000, maxAgeMs: 2_000 };
    await want({ insecureHosts: ["*"] });
    assert.match(failure(), /has no TLS; add .* to spec.modules.fetch.insecureHosts/);
    await want({ insecureHosts: [host] });
    assert.doesNotMatch(failure(), /has no TLS/);
  });
});
