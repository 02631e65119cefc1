import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { ImportReport } from "../../operator/src/migrate/import/index.ts";
import { examples, users } from "./support/examples.ts";
import { objectsOf, secret, type TestIngress, withSnippets } from "./support/ingresses.ts";
import { startNginx } from "./support/nginx.ts";
import { createWorkspace, gatewright, type Workspace } from "./support/workspace.ts";

const example = (host: string) =>
  examples.flatMap(({ ingresses }) => ingresses).filter((each) => each.host === `${host}.example`);
const mismatchesOf = ({ proof }: ImportReport, host: string): string =>
  (proof?.mismatches ?? [])
    .filter((each) => each.host === `${host}.example`)
    .map(({ request, expected, got }) => `${request}: ${expected} / ${got}`)
    .join("\n");

describe("import --prove finds a mistake in the result:", function () {
  this.timeout(240_000);
  const rule = /^ {6}backendRefs:/gm;
  const withFilter = (filter: string) => `        - ${filter}\n$&`;
  const reference = (purpose: string) => new RegExp(`^ +- type: ExtensionRef\\n(?:.*\\n){3}.*--${purpose}\\n`, "gm");
  const mistakes: readonly (readonly [
    title: string,
    host: string,
    from: string | RegExp,
    to: string,
    finding: RegExp,
  ])[] = [
    [
      "every path is rewritten to /",
      "root",
      rule,
      withFilter("{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /}}}"),
      /path \/x\/y\?q=1 \/ path \/\?q=1/,
    ],
    ["a rewrite takes the wrong group", "depot", "/$2", "/$1", /path \/a \/ path \//],
    [
      "every origin may send credentials",
      "cors",
      /^( +)maxAge/gm,
      "$1allowCredentials: true\n$&",
      /credentials \(none\) \/ .*credentials allowed/,
    ],
    [
      "an open-ended path ends at a slash",
      "types",
      "/img.*",
      "/img(/.*)?",
      /\/imgs: service shop\/cdn:80 \/ service shop\/web:80/,
    ],
    ["a redirect is missing for other paths", "alt", /value: \/$/gm, "value: /none", /status 308.* \/ status 404/],
    ["forwarding headers are missing", "off", reference("headers"), "", /request x-real-ip 192\.0\.2\.1/],
    ["the Proxy header is passed on", "alone", "- proxy", "- other", /request proxy forged/],
    ["a timeout cuts a stream", "slow", rule, "      timeouts: {request: 2s}\n$&", /body complete \/ body cut off/],
    ["the login server gets another path", "sso", "/oauth2/auth", "/oauth2/auth/a", /status 200.* \/ status 503/],
    ["an address list is missing", "inside", reference("access"), "", /status 403 \/ status 200/],
    ["a login is missing", "staff", reference("login"), "", /status 401 \/ status 200/],
    [
      "a blocked rule is open",
      "lua",
      /^ {6}filters:\n(?: {8}.*\n)+/gm,
      "      backendRefs: [{name: web, port: 80}]\n",
      /status 403 \/ status 200/,
    ],
    ["HSTS is missing", "kiosk", "strict-transport-security", "other", /strict-transport-security \(none\)/],
    ["the body limit is missing", "upload", reference("body"), "", /status 413 \/ status 200/],
    ["the rate limit is missing", "rate", reference("rate"), "", /status 503 \/ status 200/],
    [
      "a look-ahead is missing",
      "ahead",
      /value: .*\[\^a\].*/g,
      "value: /.*.*.*.*.*.*.*.*",
      /service shop\/api:80 \/ service shop\/web:80/,
    ],
    [
      "a session is missing",
      "sticky",
      /^ {6}sessionPersistence:\n(?: {8}.*\n)+/gm,
      "",
      /INGRESSCOOKIE; HttpOnly \/ .*cookie \(none\)/,
    ],
    ["the Server header is shown", "unlimited", "- server", "- other", /response server echo/],
  ];
  let space: Workspace;
  let report: Awaited<ReturnType<Workspace["report"]>>;
  before(async () => {
    space = createWorkspace();
    const ingresses = [{ host: "right.example" }, ...mistakes.flatMap(([, host]) => example(host))];
    space.give(objectsOf({ ingresses, config: withSnippets, others: [secret("users", { auth: users })] }));
    await space.report();
    for (const [, host, from, to] of mistakes) space.edit(`out/shop/${host}.yaml`, from, to);
    report = await space.report("--prove");
    assert.deepEqual(report.proof?.problems, []);
  });
  after(() => space.remove());

  for (const [title, host, , , finding] of mistakes) it(title, () => assert.match(mismatchesOf(report, host), finding));
  it("only the host without one is ready", () =>
    assert.deepEqual(
      report.hosts.filter(({ state }) => state === "ready"),
      [{ host: "right.example", state: "ready" }],
    ));
});

describe("import --prove", function () {
  this.timeout(240_000);
  let space: Workspace;
  beforeEach(() => {
    space = createWorkspace();
    space.decide();
  });
  afterEach(() => space.remove());

  it("keeps probes that pass without the Ingresses, and fail after an edit", async () => {
    space.give(objectsOf({ ingresses: example("kiosk") }));
    assert.equal((await space.run("--prove")).code, 0);
    const replay = () => gatewright(["import", "--out", space.path("out"), "--prove"]);
    assert.equal((await replay()).code, 0);
    space.edit("out/shop/kiosk.yaml", "name: web", "name: other");
    const { code, out } = await replay();
    assert.equal(code, 1);
    assert.match(out, /GET https:\/\/kiosk.example\/\n +expected service shop\/web:80\n +got +service shop\/other:80/);
  });

  it("sends requests while one of two pods is down, and none fails", async () => {
    space.give(objectsOf({ ingresses: [{ host: "pods.example", annotations: { "load-balance": "round_robin" } }] }));
    const { code, proof } = await space.report("--prove");
    assert.equal(code, 0);
    assert.match(space.read("out/probes.jsonl"), /"isTotal":false\}\},"expected":\{"status":"200"/);
    assert.equal(proof?.named.find(({ difference }) => difference === "refused-connection")?.example.got, "status 503");
  });

  it("finds missing settings of the class", async () => {
    space.give(objectsOf({ ingresses: example("inside"), config: { "use-forwarded-headers": "true" } }));
    await space.report();
    space.edit(
      "out/gateway.yaml",
      /.*(?:requestID|headersWithUnderscores|trustedProxies|addresses|0\.0\.0\.0).*\n/g,
      "",
    );
    const found = mismatchesOf(await space.report("--prove"), "inside");
    for (const finding of [/x_user forged/, /x-request-id from-client/, /x-forwarded-for: 10\.0\.0\.0\]: status 200/])
      assert.match(found, finding);
  });

  it("serves 17 paths, 70 TLS hosts and a default certificate, and lists what --tidy changes", async () => {
    const many = Array.from({ length: 70 }, (_, index) => ({
      host: `h${index}.example`,
      tls: true,
      annotations: { "proxy-body-size": "1k" },
    }));
    const paths = Array.from({ length: 17 }, (_, index) => `/p${index} P s${index}`);
    space.give(
      objectsOf({ ingresses: [...many, { host: "paths.example", paths }, ...example("depot"), ...example("mixed")] }),
    );
    space.write("decisions.txt", "escaped-slashes: keep\ndefault-certificate: edge/fallback\n");
    const { proof, code } = await space.report("--prove", "--tidy");
    assert.deepEqual([proof?.problems, proof?.mismatches, code], [[], [], 0]);
    assert(proof?.named.some(({ difference }) => difference === "tidy"));
    assert.match(space.read("out/gateway.yaml"), /kind: ListenerSet/);
    assert.match(space.read("out/shop/paths.yaml"), /paths--paths.example--http-2/);
    assert.match(space.read("out/shop/depot.yaml"), /type: PathPrefix\n +value: \/depot\n[^]*ReplacePrefixMatch/);
  });

  it("never forwards a request whose guard cannot be imported", async () => {
    const login = { "auth-type": "basic", "auth-secret": "users" };
    const server = { "auth-url": "http://login.shop.svc/auth" };
    const guards: readonly NonNullable<TestIngress["annotations"]>[] = [
      { ...login, "auth-type": "digest" },
      { ...login, "auth-secret": "missing" },
      { ...login, "auth-secret": "apr1" },
      { ...login, "auth-secret": "other/users" },
      { "auth-type": "basic" },
      { ...login, "auth-realm": "Büro" },
      { ...login, satisfy: "any", "whitelist-source-range": "10.0.0.0/8" },
      { "auth-url": "https://$http_x_server/auth" },
      { "auth-url": "https://$host/admin/auth" },
      { ...server, "auth-snippet": "return 200;" },
      { ...server, "auth-proxy-set-headers": "missing" },
      { "whitelist-source-range": "10.0.0.0/33" },
      { "denylist-source-range": "nobody" },
      { "enable-modsecurity": "true" },
      { "backend-protocol": "HTTPS" },
      { "auth-tls-secret": "other/ca" },
      { "auth-tls-secret": "shop/ca", "auth-tls-match-cn": "CN=a" },
      ...[
        "if ($arg_key != a) { return 403; }",
        "auth_request /a;",
        "limit_except GET { deny all; }",
        "deny all",
        "unheard_of on;",
      ].map((text) => ({ "configuration-snippet": text })),
      { "server-snippet": "location /admin { allow 10.0.0.1; deny all; proxy_pass http://a; }" },
    ];
    const ingresses = guards.flatMap((annotations, index) => [
      { host: `g${index}.example`, name: `open${index}`, tls: true, annotations: { "proxy-body-size": "1k" } },
      { host: `g${index}.example`, paths: ["/admin P private"], annotations },
    ]);
    const [apr1, sha] = users.split("\n");
    space.give(
      objectsOf({
        ingresses,
        config: withSnippets,
        others: [secret("users", { auth: sha }), secret("apr1", { auth: apr1 })],
      }),
    );
    const { proof, hosts, code } = await space.report("--prove");
    assert.deepEqual(
      [proof?.problems, proof?.mismatches, hosts.filter(({ state }) => state !== "blocked"), code],
      [[], [], [], 1],
    );
    assert.doesNotMatch(space.result(), /name: private/);
    const denied = space
      .read("out/probes.jsonl")
      .split("\n")
      .filter((line) => /"path":"\/admin".*"expected":\{"status":"403"/.test(line));
    assert.equal(new Set(denied.map((line) => /g\d+/.exec(line)?.[0])).size, guards.length);
  });

  it("compares with the old controller, and replays its access log", async () => {
    const shop = { host: "shop.example", paths: ["/api P api", "/docs/ P wiki", "/ P web"] };
    const nginx = await startNginx(
      {
        ingresses: [
          shop,
          { host: "inside.example", paths: ["/ P mon"], annotations: { "whitelist-source-range": "10.0.0.0/8" } },
        ],
      },
      users,
    );
    try {
      space.give(objectsOf({ ingresses: [shop, { host: "inside.example", paths: ["/ P mon"] }] }));
      const compared = await space.report("--against", nginx.url);
      assert.equal(mismatchesOf(compared, "shop"), "");
      assert.match(mismatchesOf(compared, "inside"), /status 403 \/ status 200/);
      assert.deepEqual(
        compared.proof?.sideBySide.find(({ request }) => request.endsWith("/api")),
        { request: "GET http://shop.example/api", old: "200", new: "shop/api:80" },
      );
      const log = readFileSync(nginx.accessLog, "utf8");
      assert.doesNotMatch(log, /\] "(?!GET)/);
      const line = /.*"GET \/api .*\n/.exec(log)?.[0] ?? "";
      space.write(
        "access.log",
        `${log}${line.replace("/api", "/v2?token=hunter2")}${line.replace("GET", "POST")}other text\n`,
      );
    } finally {
      await nginx.stop();
    }
    const replayed = await space.report("--log", space.path("access.log"));
    assert.equal(
      mismatchesOf(replayed, "shop"),
      "GET http://shop.example/v2: service shop/api:80 / service shop/web:80",
    );
    assert.partialDeepStrictEqual(replayed.proof?.skippedLines, {
      "not GET or HEAD": 1,
      "not in the default format": 1,
    });
    assert.doesNotMatch(JSON.stringify(replayed) + space.read("out/probes.jsonl"), /hunter2/);
  });
});
