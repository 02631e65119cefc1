// Listeners, routes and requests from a small vocabulary, so that they collide and nearly match.
import fc from "fast-check";
import { filterRef } from "../../support/manifest.ts";

const oneOf = fc.constantFrom;
const words = (text: string) => oneOf(...text.split(" "));
const rarely = <T>(arbitrary: fc.Arbitrary<T>, oneIn = 4) =>
  fc.oneof({ weight: oneIn - 1, arbitrary: fc.constant(undefined) }, arbitrary);

const prefix = fc.record({ type: fc.constant("PathPrefix"), value: words("/ / /a /a/ /a/b /ab /A /b /a.b /%C3%A4") });
const path = fc.oneof(
  { weight: 3, arbitrary: prefix },
  fc.record({ type: fc.constant("Exact"), value: words("/ /a /a/ /a/b /b") }),
  fc.record({ type: fc.constant("RegularExpression"), value: words("/a.* /[ab] (?i)/a/b.* /a|/b/ /[^/]+/b") }),
);
const exact = (name: string, value: string) => ({ name, value });
const regex = (name: string, value: string) => ({ name, value, type: "RegularExpression" });
const few = <T extends { readonly name: string }>(...values: readonly T[]) =>
  fc.uniqueArray(oneOf(...values), { minLength: 1, maxLength: 2, selector: ({ name }) => name.toLowerCase() });
const headerMatches = few(
  exact("x-a", "1"),
  exact("X-A", "2"),
  exact("x-a", "1,2"),
  regex("x-a", ".*"),
  regex("x-b", "[a-z]+"),
  exact("x_c", "1"),
  exact("x-set", "listener"),
  exact("x-forwarded-proto", "https"),
  exact("x-envoy-internal", "true"),
  exact("x-forwarded-host", "a.io"),
  exact("user-agent", "one,two"),
  regex("host", String.raw`a\.io(:\d+)?`),
  exact("x-envoy-external-address", "127.0.0.2"),
  regex("x-request-id", "[0-7].*"),
);
const conditions = {
  method: rarely(words("GET POST OPTIONS")),
  headers: rarely(headerMatches, 3),
  queryParams: rarely(
    few(
      exact("q", "1"),
      exact("q", "a b"),
      exact("q", "a%20b"),
      regex("q", ".*"),
      regex("r", "[0-9]"),
      exact("Q", "1"),
    ),
  ),
};

const pathChange = rarely(
  fc.oneof(
    fc.record({ type: fc.constant("ReplacePrefixMatch"), replacePrefixMatch: words("/ /new /new/") }),
    fc.record({ type: fc.constant("ReplaceFullPath"), replaceFullPath: words("/ /full /a%20b") }),
  ),
  2,
);
const headerChange = oneOf<object>(
  { set: [exact("x-a", "100%")] },
  { add: [exact("x-a", "more")], remove: ["x-b"] },
  { set: [exact("host", "set.io")] },
).map((requestHeaderModifier) => ({ type: "RequestHeaderModifier", requestHeaderModifier }));
const cors = fc
  .record({
    allowOrigins: oneOf(["https://a.io"], ["https://*.a.io"]),
    allowMethods: fc.constant(["GET"]),
    allowHeaders: rarely(fc.constant(["*"]), 2),
    allowCredentials: fc.boolean(),
  })
  .map((policy) => ({ type: "CORS", cors: policy }));
const rewrite = fc
  .record({ hostname: rarely(words("new.io"), 2), path: pathChange })
  .map((urlRewrite) => ({ type: "URLRewrite", urlRewrite }));
const redirect = fc
  .record({
    scheme: rarely(words("http https"), 2),
    hostname: rarely(words("new.io")),
    port: rarely(oneOf(80, 443, 8443)),
    path: pathChange,
    statusCode: oneOf(301, 302, 303, 307, 308),
  })
  .map((requestRedirect) => ({ type: "RequestRedirect", requestRedirect }));
const auth = {
  type: "ExternalAuth",
  externalAuth: { protocol: "HTTP", backendRef: { name: "auth", port: 80 }, http: { allowedResponseHeaders: ["x-b"] } },
};
const extension = fc.oneof(
  { weight: 8, arbitrary: words("mutate query network password key limit missing forward-auth regex").map(filterRef) },
  fc.constant(auth),
);
const backendRefs = fc.array(
  fc.record({
    name: words("one one one two two guarded idle gone"),
    port: fc.constant(80),
    weight: rarely(oneOf(0, 3)),
    filters: rarely(
      headerChange.map((filter) => [filter]),
      6,
    ),
  }),
  { minLength: 1, maxLength: 2 },
);

const rule = fc
  .record({
    matches: fc.array(fc.record({ path, ...conditions }), { minLength: 1, maxLength: 2 }),
    single: fc.record({ path: prefix, ...conditions }),
    change: rarely(fc.oneof(rewrite, redirect), 2),
    filters: fc.tuple(rarely(headerChange), rarely(cors), rarely(extension)),
    backendRefs,
    retry: rarely(fc.constant({ attempts: 1 }), 8),
    sessionPersistence: rarely(fc.constant({ cookie: {} }), 12),
  })
  .map(({ matches, single, change, filters, ...forwarding }) => ({
    matches: change === undefined ? matches : [single],
    filters: [change, ...filters].filter(Boolean),
    ...(change?.type !== "RequestRedirect" && forwarding),
  }));

