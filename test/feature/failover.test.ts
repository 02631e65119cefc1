// What `check`, `explain` and the webhook say of standbys, load shedding and the credentials of backends.
import assert from "node:assert/strict";
import { createTranslation } from "../../operator/src/gatewayapi/index.ts";
import { check } from "../../operator/src/inspect/check/index.ts";
import { validateChange } from "../../operator/src/serve/admission/validators.ts";
import { checkExtension, createXdsTables, staticConfig } from "../../operator/src/xds/index.ts";
import { headerCredential, route, secret, servicePolicy } from "../e2e/support/backend-gateway.ts";
import { filterRef, manifest } from "../support/manifest.ts";
import { allowingClass } from "../e2e/support/filters.ts";
import { gatewayClass, httpGateway, joinDocuments, service } from "../e2e/support/manifests.ts";
import { run } from "../explain/support/command.ts";
import { asYaml, guard, httpFilter, routeTo, toService } from "../support/backend-objects.ts";
import { refusedByEnvoy } from "../support/envoy-validate.ts";
import { controllerName, createWorld, parseManifests, rootNamespace, toChange } from "../support/translation.ts";

const base = joinDocuments(
  gatewayClass,
  `${httpGateway(80)}\n  - {name: tcp, port: 81, protocol: TCP}`,
  service("app", [{ port: 3000 }]),
  service("spare", [{ port: 3001 }]),
);
const all = (objects: readonly object[]) => joinDocuments(base, asYaml(objects));

const findingsFor = (objects: readonly object[], isComplete = true, allowed?: readonly string[]): string =>
  check(
    [
      {
        name: "all.yaml",
        bytes: Buffer.from(allowed ? all(objects).replace(gatewayClass, allowingClass(allowed)) : all(objects)),
      },
    ],
    {
      channel: "experimental",
      isComplete,
      controllerName,
      gatewayClass: "gatewright",
      rootNamespace,
      nowMs: 0,
    },
  )
    .findings.map(({ severity, kind, field, message }) => `${severity} ${kind} ${field}: ${message}`)
    .join("\n");

const spare = { name: "spare", port: 80 };
const standbys = (...failover: readonly object[]) => [route("app"), servicePolicy("app", { failover })];
const targetRefs = [toService("app")];
const client = {
  tokenEndpoint: "https://login.example.net/token",
  clientID: "a",
  clientSecretFrom: { name: "client" },
};
const clientSecret = secret("client", { "client-secret": "hush" });
const tokens = (more: object = {}, targets: readonly object[] = targetRefs) =>
  httpFilter("tokens", { targetRefs: targets, backendCredential: { oauth2: { ...client, ...more } } });
const key = headerCredential(toService("app"), {}, "hush");

