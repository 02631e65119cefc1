// The report may call a setting "same" or "no effect" only if a real nginx and a real Envoy agree in status, headers and body.
import assert from "node:assert/strict";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import { type Probe, type ProbeOutcome, testLogin } from "../../operator/src/migrate/import/prove/proof.ts";
import { withTestRig } from "../../operator/src/migrate/import/prove/rig.ts";
import type { Note } from "../../operator/src/migrate/import/report/notes.ts";
import { envoyBinary } from "../support/envoy.ts";
import { basic, inside, posting, sending, signedIn, users } from "./support/example.ts";
import { deployment, objectsOf, secret, type TestIngress, toYaml, withSnippets } from "./support/ingresses.ts";
import { startNginx } from "./support/nginx.ts";
import { parseObjects, settings, usualOptions } from "./support/workspace.ts";

type Annotations = Readonly<Record<string, string>>;
type Request = Partial<Probe>;
/** An annotation with its value, requests that show what it does, and the rest of its Ingress. */
type Case = readonly [setting: string, requests: readonly Request[], rest?: Partial<TestIngress>];

const chunked = { ...posting(500_000), headers: { "transfer-encoding": "chunked" } };
const failing = sending({ "x-probe-status": "404" });
const origin = { origin: "https://a.example" };
const crossing = [sending(origin), sending({ ...origin, "access-control-request-method": "PUT" }, "OPTIONS")];
const signing = [{}, sending({ authorization: testLogin.authorization })];
const asking = [{}, sending(signedIn)];
const https = { scheme: "https" } as const;
const certified = { ...https, hasCertificate: true };
const beside = (annotations: Annotations, rest?: Partial<TestIngress>) => ({ annotations, ...rest });
const cors = beside({ "enable-cors": "true", "cors-allow-origin": origin.origin });
const auth = { "auth-url": "http://login.shop.svc/oauth2/auth" };
const signIn = { "auth-signin": "https://sso.example/start" };
const moving = { "permanent-redirect": "https://new.example/" };
const pausing = { "temporal-redirect": "https://new.example/" };
const stripping = { paths: ["/a/(.*) I web"] };
const verifying = beside({ "auth-tls-secret": "shop/certificate" }, { tls: true });

