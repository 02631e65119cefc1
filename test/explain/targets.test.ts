// What `explain`, `check` and the webhook say of routes as targets, of selectors and of exceptions.
import assert from "node:assert/strict";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { validateChange } from "../../operator/src/serve/admission/validators.ts";
import { gatewayClass, httpGateway, joinDocuments, service } from "../e2e/support/manifests.ts";
import { captureIo } from "../support/capture-io.ts";
import { parseManifests, toChange } from "../support/translation.ts";
import { run } from "./support/command.ts";
import { classWith, manifest, tablesOf } from "./support/tables.ts";

const rules = [{ name: "main", backendRefs: [{ name: "app", port: 80 }] }];
const base = joinDocuments(
  gatewayClass,
  httpGateway(80),
  service("app", [{ port: 3000 }]),
  manifest("HTTPRoute", "team-a/app", { parentRefs: [{ name: "gw" }], rules }, { labels: { guarded: "true" } }),
);
const rbac = { action: "DENY", policies: [{ name: "all", permissions: [{ pathPrefix: "/" }] }] };
const guard = (spec: object) => manifest("HTTPFilter", "team-a/guard", { rbac, ...spec });
const selected = { targetSelectors: [{ kind: "HTTPRoute", matchLabels: { guarded: "true" } }] };
const explain = async (question: readonly string[], spec: object) =>
  (await run([...question, "-"], joinDocuments(base, guard(spec)))).text;

async function check(spec: object): Promise<string> {
  const io = captureIo(joinDocuments(base, guard(spec)), {});
  const code = await runCli(["check", "--strict", "-"], io);
  return `${code} ${(io.written() + io.complaints()).replaceAll(/\s+/g, " ")}`;
}

function webhook(spec: object) {
  const [filter] = parseManifests(manifest("HTTPFilter", "team-a/guard", spec));
  assert.ok(filter);
  return validateChange(toChange(filter), { rootNamespace: "gatewright-system", otherRoots: [], chainFilters: [] });
}

describe("an HTTPFilter that targets a route", () => {
  for (const targets of [{ targetRefs: [{ kind: "HTTPRoute", name: "app", sectionName: "main" }] }, selected])
    it(`is known to explain and check, by ${Object.keys(targets).join()}`, async () => {
      assert.match(await explain(["http://a.io/"], targets), /HTTPFilter team-a\/guard.*rbac: policy all denies/);
      assert.match(await explain(["HTTPFilter/team-a/guard"], targets), /is in effect.*target HTTPRoute team-a\/app/);
      assert.match(await check(targets), /^0 /);
      assert.deepEqual(webhook({ rbac, ...targets }), { problems: [], warnings: [] });
    });

  it("gets a finding that says which requests stay unprotected", async () => {
    const misspelled = { targetSelectors: [{ kind: "HTTPRoute", matchLabels: { guard: "true" } }] };
    assert.match(await check(misspelled), /^1 .*spec.targetSelectors\[0\].* selects no HTTPRoute .* stay unprotected/);
    const targetRefs = [{ kind: "Deployment", name: "app" }];
    assert.match(await check({ targetRefs }), /^1 .*requests to Deployment team-a\/app stay unprotected/);
    assert.match(webhook({ rbac, targetRefs }).problems[0]?.message ?? "", /stay unprotected/);
  });

  it("closes what it selects if its file has an error", async () => {
    const targetSelectors = [{ kind: "HTTPRoute", matchLabels: { guarded: true } }];
    const io = captureIo(joinDocuments(base, guard({ targetSelectors })), {});
    await runCli(["translate", "-"], io);
    assert.match(io.written() + io.complaints(), /which guards the rule, cannot be used/);
  });
});

describe("an HTTPFilter on TCP and UDP", () => {
  const parentRefs = [{ name: "raw" }];
  const listeners = ["TCP", "UDP"].map((protocol) => ({ name: protocol.toLowerCase(), protocol, port: 53 }));
  const routes = joinDocuments(
    manifest("Gateway", "team-a/raw", { gatewayClassName: "gatewright", listeners }),
    ...["TCPRoute", "UDPRoute"].map((kind) => manifest(kind, "team-a/dns", { parentRefs, rules })),
  );
  const targetRefs = ["TCPRoute", "UDPRoute"].map((kind) => ({ kind, name: "dns" }));
  const near = { rbac: { policies: [{ name: "near", principals: [{ cidr: "192.0.2.0/24" }] }] }, targetRefs };
  const ask = async (spec: object, ...question: readonly string[]) =>
    (await run([...question, "-"], joinDocuments(base, routes, guard(spec)))).text;

  for (const url of ["tcp://a.io:53", "udp://a.io:53"])
    it(`is followed by explain: ${url}`, async () => {
      assert.match(await ask(near, url, "--from", "192.0.2.7"), /Route team-a\/dns.*team-a\/guard admits 192.0.2.7/);
      assert.match(
        await ask(near, url, "--from", "10.0.0.1"),
        /(closed|Dropped): HTTPFilter team-a\/guard refuses 10.0.0.1/,
      );
      assert.match(await ask(near, url), /Route team-a\/dns.*if that filter refuses the client/);
      assert.match(await ask({ targetRefs }, url), /refuses all clients.*only an enforcing rbac/);
    });

  it("is refused by the webhook if it is no address list", () => {
    assert.deepEqual(webhook(near), { problems: [], warnings: [] });
    assert.match(webhook({ rbac, targetRefs }).problems[0]?.message ?? "", /TCPRoute dns refuses all clients/);
  });
});

