// JWT keys from a URL, with the standalone command and a real Envoy.
import assert from "node:assert/strict";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, startLoad } from "../../support/http-client.ts";
import { type KeyProvider, makeSigningKey, type SigningKey, startKeyProvider } from "../../support/key-provider.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const filter = (name: string, spec: object) => manifestText("HTTPFilter", name, { spec });
const route = (name: string, ...filters: string[]) =>
  httpRoute(
    name,
    `${name}.test`,
    `  rules: ${JSON.stringify([{ filters: filters.map(filterRef), backendRefs: [{ name: "app", port: 80 }] }])}`,
  );
/** The host `NAME.test`, behind the HTTPFilter `NAME`. */
const guarded = (name: string, ...providers: object[]) =>
  joinDocuments(
    filter(name, {
      jwt: { providers: providers.map((each, index) => ({ name: `p${index}`, refreshInterval: "1s", ...each })) },
    }),
    route(name, name),
  );

describe("JWT keys from a URL", function () {
  this.timeout(90_000);
  const [old, next, edwards] = [makeSigningKey("old", "RS256"), makeSigningKey("next"), makeSigningKey("e", "EdDSA")];
  const authority = makeCertificate({ dnsNames: ["authority"], authority: true });
  const certificate = makeCertificate({ dnsNames: ["id.internal"], addresses: ["127.0.0.1"], issuer: authority });
  const providers: KeyProvider[] = [];
  let gatewright: Standalone;
  let backend: EchoBackend;
  let port: number;
  let admin: number;
  const cache = temporaryFolder("keys");

  before(async () => {
    [backend, port, admin] = [await startEchoBackend("app"), await freePort(), await freePort()];
    // The admin interfaces of two later Gateways take the next ports.
    await Promise.all([freePort(), freePort()]);
    const ca = manifestText("ConfigMap", "ca", { data: { "ca.crt": authority.certificate } });
    gatewright = await startStandalone({
      files: {
        "base.yaml": joinDocuments(gatewayClass, httpGateway(port), service("app", [backend]), ca, route("open")),
      },
      env: { GATEWRIGHT_CACHE: cache },
      args: ["--admin-port", String(admin)],
    });
    await answers("open", 200);
  });
  after(async () => {
    await gatewright?.close();
    await backend?.close();
    for (const provider of providers) provider.stop();
  });

  async function provide(key: SigningKey, tls?: typeof certificate): Promise<KeyProvider> {
    const provider = await startKeyProvider([key.jwk], tls);
    providers.push(provider);
    return provider;
  }

  const target = (name: string) => ({ port, host: `${name}.test` });
  const bearer = (token?: string) => (token === undefined ? {} : { authorization: `Bearer ${token}` });
  const statusOf = async (name: string, token?: string) =>
    (await send(target(name), "/", { headers: bearer(token) })).status;
  const answers = (name: string, expected: number, token?: string) =>
    eventually(target(name), "/", ({ status }) => status === expected, { headers: bearer(token), withinMs: 40_000 });
  const says = (name: string, pattern: RegExp) =>
    gatewright.statusWhen("HTTPFilter", "team-a", name, ({ status: { conditions = [] } }) =>
      pattern.test(conditions.map((each) => `${each.type}=${each.status} ${each.reason}: ${each.message}`).join("\n")),
    );

  async function steadily(name: string, token: string, work: () => Promise<unknown>): Promise<void> {
    const load = startLoad(target(name), "/", { headers: bearer(token) });
    try {
      await poll("a first answer", async () => load.answers() > 0 || undefined, 20_000);
      await work();
    } finally {
      assert.deepEqual([...(await load.stop()).keys()], ["200"]);
    }
  }

  it("discovers the keys, and rotates them under load without a failed request", async () => {
    const provider = await provide(old);
    const [before, after] = [old.tokenOf({ iss: provider.url }), next.tokenOf({ iss: provider.url })];
    await gatewright.write("rotating.yaml", guarded("rotating", { issuer: provider.url }));
    await answers("rotating", 200, before);
    await says("rotating", /Accepted=True.*\nKeysFresh=True Fetched: the keys are fetched every 1 s/);
    assert.deepEqual([await statusOf("rotating"), await statusOf("rotating", after)], [401, 401]);
    await steadily("rotating", before, () => {
      provider.keys = [old.jwk, next.jwk];
      return answers("rotating", 200, after);
    });
    await steadily("rotating", after, () => {
      provider.keys = [next.jwk];
      return answers("rotating", 401, before);
    });
  });

  it("remembers a verified token, but not for another audience, with another signature or beyond its end", async () => {
    const { url: iss } = await provide(old);
    const filters = ["shop", "bank"].map((name) => guarded(name, { issuer: iss, audiences: [name] }));
    await gatewright.write("remembered.yaml", joinDocuments(...filters));
    const token = old.tokenOf({ iss, aud: "shop" });
    await answers("shop", 200, token);
    await answers("bank", 403, token);
    const hits = async () => (await send({ port: admin, host: "admin" }, "/stats?filter=jwt_cache_hit")).body;
    async function remember(sent: string): Promise<void> {
      const before = await hits();
      await poll(
        "a hit",
        async () => ((await statusOf("shop", sent)) === 200 && (await hits()) !== before) || undefined,
        20_000,
      );
    }
    await remember(token);
    assert.equal(await statusOf("shop", `${token.slice(0, -8)}AAAAAAAA`), 401);
    // Envoy allows for clocks that differ by a minute.
    const ending = old.tokenOf({ iss, aud: "shop", exp: Math.round(Date.now() / 1000) - 50 });
    await remember(ending);
    await answers("shop", 401, ending);
    await gatewright.remove("remembered.yaml");
  });

  it("guards a Gateway, a listener and a Service with fetched keys", async () => {
    const provider = await provide(old);
    const jwt = { providers: [{ name: "id", issuer: provider.url }] };
    const group = "gateway.networking.k8s.io";
    const targets = {
      whole: { group, kind: "Gateway", name: "whole" },
      section: { group, kind: "Gateway", name: "section", sectionName: "web" },
      inner: { group: "", kind: "Service", name: "inner" },
    };
    const ports = { whole: await freePort(), section: await freePort(), inner: port };
    const to = (name: string) => `  rules: [{backendRefs: [{name: ${name}, port: 80}]}]`;
    await gatewright.write(
      "targets.yaml",
      joinDocuments(
        ...Object.entries(targets).map(([name, each]) => filter(name, { jwt, targetRefs: [each] })),
        ...(["whole", "section"] as const).flatMap((name) => [
          httpGateway(ports[name], name),
          httpRoute(name, `${name}.test`, to("app"), name),
        ]),
        service("inner", [backend]),
        httpRoute("inner", "inner.test", to("inner")),
      ),
    );
    const headers = bearer(old.tokenOf({ iss: provider.url }));
    for (const [name, own] of Object.entries(ports)) {
      const at = { port: own, host: `${name}.test` };
      await eventually(at, "/", ({ status }) => status === 200, { headers, withinMs: 40_000 });
      assert.equal((await send(at, "/")).status, 401, name);
    }
    await gatewright.remove("targets.yaml");
  });

  it("returns 500 until a provider has started, and says why", async () => {
    const provider = await provide(edwards);
    provider.stop();
    const token = edwards.tokenOf({ iss: "late" });
    await gatewright.write("late.yaml", guarded("late", { issuer: "late", keysURL: `${provider.url}/keys` }));
    await says("late", /Accepted=False KeysUnavailable: spec.jwt.providers\[0\]: the keys were never .*ECONNREFUSED/);
    await answers("late", 500, token);
    await provider.start();
    await answers("late", 200, token);
  });

  it("accepts the tokens of one provider while another hangs, and runs the next guard", async () => {
    const [good, slow] = [await provide(next), await provide(old)];
    slow.instead = () => undefined;
    const both = [good, slow].map(({ url }, index) => ({ name: `p${index}`, issuer: url }));
    const deny = { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] };
    await gatewright.write(
      "two.yaml",
      joinDocuments(
        filter("two", { jwt: { providers: both, optional: true } }),
        filter("deny", { rbac: deny }),
        route("two", "two", "deny"),
      ),
    );
    const token = next.tokenOf({ iss: good.url });
    await answers("two", 200, token);
    await says("two", /Accepted=True.*\nKeysFresh=False KeysUnavailable: spec.jwt.providers\[1\]/);
    assert.equal(await statusOf("two", old.tokenOf({ iss: slow.url })), 401);
    assert.equal((await send(target("two"), "/admin", { headers: bearer(token) })).status, 403);
  });

  it("trusts a private CA only for the filter that names it", async () => {
    const { url: issuer } = await provide(next, certificate);
    const caFrom = { kind: "ConfigMap", name: "ca", key: "ca.crt" };
    await gatewright.write("ca.yaml", joinDocuments(guarded("ca", { issuer, caFrom }), guarded("no-ca", { issuer })));
    await answers("ca", 200, next.tokenOf({ iss: issuer }));
    await says("no-ca", /KeysUnavailable.*certificate/);
    assert.equal(await statusOf("no-ca", next.tokenOf({ iss: issuer })), 500);
  });

  it("calls a Service with its BackendTLSPolicy, and only with a grant from another namespace", async () => {
    const provider = await provide(next, certificate);
    const issuer = (provider.issuer = "https://id.invalid");
    const policy = (name: string, hostname: string) =>
      manifestText("BackendTLSPolicy", name, {
        spec: {
          targetRefs: [{ group: "", kind: "Service", name }],
          validation: { hostname, caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] },
        },
      });
    await gatewright.write(
      "service.yaml",
      joinDocuments(
        ...Object.entries({ id: "id.internal", other: "other.internal" }).flatMap(([name, hostname]) => [
          service(name, [provider]),
          policy(name, hostname),
          guarded(name, { issuer, backendRef: { name, port: 80 } }),
        ]),
        service("id", [provider], "team-b"),
        guarded("foreign", { issuer, backendRef: { name: "id", namespace: "team-b", port: 80 } }),
      ),
    );
    await answers("id", 200, next.tokenOf({ iss: issuer }));
    assert.deepEqual([...new Set(provider.requests.map(({ headers }) => headers.host))], ["id.invalid"]);
    await says("other", /KeysUnavailable.*none of the names that the BackendTLSPolicy expects/);
    await says("foreign", /Accepted=False RefNotPermitted: spec.jwt.providers\[0\].backendRef/);
  });

  it("keeps the keys through garbage, an outage with changing routes and a restart, until they are too old", async () => {
    const provider = await provide(next);
    const token = next.tokenOf({ iss: provider.url });
    await gatewright.write("kept.yaml", guarded("kept", { issuer: provider.url }));
    await answers("kept", 200, token);
    await steadily("kept", token, async () => {
      provider.instead = (_, response) => response.end("<html>");
      await says(
        "kept",
        /KeysFresh=False FetchFailed: .* last fetched at \S+Z and expire at .*is not an OIDC discovery document/,
      );
      provider.stop();
      await says("kept", /ECONNREFUSED/);
      for (const name of ["one", "other-one", "third"]) {
        await gatewright.write("changing.yaml", route(name, "kept"));
        await answers(name, 200, token);
      }
    });
    await gatewright.stop();
    await gatewright.start();
    await answers("open", 200);
    assert.deepEqual([await statusOf("kept", token), await statusOf("kept")], [200, 401]);
    await gatewright.write("kept.yaml", guarded("kept", { issuer: provider.url, maxKeyAge: "1s1ms" }));
    await answers("kept", 500, token);
    await says("kept", /Accepted=False KeysUnavailable: .* and expired at /);
  });
});
