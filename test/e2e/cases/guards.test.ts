// Requests and broken listeners that must not get past a guard, on a real Envoy.
import assert from "node:assert/strict";
import { generateKeyPairSync, hash, sign } from "node:crypto";
import { makeCertificate } from "../../support/certificates.ts";
import { askByTls } from "../../support/tls-client.ts";
import { describeWithHttp3, to, useCaseGateway } from "../support/case-gateway.ts";
import { atPath, guard, httpFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";

const app = to("app");
const base64url = (text: string) => Buffer.from(text).toString("base64url");
const tls = (secret: string, ca?: string) => ({
  certificateRefs: [{ name: secret }],
  ...(ca && { options: { "gatewright.dev/client-ca": `ConfigMap/${ca}` } }),
});
const append = (key: string, action: string, value = "new") => ({ append: { record: { key, value }, action } });

describeWithHttp3("guards", function (protocol) {
  this.timeout(120_000);
  const { add, ask, filter, listener, object, ports, route } = useCaseGateway(
    ["rbac", "header_mutation", "api_key_auth", "basic_auth", "jwt_authn"],
    protocol,
  );
  const through = (name: string) => route(name, [{ filters: [filterRef(name)], ...app }]);
  add(httpFilter("guard", guard("x-key")));

  describe("of a listener that cannot be served", () => {
    const answer = async (name: string, serverName = name) =>
      (
        await askByTls({ port: ports.tls, host: `${name}.example`, serverName: `${serverName}.example` })
      ).answer.replace(/^error.*/, "closed");
    const filters = { requests: [filterRef("guard")] };
    object("v1", "ConfigMap", "ca", {
      data: { "ca.crt": makeCertificate({ dnsNames: ["ca"], authority: true }).certificate },
    });
    route("all", [app], { hostnames: ["*.example", "staff.example"] });

    listener("staff", { tls: tls("missing", "ca") });
    listener("filtered", { filters });
    listener("lost", { tls: tls("missing", "missing") });
    listener("kinds", { tls: tls("https", "ca"), allowedRoutes: { kinds: [{ kind: "HttpRoute" }] } });
    listener("twin", { tls: tls("https", "ca") });
    listener("rival", { hostname: "twin.example", protocol: "TLS", tls: { mode: "Passthrough" } });
    it("keep its host from a wildcard listener for HTTPS", () =>
      Promise.all(
        ["staff", "filtered", "lost", "kinds", "twin"].map(async (name) =>
          assert.deepEqual([await answer(name), await answer(name, "app")], ["closed", "421"], name),
        ),
      ));

    listener("streams", { protocol: "TLS", hostname: "*.tls.example", tls: tls("https") });
    listener("a.tls", { protocol: "TLS", tls: tls("missing", "ca") });
    listener("b.tls", { protocol: "TLS", tls: tls("https", "missing") });
    route("streams", [app], { hostnames: ["*.tls.example", "a.tls.example"] }, "TLSRoute");
    it("keep its host from a wildcard listener for TLS", async () => {
      assert.deepEqual(
        [await answer("a.tls"), await answer("b.tls"), await answer("c.tls")],
        ["closed", "closed", "200"],
      );
    });

    listener("plain", { protocol: "HTTP", tls: undefined, filters, allowedRoutes: { kinds: [{ kind: "HttpRoute" }] } });
    it("keep its host from a wider listener for HTTP", async () =>
      assert.equal((await ask("plain")).status, protocol === "HTTP/3" ? 421 : 404));

    listener("public");
    it("are the only reason to keep a host", async () => assert.equal(await answer("public"), "200"));
  });

  // https://github.com/istio/istio/pull/61478
  describe("of a path", () => {
    const guarded = { filters: [filterRef("guard")], ...app };
    route("paths", [{ ...atPath("/admin"), ...guarded }, app]);
    for (const [expected, ...paths] of [
      [403, "/a/..;x/admin", "/a/%2e%2e/admin", "/.;/admin"],
      [400, "/a/%2e%2e;x/admin", "/a/.%2E;/admin?q", "/%2e;x/admin", "/a\\..;x/admin", "/admin/a/%2e.;"],
      [200, "/a;jsessionid=1", "/a..;x/b", "/...;x", "/a?next=/..;x/"],
    ] as const)
      it(`answer ${expected} to ${paths.join(" ")}`, async () => {
        for (const path of paths) assert.equal((await ask("paths", path)).status, expected, path);
      });

    const rewrite = {
      type: "URLRewrite",
      urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/a" } },
    };
    route("part", [{ ...atPath("/a"), ...app }]);
    route("rewritten", [{ filters: [rewrite], ...app }]);
    route("whole", [guarded]);
    route("of-backend", [{ backendRefs: [{ ...app.backendRefs[0], filters: guarded.filters }] }]);
    it("return 400 to a dot segment on every kind of host", async () => {
      for (const name of ["app", "part", "rewritten", "whole", "of-backend"])
        assert.equal((await ask(name, "/a/%2e%2e;x/admin")).status, 400, name);
    });
  });

  describe("that change the request", () => {
    const others = "z=a%20b+c&x=a%26r=1&flag&n=%0A%C3%A4%25&z=%";
    const seen = async (name: string, path: string, headers = {}) => (await ask(name, path, { headers })).echo?.path;

    filter("remove", { headerMutation: { queryParameters: { remove: ["r", "l[]"] } } });
    through("remove");
    it("remove a parameter in every spelling, and keep the others as they are", async () => {
      assert.equal(await seen("remove", `/?r=1&${others}&%72=2&r&l%5b%5D=3`), `/?${others}`);
      assert.equal(await seen("remove", "/a?r=1"), "/a");
    });

    filter("set", { headerMutation: { queryParameters: { set: [{ name: "q", value: "%REQ(x-q)%" }] } } });
    through("set");
    it("encode the values that they set", async () => {
      assert.equal(await seen("set", `/?q=1&${others}`, { "x-q": "a &r=%" }), `/?${others}&q=a%20%26r%3D%25`);
      assert.equal(await seen("set", "/?q=1"), "/?q=");
    });

    const queryParameterMutations = [
      append("a", "APPEND_IF_EXISTS_OR_ADD"),
      append("b", "ADD_IF_ABSENT"),
      append("c", "OVERWRITE_IF_EXISTS", ""),
    ];
    add(
      httpFilter("actions", ["header_mutation", "HeaderMutationPerRoute", { mutations: { queryParameterMutations } }]),
    );
    through("actions");
    it("follow Envoy's actions", async () => {
      assert.equal(await seen("actions", "/"), "/?a=new&b=new");
      assert.equal(await seen("actions", "/?b=1&c=1&a=1"), "/?b=1&a=1&a=new&c=");
    });

    add(
      httpFilter("key", [
        "api_key_auth",
        "ApiKeyAuth",
        {
          credentials: [{ key: "k", client: "c" }],
          keySources: [{ query: "key" }],
          forwarding: { hideCredentials: true },
        },
      ]),
    );
    through("key");
    it("hide an API key, and keep the other parameters", async () => {
      assert.equal(await seen("key", `/?key=k&${others}`), `/?${others}`);
    });

    const { publicKey, privateKey } = generateKeyPairSync("ed25519");
    const unsigned = `${base64url('{"alg":"EdDSA"}')}.${base64url('{"iss":"i"}')}`;
    const token = `${unsigned}.${sign(undefined, Buffer.from(unsigned), privateKey).toString("base64url")}`;
    const localJwks = { inlineString: JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] }) };
    add(
      httpFilter("jwt", [
        "jwt_authn",
        "JwtAuthentication",
        {
          providers: { p: { issuer: "i", localJwks } },
          rules: [{ match: { prefix: "/" }, requires: { providerName: "p" } }],
        },
      ]),
    );
    through("jwt");
    it("hide a token, and keep the other parameters", async () => {
      assert.equal(await seen("jwt", `/?access_token=${token}&${others}`), `/?${others}`);
      assert.equal(await seen("jwt", `/?${others}`, { authorization: `Bearer ${token}` }), `/?${others}`);
      assert.equal((await ask("jwt", "/?access_token=wrong")).status, 401);
    });

    it("leave no query where the credentials were all of it", async () => {
      assert.equal(await seen("jwt", `/a%20b?access_token=${token}`), "/a%20b");
      assert.equal(await seen("key", "/a%20b?key=k&key=k"), "/a%20b");
    });

    const naming: Parameters<typeof httpFilter>[1][] = [
      [
        "basic_auth",
        "BasicAuth",
        { users: { inlineString: `i:{SHA}${hash("sha1", "p", "base64")}` }, forwardUsernameHeader: "X-User" },
      ],
      [
        "api_key_auth",
        "ApiKeyAuth",
        {
          credentials: [{ key: "k", client: "i" }],
          keySources: [{ header: "x-key" }],
          forwarding: { header: "x-user" },
        },
      ],
      [
        "jwt_authn",
        "JwtAuthentication",
        {
          providers: { p: { issuer: "i", localJwks, claimToHeaders: [{ claimName: "iss", headerName: "x-user" }] } },
          rules: [{ match: { prefix: "/" }, requires: { providerName: "p" } }],
        },
      ],
    ];
    for (const [index, config] of naming.entries()) {
      add(httpFilter(`naming-${index}`, config));
      through(`naming-${index}`);
      it(`never take the user's name from the client, in any spelling: ${config[0]}`, async () => {
        const headers = { authorization: `Basic ${btoa("i:p")}`, "x-key": "k", "x-user": "forged", X_User: "forged" };
        const { echo, body } = await ask(`naming-${index}`, `/?access_token=${token}`, { headers });
        assert.equal(echo?.headers["x-user"], "i");
        assert.doesNotMatch(body, /forged/);
      });
    }

    listener("many", {
      protocol: "HTTP",
      tls: undefined,
      filters: { requests: ["set", "jwt", "key", "actions", "guard"].map(filterRef) },
    });
    route("many", [
      { matches: [{ queryParams: [{ name: "b", value: "new" }] }], filters: [filterRef("remove")], ...app },
    ]);
    it("work together on a listener, and skip no later filter", async () => {
      const post = (headers: Record<string, string>) =>
        ask("many", `/?r=1&key=k&access_token=${token}&${others}`, {
          method: "POST",
          headers,
          body: Buffer.alloc(2 ** 20),
        });
      assert.equal((await post({ "x-key": "1" })).echo?.path, `/?${others}&q=&a=new&b=new`);
      assert.equal((await ask("many", `/?key=k&access_token=${token}`, { method: "POST", body: "x" })).status, 403);
    });
  });

  const http = { allowedResponseHeaders: ["x-user"] };
  route("auth", [
    {
      filters: [
        { type: "ExternalAuth", externalAuth: { protocol: "HTTP", backendRef: { name: "other", port: 80 }, http } },
      ],
      ...app,
    },
  ]);
  it("never take a header of the authorization server from the client", async () => {
    const headers = { "x-user": "forged", x_user: "forged", "x.user": "forged" };
    const silent = await ask("auth", "/", { headers });
    assert.equal(silent.status, 200);
    assert.doesNotMatch(silent.body, /forged/);
    assert.equal((await ask("auth", "/?header=x-user:real", { headers })).echo?.headers["x-user"], "real");
  });
});
