// ExternalAuth in rules (GEP-1494): no request passes without the server's approval, even if the server fails.
import assert from "node:assert/strict";
import { type AuthServer, startGrpcAuth, startHttpAuth } from "../../support/auth-server.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send, type SendOptions } from "../../support/http-client.ts";
import { openHttp1, openHttp2 } from "../../support/kept-connections.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { startTlsBackend, type TlsBackend } from "../../support/tls-backend.ts";
import { gatewayClass, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../support/standalone.ts";

const auth = (name: string, more: object = {}, namespace?: string) => ({
  type: "ExternalAuth",
  externalAuth: { protocol: "HTTP", http: {}, backendRef: { name, port: 80, namespace }, ...more },
});
const grpcAuth = auth("grpc", { protocol: "GRPC", grpc: {}, http: undefined });

const type = "type.googleapis.com/envoy.extensions.filters.http";
const httpFilter = (name: string, typedConfig: object, filter = name) =>
  manifestText(
    "HTTPFilter",
    { name, namespace: "team-a" },
    { spec: { filter: `envoy.filters.http.${filter}`, typedConfig } },
  );

const rule = (
  path: string,
  filters: readonly object[],
  more: object = { backendRefs: [{ name: "app", port: 80 }] },
) => ({
  matches: [{ path: { value: path } }],
  filters,
  ...more,
});

const route = (name: string, rules: readonly object[]) =>
  manifestText(
    "HTTPRoute",
    { name, namespace: "team-a" },
    {
      spec: {
        parentRefs: [{ name: "gw" }],
        hostnames: [`${name}.example.com`, `${name}.filtered.io`, `${name}.asked.io`],
        rules,
      },
    },
  );

const policy = (name: string, authority: string) =>
  joinDocuments(
    manifestText("ConfigMap", { name, namespace: "team-a" }, { data: { "ca.crt": authority } }),
    manifestText(
      "BackendTLSPolicy",
      { name, namespace: "team-a" },
      {
        spec: {
          targetRefs: [{ group: "", kind: "Service", name }],
          validation: { hostname: "who.example.com", caCertificateRefs: [{ group: "", kind: "ConfigMap", name }] },
        },
      },
    ),
  );

const gatewayOf = (port: number) =>
  manifestText(
    "Gateway",
    { name: "gw", namespace: "team-a" },
    {
      spec: {
        gatewayClassName: "gatewright",
        listeners: [
          { name: "plain", port, protocol: "HTTP", hostname: "*.example.com" },
          {
            name: "filtered",
            port,
            protocol: "HTTP",
            hostname: "*.filtered.io",
            filters: { requests: [filterRef("mark")] },
          },
          {
            name: "asked",
            port,
            protocol: "HTTP",
            hostname: "*.asked.io",
            filters: { requests: [filterRef("buffer"), auth("who")] },
          },
        ],
      },
    },
  );

/** Allows all filters that a rule may have besides. */
const meshConfig = joinDocuments(
  gatewayClass.replace(
    "spec: {",
    "spec: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh, namespace: gatewright-system}, ",
  ),
  manifestText(
    "MeshConfig",
    { name: "mesh", namespace: "gatewright-system" },
    {
      spec: {
        extensionFilters: {
          allowed: ["buffer", "fault", "header_mutation", "rbac"].map((name) => `envoy.filters.http.${name}`),
        },
      },
    },
  ),
);

const toOpen = { type: "ReplaceFullPath", replaceFullPath: "/open" };

describe("ExternalAuth of rules, with real traffic", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let app: EchoBackend;
  let who: AuthServer;
  let grpc: AuthServer;
  let secure: TlsBackend;
  const authority = makeCertificate({ dnsNames: ["authority"], authority: true });
  const stranger = makeCertificate({ dnsNames: ["stranger"], authority: true });

  const get = (path: string, options: SendOptions = {}, host = "app.example.com"): Promise<Answer> =>
    send({ port, host }, path, options);
  const no = { headers: { authorization: "no" } };

  before(async () => {
    app = await startEchoBackend("app");
    who = await startHttpAuth({ "x-user": "alice" });
    grpc = await startGrpcAuth({
      headers: ["x-user", "proxy-authorization"].map((key) => ({ header: { key, value: "bob" } })),
    });
    secure = await startTlsBackend(makeCertificate({ dnsNames: ["who.example.com"], issuer: authority }));
    port = await freePort();
    gateway = await startStandalone({
      files: {
        "class.yaml": meshConfig,
        "gateway.yaml": gatewayOf(port),
        "services.yaml": joinDocuments(
          service("app", [app]),
          service("who", [who]),
          service("grpc", [grpc]),
          service("secure", [secure]),
          service("doubtful", [secure]),
          service("nobody", []),
          service("granted", [who], "infra"),
          policy("secure", authority.certificate),
          policy("doubtful", stranger.certificate),
        ),
        "filters.yaml": joinDocuments(
          httpFilter("buffer", { "@type": `${type}.buffer.v3.BufferPerRoute`, buffer: { maxRequestBytes: 100 } }),
          httpFilter("fault", {
            "@type": `${type}.fault.v3.HTTPFault`,
            delay: { fixedDelay: "0.001s", percentage: {} },
          }),
          httpFilter("rbac", {
            "@type": `${type}.rbac.v3.RBACPerRoute`,
            rbac: {
              rules: {
                action: "DENY",
                policies: {
                  one: {
                    permissions: [{ header: { name: "x-bad", presentMatch: true } }],
                    principals: [{ any: true }],
                  },
                },
              },
            },
          }),
          httpFilter(
            "mark",
            {
              "@type": `${type}.header_mutation.v3.HeaderMutationPerRoute`,
              mutations: { requestMutations: [{ append: { header: { key: "x-listener", value: "1" } } }] },
            },
            "header_mutation",
          ),
        ),
        "route.yaml": route("app", [
          rule("/open", []),
          rule("/http", [
            auth("who", {
              http: { path: "/ask", allowedHeaders: ["X-A"], allowedResponseHeaders: ["x-user"] },
              forwardBody: { maxSize: 10 },
            }),
          ]),
          rule("/grpc", [grpcAuth]),
          rule("/grpc-body", [
            { ...grpcAuth, externalAuth: { ...grpcAuth.externalAuth, forwardBody: { maxSize: 10 } } },
          ]),
          rule("/secure", [auth("secure")]),
          rule("/doubtful", [auth("doubtful")]),
          rule("/unanswered", [auth("nobody")]),
          rule("/missing", [auth("missing")]),
          rule("/not-granted", [auth("granted", {}, "infra")]),
          rule("/redirect", [auth("who"), { type: "RequestRedirect", requestRedirect: { path: toOpen } }], {}),
          rule("/cors", [
            { type: "CORS", cors: { allowOrigins: ["https://a.io"], allowMethods: ["PUT"] } },
            auth("who"),
          ]),
          rule("/all", [
            filterRef("buffer"),
            filterRef("fault"),
            filterRef("rbac"),
            auth("who", { http: { allowedResponseHeaders: ["x-user"] } }),
          ]),
        ]),
        "claims.yaml": route("claims", [
          rule("/", [
            auth("who", {
              http: {
                allowedHeaders: ["x-user", "x-my-role", "x_my.role"],
                allowedResponseHeaders: ["x-user", "x-my-role"],
              },
            }),
          ]),
        ]),
      },
    });
    await eventually({ port, host: "claims.example.com" }, "/", ({ status }) => status === 200, { withinMs: 60_000 });
    await eventually({ port, host: "app.example.com" }, "/open", ({ status }) => status === 200, { withinMs: 60_000 });
  });

  after(async () => {
    await gateway?.close();
    secure?.close();
    await Promise.all([app, who, grpc].map((each) => each?.close()));
  });

  it("asks a server over HTTP, and hands its headers to the backend", async () => {
    const { echo } = await get("/http/a?b=c", {
      method: "POST",
      body: "0123456789",
      headers: { "x-a": "1", "x-b": "2" },
    });
    assert.deepEqual([echo?.path, echo?.headers["x-user"]], ["/http/a?b=c", "alice"]);
    const { method, path, host, headers, body } = who.asked().at(-1) ?? assert.fail("nobody was asked");
    assert.deepEqual([method, path, host, body], ["POST", "/ask/http/a?b=c", "app.example.com", "0123456789"]);
    assert.deepEqual([headers["x-a"], headers["x-b"]], ["1", undefined]);
  });

  it("asks a server over gRPC", async () => {
    const { echo } = await get("/grpc");
    assert.deepEqual([echo?.headers["x-user"], echo?.headers["proxy-authorization"]], ["bob", undefined]);
    assert.equal((await get("/grpc", no)).status, 401);
  });

  it("gives the backend only the server's value of a header, even if the server gets the client's", async () => {
    const names = ["x_user", "x-user", "x.user", "x-my-role", "x_my.role", "x-my_role", "x_other"];
    const headers = Object.fromEntries(names.map((name) => [name, "root"]));
    const among = (seen: object = {}) =>
      Object.fromEntries(Object.entries(seen).filter(([name]) => names.includes(name)));
    const { echo } = await get("/", { headers }, "claims.example.com");
    assert.deepEqual(among(echo?.headers), { "x-user": "alice", x_other: "root" });
    assert.deepEqual(among(who.asked().at(-1)?.headers), {
      "x-user": "root",
      "x-my-role": "root",
      "x_my.role": "root",
    });
    for (const sent of [{ "x-user": "root", x_user: "root", "x.user": "root" }, { x_user: "root" }]) {
      const overGrpc = await get("/grpc", { headers: { ...sent, x_other: "root" } });
      assert.deepEqual(among(overGrpc.echo?.headers), { "x-user": "bob", x_other: "root" });
    }
  });

  it("returns the server's denial, and does not call it for other rules", async () => {
    const [seen, asked] = [app.seen(), who.asked().length];
    const { status, body, headers } = await get("/http", no);
    assert.deepEqual([status, body, headers["x-denied"]], [401, "who are you?", "by the auth server"]);
    assert.equal(app.seen(), seen);
    assert.equal((await get("/open", no)).status, 200);
    assert.equal(who.asked().length, asked + 1);
  });

  it("calls the server over verified TLS if it has a BackendTLSPolicy", async () => {
    assert.equal((await get("/secure")).status, 200);
    const requests = secure.requests();
    assert.equal((await get("/doubtful")).status, 503);
    assert.deepEqual([secure.requests(), secure.plaintext()], [requests, 0]);
  });

  it("fails closed if the server is silent or unavailable", async () => {
    const seen = app.seen();
    assert.equal((await get("/unanswered")).status, 503);
    assert.equal((await get("/missing")).status, 500);
    assert.equal((await get("/not-granted")).status, 500);
    assert.equal(app.seen(), seen);
    const { status } = await gateway.statusWhen("HTTPRoute", "team-a", "app", ({ status: { parents = [] } }) =>
      hasCondition(parents[0]?.conditions, "ResolvedRefs", "False", "BackendNotFound"),
    );
    const message = status.parents?.[0]?.conditions.find((condition) => condition.type === "ResolvedRefs")?.message;
    assert.match(
      message ?? "",
      /rules\[7\]\.filters\[0\]\.externalAuth\.backendRef: Service team-a\/missing does not exist/,
    );
    assert.match(message ?? "", /rules\[8\].* no ReferenceGrant/);
  });

  it("follows a ReferenceGrant for HTTPRoutes", async () => {
    const grant = manifestText(
      "ReferenceGrant",
      { name: "auth", namespace: "infra" },
      {
        spec: {
          from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "team-a" }],
          to: [{ group: "", kind: "Service", name: "granted" }],
        },
      },
    );
    await gateway.write("grant.yaml", grant);
    await eventually({ port, host: "app.example.com" }, "/not-granted", ({ status }) => status === 200);
    assert.equal((await get("/not-granted", no)).status, 401);
  });

  it("runs before redirects and after CORS preflights, which carry no credentials", async () => {
    assert.equal((await get("/redirect", no)).status, 401);
    assert.equal((await get("/redirect")).status, 302);
    const headers = { origin: "https://a.io", "access-control-request-method": "PUT", authorization: "no" };
    assert.equal((await get("/cors", { method: "OPTIONS", headers })).status, 200);
    assert.equal((await get("/cors", no)).status, 401);
  });

  it("forwards bodies of any size, unless the server reads them", async () => {
    const post = (path: string, size: number) => get(path, { method: "POST", body: "a".repeat(size) });
    const { status, echo } = await post("/grpc", 3_000_000);
    assert.deepEqual([status, echo?.headers["content-length"]], [200, "3000000"]);
    for (const [path, server] of [
      ["/http", who],
      ["/grpc-body", grpc],
    ] as const) {
      assert.equal((await post(path, 10)).status, 200, path);
      const asked = server.asked().length;
      assert.equal((await post(path, 11)).status, 413, path);
      assert.deepEqual([server.asked().length, server.asked().at(-1)?.body], [asked, "a".repeat(10)], path);
    }
  });

  it("works beside all other filters of its rule, and behind those of the listener", async () => {
    for (const host of ["app.example.com", "app.filtered.io"]) {
      const { status, echo } = await get("/all", { method: "POST", body: "a" }, host);
      assert.deepEqual([status, echo?.headers["x-user"]], [200, "alice"], host);
      assert.equal(echo?.headers["x-listener"], host.endsWith("io") ? "1" : undefined);
      assert.equal((await get("/all", no, host)).status, 401, host);
      assert.equal((await get("/all", { headers: { "x-bad": "1" } }, host)).status, 403, host);
      assert.equal((await get("/all", { method: "POST", body: "a".repeat(101) }, host)).status, 413, host);
    }
  });

  it("of a listener keeps the limit of `buffer` in force", async () => {
    for (const [size, status] of [
      [100, 200],
      [101, 413],
      [300_000, 413],
    ] as const)
      assert.equal((await get("/open", { method: "POST", body: "a".repeat(size) }, "app.asked.io")).status, status);
  });

  it("guards open connections from the moment that a rule first asks for it", async () => {
    const target = { port, host: "first.example.com" };
    await gateway.write("first.yaml", route("first", [rule("/", [])]));
    await eventually(target, "/", ({ status }) => status === 200);
    const connections = [openHttp1(target), openHttp2(target)];
    for (const { ask } of connections) assert.equal(await ask("/", no.headers), 200);
    await gateway.write("first.yaml", route("first", [rule("/", [auth("who")])]));
    await eventually(target, "/", ({ status }) => status === 401, no);
    for (const { ask, isKept } of connections) {
      assert.equal(await ask("/", no.headers), 401);
      assert.equal(await ask("/", {}), 200);
      assert.ok(isKept());
    }
    for (const { close } of connections) close();
  });
});
