// Features of Envoy Gateway that become other kinds of objects here: each by its effect on a real Envoy, or by its question.
import assert from "node:assert/strict";
import { countryDatabase } from "../../operator/src/modules/databases/testing/index.ts";
import { patience } from "../e2e/support/countries.ts";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { type Standalone, startStandalone } from "../e2e/support/standalone.ts";
import { type Collector, startCollector } from "../support/collector.ts";
import { type EchoBackend, startEchoBackend } from "../support/echo-backend.ts";
import { freePort } from "../support/free-port.ts";
import { eventually, send, type SendOptions } from "../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../support/http-server.ts";
import { makeSigningKey } from "../support/key-provider.ts";
import { manifest } from "../support/manifest.ts";
import { type RateLimitService, startRateLimitService } from "../support/rate-limit-service.ts";
import { importDocuments } from "./support/envoy-gateway.ts";
import { toYaml } from "./support/ingresses.ts";

const group = "gateway.envoyproxy.io";
const ofGatewayApi = (kind: string, name: string, spec: object) =>
  manifest(kind, name, { apiVersion: "gateway.networking.k8s.io/v1", spec });
const gateway = (name: string, port: number, proxy?: string) =>
  ofGatewayApi("Gateway", name, {
    gatewayClassName: "eg",
    listeners: [{ name: "http", port, protocol: "HTTP" }],
    ...(proxy && { infrastructure: { parametersRef: { group, kind: "EnvoyProxy", name: proxy } } }),
  });
const route = (name: string, backends: readonly string[] = ["app"], parent = "web") =>
  ofGatewayApi("HTTPRoute", name, {
    parentRefs: [{ name: parent }],
    rules: [
      { matches: [{ path: { value: `/${name}` } }], backendRefs: backends.map((each) => ({ name: each, port: 80 })) },
    ],
  });
const policy = (kind: string, name: string, spec: object, targetKind = "HTTPRoute") =>
  manifest(kind, name, {
    apiVersion: `${group}/v1alpha1`,
    spec: { targetRefs: [{ kind: targetKind, name }], ...spec },
  });
const proxy = (telemetry: object) =>
  manifest("EnvoyProxy", "proxy", { apiVersion: `${group}/v1alpha1`, spec: { telemetry } });

const key = makeSigningKey("first");
const anyIssuer = policy("SecurityPolicy", "token", {
  jwt: { providers: [{ name: "corp", localJWKS: { type: "Inline", inline: JSON.stringify({ keys: [key.jwk] }) } }] },
  authorization: {
    rules: [{ action: "Allow", principal: { jwt: { provider: "corp", claims: [{ name: "sub", values: ["ann"] }] } } }],
  },
});
const hashing = (name: string, consistentHash: object) =>
  policy("BackendTrafficPolicy", name, { loadBalancer: { type: "ConsistentHash", consistentHash } });
const byCookie = { type: "Cookie", cookie: { name: "pod", ttl: "60s" } };
const inPlaces = (action: string, ...clientIPGeoLocations: readonly object[]) => ({
  action,
  principal: { clientIPGeoLocations },
});
const collector = { backendRefs: [{ name: "collector", port: 80 }] };
const limit = (requests: number, more: object = {}) => ({ limit: { requests, unit: "Year" }, ...more });
const forQuery = (name: string) => ({ clientSelectors: [{ queryParams: [{ name, value: "1" }] }] });