describe("the settings of a Gateway", () => {
  const settings = {
    routeDefaults: { http: { timeouts: { request: "15s" }, retry: { attempts: 2, codes: [503] } } },
    clients: {
      trustedProxies: { addresses: ["10.0.0.0/8"], header: "X-Client", requireHeader: true },
      maxConnectionAge: "30m",
      http2: { streamWindowSize: "1Mi" },
    },
  };
  const near = { rbac: { policies: [{ name: "near", principals: [{ cidr: "192.0.2.0/24" }] }] }, ...selected };
  const policy = manifest("ServicePolicy", "team-a/app", { targetRefs: [{ name: "app" }], bufferSize: "64Ki" });
  const files = joinDocuments(base.replace(gatewayClass, classWith("gatewright", settings)), guard(near), policy);
  const ask = async (from: string, ...more: readonly string[]) =>
    (await run(["http://a.io/", "--from", from, ...more, "-"], files)).text;

  it("are followed by explain", async () => {
    const text = await ask("10.0.0.1", "-H", "x-client: 10.0.0.2, 192.0.2.7:80");
    assert.match(text, /the connection is drained after 1800s, and has an HTTP\/2 window of 1Mi a stream/);
    assert.match(text, /policy near allows.*has a buffer of 64Ki/);
    assert.match(text, /15s in all, 2 retries \(503.*with the Gateway's default timeouts and retry/);
    assert.match(await ask("198.51.100.1", "-H", "x-client: 192.0.2.7"), /no policy allows/);
    assert.match(
      await ask("10.0.0.1", "-H", "x-forwarded-for: 192.0.2.7"),
      /has no client address in the header where the trusted proxies/,
    );
  });
});

describe("the settings of connections and tokens", () => {
  it("are told by explain for a client's TCP connection", async () => {
    const clients = { maxConnectionAge: "30m", tcpMaxConnectionAge: "1m", bufferSize: "128Ki" };
    const listeners = [{ name: "tcp", protocol: "TCP", port: 53 }];
    const files = joinDocuments(
      base.replace(gatewayClass, classWith("gatewright", { clients })),
      manifest("Gateway", "team-a/raw", { gatewayClassName: "gatewright", listeners }),
      manifest("TCPRoute", "team-a/dns", { parentRefs: [{ name: "raw" }], rules }),
    );
    assert.match((await run(["tcp://a.io:53", "-"], files)).text, /is closed after 60s, and has a buffer of 128Ki/);
  });

  it("are told by explain for a Service's HTTP/2", async () => {
    const http2 = { streamWindowSize: "2Mi", connectionWindowSize: "8Mi", maxConcurrentStreams: 5 };
    const files = joinDocuments(
      base,
      manifest("ServicePolicy", "team-a/app", { targetRefs: [{ name: "app" }], http2 }),
    );
    assert.match(
      (await run(["http://a.io/", "-"], files)).text,
      /2Mi a stream, .* 8Mi in all, at most 5 HTTP\/2 streams/,
    );
  });

  it("are followed by explain to the places of a token", async () => {
    const tokenFrom = { headers: [{ name: "X-Token" }], cookies: ["id"], queryParameters: ["t"] };
    const jwt = { providers: [{ name: "p", issuer: "a", keysURL: "https://id.example.com/keys", tokenFrom }] };
    const ask = (...question: readonly string[]) => explain(question, { ...selected, rbac: undefined, jwt });
    for (const place of [
      ["http://a.io/?t=a"],
      ["http://a.io/", "-H", "x-token: a"],
      ["http://a.io/", "-H", "cookie: id=a"],
    ])
      assert.match(await ask(...place), /401, if .* the token is invalid/);
    assert.match(await ask("http://a.io/?access_token=a", "-H", "authorization: Bearer a"), /the request has no token/);
  });
});

describe("a bandwidth limit beside an external processor", () => {
  const processor = { externalProcessor: { backendRef: { name: "app", port: 80 } } };
  const type = "type.googleapis.com/envoy.extensions.filters.http.bandwidth_limit.v3.BandwidthLimit";
  const onGateway = { targetRefs: [{ kind: "Gateway", name: "gw" }] };
  const onRoute = { targetRefs: [{ kind: "HTTPRoute", name: "slow" }] };

  for (const [enableMode, ofLimit, ofProcessor, isWarned] of [
    ["RESPONSE", onRoute, onGateway, true],
    ["REQUEST", onRoute, onGateway, false],
    ["RESPONSE", onGateway, onRoute, false],
  ] as const)
    it(`is ${isWarned ? "" : "not "}warned for ${enableMode} on a ${ofLimit.targetRefs[0]?.kind}`, async () => {
      const typedConfig = { "@type": type, statPrefix: "a", enableMode, limitKbps: 1 };
      const files = joinDocuments(
        gatewayClass,
        httpGateway(80),
        service("app", [{ port: 3000 }]),
        manifest("HTTPRoute", "team-a/slow", { parentRefs: [{ name: "gw" }], rules }),
        manifest("HTTPFilter", "team-a/limit", {
          ...ofLimit,
          filter: "envoy.filters.http.bandwidth_limit",
          typedConfig,
        }),
        manifest("HTTPFilter", "team-a/processor", { ...ofProcessor, ...processor }),
      );
      const io = captureIo(files, {});
      await runCli(["check", "-"], io);
      const text = io.written().replaceAll(/\s+/g, " ");
      assert.equal(/can truncate a response for HTTPRoute team-a\/slow/.test(text), isWarned, text);
    });
});

describe("the exceptions of an HTTPFilter", () => {
  const except = [{ path: { value: "/public" }, methods: ["GET"] }, { clientCIDRs: ["192.0.2.0/24"] }];
  const places = { route: selected, Gateway: { targetRefs: [{ kind: "Gateway", name: "gw" }] } };
  for (const [place, targets] of Object.entries(places))
    it(`are followed by explain, on a ${place}`, async () => {
      const ask = (...question: readonly string[]) => explain(question, { ...targets, except });
      for (const question of [["http://a.io/public/a"], ["http://a.io/", "--from", "192.0.2.7"]]) {
        const text = await ask(...question);
        assert.match(text, /HTTPFilter team-a\/guard is skipped: the request matches one of its exceptions/);
        assert.doesNotMatch(text, /403|denies/);
      }
      assert.match(await ask("http://a.io/public;a", "--from", "198.51.100.7"), /policy all denies/);
      assert.match(await ask("http://a.io/"), /skipped, if its except lists the client's address.*denies/);
    });

  const cors = (allowMethods: string) => ({
    rbac: undefined,
    filter: "envoy.filters.http.cors",
    typedConfig: {
      "@type": "type.googleapis.com/envoy.extensions.filters.http.cors.v3.CorsPolicy",
      allowOriginStringMatch: [{ exact: "https://b.io" }],
      allowMethods,
    },
  });
  const preflight = ["-X", "OPTIONS", "-H", "origin: https://b.io", "-H", "access-control-request-method: PUT"];
  const onPath = [{ path: { value: "/public" } }];
  for (const [place, targets] of Object.entries({ ...places, Service: { targetRefs: [{ name: "app" }] } }))
    it(`are followed by explain and accepted by check, for CORS on a ${place}`, async () => {
      const spec = { ...targets, ...cors("PUT"), except: onPath };
      assert.match(await explain(["http://a.io/", ...preflight], spec), /answers the preflight/);
      const text = await explain(["http://a.io/public", ...preflight], spec);
      assert.match(text, /HTTPFilter team-a\/guard is skipped.*Service team-a\/app/);
      assert.doesNotMatch(text, /answers the preflight/);
      assert.match(await check(spec), /^0 /);
    });

  it("lead explain from the CORS policy of a rule to that of its listener", async () => {
    const outer = manifest("HTTPFilter", "team-a/outer", { ...places.Gateway, ...cors("GET") });
    const files = joinDocuments(base, outer, guard({ ...selected, ...cors("PUT"), except: onPath }));
    assert.match((await run(["http://a.io/", ...preflight, "-"], files)).text, /is allowed for PUT/);
    assert.match((await run(["http://a.io/public", ...preflight, "-"], files)).text, /is allowed for GET/);
  });

  it("are followed by explain, for a backend's credential", async () => {
    const backendCredential = { header: { valueFrom: { name: "key", key: "key" } } };
    const files = joinDocuments(
      base,
      "{apiVersion: v1, kind: Secret, metadata: {name: key, namespace: team-a}, stringData: {key: a}}",
      guard({ rbac: undefined, targetRefs: [{ name: "app" }], backendCredential, except: onPath }),
    );
    assert.match((await run(["http://a.io/", "-"], files)).text, /gets a credential/);
    const { text } = await run(["http://a.io/public", "-"], files);
    assert.match(text, /HTTPFilter team-a\/guard is skipped/);
    assert.doesNotMatch(text, /gets a credential/);
  });

  it("are followed by explain and accepted by check, for a direct response", async () => {
    const spec = { ...selected, rbac: undefined, directResponse: { status: 503 }, except };
    assert.match(await explain(["http://a.io/", "--from", "198.51.100.7"], spec), /answer 503/);
    for (const question of [["http://a.io/public"], ["http://a.io/", "--from", "192.0.2.7"]])
      assert.match(await explain(question, spec), /HTTPFilter team-a\/guard is skipped.*Service team-a\/app/);
    assert.match(await explain(["HTTPRoute/team-a/app"], spec), /answers 503/);
    assert.match(await check(spec), /^0 /);
  });

  it("are told once behind a rewrite, and so is the reason for a refusal there", async () => {
    const urlRewrite = { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" } };
    const own = [
      { ...rules[0], name: "admin", matches: [{ path: { value: "/admin" } }] },
      { ...rules[0], matches: [{ path: { value: "/public" } }], filters: [{ type: "URLRewrite", urlRewrite }] },
    ];
    const spec = { parentRefs: [{ name: "gw" }], hostnames: ["rewritten.io"], rules: own };
    const files = joinDocuments(
      base,
      manifest("HTTPRoute", "team-a/rewritten", spec, { labels: { guarded: "true" } }),
      guard({ ...selected, rbac: undefined, directResponse: { status: 403 }, except }),
    );
    const ask = async (client: string) =>
      (await run(["http://rewritten.io/public/admin", "-", "--from", client], files)).text;
    assert.deepEqual((await ask("192.0.2.7")).match(/is skipped|becomes \/admin/g), ["is skipped", "becomes /admin"]);
    assert.match(await ask("198.51.100.7"), /403: the matching rule would rewrite.*matches too, but the backend/);
  });

  for (const [name, form] of Object.entries({
    rbac: {},
    directResponse: { rbac: undefined, directResponse: { status: 503 } },
  }))
    it(`hold for ${name} on a route of the mesh, where a client's host counts for nothing`, async () => {
      const parentRefs = [{ group: "", kind: "Service", name: "app" }];
      const files = joinDocuments(
        classWith("gatewright", { mesh: { enabled: true } }),
        service("app", [{ port: 3000 }]),
        manifest("HTTPRoute", "team-a/inside", { parentRefs, rules }, { labels: { guarded: "true" } }),
        guard({ ...selected, ...form, except: [...except, { hostnames: ["app.team-a"] }] }),
      );
      const ask = async (path: string) =>
        (await run([`http://app.team-a${path}`, "-", "--from-namespace", "web"], files)).text;
      assert.match(await ask("/"), /team-a\/inside.*(?:policy all denies|answer 503)/);
      assert.match(await ask("/public"), /HTTPFilter team-a\/guard is skipped.*Service team-a\/app/);
    });

  it("leave a port of the mesh marked as filtered, so that nodes stop the connections that bypass Envoy", async () => {
    const parentRefs = [{ group: "", kind: "Service", name: "app" }];
    const marksOf = async (...filters: string[]) => {
      const { ir } = await tablesOf(
        joinDocuments(
          classWith("gatewright", { mesh: { enabled: true } }),
          manifest("Service", "team-a/app", { clusterIP: "10.96.0.10", ports: [{ port: 80 }] }),
          manifest("HTTPRoute", "team-a/inside", { parentRefs, rules }, { labels: { guarded: "true" } }),
          ...filters,
        ),
      );
      return [...ir.listeners.keys()]
        .flatMap((key) => ir.listeners.get(key)?.captures ?? [])
        .map(({ isFiltered }) => isFiltered);
    };
    assert.deepEqual([await marksOf(), await marksOf(guard({ ...selected, except }))], [[undefined], [true]]);
  });

  it("are rejected by the webhook if no request could match them", () => {
    const paths = [
      { value: "public" },
      { value: "/a/../b" },
      { value: "/a;b" },
      { value: "/a%2Fb" },
      { type: "RegularExpression", value: "(" },
    ];
    for (const path of paths)
      assert.deepEqual(
        webhook({ rbac, except: [{ methods: ["GET"] }, { path }] }).problems.map(({ field }) => field),
        ["spec.except[1].path.value"],
        path.value,
      );
    assert.throws(() => webhook({ rbac, except: [{}] }), /except/);
  });
});