const cases: readonly Case[] = [
  ["proxy-body-size: 1k", [posting(10), posting(2000)]],
  ["proxy-body-size: 0", [posting(2_000_000)]],
  ["ssl-redirect: true", [{ path: "/a" }], { tls: true }],
  ["ssl-redirect: false", [{}, https], { tls: true }],
  ["force-ssl-redirect: true", [{ path: "/a" }]],
  ["force-ssl-redirect: false", [{}]],
  ["preserve-trailing-slash: true", [{ path: "/a/" }], { tls: true }],
  ["use-regex: true", [{ path: "/A/b" }], stripping],
  ["rewrite-target: /$1", [{ path: "/a/b%40c?d" }], stripping],
  ["rewrite-target: /b", [{ path: "/a?c" }], { paths: ["/a E web", "/ P web"] }],
  ["x-forwarded-prefix: /a", [{ path: "/a/b" }], beside({ "rewrite-target": "/$1" }, stripping)],
  ["x-forwarded-prefix: /$1", [{ path: "/a/b" }], beside({ "rewrite-target": "/$1" }, stripping)],
  ["upstream-vhost: inner.example", [{}]],
  ["app-root: /start", [{}]],
  ["permanent-redirect: https://new.example/$request_uri", [{}]],
  ["permanent-redirect-code: 308", [{}], beside(moving)],
  ["temporal-redirect: https://new.example/?a", [{}]],
  ["temporal-redirect-code: 307", [{}], beside(pausing)],
  ["proxy-read-timeout: 1", [sending({ "x-probe-silence-ms": "60000" })]],
  ["backend-protocol: HTTP", [{}]],
  ["backend-protocol: GRPC", [{}], { paths: ["/ P grpc"] }],
  ["enable-cors: true", [...crossing, sending(origin, "OPTIONS")]],
  [
    "cors-allow-origin: https://a.example",
    [...crossing, sending({ origin: "https://b.example" })],
    beside({ "enable-cors": "true" }),
  ],
  ["cors-allow-methods: GET, PUT", crossing, cors],
  ["cors-allow-headers: X-A, X-B", crossing, cors],
  ["cors-expose-headers: X-A, X-B", crossing, cors],
  ["cors-allow-credentials: false", crossing, cors],
  ["cors-max-age: 0", crossing, cors],
  ["whitelist-source-range: 10.0.0.0/8", [{}, { address: "10.0.0.1" }]],
  ["denylist-source-range: 10.0.0.0/8", [{}, { address: "10.0.0.1" }]],
  ["satisfy: all", [{}, { address: "10.0.0.1" }], beside({ ...basic, ...inside })],
  ["auth-type: basic", signing, beside({ "auth-secret": "users", "auth-realm": "Staff" })],
  ["auth-realm: Other", signing, beside(basic)],
  ["auth-secret-type: auth-file", signing, beside(basic)],
  [`auth-url: ${auth["auth-url"]}`, asking],
  [`auth-signin: ${signIn["auth-signin"]}`, asking, beside(auth)],
  ["auth-signin-redirect-param: back", asking, beside({ ...auth, ...signIn })],
  ["auth-response-headers: X-Auth-Request-User", asking, beside(auth)],
  ["auth-tls-secret: shop/certificate", [https, certified], { tls: true }],
  ["auth-tls-verify-client: on", [https, certified], verifying],
  ["custom-http-errors: 404", [failing], beside({ "default-backend": "login" })],
  ["proxy-request-buffering: on", [chunked]],
  ["proxy-request-buffering: off", [chunked]],
  ["proxy-buffering: on", [{}]],
  ["proxy-max-temp-file-size: 0", [{}]],
  ["client-body-buffer-size: 1k", [posting(2000)]],
  ["proxy-http-version: 1.1", [{}]],
  ["connection-proxy-header: close", [{}]],
  ["server-alias: alias.example", [{ host: "alias.example" }]],
  ["configuration-snippet: more_set_headers 'X-A: b';", [{}, failing]],
  ["configuration-snippet: proxy_set_header X-A $request_uri;", [{}]],
  ["configuration-snippet: add_header X-A b;", [{}, failing]],
  ["configuration-snippet: if ($http_a = b) { return 403; }", [sending({ a: "b" })]],
  ["configuration-snippet: rewrite ^ https://new.example/ permanent;", [{}]],
  ["server-snippet: location /a { deny all; }", [{ path: "/a" }]],
];

/** Requests to an Ingress without annotations, with the topic of the note about their difference. */
const everywhere: readonly (readonly [topic: string | undefined, Request])[] = [
  [undefined, {}],
  [undefined, https],
  [undefined, posting(100)],
  [undefined, { method: "HEAD", path: "/a%40b?c=%7E" }],
  [undefined, failing],
  ["chunked-uploads", chunked],
  [undefined, sending({ connection: "upgrade", upgrade: "tcp" })],
  ["upgrades", sending({ connection: "upgrade", upgrade: "other" })],
  [undefined, { method: "LIST" }],
  ["methods", { method: "TRACE" }],
  ["normalized-path", { path: "/%7Eann" }],
  ["unencoded-url", { path: "/?a=é" }],
  ["forwarding-headers", sending({ "x-forwarded-for": "203.0.113.7" })],
  ["own-answers", { host: "unknown.example" }],
  ["own-answers", posting(2_000_000)],
];

/** These change with each request or connection. The note on forwarding-headers covers the last. */
const incidental =
  /^(?:pod|response (?:date|x-probe-seen|connection|keep-alive|transfer-encoding)|request x-envoy-external-address)$/;

function differences(nginx: ProbeOutcome = {}, envoy: ProbeOutcome = {}): readonly string[] {
  const aspects = [...new Set([...Object.keys(nginx), ...Object.keys(envoy)])];
  const valueOf = (outcome: ProbeOutcome, aspect: string) =>
    aspect === "response content-type" ? outcome[aspect]?.replace(/seen=.*/, "") : outcome[aspect];
  return aspects.filter((aspect) => !incidental.test(aspect) && valueOf(nginx, aspect) !== valueOf(envoy, aspect));
}

