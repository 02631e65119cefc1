import assert from "node:assert/strict";
import { type OidcProvider, startOidcProvider } from "../../../../../test/support/oidc-provider.ts";
import { startStrictProvider } from "../../../../../test/support/strict-provider.ts";
import { createClusterFacts } from "../cluster-facts.ts";
import type { ClusterReader } from "../reader.ts";
import { checkLogins } from "./logins.ts";

const accepted = [{ type: "Accepted", status: "True", observedGeneration: 1 }];
const metadata = (name: string, namespace = "a") => ({ name, namespace, generation: 1 });

type Case = {
  readonly oidc?: object;
  readonly filter?: object;
  readonly secret?: string;
  readonly host?: string;
  readonly replicas?: number;
  readonly fetch?: object;
  readonly skipsProviders?: boolean;
};

describe("doctor: logins", () => {
  let provider: OidcProvider;
  before(async () => {
    provider = await startOidcProvider(["https://shop.example.com"], ["/oauth2/sso/callback"]);
  });
  after(() => provider.close());
  const read: string[] = [];

  async function examine({ host = "shop.example.com", replicas = 1, ...given }: Case = {}): Promise<string> {
    const oidc = { issuer: provider.issuer, clientID: "app", clientSecretFrom: { name: "client" }, ...given.oidc };
    const rules = [{ filters: [{ extensionRef: { kind: "HTTPFilter", name: "sso" } }] }];
    const status = { parents: [{ parentRef: { name: "web" }, conditions: accepted }] };
    const fetch = given.fetch ?? { allowedCIDRs: ["127.0.0.1/32"], insecureHosts: [new URL(provider.issuer).host] };
    const listeners = [{ name: "https", protocol: "HTTPS", port: 443, hostname: "*.example.com" }];
    const objects: Readonly<Record<string, unknown>> = {
      httpfilters: { metadata: metadata("sso"), spec: { oidc }, ...given.filter },
      httproutes: { metadata: metadata("app"), spec: { hostnames: [host], rules }, status },
      gateways: { kind: "Gateway", metadata: metadata("web"), spec: { listeners } },
      deployments: { metadata: { ...metadata("web"), ownerReferences: [{ name: "web" }] }, spec: { replicas } },
      meshconfigs: { spec: { modules: { fetch } } },
      secrets: {
        data: {
          "client-id": btoa("app\n"),
          "client-secret": btoa(given.secret ?? `${provider.settings.clientSecret}\n`),
        },
      },
    };
    const reader = {
      list: async ({ plural }: { plural: string }) => [objects[plural] ?? []].flat(),
      get: async ({ plural, namespace }: { plural: string; namespace: string }) => {
        read.push(namespace);
        return objects[plural];
      },
    } as unknown as ClusterReader;
    const options = { namespace: "root", mesh: false, kubernetesVersion: "", controllerName: "", nowMs: 0 };
    const results = await checkLogins(
      createClusterFacts(reader, { ...options, skipsProviders: given.skipsProviders ?? false }),
    );
    return results.map(({ verdict, message, advice = "" }) => `${verdict} ${message} | ${advice}`).join("\n");
  }

  it("tries the keys, the client and the redirect URI", async () => {
    const fine =
      /^ok HTTPFilter a\/sso: .*does not reject the client; it knows https:\/\/shop\.example\.com\/oauth2\/sso\/callback \| $/;
    assert.match(await examine(), fine);
    assert.match(await examine({ oidc: { clientID: undefined, clientIDFrom: { name: "client" } } }), fine);
    assert.match(await examine({ oidc: { clientID: "basic", clientAuthentication: "Basic" } }), fine);
  });

  it("tries Basic authentication too, unless the filter names the method", async () => {
    const strict = await startStrictProvider({ realm: { secret: "right", takesOnlyBasic: true, offersBoth: true } });
    const fetch = { allowedCIDRs: ["127.0.0.1/32"], insecureHosts: [`127.0.0.1:${strict.port}`] };
    const tried = (more: object) =>
      examine({ fetch, secret: "right", oidc: { issuer: strict.issuerOf("realm"), ...more } });
    try {
      assert.match(await tried({}), /^ok /);
      assert.match(await tried({ clientAuthentication: "Post" }), /^error .*set clientAuthentication to Basic$/);
    } finally {
      strict.close();
    }
  });

  it("finds a wrong secret, and does not show it", async () => {
    const found = await examine({ secret: "hunter2" });
    assert.match(found, /^error HTTPFilter a\/sso: the provider rejects the client app: invalid_client/);
    assert.doesNotMatch(found, /hunter2/);
  });

  it("finds a redirect URI that is not registered", async () =>
    assert.match(
      await examine({ host: "new.example.com" }),
      /^error .*rejects the redirect URI https:\/\/new\.example\.com\/oauth2\/sso\/callback/,
    ));

  it("finds a wrong issuer, and missing keys", async () => {
    assert.match(await examine({ oidc: { issuer: `${provider.issuer}/` } }), /^error .*names the issuer/);
    assert.match(await examine({ oidc: { keysURL: `${provider.issuer}/none` } }), /^error .*does not have it/);
  });

  it("calls only the addresses that the operator may call", async () => {
    assert.match(await examine({ fetch: {} }), /^error .*an address of this machine/);
    assert.match(
      await examine({ fetch: {}, filter: { status: { conditions: accepted } } }),
      /^unknown .*cannot be tested from here/,
    );
  });

  it("reads another namespace's Secret only for a filter that the operator has accepted", async () => {
    const oidc = { clientSecretFrom: { name: "client", namespace: "b" } };
    const outdated = { status: { conditions: [{ ...accepted[0], observedGeneration: 0 }] } };
    for (const filter of [{}, outdated]) assert.match(await examine({ oidc, filter }), /^error .*was not tested/);
    assert.ok(!read.includes("b"));
    assert.match(await examine({ oidc, filter: { status: { conditions: accepted } } }), /^ok /);
  });

  it("names the remedies if two Envoys can redeem a refresh token, until one is in place", async () => {
    const several = { replicas: 3, skipsProviders: true };
    assert.match(
      await examine(several),
      /^warning .*two Envoys of Gateway a\/web .*Max Reuse 2 or more.*useRefreshToken: false$/,
    );
    assert.equal(await examine({ ...several, oidc: { useRefreshToken: false } }), "");
    const annotations = { "gatewright.dev/refresh-tokens": "reusable" };
    assert.equal(await examine({ ...several, filter: { metadata: { ...metadata("sso"), annotations } } }), "");
  });
});