const grpcRule = fc.record({
  matches: oneOf<object>({ service: "a" }, { method: "b" }, { service: "a", method: "b" }).map((method) => [
    { method },
  ]),
  backendRefs: words("idle gone").map((name) => [{ name, port: 80 }]),
});

const route = fc.record({
  hostnames: fc.uniqueArray(words("a.io x.a.io *.a.io *.io b.io"), { maxLength: 2 }),
  created: words("2025-01-01T00:00:00Z 2026-01-01T00:00:00Z"),
  /** The index of a listener. Undefined: all. */
  listener: rarely(fc.nat(5), 3),
  body: fc.oneof(
    {
      weight: 9,
      arbitrary: fc.record({ kind: fc.constant("HTTPRoute"), rules: fc.array(rule, { minLength: 1, maxLength: 4 }) }),
    },
    fc.record({ kind: fc.constant("GRPCRoute"), rules: fc.array(grpcRule, { minLength: 1, maxLength: 2 }) }),
  ),
});

const listeners = fc.uniqueArray(
  fc.record({
    hostname: oneOf(undefined, undefined, "*.io", "*.a.io", "a.io"),
    filter: rarely(fc.oneof(words("mutate query network forward-auth").map(filterRef), fc.constant(auth))),
  }),
  { minLength: 2, maxLength: 3, selector: ({ hostname }) => hostname },
);

/** The listeners of one HTTP and one HTTPS port, with their routes. */
export const arbitrarySite = fc.record({
  http: listeners,
  https: listeners,
  routes: fc.array(route, { minLength: 6, maxLength: 10 }),
});

const oddSegment = fc.oneof(
  words(
    String.raw` . .. %2e %2E%2e .%2e %61 a%2Fb a%2fb a%5Cb a\b %c3%a4 %C3%A4 a;v=1 a%20b %00 %zz %7e ... ..; .;x %2e%2e;x`,
  ),
  fc.integer({ min: 1, max: 255 }).map((code) => `a%${code.toString(16).padStart(2, "0")}`),
  fc.integer({ min: 0x21, max: 0x7e }).map((code) => `a${String.fromCodePoint(code).replace("#", "")}`),
);
const headerLines = oneOf<readonly string[]>(
  ["x-a: 1"],
  ["X-A: 2"],
  ["x-a: 2", "x-a: 1"],
  ["x-a: 1,2"],
  ["x-a:"],
  ["x-b: abc"],
  ["x-b: ABC"],
  ["x_c: 1"],
  ["x-set: listener"],
  ["user-agent: one", "user-agent: two"],
  ["x-forwarded-proto: https"],
  ["x-forwarded-host: a.io"],
  ["x_forwarded_for: 1"],
  ["x-forwarded-for: 10.0.0.1, 127.0.0.2"],
  ["x-forwarded-for: [2001:db8::1]:80, 10.0.0.1:5, ::ffff:127.0.0.2"],
  ["x-forwarded-for: unknown"],
  ["x-envoy-internal: true"],
  ["x-request-id: 1"],
  ["origin: https://x.a.io"],
  ["content-type: application/grpc", "te: trailers"],
  ["authorization: no"],
  ["x-api-key: key"],
  ["referer: http://a.io/#top"],
  ["cookie: a=b"],
  ["connection: upgrade", "upgrade: DERP"],
);
const preflight = fc
  .tuple(words("https://a.io https://x.a.io https://b.io"), words("GET POST"), fc.boolean())
  .map(([origin, method, asks]) => [
    `origin: ${origin}`,
    `access-control-request-method: ${method}`,
    ...(asks ? ["access-control-request-headers: x-a"] : []),
  ]);

export const arbitraryRequest = fc.record({
  scheme: oneOf("http", "http", "https"),
  host: words("a.io a.io x.a.io x.a.io y.x.a.io b.io xa.io A.IO a.io. other.org"),
  hostPort: rarely(oneOf("", ":80", ":443")),
  sni: rarely(oneOf("a.io", "X.a.io", "b.io", ""), 6),
  from: words("127.0.0.2 127.0.0.3"),
  method: words("GET GET GET POST OPTIONS PURGE"),
  path: fc
    .array(fc.oneof({ weight: 4, arbitrary: words("a a a a a b b b ab ab A a.b   a;x b;a ;b") }, oddSegment), {
      minLength: 1,
      maxLength: 3,
    })
    .map((segments) => `/${segments.join("/")}`),
  query: rarely(
    fc
      .array(words("q=1 q=1 q=2 q=a%20b q=a+b q q= Q=1 r=7 r=77 x=/../%2F "), { maxLength: 3 })
      .map((pairs) => `?${pairs.join("&")}`),
    2,
  ),
  headers: fc.uniqueArray(headerLines, { maxLength: 4 }).map((lines) => lines.flat()),
  preflight: rarely(preflight, 8),
});