function ingressOf(host: string, [setting, , rest]: Case, isSet: boolean): TestIngress {
  const [, name = "", value = ""] = /^(.*?): (.*)$/.exec(setting) ?? [];
  return { ...rest, host, annotations: { ...rest?.annotations, ...(isSet && { [name]: value }) } };
}

describe("import: verdicts beside a real nginx", function () {
  this.timeout(120_000);
  const plain = {
    host: "plain.example",
    tls: true,
    paths: ["/ P web", "/login P login"],
    annotations: { "ssl-redirect": "false" },
  };
  const probeOf = (host: string, request: Request): Probe => ({
    scheme: "http",
    host,
    method: "GET",
    path: "/",
    address: "192.0.2.1",
    ...request,
    headers: { "x-request-id": "given", ...request.headers },
  });
  const testCases = cases.map((each, index) => {
    const [set, unset] = [true, false].map((isSet) => {
      const host = `${isSet ? "set" : "unset"}-${index}.example`;
      return { ingress: ingressOf(host, each, isSet), probes: each[1].map((request) => probeOf(host, request)) };
    });
    assert(set && unset);
    // Without the annotation, a silent backend would hold the test.
    return { setting: each[0], set, unset: each[0].includes("timeout") ? { ...unset, probes: [] } : unset };
  });
  const general = everywhere.map(([topic, request]) => ({ topic, probe: probeOf(plain.host, request) }));
  const found = new Map<Probe, readonly string[]>();
  let notes: readonly Note[];

  before(async () => {
    const sides = testCases.flatMap(({ set, unset }) => [set, unset]);
    const installation = {
      config: withSnippets,
      ingresses: [plain, ...sides.map(({ ingress }) => ingress)],
      others: [deployment([]), secret("users", { auth: users.replace(/^alice.*\n/, "") })],
    };
    const imported = importObjects(parseObjects(toYaml(objectsOf(installation))), usualOptions);
    ({ notes } = imported);
    const probes = [...general.map(({ probe }) => probe), ...sides.flatMap((side) => side.probes)];
    const nginx = await startNginx(installation, users);
    try {
      const options = {
        envoy: await envoyBinary(),
        env: process.env,
        settings,
        ports: { "shop/grpc:80": { name: "main" } },
      };
      await withTestRig(
        parseObjects([...imported.files.values()].join("---\n")),
        options,
        async ({ problems, send }) => {
          assert.deepEqual(problems, []);
          const [old, now] = await Promise.all([nginx.send(probes), send("gatewright-ingress/nginx", probes)]);
          for (const [index, probe] of probes.entries()) found.set(probe, differences(old[index], now[index]));
        },
      );
    } finally {
      await nginx.stop();
    }
  });

  for (const { topic, probe } of general)
    it(`${topic ? `reports ${topic}` : "changes nothing"}: ${probe.method} ${probe.scheme}://${probe.host}${probe.path}`, () => {
      if (topic === undefined) return assert.deepEqual(found.get(probe), []);
      assert.notDeepEqual(found.get(probe), []);
      assert.equal(notes.find((note) => note.topic === topic && note.source === undefined)?.verdict, "differs");
    });

  for (const { setting, set, unset } of testCases)
    it(`tells the truth about ${setting}`, () => {
      const verdicts = notes
        .filter(
          ({ source, topic }) => `${source?.name}.example` === set.ingress.host && setting.startsWith(`${topic}: `),
        )
        .map(({ verdict }) => verdict);
      assert.notDeepEqual(verdicts, []);
      // What differs without the annotation is the matter of another note. The buffering of uploads is that of this one.
      const known = (index: number) =>
        setting.includes("request-buffering") ? [] : (unset.probes.map((probe) => found.get(probe))[index] ?? []);
      const added = set.probes.flatMap((probe, index) =>
        found.get(probe)?.filter((each) => !known(index).includes(each)),
      );
      if (verdicts.every((verdict) => verdict === "same" || verdict === "no effect")) assert.deepEqual(added, []);
    });
});