describe("check of standbys and credentials", () => {
  const [, keyFilter = {}] = key;
  const cases: readonly (readonly [string, readonly object[], RegExp])[] = [
    ["a missing standby", standbys({ name: "lost", port: 80 }), /error ServicePolicy spec.failover\[0\].*team-a\/lost/],
    ["a missing port", standbys(spare, { ...spare, port: 81 }), /error ServicePolicy spec.failover\[1\].*no port 81/],
    ["no port", standbys({ name: "spare" }), /only an XBackend needs no port/],
    ["another kind", standbys({ ...spare, kind: "Pod" }), /"Pod" is not supported as a backend/],
    ["the target itself", standbys({ name: "app", port: 80 }), /is already the policy's target or an earlier standby/],
    ["a skipped guard", [...standbys(spare), guard("g", [toService("spare")])], /without its HTTPFilter team-a\/g/],
    [
      "a standby's invalid credential",
      [...standbys(spare), ...headerCredential(toService("spare"), {}, "")],
      /the credential of Service team-a\/spare, is invalid/,
    ],
    [
      "connections that would skip a standby's guard",
      [
        ...standbys(spare),
        guard("g", ["app", "spare"].map(toService)),
        routeTo("db", { name: "app", port: 80 }, {}, "TCPRoute"),
      ],
      /warning TCPRoute .*failover skips a standby/,
    ],
    [
      "sessions among several backends",
      [
        ...standbys(spare),
        route("sticky", { sessionPersistence: { cookie: {} }, backendRefs: [{ name: "app", port: 80 }, spare] }),
      ],
      /warning HTTPRoute .*failover is disabled/,
    ],
    ["shedding without a goal", [servicePolicy("app", { loadShedding: {} })], /successRate or latency is needed/],
    ["two credentials for a header", [...key, clientSecret, tokens()], /has a credential for the header authorization/],
    ["an empty entry", [secret("app-key", { key: "\n" }), keyFilter], /valueFrom: the entry "key" must be one line/],
    [
      "a token server without TLS",
      [clientSecret, tokens({ tokenEndpoint: "http://a.example.net" })],
      /does not use TLS/,
    ],
    [
      "a rule's reference",
      [...key, route("app", { filters: [filterRef("app-key")] })],
      /is a backendCredential, so a rule cannot refer to it/,
    ],
    [
      "a script of the same namespace that could read it",
      [
        ...key,
        httpFilter("lua", { lua: { inlineCode: "function envoy_on_response(h) end" } }),
        route("app", { filters: [filterRef("lua")] }),
      ],
      /could read what HTTPFilter team-a\/app-key adds/,
    ],
  ];
  for (const [title, objects, expected] of cases)
    it(`reports ${title}`, () => assert.match(findingsFor(objects), expected));

  describe("a filter that waits for a server", () => {
    const forwardAuth = { backendRef: spare };
    const externalAuth = { type: "ExternalAuth", externalAuth: { protocol: "HTTP", backendRef: spare, http: {} } };
    const policy = servicePolicy("app", { failover: [spare] });
    const login = httpFilter("login", { forwardAuth });
    const ruleWith = (...filters: readonly object[]) => route("app", { filters });
    const warned = (...objects: readonly object[]) =>
      [...findingsFor(objects).matchAll(/^warning (\w+) .*2 MiB can get 503/gm)].map(([, kind]) => kind);

    it("is warned that large uploads can miss the standby, wherever it is attached", () => {
      assert.deepEqual(warned(policy, login, ruleWith(filterRef("login"))), ["HTTPFilter"]);
      assert.deepEqual(warned(policy, ruleWith(externalAuth)), ["HTTPRoute"]);
      for (const target of [toService("app"), { kind: "Gateway", name: "gw" }])
        assert.deepEqual(warned(policy, route("app"), httpFilter("login", { forwardAuth, targetRefs: [target] })), [
          "HTTPFilter",
        ]);
    });

    it("is not warned without a standby, or behind a buffer", () => {
      const buffer = httpFilter("buffer", {
        filter: "envoy.filters.http.buffer",
        typedConfig: {
          "@type": "type.googleapis.com/envoy.extensions.filters.http.buffer.v3.BufferPerRoute",
          buffer: { maxRequestBytes: 8_000_000 },
        },
      });
      assert.deepEqual(warned(login, ruleWith(filterRef("login"))), []);
      const buffered = [policy, login, buffer, ruleWith(filterRef("buffer"), filterRef("login"))];
      assert.doesNotMatch(findingsFor(buffered, true, ["envoy.filters.http.buffer"]), /error|can get 503/);
    });
  });

  it("reports no error for two backends that are each other's standbys, nor for a guard of the target alone", () => {
    const both = { targetRefs: ["app", "spare"].map(toService), failover: [{ name: "app", port: 80 }, spare] };
    assert.doesNotMatch(findingsFor([route("app"), servicePolicy("app", both), ...key]), /error/);
    assert.doesNotMatch(findingsFor([...standbys(spare), guard("g", targetRefs)]), /error/);
  });

  it("reports no error for the standby of a backend that speaks no HTTP", () => {
    const databases = ["db", "replica"].map((name) =>
      manifest("Service", name, { spec: { ports: [{ port: 5432, appProtocol: "postgresql" }] } }),
    );
    const policy = servicePolicy("db", { failover: [{ name: "replica", port: 5432 }] });
    const objects = [...databases, policy, routeTo("db", { name: "db", port: 5432 }, {}, "TCPRoute")];
    assert.doesNotMatch(findingsFor(objects), /error ServicePolicy|standby/);
  });

  it("assumes the standbys and Secrets that files lack", () =>
    assert.doesNotMatch(findingsFor([...standbys({ name: "elsewhere", port: 80 }), tokens()], false), /error/));
});

describe("the webhook and backendCredential", () => {
  const problemsOf = (filter: object) =>
    parseManifests(asYaml([filter]))
      .flatMap(
        (object) => validateChange(toChange(object), { rootNamespace, otherRoots: [], chainFilters: [] }).problems,
      )
      .map(({ field, message }) => `${field}: ${message}`)
      .join();

  it("admits one whose Secret it cannot see", () => assert.equal(problemsOf(tokens()) + problemsOf(key[1] ?? {}), ""));

  it("rejects other targets than backends, and what Envoy cannot send", () => {
    for (const targets of [[], [{ kind: "Gateway", name: "gw" }]])
      assert.match(problemsOf(tokens({}, targets)), /spec.targetRefs: backendCredential needs targets/);
    assert.match(problemsOf(tokens({ parameters: [{ name: "scope", value: "a" }] })), /itself sets scope/);
    assert.match(problemsOf(tokens({ tokenEndpoint: "https://a:b@c.example/" })), /without credentials/);
    assert.match(problemsOf(headerCredential(toService("app"), { name: "Host" }, "")[1] ?? {}), /Host cannot be set/);
  });
});

describe("a backend with a standby, shedding and credentials", () => {
  const loadShedding = { successRate: {}, latency: { threshold: "1s" } };
  const objects = [
    route("app"),
    servicePolicy("app", { failover: [{ ...spare, host: "spare.example.net" }], loadShedding }),
    ...key,
    clientSecret,
    tokens({}, [toService("spare")]),
  ];

  it("is explained, without its secrets", async () => {
    const { text } = await run(["http://app.example.com/", "-"], all(objects));
    for (const expected of [
      /app:80 at 127.0.0.1:3000; or else its standby Service team-a\/spare:80 at 127.0.0.1:3001, with the host spare/,
      /app:80 gets a credential in the header authorization, from HTTPFilter team-a\/app-key/,
      /503, while Envoy has no token for Service team-a\/spare/,
      /goes to a standby only if Envoy has read at most 2 MiB of its body/,
      /503, if the load of Service team-a\/app:80 is shed/,
    ])
      assert.match(text.replaceAll(/\s+/g, " "), expected);
    assert.doesNotMatch(text, /hush/);
  });

  it("is explained for connections", async () => {
    const connected = [...standbys(spare), routeTo("db", { name: "app", port: 80 }, {}, "TCPRoute")];
    const { text } = await run(["tcp://db.example.com:81", "-"], all(connected));
    assert.match(
      text.replaceAll(/\s+/g, " "),
      /app:80 at 127.0.0.1:3000; or else its standby Service team-a\/spare:80/,
    );
  });

  it("is explained for a rule with sessions", async () => {
    const sticky = [route("app", { sessionPersistence: { cookie: {} } }), servicePolicy("app", { failover: [spare] })];
    const { text } = await run(["http://app.example.com/", "-"], all(sticky));
    assert.match(
      text.replaceAll(/\s+/g, " "),
      /app:80 at 127.0.0.1:3000; or else its standby Service team-a\/spare:80/,
    );
  });

  it("is explained with the credential in place of the client's header", async () => {
    const { text } = await run(
      ["http://app.example.com/", "-", "-H", "authorization: a", "--output", "json"],
      all(objects),
    );
    assert.match(text, /"opaqueHeaders": \[[^\]]*"authorization"/);
    assert.doesNotMatch(text, /"removedHeaders": \[[^\]]*"authorization"/);
  });

  it("has a static configuration that Envoy takes", async function () {
    this.timeout(120_000);
    const world = createWorld((graph, inputs) => {
      const translation = createTranslation(graph, { ...inputs, checkExtension });
      return { ...translation, xds: createXdsTables(graph, translation.ir) };
    });
    world.apply(parseManifests(all(objects)));
    world.place("team-a/gw");
    const config = staticConfig(world.xds, "team-a/gw");
    assert.match(JSON.stringify(config), /no-token/);
    assert.deepEqual([...(await refusedByEnvoy(new Map([["gw", config]])))], []);
  });
});
