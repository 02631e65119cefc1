// A real Envoy meets a new key of the provider while its operator hangs, or has ended.
import assert from "node:assert/strict";
import { createHmac, generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { rm } from "node:fs/promises";
import { parseResourceUseKey } from "../../../operator/src/core/ir/index.ts";
import { silentLogger } from "../../../operator/src/core/lib/index.ts";
import { createProviderStore } from "../../../operator/src/providers/index.ts";
import { createJwksMethods } from "../../../operator/src/serve/ads/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { extensionClass } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { send } from "../../support/http-client.ts";
import { type KeyProvider, makeSigningKey, type SigningKey, startKeyProvider } from "../../support/key-provider.ts";
import { manifestText } from "../../support/manifest.ts";
import { type ControlPlane, startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";

/** The host `NAME.test`, behind the HTTPFilter `NAME`. */
function guarded(name: string, source: object): string {
  const extensionRef = { group: "config.aether.io", kind: "HTTPFilter", name };
  const rules = [{ filters: [{ type: "ExtensionRef", extensionRef }], backendRefs: [{ name: "app", port: 80 }] }];
  const caFrom = { kind: "ConfigMap", name: "ca", key: "ca.crt" };
  const jwt = { providers: [{ name: "main", issuer: name, caFrom, ...source }] };
  return joinDocuments(
    manifestText("HTTPFilter", name, { spec: { jwt } }),
    httpRoute(name, `${name}.test`, `  rules: ${JSON.stringify(rules)}`),
  );
}

const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");

/** A key that its entry in the set gives away. */
function publishedKey(alg: "HS256" | "EdDSA"): SigningKey {
  const [secret, { privateKey }] = [randomUUID(), generateKeyPairSync("ed25519")];
  const isShared = alg === "HS256";
  const numbers = isShared
    ? { kty: "oct", k: Buffer.from(secret).toString("base64url") }
    : privateKey.export({ format: "jwk" });
  return {
    jwk: { ...numbers, kid: alg },
    tokenOf: (claims) => {
      const text = Buffer.from(`${encode({ alg, kid: alg })}.${encode(claims)}`);
      const signature = isShared ? createHmac("sha256", secret).update(text).digest() : sign(null, text, privateKey);
      return `${text.toString()}.${signature.toString("base64url")}`;
    },
  };
}

describe("a new key of a provider, without an operator", function () {
  this.timeout(120_000);
  const started = new AsyncDisposableStack();
  const first = makeSigningKey("first");
  /** Each has a host, and a path at the provider with the keys of this name. */
  const names = ["hung", "refused", "denied", "ended", "mixed"];
  const sets = new Map(names.map((name) => [name, [first.jwk]]));
  let provider: KeyProvider;
  let plane: ControlPlane;
  let port: number;
  let answerOfOperator: () => Promise<string | undefined>;
  let endOperator: () => Promise<void>;

  async function statusOf(name: string, key: SigningKey): Promise<number> {
    const headers = { authorization: `Bearer ${key.tokenOf({ iss: name })}` };
    return (await send({ port, host: `${name}.test` }, "/", { headers, timeoutMs: 30_000 })).status;
  }
  const answers = (name: string, key: SigningKey, status: number) =>
    poll(
      `${status} at ${name}`,
      async () => (await statusOf(name, key).catch(() => 0)) === status || undefined,
      90_000,
    );

  function rotate(name: string): SigningKey {
    const key = makeSigningKey("next", "RS256");
    sets.set(name, [key.jwk]);
    return key;
  }

  const keyClusters = () =>
    [...plane.reconciler.ir.clusterUses.keys()].filter((use) => parseResourceUseKey(use).name.includes("|url|"));
  const keysMessageOf = (name: string) => JSON.stringify(plane.reconciler.statuses.get(`HTTPFilter team-a/${name}`));

  before(async () => {
    const folder = temporaryFolder("new-keys");
    started.defer(() => rm(folder, { recursive: true }));
    const authority = makeCertificate({ dnsNames: ["authority"], authority: true });
    const certificate = makeCertificate({ dnsNames: ["localhost"], addresses: ["127.0.0.1"], issuer: authority });
    provider = await startKeyProvider([], certificate);
    started.defer(provider.stop);
    provider.instead = ({ url = "" }, response) =>
      response.end(JSON.stringify({ keys: sets.get(/^\/(\w+)\?a=%2C,b$/.exec(url)?.[1] ?? "") }));
    const app = await startEchoBackend("app");
    started.defer(app.close);
    const memory = { read: () => undefined, write: () => undefined };
    const providers = createProviderStore({ logger: silentLogger, memory, allowsLoopback: true });
    const controllerName = "gatewright.dev/gateway-controller";
    plane = await startControlPlane(
      folder,
      { providers, settings: { controllerName, rootNamespace: "gatewright-system", isOnlyController: true } },
      { methods: createJwksMethods(() => answerOfOperator()) },
    );
    let ending: Promise<void> | undefined;
    endOperator = () => (ending ??= plane.close().then(providers.close));
    started.defer(endOperator);
    port = await freePort();
    const at = (host: string, name: string) => ({ keysURL: `https://${host}:${provider.port}/${name}?a=%2C,b` });
    await plane.apply(
      joinDocuments(
        extensionClass({}),
        httpGateway(port),
        service("app", [app]),
        manifestText("ConfigMap", "ca", { data: { "ca.crt": authority.certificate } }),
        ...names.map((name) => guarded(name, at("localhost", name))),
        guarded("same", at("localhost", "ended")),
        guarded("address", at("127.0.0.1", "ended")),
      ),
    );
    answerOfOperator = async () => "";
    started.defer((await startDataPlane(folder)).kill);
    for (const name of [...names, "same", "address"]) await answers(name, first, 200);
  });
  after(() => started.disposeAsync());

  it("has one cluster for filters that share a fetch, and says where Envoy may not fetch", async () => {
    await plane.reconciler.settled();
    assert.equal(keyClusters().length, names.length);
    assert.match(keysMessageOf("address"), /a new key needs a running operator, because Envoy cannot call https:/);
    assert.doesNotMatch(keysMessageOf("ended"), /needs a running operator/);
  });

  it("is not fetched by Envoy if the operator's own fetch has failed", async () => {
    await answers("refused", rotate("refused"), 401);
  });

  it("is fetched by Envoy if the operator hangs", async () => {
    answerOfOperator = () => new Promise(() => undefined);
    await answers("hung", rotate("hung"), 200);
  });

  it("is not fetched by an Envoy whose class denies external names, where known keys still work", async () => {
    answerOfOperator = async () => undefined;
    const key = rotate("denied");
    await plane.apply(extensionClass({ backends: { externalNames: "Deny" } }), 2);
    assert.deepEqual(keyClusters(), []);
    await answers("denied", key, 401);
    assert.equal(await statusOf("denied", first), 200);
    await plane.apply(extensionClass({}), 3);
    await Promise.all(names.map((name) => answers(name, rotate(name), 200)));
  });

  it("is fetched by Envoy after the operator has ended, at a limited rate", async () => {
    await endOperator();
    const key = rotate("ended");
    for (const name of ["ended", "same"]) await answers(name, key, 200);
    assert.equal(await statusOf("address", key), 401);

    const [before, startMs, forged] = [provider.requests.length, performance.now(), makeSigningKey("forged")];
    for (let round = 0; round < 3; round++) {
      const statuses = await Promise.all(Array.from({ length: 10 }, () => statusOf("ended", forged)));
      assert.deepEqual(new Set(statuses), new Set([401]));
    }
    assert.ok(provider.requests.length - before <= 1 + (performance.now() - startMs) / 4_000);
  });

  it("stops working when the provider removes it, also for a token that Envoy has accepted", async () => {
    // Its signatures are deterministic, so each request has the same token.
    const key = rotate("ended");
    await answers("ended", key, 200);
    rotate("ended");
    await answers("ended", key, 401);
  });

  it("does not work if it is shared, private or for encryption", async () => {
    const [good, other] = [makeSigningKey("good", "EdDSA"), makeSigningKey("other")];
    const unfit = [publishedKey("HS256"), publishedKey("EdDSA"), { ...other, jwk: { ...other.jwk, use: "enc" } }];
    sets.set("mixed", [...unfit.map(({ jwk }) => jwk), good.jwk]);
    await answers("mixed", good, 200);
    for (const key of unfit) assert.equal(await statusOf("mixed", key), 401, String(key.jwk["kid"]));
  });
});
