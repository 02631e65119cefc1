// Common mistakes. The compiler rejects each, or synthesis does with a message that names the construct and the field.
import assert from "node:assert/strict";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { Chart, Size, Testing } from "cdk8s";
import * as kplus from "cdk8s-plus-28";
import * as gw from "./index.ts";

/** An app that is right, for a mistake to be made in it. */
function shop() {
  const app = Testing.app();
  const chart = new Chart(app, "shop", { namespace: "shop" });
  const other = new Chart(app, "other", { namespace: "other" });
  const gateway = new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } });
  const cart = new kplus.Service(chart, "cart", { metadata: { name: "cart" }, ports: [{ port: 8080 }] });
  const secret = { name: "shop-tls" };
  const backends = [gw.Backend.fromService(cart)];
  const route = (rule: gw.HttpRule, hostnames?: readonly string[]) =>
    new gw.HttpRoute(chart, "site", { parents: [gateway], rules: [rule], ...(hostnames && { hostnames }) });
  const matching = (match: NonNullable<gw.HttpRule["matches"]>[number]) => route({ matches: [match], backends });
  const filtering = (...filters: NonNullable<gw.HttpRule["filters"]>) => route({ filters, backends });
  return { app, chart, other, gateway, cart, secret, backends, route, matching, filtering };
}
type Shop = ReturnType<typeof shop>;

