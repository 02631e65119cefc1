// Public reports of other gateways about matches, filters and certificates, tried on a real Envoy.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { createServer } from "node:https";
import { makeCertificate } from "../../support/certificates.ts";
import { send } from "../../support/http-client.ts";
import { filterRef, prefixRewrite } from "../../support/manifest.ts";
import { askByTls } from "../../support/tls-client.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { atPath } from "../support/filters.ts";
import { service } from "../support/manifests.ts";
import { hasCondition } from "../support/standalone.ts";

const app = to("app");
const filtered = (...filters: readonly object[]) => ({ filters, ...app });
const redirect = (requestRedirect: object) => ({ filters: [{ type: "RequestRedirect", requestRedirect }] });
const certificateOf = (name: string, more = {}) => makeCertificate({ dnsNames: [`${name}.example`], ...more });

describe("public reports about rules and certificates", function () {
  this.timeout(120_000);
  const { add, ask, backend, filter, listener, object, output, ports, route, secret, status } = useCaseGateway([
    "basic_auth",
  ]);
  const conditionsOf = async (name: string) => (await status("HTTPRoute", name)).parents?.[0]?.conditions;
  const isUnresolved = async (name: string) =>
    hasCondition(
      (await status("Gateway", "gw")).listeners?.find((each) => each.name === name)?.conditions,
      "ResolvedRefs",
      "False",
      "InvalidCertificateRef",
    );

  /** Adds a listener. The returned function sends a request that trusts only its certificate. */
  function secured(name: string, certificate = certificateOf(name), rules: readonly object[] = [app], more = {}) {
    secret(name, certificate);
    listener(name, more);
    route(name, rules);
    return () => send({ port: ports.tls, host: `${name}.example`, tls: { ca: certificate.certificate } }, "/");
  }

  // https://github.com/traefik/traefik/issues/12795
  route("any", [{ ...atPath("/long/path"), ...to("other") }], { hostnames: [] });
  it("prefers a route with a hostname to one without", async () => {
    assert.equal((await ask("app", "/long/path")).echo?.backend, "app");
    assert.equal((await ask("unknown", "/long/path")).echo?.backend, "other");
  });

  // https://github.com/envoyproxy/gateway/pull/8186
  listener("narrow", { protocol: "HTTP", hostname: "*.narrow.example", tls: undefined });
  route("wide", [app], { hostnames: ["*.example"], parentRefs: [{ name: "gw", sectionName: "narrow" }] });
  it("intersects the wildcards of a route and its listener", async () => {
    assert.deepEqual([(await ask("a.b.narrow")).status, (await ask("narrow")).status], [200, 404]);
  });

  // https://github.com/cilium/cilium/issues/47000
  route("regex", [
    { matches: [{ queryParams: [{ type: "RegularExpression", name: "q", value: "(?!a)" }] }], ...app },
    to("other"),
  ]);
  it("reports an invalid expression and serves the other rules", async () => {
    assert.equal((await ask("regex", "/?q=b")).echo?.backend, "other");
    assert.ok(hasCondition(await conditionsOf("regex"), "PartiallyInvalid", "True"));
  });

  // https://github.com/nginx/nginx-gateway-fabric/pull/5122
  route("dollar", [
    { ...atPath("/$a"), ...filtered(prefixRewrite("/")) },
    { ...atPath("/$b"), ...filtered(prefixRewrite("/$1")) },
  ]);
  it("rewrites paths with a dollar sign", async () => {
    assert.equal((await ask("dollar", "/$a/x?$top=1")).echo?.path, "/x?$top=1");
    assert.equal((await ask("dollar", "/$b/x")).echo?.path, "/$1/x");
  });

  // https://github.com/envoyproxy/gateway/issues/9016
  filter("brand", { pathRewrite: { pattern: "^/(.*)/(.*)", replacement: "/$2?brand=$1" } });
  route("brand", [filtered(filterRef("brand"))]);
  it("rejects a rewrite that would send two question marks", async () => {
    assert.equal((await ask("brand", "/a/b?c=1")).status, 500);
    assert.match(JSON.stringify(await conditionsOf("brand")), /replacement/);
  });

  // https://github.com/cilium/cilium/issues/48373
  const sameScheme = secured("scheme", undefined, [
    redirect({ scheme: "https", path: { type: "ReplaceFullPath", replaceFullPath: "/admin" } }),
  ]);
  it("redirects to the scheme that the listener has", async () => {
    assert.equal((await sameScheme()).headers["location"], "https://scheme.example/admin");
  });

  // https://github.com/envoyproxy/gateway/pull/9349
  const moved = secured("moved", undefined, [redirect({ hostname: "new.example" })]);
  it("redirects to the port of each listener", async () => {
    assert.equal((await ask("moved")).headers["location"], `http://new.example:${ports.http}/`);
    assert.equal((await moved()).headers["location"], `https://new.example:${ports.tls}/`);
  });

  // https://github.com/istio/istio/issues/59933
  route("lines", [
    filtered({
      type: "ResponseHeaderModifier",
      responseHeaderModifier: { set: [{ name: "content-security-policy", value: "a;\nb;\n" }] },
    }),
  ]);
  it("rejects a header value of several lines, and names the field", async () => {
    assert.equal((await ask("lines")).echo, undefined);
    assert.match(output(), /lines.*responseHeaderModifier\.set\[0\]\.value/);
  });

  // https://github.com/cilium/cilium/pull/47599
  route("host", [
    filtered({
      type: "RequestHeaderModifier",
      requestHeaderModifier: { set: [{ name: "Host", value: "inner.example" }] },
    }),
  ]);
  it("sets Host by a header modifier", async () => {
    assert.equal((await ask("host")).echo?.host, "inner.example");
  });

  // https://github.com/envoyproxy/gateway/pull/8675
  add(service("empty", []));
  route("mirror", [filtered({ type: "RequestMirror", requestMirror: { backendRef: { name: "empty", port: 80 } } })]);
  it("serves a rule whose mirror has no endpoints", async () => {
    assert.equal((await ask("mirror", "/", { method: "POST", body: Buffer.alloc(2 ** 20) })).status, 200);
    assert.ok(hasCondition(await conditionsOf("mirror"), "ResolvedRefs", "True"));
  });

  // https://github.com/envoyproxy/gateway/pull/9238
  route("retry", [{ retry: { codes: [500], attempts: 2 }, ...app }]);
  it("retries without a backoff", async () => {
    assert.equal((await ask("retry", "/?status=500&fail=2&id=a")).status, 200);
    assert.equal((await ask("retry", "/?status=500&fail=3&id=b")).status, 500);
  });

  // https://github.com/kgateway-dev/kgateway/issues/14123
  route("session", [{ ...atPath("/shop"), sessionPersistence: { type: "Cookie", cookie: {} }, ...app }]);
  it("sets the path of a session's cookie", async () => {
    assert.match(String((await ask("session", "/shop/a/b")).headers["set-cookie"]), /; Path=\/(;|$)/);
  });

  // https://github.com/cilium/cilium/issues/47877
  add(service("auth", [], "team-b"));
  route("grant", [
    filtered({
      type: "ExternalAuth",
      externalAuth: { protocol: "HTTP", http: {}, backendRef: { name: "auth", namespace: "team-b", port: 80 } },
    }),
  ]);
  it("fails closed if no ReferenceGrant permits the authorization server", async () => {
    assert.equal((await ask("grant")).status, 500);
    assert.ok(hasCondition(await conditionsOf("grant"), "ResolvedRefs", "False", "RefNotPermitted"));
  });

  // https://github.com/envoyproxy/gateway/pull/8557
  const hash = createHash("sha1").update("secret").digest("base64");
  object("v1", "Secret", "users", { stringData: { users: `a:{SHA}${hash}\r\n\r\nb:{SHA}${hash}\r\n` } });
  filter("users", { basicAuth: { usersFrom: { name: "users", key: "users" } } });
  route("users", [filtered({ type: "CORS", cors: { allowOrigins: ["https://app.example"] } }, filterRef("users"))]);
  it("reads an htpasswd file with CRLF", async () => {
    assert.equal((await ask("users", "/", { headers: { authorization: `Basic ${btoa("a:secret")}` } })).status, 200);
  });

  // https://github.com/cilium/cilium/issues/45272
  it("answers a preflight before authentication, and lets the browser read a 401", async () => {
    const headers = { origin: "https://app.example", "access-control-request-method": "GET" };
    for (const [method, expected] of [
      ["OPTIONS", 200],
      ["GET", 401],
    ] as const) {
      const answer = await ask("users", "/", { method, headers });
      assert.deepEqual([answer.status, answer.headers["access-control-allow-origin"]], [expected, headers.origin]);
    }
  });

  // https://github.com/envoyproxy/gateway/issues/9471
  const twice = secured("twice", makeCertificate({ dnsNames: ["twice.example", "twice.example"] }));
  it("serves a certificate that has a name twice", async () => assert.equal((await twice()).status, 200));

  // https://github.com/envoyproxy/gateway/pull/9338
  const curve = certificateOf("curve");
  const parameters = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";
  const withParameters = secured("curve", {
    ...curve,
    privateKey: parameters + curve.keys.privateKey.export({ type: "sec1", format: "pem" }),
  });
  it("reads a key after its EC parameters", async () => assert.equal((await withParameters()).status, 200));

  // https://github.com/kgateway-dev/kgateway/issues/13963
  const partly = secured("partly", undefined, [app], {
    tls: { certificateRefs: [{ name: "missing" }, { name: "partly" }] },
  });
  it("serves a listener if one of its Secrets is missing", async () => {
    assert.equal((await partly()).status, 200);
    assert.ok(await isUnresolved("partly"));
  });

  // https://github.com/envoyproxy/gateway/issues/9225
  const issuer = certificateOf("issuer", { authority: true });
  const old = certificateOf("expired", { issuer, notBefore: new Date("2020-01-01"), notAfter: new Date("2021-01-01") });
  const expired = secured("expired", { ...old, certificate: old.certificate + issuer.certificate });
  it("keeps an expired certificate at the head of its chain", () =>
    assert.rejects(expired, { code: "CERT_HAS_EXPIRED" }));

  // https://github.com/cilium/cilium/issues/47590
  const inner = certificateOf("inner");
  backend(
    "inner",
    createServer({ cert: inner.certificate, key: inner.privateKey, minVersion: "TLSv1.3" }, (_, response) =>
      response.writeHead(202).end(),
    ),
  );
  listener("inner", { protocol: "TLS", tls: { mode: "Passthrough" } });
  route("inner", [to("inner")], {}, "TLSRoute");
  it("passes one host through beside a wildcard listener for HTTPS", async () => {
    assert.equal((await askByTls({ port: ports.tls, host: "inner.example" })).answer, "202");
    assert.equal((await askByTls({ port: ports.tls, host: "app.example" })).answer, "200");
  });

  // https://github.com/envoyproxy/gateway/pull/9412
  object("v1", "ConfigMap", "inner", { data: { "ca.crt": inner.certificate } });
  object("gateway.networking.k8s.io/v1", "BackendTLSPolicy", "inner", {
    spec: {
      targetRefs: [{ group: "", kind: "Service", name: "inner" }],
      validation: { hostname: "inner.example", caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "inner" }] },
    },
  });
  route("modern", [to("inner")]);
  it("connects to a backend that requires TLS 1.3", async () => assert.equal((await ask("modern")).status, 202));
});
