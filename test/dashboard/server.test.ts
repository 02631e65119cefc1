import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { createServer } from "node:http";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import type { Finding } from "../../operator/src/inspect/check/index.ts";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import type { DashboardItem, DashboardUpdate } from "../../operator/src/inspect/dashboard/index.ts";
import { secret } from "../import/support/ingresses.ts";
import { poll } from "../support/wait.ts";
import { asYaml, inferencePool, pickerService, pod } from "../support/backend-objects.ts";
import { captureIo } from "../support/capture-io.ts";
import { freePort } from "../support/free-port.ts";
import { send, type SendOptions } from "../support/http-client.ts";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { manifest } from "../support/manifest.ts";
import { filteredRule, httpFilter, openShop, route, rule, type Site } from "./support/shop.ts";

describe("the dashboard's server in standalone mode", function () {
  this.timeout(90_000);
  let shop: Site;
  const updates: DashboardUpdate[] = [];
  const items = new Map<string, DashboardItem>();
  const all = <T extends DashboardItem["type"]>(type: T) =>
    [...items.values()].filter((item): item is Extract<DashboardItem, { type: T }> => item.type === type);
  const eventually = (look: () => unknown, expected: unknown) =>
    poll(
      "the stream has it",
      async () => {
        assert.deepEqual(look(), expected);
        return true;
      },
      20_000,
    );
  const key = () => ({ authorization: `Bearer ${shop.link.split("#key=")[1]}` });
  const ask = (path: string, { headers, ...options }: SendOptions = {}) => {
    const { host, port } = new URL(shop.link);
    return send({ host, port: Number(port) }, path, { ...options, headers: { ...key(), ...headers } });
  };

  before(async () => {
    shop = await openShop();
    const { body } = await fetch(new URL("/api/stream", shop.link), { headers: key() });
    assert.ok(body);
    createInterface({ input: Readable.from(body) })
      .on("error", () => items.clear())
      .on("line", (line) => {
        const update = JSON.parse(line) as DashboardUpdate;
        updates.push(update);
        for (const { type, id } of update.remove) items.delete(`${type} ${id}`);
        for (const item of update.put) items.set(`${item.type} ${item.id}`, item);
      });
    await eventually(() => all("envoy").map(({ state }) => state), ["current"]);
  });
  after(() => shop?.close());

  it("serves a page of at most 40 kB gzipped, under a strict policy", async () => {
    let bytes = 0;
    for (const path of ["/", "/main.js", "/style.css"]) {
      const { status, headers, body } = await ask(path, { headers: { authorization: "" } });
      assert.equal(status, 200);
      assert.match(
        String(headers["content-security-policy"]),
        /^default-src 'none'.*frame-ancestors 'none'; require-trusted-types-for/,
      );
      bytes += gzipSync(body).length;
    }
    assert.ok(bytes <= 40_000, `${bytes} bytes`);
  });

  const refusals: Readonly<Record<string, readonly [number, SendOptions]>> = {
    "no key": [401, { headers: { authorization: "" } }],
    "a wrong key": [401, { headers: { authorization: "Bearer wrong" } }],
    "a foreign Host": [421, { headers: { host: "localhost.rebound.example" } }],
    "a foreign Origin": [403, { headers: { origin: "http://other.example" } }],
    "a page on another port": [403, { headers: { "sec-fetch-site": "same-site" } }],
    "a link from another site": [403, { headers: { "sec-fetch-site": "cross-site", "sec-fetch-dest": "document" } }],
    "a POST": [405, { method: "POST" }],
    "a preflight": [405, { method: "OPTIONS" }],
    "a WebSocket": [405, { headers: { connection: "upgrade", upgrade: "websocket" } }],
  };
  for (const [what, [status, options]] of Object.entries(refusals))
    it(`returns ${status} to ${what}`, async () => {
      for (const path of [
        "/api/stream",
        "/x/../api/envoys",
        "/api/exposure",
        "/api/tables",
        "/api/explain?line=gateway/web",
      ])
        assert.equal((await ask(path, options)).status, status, path);
    });

  it("shows why a table has its value", async () => {
    assert.match((await ask("/api/tables")).body, /{"name":"rules","kind":"derived","size":\d+}/);
    assert.match((await ask("/api/tables?table=rules&contains=shop/store")).body, /"keys":\["shop\/store"]/);
    const { body } = await ask("/api/tables?table=rules&key=shop/store");
    assert.match(body, /"inputs":.*{"table":"HTTPRoute","key":"shop\/store","value":{/);
  });

  it("has no path to files or to Envoy's admin interface, and answers HEAD", async () => {
    for (const path of ["/config_dump", "/api/config_dump", "/../package.json", "//api/envoys", "/replica/report"])
      assert.equal((await ask(path)).status, 404, path);
    assert.equal((await ask("/api/stream", { method: "HEAD" })).status, 200);
  });

  it("names the status that Envoy sends for a rule without backends, or none", async () => {
    const guards = {
      deny: "rbac: {action: DENY, policies: [{name: everybody}]}",
      near: "rbac: {policies: [{name: near, principals: [{cidr: 10.0.0.0/8}]}]}",
      stamp: "headerMutation: {response: {remove: [server]}}",
      forbidden: `filter: envoy.filters.http.fault, typedConfig: {"@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault}`,
    };
    const moved = "{type: RequestRedirect, requestRedirect: {hostname: b.example.com}}";
    const rules = Object.keys(guards).map(
      (name) =>
        `{name: ${name}, matches: [{path: {value: /${name}}}], filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: ${name}}}${name === "deny" ? "" : `, ${moved}`}]}`,
    );
    const filters = Object.entries(guards).map(
      ([name, spec]) =>
        `apiVersion: config.aether.io/v1\nkind: HTTPFilter\nmetadata: {name: ${name}, namespace: shop}\nspec: {${spec}}`,
    );
    const other = await openShop({
      "closed.yaml": [route("shop/closed", "closed.example.com", rules), ...filters].join("\n---\n"),
    });
    try {
      const headers = { authorization: `Bearer ${other.link.split("#key=")[1]}` };
      const { body } = await fetch(new URL("/api/stream", other.link), {
        headers,
        signal: AbortSignal.timeout(60_000),
      });
      assert.ok(body);
      const input = Readable.from(body);
      let shown: readonly (number | undefined)[] | undefined;
      for await (const line of createInterface({ input })) {
        const item = (JSON.parse(line) as DashboardUpdate).put.find(
          ({ type, object }) => type === "route" && object.name === "closed",
        );
        shown = item?.type === "route" ? item.rules.map(({ answers }) => answers) : undefined;
        if (shown !== undefined) break;
      }
      input.on("error", () => undefined).destroy();
      const sent = await Promise.all(
        Object.keys(guards).map((name) => other.get(`https://closed.example.com/${name}`)),
      );
      assert.deepEqual(
        [shown, sent],
        [
          [403, undefined, 302, 500],
          [403, 403, 302, 500],
        ],
      );
    } finally {
      await other.close();
    }
  });

  it("counts each request, also those that Envoy answers itself", async () => {
    const load = {
      "http://a.example.com/": 2,
      "https://shop.example.com/": 7,
      "https://shop.example.com/pay": 3,
      "https://api.example.com/v2": 4,
    };
    for (const [url, times] of Object.entries(load)) for (let sent = 0; sent < times; sent++) await shop.get(url);
    await eventually(
      () =>
        Object.fromEntries(
          all("traffic").map(({ id, requests, clientErrors, serverErrors }) => [
            id,
            [requests, clientErrors, serverErrors],
          ]),
        ),
      {
        "infra/to-https/0": [2, 0, 0],
        "shop/store/home": [7, 0, 0],
        "shop/store/pay": [3, 0, 3],
        "infra/web": [4, 4, 0],
      },
    );
  });

  it("lists a request with the host and path that the client sent, not the rewritten ones", async () => {
    await shop.get("https://api.example.com/v1/orders/7");
    const url = () =>
      all("request")
        .find((request) => request.route === "shop/api/orders/0")
        ?.url.replace(/:\d+/, "");
    await eventually(url, "https://api.example.com/v1/orders/7");
  });

  it("lists the backend and the client of a request, and never its query", async () => {
    await shop.get("https://shop.example.com/find?token=MARKED");
    await shop.get("https://api.example.com/v1/orders/find?token=MARKED");
    const found = () => all("request").filter(({ url }) => url.includes("/find"));
    await eventually(
      () =>
        found()
          .map(({ backend, endpoint, client }) => [backend, endpoint?.replace(/\d+$/, ""), client].join(" "))
          .toSorted(),
      ["shop/front:80 127.0.0.1: 127.0.0.1", "shop/orders:80 127.0.0.1: 127.0.0.1"],
    );
    assert.doesNotMatch(JSON.stringify(updates), /MARKED/);
  });

  it("names the filter that refused a request, and none if the backend did", async () => {
    const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const keys = JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] });
    const filters = {
      apiKeyAuth: "{keysFrom: {name: keys}}",
      basicAuth: "{usersFrom: {name: users}}",
      bodyLimit: '{maxSize: "1"}',
      forwardAuth: '{backendRef: {name: front, port: 80}, path: "/?status=401"}',
      jwt: "{providers: [{name: a, issuer: a, audiences: [a], keysFrom: {kind: Secret, name: jwks, key: jwks.json}}]}",
      localRateLimit: "{requests: 1, per: 1h}",
      rbac: "{action: DENY, policies: [{name: everybody}]}",
    };
    const names = Object.keys(filters).map((name) => name.toLowerCase());
    await shop.product.write(
      "guards.yaml",
      joinDocuments(
        route("shop/guards", "guards.example.com", [...names.map(filteredRule), rule("open", "/", "front")]),
        ...Object.entries(filters).map(([name, spec]) => httpFilter(name.toLowerCase(), `${name}: ${spec}`)),
        ...[
          secret("keys", { client: "0123456789abcdef0123456789abcdef" }),
          secret("users", { ".htpasswd": "admin:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" }),
          secret("jwks", { "jwks.json": keys }),
        ].map((object) => JSON.stringify(object)),
      ),
    );
    const post = (path: string) => shop.get(`https://guards.example.com/${path}`, { method: "POST", body: "abc" });
    await poll("it is served", async () => (await post("localratelimit")) === 429 || undefined);
    for (const path of [...names, "open?status=401"]) await post(path);
    await eventually(
      () =>
        Object.fromEntries(
          all("request")
            .filter(({ route: name, status }) => name.startsWith("shop/guards/") && status >= 400)
            .map(({ route: name, refusedBy, backend }) => [name.split("/")[2], refusedBy?.[0]?.name ?? backend]),
        ),
      { ...Object.fromEntries(Object.keys(filters).map((name) => [name.toLowerCase(), name])), open: "shop/front:80" },
    );
    await shop.product.remove("guards.yaml");
    await eventually(() => items.has("route shop/guards"), false);
  });

  it("sends only the route that has changed", async () => {
    const before = updates.length;
    await shop.product.write("twin.yaml", route("shop/twin", "shop.example.com", [rule("cart", "/cart", "front")]));
    const routes = () => updates.slice(before).flatMap(({ put }) => put.filter(({ type }) => type === "route"));
    await eventually(() => routes().map(({ id }) => id), ["shop/twin"]);
  });

  it("lists the problems of check --complete, with the same fields and lines", async () => {
    await shop.product.write("typo.yaml", route("shop/typo", "a.example.com", ["backendRef: []"]));
    await shop.product.write("orphan.yaml", `# moved\n${route("shop/orphan", "", ["{}"]).replace("web", "gone")}`);
    const io = captureIo();
    await runCli(["check", "--complete", "--output=json", shop.product.directory], io);
    const findings = io
      .written()
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as Finding);
    assert.ok(findings.length >= 6);
    await eventually(
      () =>
        all("problem")
          .map(({ place, severity, object, field, message }) =>
            [place, severity, object.name, field, message].join(" "),
          )
          .toSorted(),
      findings
        .map(({ file, line, severity, name, field, message }) =>
          [`${file}:${line}`, severity, name, field, message].join(" "),
        )
        .toSorted(),
    );
  });

  it("sends no data of Secrets, valid or not", async () => {
    await shop.product.write("bad.yaml", "{apiVersion: v1, kind: Secret, metadata: {name: bad}, data: {a: MARKED!}}");
    await shop.product.write("worse.yaml", "apiVersion: v1\nkind: Secret\nmetadata: {name: worse}\nstringData: MARKED");
    await eventually(
      () => new Set(all("problem").flatMap(({ object }) => (object.kind === "Secret" ? object.name : []))).size,
      2,
    );
    const answers = await Promise.all(
      ["secret/wildcard", "gateway/web"].map((line) => ask(`/api/explain?line=${line}`)),
    );
    assert.deepEqual(
      answers.map(({ status }) => status),
      [200, 200],
    );
    const { privateKey } = shop.certificate;
    for (const mark of ["MARKED", privateKey.split("\n")[1] ?? "", btoa(privateKey).slice(0, 60)])
      assert.ok(!JSON.stringify([updates, answers]).includes(mark), mark);
  });

  it("marks a backend that refuses connections, until it takes them", async () => {
    const port = await freePort();
    const failing = () => all("backend").find(({ id }) => id === "shop/down:80")?.failing;
    const routed = route("shop/down", "down.example.com", [rule("all", "/", "down")]);
    await shop.product.write("down.yaml", joinDocuments(routed, service("down", [{ port }], "shop")));
    await poll("it is served", async () => (await shop.get("https://down.example.com/")) === 503 || undefined);
    await eventually(failing, "all");
    const server = createServer((_, response) => response.end()).listen(port, "127.0.0.1");
    try {
      await poll(
        "it recovers",
        async () => ((await shop.get("https://down.example.com/")) === 200 && !failing()) || undefined,
      );
    } finally {
      server.close().closeAllConnections();
    }
    await shop.product.remove("down.yaml");
    await eventually(() => items.has("route shop/down"), false);
  });

  it("shows the standby of a backend, and the endpoints of each", async () => {
    const policy = manifest(
      "ServicePolicy",
      { name: "main", namespace: "shop" },
      { spec: { targetRefs: [{ name: "main" }], failover: [{ name: "spare", port: 80 }] } },
    );
    const routed = route("shop/main", "main.example.com", [rule("all", "/", "main")]);
    const services = [service("main", [{ port: await freePort() }], "shop"), service("spare", [], "shop")];
    await shop.product.write("main.yaml", joinDocuments(routed, ...services, JSON.stringify(policy)));
    const shown = () =>
      all("route")
        .find(({ id }) => id === "shop/main")
        ?.rules[0]?.backends.map(({ id, isStandby }) => [
          id,
          isStandby,
          all("backend").find((each) => each.id === id)?.endpoints,
        ]);
    await eventually(shown, [
      ["shop/main:80", undefined, 1],
      ["shop/spare:80", true, 0],
    ]);
    await shop.product.remove("main.yaml");
    await eventually(shown, undefined);
  });

  it("shows an InferencePool with its members and its picker, whatever port the route states", async () => {
    const objects = [
      inferencePool("llm", [8000, 8001]),
      pod("llm", { app: "llm" }, "127.0.0.1"),
      ...pickerService("picker"),
    ];
    const routed = route("shop/llm", "llm.example.com", [
      rule("all", "/", "llm, group: inference.networking.k8s.io, kind: InferencePool"),
    ]);
    await shop.product.write("llm.yaml", joinDocuments(routed, asYaml(objects).replaceAll("team-a", "shop")));
    const shown = () => {
      const { backends = [], filters = [] } = all("route").find(({ id }) => id === "shop/llm")?.rules[0] ?? {};
      const endpointsOf = (id: string) => all("backend").find((each) => each.id === id)?.endpoints;
      return [...backends.map(({ id }) => `${id} ${endpointsOf(id)}`), ...filters.map(({ name }) => name)];
    };
    await eventually(shown, ["InferencePool:shop/llm 2", "endpointPicker"]);
    await shop.product.remove("llm.yaml");
    await eventually(shown, []);
  });

  it("shows a TrafficExtension on the routes that it sees", async () => {
    const extension = manifest(
      "TrafficExtension",
      { name: "waf", namespace: "gatewright-system" },
      { spec: { phase: "AUTHZ", lua: { inlineCode: "function envoy_on_request(handle) end" } } },
    );
    const shown = () =>
      all("route")
        .find(({ id }) => id === "shop/store")
        ?.attachments.flatMap(({ filters = [] }) => filters.map(({ name, role }) => `${name}: ${role}`));
    await shop.product.write("waf.json", JSON.stringify(extension));
    await eventually(shown, ["extension waf: guard"]);
    await shop.product.remove("waf.json");
    await eventually(shown, []);
  });

  it("shows an Envoy as behind until it has answered", async () => {
    const pid = Number(/envoyPid=(\d+)/.exec(shop.product.output())?.[1]);
    const state = () => [all("envoy")[0]?.state, updates.at(-1)?.gaps.length];
    process.kill(pid, "SIGSTOP");
    try {
      await shop.product.write("late.yaml", route("shop/late", "late.example.com", [rule("all", "/", "front")]));
      await eventually(state, ["behind", 1]);
    } finally {
      process.kill(pid, "SIGCONT");
    }
    await eventually(state, ["current", 0]);
  });

  it("names the extension that Envoy rejects, with Envoy's error", async () => {
    const extension = manifest(
      "TrafficExtension",
      { name: "broken", namespace: "gatewright-system" },
      { spec: { lua: { inlineCode: 'error("only at run time") function envoy_on_request(handle) end' } } },
    );
    const rejected = () =>
      all("envoy")
        .flatMap((envoy) => envoy.rejected)
        .map(({ what, message }) => [what, message.includes("only at run time")]);
    await shop.product.write("lua.json", JSON.stringify(extension));
    await eventually(rejected, [["TrafficExtension gatewright-system/broken", true]]);
    await shop.product.remove("lua.json");
    await eventually(rejected, []);
  });

  it("lists a TCPRoute of a ListenerSet, and a Gateway's client certificate", async () => {
    const [http, port] = [await freePort(), await freePort()];
    const object = (kind: string, spec: string) =>
      `---\n{apiVersion: gateway.networking.k8s.io/v1, kind: ${kind}, metadata: {name: db, namespace: infra}, spec: {${spec}}}\n`;
    const objects = [
      object(
        "Gateway",
        `gatewayClassName: gatewright, listeners: [{name: http, port: ${http}, protocol: HTTP}],
        allowedListeners: {namespaces: {from: Same}}, tls: {backend: {clientCertificateRef: {name: wildcard}}}`,
      ),
      object("ListenerSet", `parentRef: {name: db}, listeners: [{name: sql, port: ${port}, protocol: TCP}]`),
      object(
        "TCPRoute",
        "parentRefs: [{kind: ListenerSet, name: db}], rules: [{backendRefs: [{name: db, port: 5432}]}]",
      ),
    ];
    await shop.product.write("db.yaml", objects.join(""));
    await eventually(() => all("certificate").map(({ listeners }) => listeners), [["https"], []]);
    assert.partialDeepStrictEqual(items.get("listener ListenerSet infra/db sql"), {
      gateway: "infra/db",
      attachedRoutes: 1,
    });
    assert.partialDeepStrictEqual(items.get("route TCPRoute infra/db"), {
      attachments: [{ listener: "ListenerSet infra/db sql", protocol: "TCP", port, hosts: ["*"] }],
      rules: [{ backends: [{ id: "infra/db:5432", failure: "missing" }] }],
    });
  });

  it("limits open pages, and frees the place of a closed one", async () => {
    const open = () => fetch(new URL("/api/stream", shop.link), { headers: key() });
    const responses = await Promise.all(Array.from({ length: 16 }, open));
    assert.equal(responses.filter(({ status }) => status === 429).length, 1);
    for (const { body } of responses) await body?.cancel();
    await poll(
      "a place is free",
      async () => (await ask("/api/stream", { method: "HEAD" })).status === 200 || undefined,
    );
    assert.doesNotMatch(shop.product.output(), /request to the dashboard failed/);
  });

  it("exits with code 2 if its port is in use", async () => {
    const io = captureIo();
    assert.equal(
      await runCli(["standalone", shop.product.directory, `--dashboard-port=${new URL(shop.link).port}`], io),
      2,
    );
    assert.match(io.complaints(), /--dashboard-port \d+: the port is in use/);
  });
});