describe("import from Envoy Gateway asks", () => {
  function imported(documents: readonly object[], channel?: "standard") {
    const web = gateway(
      "web",
      80,
      documents.some((each) => "kind" in each && each.kind === "EnvoyProxy") ? "proxy" : undefined,
    );
    const { notes, manifests } = importDocuments([web, ...documents], true, channel);
    const questions = notes.flatMap(({ question, message, verdict }) =>
      question ? `${verdict} ${question.id}: ${message}` : [],
    );
    return { questions: questions.join("\n"), text: JSON.stringify(manifests) };
  }
  const traffic = (spec: object) => [route("a"), policy("BackendTrafficPolicy", "a", spec)];
  const geography = (...rules: readonly object[]) => [
    route("a"),
    policy("SecurityPolicy", "a", { authorization: { rules } }),
  ];
  const canaryBy = (name: string) => [
    route("a", ["app", "next"]),
    ...["app", "next"].map((each) => manifest("Service", each, { spec: { ports: [{ port: 80 }] } })),
    hashing("a", { type: "Headers", headers: [{ name }] }),
    policy("SecurityPolicy", "a", { basicAuth: { users: { name: "users" }, forwardUsernameHeader: "x-user" } }),
    manifest("Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=\n" } }),
  ];
  const sinks = (...all: readonly object[]) => [proxy({ accessLog: { settings: [{ sinks: all }] } })];
  const stdout = { type: "File", file: { path: "/dev/stdout" } };
  const mixed = { rateLimit: { local: { rules: [limit(1), limit(1, forQuery("a"))] } } };

  for (const [title, documents, expected] of [
    [
      "a panic threshold",
      traffic({ healthCheck: { panicThreshold: 50 } }),
      /panicThreshold: unhealthy endpoints get no/,
    ],
    ["no panic threshold", traffic({ healthCheck: { panicThreshold: 0 } })],
    [
      "a limit of bodies that is left out",
      traffic({ requestBuffer: { limit: "1Ki", mode: "LimitOnly" } }),
      /any size pass/,
    ],
    ["an upgrade for all routes", traffic({ httpUpgrade: [{ type: "derp" }] }), /for all routes of the Gateway/],
    ["WebSockets", traffic({ httpUpgrade: [{ type: "websocket" }] })],
    ["a sink of metrics", [proxy({ metrics: { sinks: [{ type: "OpenTelemetry" }] } })], /sinks: it is left out/],
    ["a log for ALS", sinks({ type: "ALS", als: collector }), /one log, which goes to the standard output/],
    ["a second sink", sinks(stdout, { openTelemetry: collector }), /one log, which goes to the first collector/],
    ["a log on the standard output", sinks(stdout)],
    [
      "a tag that replaces a custom tag",
      [proxy({ tracing: { provider: collector, tags: { a: "b" }, customTags: { a: { literal: { value: "c" } } } } })],
    ],
    ["Zipkin", [proxy({ tracing: { provider: { type: "Zipkin", ...collector } } })], /only by OTLP/],
    [
      "a collector in another namespace",
      [proxy({ tracing: { provider: { host: "otel.monitoring.svc.cluster.local" } } })],
      /Service monitoring\/otel, so the import writes a ReferenceGrant/,
    ],
    ["a cookie beside a canary", [route("a", ["app", "next"]), hashing("a", byCookie)], /a rule has several backends/],
    ["a canary that hashes the user of a login", canaryBy("x-user"), /a user moves between the rule's backends/],
    ["a canary that hashes the client's own header", canaryBy("x-tenant")],
    [
      "local limits that share a count",
      [policy("BackendTrafficPolicy", "web", mixed, "Gateway")],
      /one counter for all routes/,
    ],
    [
      "a shared limit beside another",
      traffic({ rateLimit: { global: { rules: [limit(1), limit(2, { shared: true })] } } }),
      /a shared rule refuses still counts/,
    ],
    ["a city", geography(inPlaces("Allow", { city: "Bonn" })), /^blocked .* only countries/m],
    ["a country and a network at once", geography(inPlaces("Allow", { country: "DE", asn: 1 })), /^blocked /m],
    [
      "a denial after an allowed place",
      geography(inPlaces("Allow", { asn: 1 }), inPlaces("Deny", { country: "DE" })),
      /^blocked /m,
    ],
  ] as const)
    it(`${expected ? "about" : "nothing about"} ${title}`, () =>
      assert.match(imported(documents).questions, expected ?? /^$/));

  it("nothing about a route that samples no request, which becomes an untraced route", () => {
    const sampling = (name: string, numerator: number) =>
      policy("BackendTrafficPolicy", name, { telemetry: { tracing: { samplingFraction: { numerator } } } });
    const { questions, text } = imported([route("a"), route("b"), route("c"), sampling("a", 0), sampling("b", 5)]);
    assert.match(text, /"untracedRoutes":\[{"namespace":"team-a","name":"a"}\]/);
    assert.doesNotMatch(questions, /team-a\/a/);
  });

  it("nothing about the logs of listeners and of attempts, which add lines", () => {
    const withTypes = (...types: readonly string[]) =>
      imported([proxy({ accessLog: { settings: types.map((type) => ({ type, sinks: [stdout] })) } })]);
    const { questions, text } = withTypes("Route", "Listener", "Upstream");
    assert.equal(questions, "");
    assert.match(text, /"failedHandshakes":true,"attempts":true/);
    assert.doesNotMatch(withTypes("Route").text, /failedHandshakes|"attempts"/);
  });

  it("for errorPages if a page has an error status, and for custom_response if it turns errors into successes", () => {
    const page = manifest("ConfigMap", "page", { data: { "response.body": "sorry" } });
    const body = { type: "ValueRef", valueRef: { kind: "ConfigMap", name: "page" } };
    const withStatus = (statusCode: number) =>
      imported([
        page,
        ...traffic({
          responseOverride: [{ match: { statusCodes: [{ value: 502 }] }, response: { body, statusCode } }],
        }),
      ]).text;
    assert.match(withStatus(503), /"errorPages":{"statuses":\[502\],"statusCode":503/);
    assert.doesNotMatch(withStatus(200), /errorPages/);
  });

  it("about a cookie if the cluster has the standard CRDs", () => {
    const { questions, text } = imported([route("a"), hashing("a", byCookie)], "standard");
    assert.match(questions, /the standard channel has no sessions/);
    assert.doesNotMatch(text, /XBackendTrafficPolicy/);
  });

  it("for no issuer beside local keys, but keeps a stored answer that names one", () => {
    assert.equal(imported([route("token"), anyIssuer]).questions, "");
    const decisions = ["SecurityPolicy/team-a/token/jwt.providers[].issuer: https://id.example"];
    assert.match(imported([route("token"), anyIssuer, { decisions }]).text, /"issuer":"https:\/\/id.example"/);
  });
});