const refusedAtSynth: readonly (readonly [string, (shop: Shop) => unknown, string])[] = [
  [
    "a Gateway without a listener",
    ({ chart }) => new gw.Gateway(chart, "empty"),
    "[shop/empty] spec.listeners: Invalid value: 0: spec.listeners in body should have at least 1 items",
  ],
  [
    "a filter's configuration in place of the filter",
    // @ts-expect-error A rule lists filters.
    ({ filtering }) => filtering(gw.FilterConfig.basicAuth({ secretRef: { name: "users" } })),
    "[shop/site] spec.rules[0].filters[0]: it is a filter's configuration; pass it to new HttpFilter() as its filter, and list that here",
  ],
  [
    "two listeners of one name",
    ({ gateway }) => gateway.addListener("http", gw.Listener.http({ port: 81 })),
    "[shop/web] spec.listeners: Invalid value: Listener name must be unique within the Gateway",
  ],
  [
    "two listeners for the same requests",
    ({ gateway }) => gateway.addListener("again", gw.Listener.http()),
    "[shop/web] spec.listeners: Invalid value: Combination of port, protocol and hostname must be unique for each listener",
  ],
  [
    "a listener's name in capitals",
    ({ gateway }) => gateway.addListener("HTTPS", gw.Listener.http({ port: 81 })),
    "[shop/web] spec.listeners[1].name: Invalid value: \"HTTPS\": spec.listeners[1].name in body should match '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'",
  ],
  [
    "a port that does not exist",
    ({ gateway }) => gateway.addListener("x", gw.Listener.http({ port: 70_000 })),
    "[shop/web] spec.listeners[1].port: Invalid value: 70000: spec.listeners[1].port in body should be less than or equal to 65535",
  ],
  [
    "HTTP and TCP on one port",
    ({ gateway }) => gateway.addListener("x", gw.Listener.tcp({ port: 80 })),
    "[shop/web] spec.listeners[0]: port 80 conflicts with x (TCP)",
  ],
  [
    "a listener's hostname with a port",
    ({ gateway }) => gateway.addListener("x", gw.Listener.http({ hostname: "a.com:81" })),
    "[shop/web] spec.listeners[1].hostname: Invalid value: \"a.com:81\": spec.listeners[1].hostname in body should match '^(\\*\\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'",
  ],
  [
    "HTTPS without a certificate",
    ({ gateway }) => gateway.addListener("x", gw.Listener.https({ certificates: [] })),
    "[shop/web] spec.listeners[1].tls: Invalid value: field not found: options evaluating rule: certificateRefs or options must be specified when mode is Terminate",
  ],
  [
    "a certificate of another namespace without a grant",
    ({ other, gateway }) => {
      const secret = new gw.Secret(other, "tls", { type: "kubernetes.io/tls" });
      return gateway.addListener("x", gw.Listener.https({ certificates: [secret] }));
    },
    "[shop/web] spec.listeners[1].tls.certificateRefs[0]: no ReferenceGrant in namespace other permits Gateways in shop to refer to Secret other-tls-c85dc11c",
  ],
  [
    "a certificate that is none",
    ({ chart, gateway }) =>
      gateway.addListener(
        "x",
        gw.Listener.https({ certificates: [new kplus.TlsSecret(chart, "tls", { tlsCert: "x", tlsKey: "y" })] }),
      ),
    "[shop/web] spec.listeners[1].tls.certificateRefs[0]: Secret shop/shop-tls-c8f634ff: tls.crt contains no PEM certificate",
  ],
  [
    "a path without a slash",
    ({ matching }) => matching(gw.Match.prefix("cart")),
    "[shop/site] spec.rules[0].matches[0].path: Invalid value: value must be an absolute path and start with '/' when type one of ['Exact', 'PathPrefix']",
  ],
  [
    "a path with two slashes",
    ({ matching }) => matching(gw.Match.prefix("/a//b")),
    "[shop/site] spec.rules[0].matches[0].path: Invalid value: must not contain '//' when type one of ['Exact', 'PathPrefix']",
  ],
  [
    "a path with a query",
    ({ matching }) => matching(gw.Match.exact("/a?b=c")),
    "[shop/site] spec.rules[0].matches[0].path: Invalid value: must only contain valid characters (matching ^(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|[%][0-9a-fA-F]{2})+$) for types ['Exact', 'PathPrefix']",
  ],
  [
    "a regular expression that is none",
    ({ matching }) => matching(gw.Match.regex("/a(")),
    "[shop/site] spec.rules[0].matches[0].path.value: RE2 rejects it: error parsing regexp: missing closing ): `/a(`",
  ],
  [
    "a look-ahead, which RE2 has not",
    ({ matching }) => matching(gw.Match.regex("/a(?=b)")),
    "[shop/site] spec.rules[0].matches[0].path.value: RE2 rejects it: error parsing regexp: invalid or unsupported Perl syntax: `(?=`",
  ],
  [
    "a header's name with a space",
    ({ matching }) => matching(gw.Match.request({ headers: { "x y": "1" } })),
    "[shop/site] spec.rules[0].matches[0].headers[0].name: Invalid value: \"x y\": spec.rules[0].matches[0].headers[0].name in body should match '^[A-Za-z0-9!#$%&'*+\\-.^_\\x60|~]+$'",
  ],
  [
    "a header without a value",
    ({ matching }) => matching(gw.Match.request({ headers: { "x-a": "" } })),
    '[shop/site] spec.rules[0].matches[0].headers[0].value: Invalid value: "": spec.rules[0].matches[0].headers[0].value in body should be at least 1 chars long',
  ],
  [
    "a hostname with a scheme",
    ({ route, backends }) => route({ backends }, ["https://shop.example.com"]),
    "[shop/site] spec.hostnames[0]: Invalid value: \"https://shop.example.com\": spec.hostnames[0] in body should match '^(\\*\\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'",
  ],
  [
    "a hostname in capitals",
    ({ route, backends }) => route({ backends }, ["Shop.example.com"]),
    "[shop/site] spec.hostnames[0]: Invalid value: \"Shop.example.com\": spec.hostnames[0] in body should match '^(\\*\\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'",
  ],
  [
    "a star within a hostname",
    ({ route, backends }) => route({ backends }, ["shop.*.com"]),
    "[shop/site] spec.hostnames[0]: Invalid value: \"shop.*.com\": spec.hostnames[0] in body should match '^(\\*\\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'",
  ],
  [
    "a Service's port that it lacks",
    ({ route, cart }) => route({ backends: [gw.Backend.fromService(cart, { port: 80 })] }),
    "[shop/site] spec.rules[0].backendRefs[0]: Service shop/cart has no port 80",
  ],
  [
    "a negative weight",
    ({ route, cart }) => route({ backends: [gw.Backend.fromService(cart, { weight: -1 })] }),
    "[shop/site] spec.rules[0].backendRefs[0].weight: Invalid value: -1: spec.rules[0].backendRefs[0].weight in body should be greater than or equal to 0",
  ],
  [
    "a Service of another namespace without a grant",
    ({ other, route }) =>
      route({ backends: [gw.Backend.fromService(new kplus.Service(other, "s", { ports: [{ port: 80 }] }))] }),
    "[shop/site] spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace other permits HTTPRoutes in shop to refer to Service other-s-c8c9aab7",
  ],
  [
    "a Service without ports",
    ({ chart, route }) => route({ backends: [gw.Backend.fromService(new gw.Service(chart, "s", { spec: {} }))] }),
    "[shop/site] spec.rules[0].backendRefs[0]: the app knows no port of Service shop-s-c897d59c; name the port",
  ],
  [
    "a redirect that has backends",
    ({ filtering }) => filtering(gw.Filter.redirect({ scheme: "https" })),
    "[shop/site] spec.rules[0]: Invalid value: RequestRedirect filter must not be used together with backendRefs",
  ],
  [
    "the same filter twice",
    ({ filtering }) => filtering(gw.Filter.rewritePath("/a"), gw.Filter.rewritePath("/b")),
    "[shop/site] spec.rules[0].filters: Invalid value: URLRewrite filter cannot be repeated",
  ],
  [
    "a redirect and a rewrite",
    ({ route }) => route({ filters: [gw.Filter.redirect({ port: 81 }), gw.Filter.rewritePath("/b")] }),
    "[shop/site] spec.rules[0].filters: Invalid value: May specify either httpRouteFilterRequestRedirect or httpRouteFilterRequestRewrite, but not both",
  ],
  [
    "a new prefix where none is matched",
    ({ route, backends }) =>
      route({ matches: [gw.Match.exact("/a")], filters: [gw.Filter.rewritePrefix("/b")], backends }),
    "[shop/site] spec.rules[0]: Invalid value: When using URLRewrite filter with path.replacePrefixMatch, exactly one PathPrefix match must be specified",
  ],
  [
    "a mirror of 200 %",
    ({ filtering, backends }) => filtering(gw.Filter.mirror(backends[0]!, { percent: 200 })),
    "[shop/site] spec.rules[0].filters[0].requestMirror.percent: Invalid value: 200: spec.rules[0].filters[0].requestMirror.percent in body should be less than or equal to 100",
  ],
  [
    "a filter of another namespace",
    ({ other, filtering }) =>
      filtering(
        gw.Filter.extension(
          new gw.HttpFilter(other, "f", {
            filter: gw.FilterConfig.headerToMetadata({ header: "a", metadataKey: "a" }),
          }),
        ),
      ),
    "[shop/site] spec.rules[0].filters[0].extensionRef: HTTPFilter other-f-c8447418 is in namespace other, and can only be referenced from that namespace",
  ],
  [
    "an extension that is no filter",
    ({ cart, filtering }) => filtering(gw.Filter.extension(cart)),
    "[shop/site] spec.rules[0].filters[0].extensionRef: needs the kind HTTPFilter, but shop/cart is of the kind Service",
  ],
  [
    "a timeout in words",
    ({ route, backends }) => route({ backends, timeouts: { request: "soon" } }),
    "[shop/site] spec.rules[0].timeouts.request: Invalid value: \"soon\": spec.rules[0].timeouts.request in body should match '^([0-9]{1,5}(h|m|s|ms)){1,4}$'",
  ],
  [
    "a try that outlasts its request",
    ({ route, backends }) => route({ backends, timeouts: { request: "1s", backendRequest: "2s" } }),
    "[shop/site] spec.rules[0].timeouts: Invalid value: backendRequest timeout cannot be longer than request timeout",
  ],
  [
    "a route of a listener that is not there",
    ({ chart, gateway, backends }) =>
      new gw.HttpRoute(chart, "r", { parents: [{ name: gateway.name, sectionName: "https" }], rules: [{ backends }] }),
    "[shop/r] spec.parentRefs[0]: Gateway shop/shop-web-c80b2a96 has no listener named https; it has listener http (80)",
  ],
  [
    "a route of another namespace that the listener does not allow",
    ({ other, gateway }) => new gw.HttpRoute(other, "r", { parents: [gateway], rules: [{}] }),
    "[other/r] spec.parentRefs[0]: allowedRoutes of listener http accept no HTTPRoute from namespace other",
  ],
  [
    "a route for a host that the listener has not",
    ({ chart, gateway, backends }) => {
      const a = gateway.addListener("a", gw.Listener.http({ port: 81, hostname: "a.example.com" }));
      return new gw.HttpRoute(chart, "r", { parents: [a], hostnames: ["b.example.com"], rules: [{ backends }] });
    },
    "[shop/r] spec.parentRefs[0]: no hostname of the route (b.example.com) matches listener a (a.example.com)",
  ],
  [
    "a route of connections at a listener for HTTP",
    ({ chart, gateway, backends }) => new gw.TcpRoute(chart, "r", { parents: [gateway], backends }),
    "[shop/r] spec.parentRefs[0]: allowedRoutes of listener http accept no TCPRoute from namespace shop",
  ],
  [
    "TLS by name without a name",
    ({ chart, gateway, backends }) => {
      const tls = gateway.addListener("tls", gw.Listener.tlsPassthrough());
      return new gw.TlsRoute(chart, "r", { parents: [tls], hostnames: [], backends });
    },
    "[shop/r] spec.hostnames: Invalid value: 0: spec.hostnames in body should have at least 1 items",
  ],
  [
    "a gRPC service's name with a slash",
    ({ chart, gateway, backends }) =>
      new gw.GrpcRoute(chart, "r", {
        parents: [gateway],
        rules: [{ matches: [gw.GrpcMatch.service("a/b")], backends }],
      }),
    "[shop/r] spec.rules[0].matches[0].method: Invalid value: service must only contain valid characters (matching ^(?i)\\.?[a-z_][a-z_0-9]*(\\.[a-z_][a-z_0-9]*)*$)",
  ],
  [
    "a policy for a Service of another namespace",
    ({ other, cart }) => new gw.BackendTlsPolicy(other, "p", { targets: [cart], hostname: "db.internal" }),
    "[other/p] spec.targetRefs[0]: Service cart is in namespace shop, and can only be referenced from that namespace",
  ],
  [
    "a policy for a name that is none",
    ({ chart, cart }) => new gw.BackendTlsPolicy(chart, "p", { targets: [cart], hostname: "*.internal" }),
    "[shop/p] spec.validation.hostname: Invalid value: \"*.internal\": spec.validation.hostname in body should match '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'",
  ],
  [
    "a policy that trusts nobody",
    ({ chart, cart }) => new gw.BackendTlsPolicy(chart, "p", { targets: [cart], hostname: "db.internal", trust: [] }),
    "[shop/p] spec.validation.caCertificateRefs: Invalid value: 0: spec.validation.caCertificateRefs in body should have at least 1 items",
  ],
  [
    "a grant from nobody",
    ({ chart, cart }) => new gw.ReferenceGrant(chart, "g", { from: [], to: [cart] }),
    "[shop/g] spec.from: Invalid value: 0: spec.from in body should have at least 1 items",
  ],
  [
    "a configuration that Envoy refuses",
    ({ chart }) =>
      new gw.HttpFilter(chart, "f", { filter: gw.FilterConfig.of(ConfigSchema, { requestRules: [{ header: "" }] }) }),
    "[shop/f] spec.typedConfig.requestRules[0]: needs onHeaderPresent or onHeaderMissing",
  ],
  [
    "a filter that Envoy has not",
    ({ chart }) =>
      new gw.HttpFilter(chart, "f", { filter: gw.FilterConfig.of(RBACPerRouteSchema, {}, { name: "rbac" }) }),
    '[shop/f] spec.filter: "rbac" cannot be used by an HTTPFilter;',
  ],
  [
    "a filter for a misspelt listener",
    ({ chart }) => {
      const { name } = new gw.Gateway(chart, "edge", { listeners: { http: gw.Listener.http() } });
      const filter = gw.FilterConfig.localRateLimit({ requests: 1 });
      new gw.HttpFilter(chart, "f", { filter, targets: [gw.Gateway.fromGatewayName(name, { listener: "htp" })] });
    },
    "[shop/f] spec.targetRefs[0].sectionName: Gateway shop/shop-edge-c83db885 has no listener named htp; it has listener http",
  ],
  [
    "a filter for a listener of another namespace",
    ({ chart, other }) => {
      const listener = new gw.Gateway(other, "edge").addListener("http", gw.Listener.http());
      new gw.HttpFilter(chart, "f", { filter: gw.FilterConfig.localRateLimit({ requests: 1 }), targets: [listener] });
    },
    "[shop/f] spec.targetRefs[0]: Gateway other-edge-c8fe33dc is in namespace other, and can only be referenced from that namespace",
  ],
  [
    "a filter without rules",
    ({ chart }) => new gw.HttpFilter(chart, "f", { filter: gw.FilterConfig.headerToMetadata() }),
    "[shop/f] spec.headerToMetadata.rules: Invalid value: 0: spec.headerToMetadata.rules in body should have at least 1 items",
  ],
  [
    "a filter in two forms",
    ({ chart }) =>
      new gw.HttpFilter(chart, "f", {
        filter: {
          ...gw.FilterConfig.rbac({ policies: [{ name: "all" }] }),
          ...gw.FilterConfig.localRateLimit({ requests: 1 }),
        },
      }),
    "[shop/f] spec: Invalid value: exactly one form is needed: filter with typedConfig, or one of apiKeyAuth, backendCredential, basicAuth, bodyLimit, cache, compression, directResponse, errorPages, externalProcessor, forwardAuth, geoIP, globalRateLimit, headerMutation, headerToMetadata, idleTimeout, jwt, localRateLimit, lua, moduleOverride, oidc, pathRewrite and rbac",
  ],
  [
    "a name in capitals",
    ({ chart }) => new gw.MeshConfig(chart, "m", { metadata: { name: "Mesh" } }),
    "[shop/m] metadata.name: Invalid value: \"Mesh\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character",
  ],
];

