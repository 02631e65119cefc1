// The fast path changes what a request costs, and nothing that a client, a backend or a log sees.
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { type Answer, send, type SendOptions } from "../../support/http-client.ts";
import { type Http3Client, sendHttp2, startHttp3Client } from "../../support/http3-client.ts";
import { patienceMs } from "../../support/wait.ts";
import {
  backendRefs,
  credentials,
  gatewayWith,
  loginFilter,
  newPorts,
  ofGateway,
  type Ports,
  route,
  splitTables,
  startFastGateway,
} from "../support/fast-gateway.ts";
import { atPath, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";

type Case = Omit<SendOptions, "agent"> & { readonly path?: string };

const user = { authorization: `Basic ${credentials}` };
const asUser = (headers: Readonly<Record<string, string>> = {}, more: Case = {}): Case => ({
  headers: { ...user, ...headers },
  ...more,
});
const gzip = { "accept-encoding": "gzip" };
const marked = 'W/"abc-gwz"';
const callback = { path: "/oauth2/sso/callback?code=secret-code&state=wrong" };

const cases: readonly Case[] = [
  {},
  ...["Basic ", "basic ", "BASIC   ", "Basic \t", "Basic\t", "Basic", "Bearer "].map((start) =>
    asUser({ authorization: start + credentials }),
  ),
  asUser({ authorization: "Basic d3Jvbmc6d3Jvbmc=", "x-user": "forged" }),
  asUser({ "x-user": "forged", x_user: "forged", "x.user": "forged", "x-gatewright-cookies": "a=b" }),
  ...['"abc"', 'W/"abc"', "abc"].flatMap((etag) => [asUser({ "x-etag": etag }), asUser({ ...gzip, "x-etag": etag })]),
  ...["if-none-match", "if-match", "if", "if-range"].map((name) => asUser({ ...gzip, [name]: `"other", ${marked}` })),
  asUser({ ...gzip, "if-none-match": marked, "x-etag": '"abc"', "x-status": "304" }),
  asUser({ ...gzip, "if-none-match": '"abc"', "x-etag": '"abc"', "x-status": "304" }),
  { headers: { "if-none-match": marked } },
  ...["399", "400", "503"].map((status) => asUser({ "x-status": status })),
  ...["GET", "OPTIONS", "DELETE", "POST"].map((method) => asUser({}, { method, path: "/reset" })),
  asUser({}, { method: "PUT", body: "text" }),
  asUser({}, { method: "delete" }),
  ...["/a/%2e%2e;x/b", "/a/..%2Fb", "/a%2Fb.html", "/denied"].map((path) => asUser({}, { path })),
  asUser({}, { path: "/sso" }),
  asUser({}, callback),
  asUser({ "content-type": "application/grpc" }, { method: "POST", ...callback }),
];

const requests = 3;

/** The addresses of each list count as one client. */
const clients = [
  ["192.0.2.1"],
  ["192.0.2.2"],
  ["2001:db8:1:1::1", "2001:db8:1:1:ffff::2"],
  ["2001:db8:1:2::1"],
  ["::ffff:192.0.2.3"],
  ["::ffff:192.0.2.4"],
  ["64:ff9b::c000:205"],
  ["64:ff9b::c000:206"],
  ["::2"],
];
const exempt = ["198.51.100.1", "::ffff:198.51.100.1", "2001:db8:ffff::1"];

const filters = [
  typedFilter("limit", {
    targetRefs: ofGateway,
    localRateLimit: {
      requests,
      per: "1h",
      perClient: { ipv6PrefixLength: 64, exempt: ["198.51.100.0/24", "2001:db8:ffff::1/128"] },
    },
  }),
  loginFilter,
  typedFilter("gzip", { targetRefs: ofGateway, compression: { algorithm: "Gzip" } }),
  typedFilter("deny", { rbac: { action: "DENY", policies: [{ name: "all", principals: [{ cidr: "0.0.0.0/0" }] }] } }),
];

const routesOf = (...parents: object[]) => [
  route(
    "a",
    "a.app.test",
    [
      { backendRefs },
      { ...atPath("/denied"), filters: [filterRef("deny")], backendRefs },
      { ...atPath("/sso"), filters: [filterRef("sso")], backendRefs },
    ],
    ...parents,
  ),
  // So many hosts share their listener's list in the table.
  ...Array.from({ length: 70 }, (_, index) => route(`r${index}`, `r${index}.app.test`, [{ backendRefs }], ...parents)),
];

const hops = { trustedProxies: { hops: 1 } };
const routeDefaults = { http: { retry: { attempts: 3 } } };

/** `entries` are those that the hosts of the Gateway's own HTTPS listener switch on. */
const variants = [
  { name: "behind a proxy", settings: { clients: hops }, entries: ["chain-limit", "etags", "scheme"] },
  {
    name: "with HTTP/3 and trusted addresses",
    settings: { clients: { trustedProxies: { addresses: ["127.0.0.1"] }, http3: { enabled: true } } },
    entries: ["etags", "scheme"],
    hasHttp3: true,
  },
];

/** Leaves out what differs between any two runs: times and ports. */
function essenceOf({ status, body, headers: all }: Answer, ports: Ports) {
  const { date: _, "retry-after": retryAfter, ...headers } = all;
  const text = JSON.stringify({ status, body, headers, hasRetryAfter: retryAfter !== undefined });
  return text.replaceAll(new RegExp(`\\b(${ports.http}|${ports.https})\\b`, "g"), "PORT");
}

const essenceOfLine = (line: string): string =>
  line
    .replace(/^\S+ /, "")
    .replace(/ \d+ "(\S+):\d+" /, ' "$1" ')
    .replace(/\b(before|backend)=\d+/g, "$1=MS")
    .replace(/"[0-9a-f-]{36}"/, "ID");

/** A list that the hosts of a whole table share refuses lower-case methods by a filter. Other hosts have a route for that. */
const withOneRefusal = ({ answers, lines }: Readonly<Record<"answers" | "lines", readonly string[]>>) => ({
  answers: answers.map((answer, at) =>
    cases[at % cases.length]?.method === "delete" ? answer.split(",", 1)[0] : answer,
  ),
  lines: lines.map((line) => line.replace(/^("delete [^"]*" \d+) .*/, "$1")),
});

describe("the same requests on the plain chain, on the fast path and in split tables", function () {
  this.timeout(300_000);
  const started = new AsyncDisposableStack();
  let rig: Awaited<ReturnType<typeof startFastGateway>>;
  let quic: Http3Client;
  before(async () => {
    rig = await startFastGateway(started);
    quic = await startHttp3Client();
    started.defer(quic.close);
  });
  after(() => started.disposeAsync());

  /** Functions that send a request over each protocol, to each kind of listener. */
  function entrancesAt({ http, https }: Ports, hasHttp3: boolean) {
    const overHttp1 = (host: string) => (one: Case) => send({ port: http, host }, one.path ?? "/", one);
    const overHttp2 = (host: string) => (one: Case) => sendHttp2({ port: https, host, ...one });
    const overHttp3 = (one: Case) => quic.send({ port: https, host: "a.app.test", connection: `${https}`, ...one });
    return {
      http: [overHttp1("a.app.test"), overHttp1("set.test")],
      https: [overHttp2("a.app.test"), overHttp2("r69.app.test"), ...(hasHttp3 ? [overHttp3] : [])],
      "https of the ListenerSet": [overHttp2("set.test")],
    };
  }

  async function until(isSo: () => Promise<boolean>): Promise<void> {
    const deadline = Date.now() + patienceMs;
    while (!(await isSo().catch(() => false))) {
      assert.ok(Date.now() < deadline, `never true: ${String(isSo)}\n${rig.gateway.output().slice(-2000)}`);
      await pause(20);
    }
  }

  /** New ports give each run its own chains, and so full buckets. */
  async function observe(settings: object, hasHttp3 = false, isPlain = false) {
    const ports = await newPorts();
    const routes = routesOf({ name: "gw" }, ...(isPlain ? [{ kind: "ListenerSet", name: "set" }] : []));
    await rig.apply(gatewayWith(ports, { ...settings, routeDefaults }, isPlain), ...filters, ...routes);
    const entrances = entrancesAt(ports, hasHttp3);
    const all = Object.values(entrances).flat();
    const free = { ...user, "x-forwarded-for": "198.51.100.1" };
    await until(async () => (await all[0]?.({ path: "/sso", headers: free }))?.status === 401);
    for (const ask of all) await until(async () => (await ask({ headers: free })).status === 200);

    const linesOfRun = async () => (await rig.logLines()).filter((line) => line.includes('"case '));
    const earlier = (await linesOfRun()).length;
    const answers: string[] = [];
    async function record(ask: (one: Case) => Promise<Answer>, one: Case, client: string): Promise<number> {
      const headers = { ...one.headers, "x-forwarded-for": client, "user-agent": `case ${answers.length}` };
      const answer = await ask({ ...one, headers });
      answers.push(essenceOf(answer, ports));
      return answer.status;
    }
    for (const [at, ask] of all.entries())
      for (const [index, one] of cases.entries()) await record(ask, one, `10.0.${at}.${index}`);

    // A client takes turns with the hosts and protocols of a listener, and every other request has no password.
    for (const [name, asks] of Object.entries(entrances))
      for (const addresses of [...clients, ...exempt.map((each) => [each])]) {
        const refused: boolean[] = [];
        for (let sent = 0; sent < requests + 2; sent++) {
          const [ask = assert.fail(), client = ""] = [asks[sent % asks.length], addresses[sent % addresses.length]];
          refused.push((await record(ask, sent % 2 ? {} : asUser(), client)) === 429);
        }
        const isLimited = clients.includes(addresses);
        assert.deepEqual(
          refused,
          [false, false, false, isLimited, isLimited],
          `${JSON.stringify(settings)} ${name} ${addresses[0]}`,
        );
      }

    await until(async () => (await linesOfRun()).length >= earlier + answers.length);
    const lines = (await linesOfRun()).slice(earlier).map(essenceOfLine).toSorted();
    assert.equal(lines.length, answers.length);
    return { answers, lines, entries: await entriesAt(ports.https) };
  }

  async function entriesAt(port: number): Promise<readonly string[]> {
    const { body } = await send(rig.admin, "/config_dump?resource=dynamic_route_configs");
    const tables: readonly { route_config: { name: string } }[] = JSON.parse(body).configs;
    const own = JSON.stringify(tables.filter(({ route_config: { name } }) => name.includes(`|${port}|https`)));
    return ["chain-limit", "etags", "scheme"].filter((name) => own.includes(`"gatewright.${name}/`));
  }

  for (const { name, settings, entries, hasHttp3 } of variants)
    it(`get the same responses, headers at the backend, log lines and limits ${name}`, async () => {
      const plain = await observe(settings, hasHttp3, true);
      const now = await observe(settings, hasHttp3);
      assert.deepEqual([plain.entries, now.entries], [[], entries]);
      assert.deepEqual(now.answers, plain.answers);
      assert.deepEqual(now.lines, plain.lines);
      // With several chains, a limit keeps its table whole.
      if (!hasHttp3)
        assert.deepEqual(withOneRefusal(await observe({ ...settings, ...splitTables })), withOneRefusal(now));
      assert.ok(now.answers.some((answer) => answer.includes(`"etag":${JSON.stringify(marked)}`)));
      assert.ok(now.lines.some((line) => / 200 - oauth\./.test(line)));
      assert.ok(!now.lines.join().includes("secret-code"));
    });
});