describe("features imported from Envoy Gateway, on a real Envoy", function () {
  this.timeout(120_000);
  let pods: readonly EchoBackend[] = [];
  let [port, limitedPort] = [0, 0];
  let counter: RateLimitService | undefined;
  let receiver: Collector | undefined;
  let databases: HttpServer | undefined;
  let standalone: Standalone | undefined;

  before(async function () {
    this.timeout(1_200_000);
    counter = await startRateLimitService();
    receiver = await startCollector();
    databases = await startHttpServer((_, response) =>
      response.end(countryDatabase({ "192.0.2.0/24": "DE", "198.51.100.0/24": "FR" })),
    );
    pods = await Promise.all(["a", "b", "c"].map((name) => startEchoBackend(name)));
    [port, limitedPort] = await Promise.all([freePort(), freePort()]);
    const cost = {
      request: { from: "Number", number: 2 },
      response: { from: "Metadata", metadata: { namespace: "usage", key: "tokens" } },
    };
    const inline =
      'function envoy_on_response(h) h:streamInfo():dynamicMetadata():set("usage", "tokens", h:filterContext():get("cost")) end';
    const routes = [
      ...["token", "germans", "sorry", "cost"].map((name) => route(name)),
      route("sticky", ["sticky"]),
      route("canary", ["stable", "next"]),
      ...["one", "two"].map((name) => route(name, ["app"], "limited")),
    ];
    const page = manifest("ConfigMap", "page", { data: { "response.body": "<p>sorry" } });
    const rateLimit = {
      local: { rules: [limit(1, forQuery("local"))] },
      global: { rules: [limit(1, forQuery("each")), limit(1, { ...forQuery("all"), shared: true })] },
    };
    const { manifests } = importDocuments(
      [
        { decisions: [`class/geoip/country: http://127.0.0.1:${databases.port}/countries.mmdb`] },
        gateway("web", port, "proxy"),
        gateway("limited", limitedPort),
        proxy({
          accessLog: { settings: [{ format: { text: "%REQ(:PATH)%\n" }, sinks: [{ openTelemetry: collector }] }] },
          tracing: { provider: collector, customTags: { team: { type: "Literal", literal: { value: "shop" } } } },
        }),
        ...routes,
        page,
        anyIssuer,
        policy(
          "ClientTrafficPolicy",
          "web",
          { clientIPDetection: { xForwardedFor: { numTrustedHops: 1 } } },
          "Gateway",
        ),
        policy("SecurityPolicy", "germans", { authorization: { rules: [inPlaces("Allow", { country: "DE" })] } }),
        policy("BackendTrafficPolicy", "limited", { rateLimit }, "Gateway"),
        policy("BackendTrafficPolicy", "cost", { rateLimit: { global: { rules: [limit(1_000, { cost })] } } }),
        policy("EnvoyExtensionPolicy", "cost", { lua: [{ type: "Inline", inline, filterContext: { cost: 100 } }] }),
        policy("BackendTrafficPolicy", "sorry", {
          responseOverride: [
            {
              match: { statusCodes: [{ value: 503 }] },
              response: {
                contentType: "text/html",
                body: { type: "ValueRef", valueRef: { kind: "ConfigMap", name: "page" } },
              },
            },
          ],
        }),
        hashing("sticky", byCookie),
        hashing("canary", { type: "Headers", headers: [{ name: "x-user" }] }),
      ],
      true,
    );
    const services = joinDocuments(
      ...["app", "stable"].map((name) => service(name, pods.slice(0, 1))),
      service("next", pods.slice(1, 2)),
      service("sticky", pods),
      service("collector", [receiver]),
      service("gatewright-ratelimit", [counter], "gatewright-system").replace("port: 80}", "port: 8081}"),
    );
    // Under load, the service may need longer than the imported limits wait for it.
    const imported = toYaml(manifests as object[]).replaceAll(/^( +)domain: gatewright$/gm, "$&\n$1timeout: 60s");
    const files = { "imported.yaml": imported, "own.yaml": toYaml([...routes, page]), "services.yaml": services };
    standalone = await startStandalone({ files, args: ["--drain-seconds=0"] });
    // The last change at the start is that Envoy gets the database.
    await eventually(web(), "/germans", ({ status }) => status === 200, { ...from("192.0.2.1"), ...patience });
    await eventually({ ...web(), port: limitedPort }, "/one", ({ status }) => status === 200, patience);
  });
  after(async () => {
    await standalone?.close();
    receiver?.close();
    databases?.close();
    await Promise.all([counter?.close(), ...pods.map((pod) => pod.close())]);
  });

  const web = () => ({ port, host: "shop.example" });
  const ask = (path: string, options?: SendOptions) => send(web(), path, options);
  const from = (client: string) => ({ headers: { "x-forwarded-for": client } });

  it("takes a token of any issuer, checks its key, and lets authorization read its claims", async () => {
    const tokens = [
      key.tokenOf({ iss: "any", sub: "ann" }),
      key.tokenOf({ sub: "bob" }),
      makeSigningKey("first").tokenOf({ sub: "ann" }),
    ];
    const answers = await Promise.all(
      tokens.map((token) => ask("/token", { headers: { authorization: `Bearer ${token}` } })),
    );
    assert.deepEqual(
      [...answers, await ask("/token")].map(({ status }) => status),
      [200, 403, 401, 401],
    );
  });

  it("admits only the clients of a country", async () => {
    const answers = await Promise.all(
      ["192.0.2.1", "198.51.100.1", "203.0.113.1"].map((client) => ask("/germans", from(client))),
    );
    assert.deepEqual(
      answers.map(({ status }) => status),
      [200, 403, 403],
    );
  });

  for (const [name, title, expected] of [
    ["local", "a Gateway's local limit for each route", [200, 429, 200]],
    ["each", "a Gateway's global limit for each route", [200, 429, 200]],
    ["all", "a shared global limit for all routes", [200, 429, 429]],
  ] as const)
    it(`counts ${title}`, async () => {
      const statuses = [];
      for (const path of ["/one", "/one", "/two"])
        statuses.push((await send({ ...web(), port: limitedPort }, `${path}?${name}=1`)).status);
      assert.deepEqual(statuses, expected);
    });

  it("counts the cost of a request, and that which a script writes into the response's metadata", async () => {
    assert.equal((await ask("/cost")).headers["x-ratelimit-remaining"], "998");
    // Without the cost of responses, the limit would last for 500 requests.
    let count = 1;
    await eventually(web(), "/cost", ({ status }) => ++count > 0 && status === 429);
    assert.ok(count < 400, `${count} requests`);
  });

  it("sets the cookie of a hash, and keeps its client on one pod", async () => {
    const { headers, echo } = await ask("/sticky");
    const [cookie = "", ...attributes] = String(headers["set-cookie"]).split("; ");
    assert.match(cookie, /^pod=/);
    assert.ok(attributes.includes("Max-Age=60"));
    for (let count = 0; count < 12; count++)
      assert.equal((await ask("/sticky", { headers: { cookie } })).echo?.backend, echo?.backend);
  });

  it("keeps a user on one backend of a rule", async () => {
    const seen = new Set<string>();
    for (let user = 0; user < 12; user++) {
      const answers = await Promise.all([1, 2, 3].map(() => ask("/canary", { headers: { "x-user": `${user}` } })));
      seen.add(answers.map(({ echo }) => echo?.backend).join(""));
    }
    assert.deepEqual([...seen].toSorted(), ["aaa", "bbb"]);
  });

  it("serves the error page of a ConfigMap", async () => {
    const page = { status: 503, body: "<p>sorry", headers: { "content-type": "text/html" } };
    assert.partialDeepStrictEqual(await ask("/sorry?status=503"), page);
  });

  it("sends lines and spans to the collector", async () => {
    const hasLine = () => receiver?.logs.some(({ body }) => body?.stringValue?.trim() === "/sorry/logged");
    const hasSpan = () =>
      receiver?.spans.some(
        ({ attributes }) => attributes["team"] === "shop" && attributes["service.name"] === "web.team-a",
      );
    await eventually(web(), "/sorry/logged", () => Boolean(hasLine() && hasSpan()));
  });
});