describe("constructs refuse at synth", () => {
  for (const [mistake, make, message] of refusedAtSynth)
    it(mistake, () => {
      const world = shop();
      make(world);
      assert.throws(
        () => Testing.synth(world.chart),
        (error: Error) =>
          error.message.split("\n  ").some((line) => line.startsWith(message)) || assert.fail(error.message),
      );
    });

  it("nothing in a valid app", () => {
    const { chart, matching } = shop();
    matching(gw.Match.prefix("/cart"));
    assert.equal(Testing.synth(chart).length, 3);
  });
});

// The compiler reads these; nobody calls them.
export const refusedByTheCompiler: readonly ((shop: Shop) => unknown)[] = [
  // @ts-expect-error a Secret is no target of a filter
  ({ chart }) => new gw.HttpFilter(chart, "f", { filter: {}, targets: [new gw.Secret(chart, "s", {})] }),
  // @ts-expect-error nor has a ConfigMap the users of a login
  ({ chart }) => gw.FilterConfig.basicAuth({ usersFrom: new gw.ConfigMap(chart, "c", {}) }),
  // @ts-expect-error this reference also needs a key
  () => gw.FilterConfig.directResponse({ status: 200, bodyFrom: gw.ConfigMap.fromName("pages") }),
  // @ts-expect-error a size is no duration
  () => gw.FilterConfig.idleTimeout(Size.mebibytes(1)),
  // @ts-expect-error a Gateway is no filter
  ({ route, gateway }) => route({ filters: [gateway] }),
  // @ts-expect-error Envoy's message has no such field in its JSON form either
  () => gw.FilterConfig.of(ConfigSchema, { request_rules: [{ heder: "a" }] }),
  // @ts-expect-error a Deployment is no target
  ({ chart }) => new gw.HttpFilter(chart, "f", { filter: {}, targets: [new kplus.Deployment(chart, "app")] }),
  // @ts-expect-error a Gateway is no backend
  ({ chart, gateway }) => new gw.ServicePolicy(chart, "p", { targets: [gateway] }),
  // @ts-expect-error nor is a Secret
  ({ chart }) => new gw.BackendTlsPolicy(chart, "p", { hostname: "a", targets: [new kplus.Secret(chart, "s")] }),
  // @ts-expect-error nor a ConfigMap
  ({ chart }) => new gw.XBackendTrafficPolicy(chart, "p", { targets: [new kplus.ConfigMap(chart, "c")] }),
  // @ts-expect-error an extension selects routes by `match`
  ({ chart, route }) => new gw.TrafficExtension(chart, "e", { lua: { inlineCode: "" }, targets: [route({})] }),
  // @ts-expect-error a route needs parents
  ({ chart }) => new gw.HttpRoute(chart, "r", { hostnames: ["a.com"] }),
  // @ts-expect-error options and the object as Kubernetes has it do not mix
  ({ chart }) => new gw.HttpRoute(chart, "r", { parents: [], spec: {} }),
  // @ts-expect-error it is `hostnames`
  ({ chart, gateway }) => new gw.HttpRoute(chart, "r", { parents: [gateway], hostname: "a.com" }),
  // @ts-expect-error it is `backends`
  ({ route, backends }) => route({ backendRefs: backends }),
  // @ts-expect-error a backend is more than a name
  ({ route }) => route({ backends: ["cart"] }),
  // @ts-expect-error methods are in capitals
  () => gw.Match.prefix("/a", { method: "get" }),
  // @ts-expect-error there is no such status of a redirect
  () => gw.Filter.redirect({ statusCode: 200 }),
  // @ts-expect-error HTTPS needs certificates
  () => gw.Listener.https({ hostname: "a.com" }),
  // @ts-expect-error TCP has no usual port
  () => gw.Listener.tcp({}),
  // @ts-expect-error whoever passes TLS on has no certificates
  () => gw.Listener.tlsPassthrough({ certificates: [] }),
  // @ts-expect-error a Service by its name needs a port
  () => gw.Backend.fromServiceName("cart", {}),
  // @ts-expect-error calls are not redirected
  (): gw.GrpcRule => ({ filters: [gw.Filter.redirect({})] }),
  // @ts-expect-error the policy must say whose certificate it wants
  ({ chart, cart }) => new gw.BackendTlsPolicy(chart, "p", { targets: [cart] }),
  // @ts-expect-error Envoy's message has no such field
  () => gw.FilterConfig.of(ConfigSchema, { requestRule: [] }),
  // @ts-expect-error a filter must say what it does
  ({ chart }) => new gw.HttpFilter(chart, "f", { targets: [] }),
  // @ts-expect-error only these scopes are there
  ({ chart }) => new gw.HttpFilter(chart, "f", { filter: {}, scope: "gateway" }),
];
