// docs/reference/filters/lua.md on a real Envoy.
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { blocksOf } from "../../docs/examples.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { eventually, send, type SendOptions } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { filterRef, manifest } from "../../support/manifest.ts";
import { allowingClass, atPath, rules, typedFilter } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const to = (name: string, ...filters: readonly string[]) => ({ name, port: 80, filters: filters.map(filterRef) });
const rule = (backend: string, ...names: readonly string[]) => ({
  filters: names.map(filterRef),
  backendRefs: [to(backend)],
});

/** Runs the statements in the header `x-run`, with `h` as the handle. */
const inlineCode = `
local json = require("json")
function envoy_on_request(h)
  h:headers():add("x-script", "request")
  assert(load("local h, json = ... " .. (h:headers():get("x-run") or "")))(h, json)
end
function envoy_on_response(h) h:headers():add("x-script", "response") end`;

const script = (more = {}) => ({ lua: { inlineCode, backendRefs: [{ name: "echo", port: 80 }], ...more } });
const onListener = { targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "scripted" }] };

/** Reads both bodies, and tells the response's size. */
const measuring = `
function envoy_on_request(h) h:body(true) end
function envoy_on_response(h)
  local size = h:body(true):length()
  h:headers():add("x-size", size)
end`;

const filters = {
  usual: { lua: { inlineCode: measuring } },
  roomy: { lua: { inlineCode: measuring, bufferSize: "1Mi" } },
  "roomy-listener": {
    lua: { inlineCode: measuring, bufferSize: "1Mi" },
    targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "roomy" }],
  },
  tiny: { lua: { inlineCode: measuring, bufferSize: "1Ki" } },
  run: script(),
  second: script(),
  path: script({ allowPathChange: true }),
  "of-listener": { ...script(), ...onListener },
  "of-service": { ...script(), targetRefs: [{ name: "owned" }] },
  broken: script({ inlineCode: "function envoy_on_request(" }),
  doubtful: script({ inlineCode: 'function envoy_on_request(h) io.open("a") end' }),
  deny: { rbac: { action: "DENY", policies: [{ name: "all" }] } },
  login: {
    apiKeyAuth: { keysFrom: { name: "keys" }, header: "x-key", forwardClientHeader: "x-client" },
    targetRefs: [{ name: "guarded" }],
  },
};

const forbidden = { matches: [{ headers: [{ name: "x-admin", value: "1" }] }], ...rule("secret", "deny") };

const hosts = {
  rule: [forbidden, { ...atPath("/plain"), ...rule("echo") }, rule("echo", "run")],
  backendref: [{ backendRefs: [to("echo", "run")] }],
  service: [rule("owned")],
  "listener.scripted": [forbidden, rule("echo")],
  twice: [rule("echo", "run", "second")],
  path: [{ ...atPath("/admin"), ...rule("secret", "deny") }, rule("echo", "path")],
  guarded: [rule("guarded", "run")],
  "guarded-path": [rule("guarded", "path")],
  denied: [{ filters: [filterRef("run")], backendRefs: [to("secret", "deny")] }],
  broken: [rule("secret", "broken")],
  usual: [rule("large", "usual")],
  roomy: [rule("large", "roomy")],
  "listener.roomy": [rule("large"), atPath("/none")],
};

const classAllowing = (...luaNamespaces: readonly string[]) =>
  allowingClass([], { trafficExtensions: { luaNamespaces } });

describe("an HTTPFilter with Lua", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let echo: EchoBackend;
  let secret: EchoBackend;
  let large: HttpServer;
  let port: number;
  let examplePort: number;

  const run = (host: string, code = "", options: SendOptions = {}) =>
    send({ port, host }, "/", { ...options, headers: { "x-run": code, "x-key": "k", connection: "keep-alive" } });

  before(async () => {
    [echo, secret] = await Promise.all([startEchoBackend("echo"), startEchoBackend("secret")]);
    large = await startHttpServer((request, response) =>
      request.resume().on("end", () => response.end("a".repeat(900_000))),
    );
    [port, examplePort] = await Promise.all([freePort(), freePort()]);
    const [example] = await blocksOf(fileURLToPath(new URL("../../../docs/reference/filters/lua.md", import.meta.url)));
    const keys = manifest("Secret", { name: "keys", namespace: "team-a" });
    const extension = manifest(
      "TrafficExtension",
      { name: "json", namespace: "gatewright-system" },
      {
        spec: {
          targetRefs: [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "web" }],
          lua: {
            inlineCode: 'function envoy_on_response(h) h:headers():add("x-json", require("json").encode({1})) end',
          },
        },
      },
    );
    const objects = [
      `${httpGateway(port)}\n  - {name: scripted, port: ${port}, protocol: HTTP, hostname: "*.scripted"}
  - {name: roomy, port: ${port}, protocol: HTTP, hostname: "*.roomy"}`,
      example?.text.replace("8080", String(examplePort)) ?? "",
      JSON.stringify(extension),
      JSON.stringify({ ...keys, stringData: { ada: "k" } }),
      ...["echo", "owned", "guarded"].map((name) => service(name, [echo])),
      service("secret", [secret]),
      service("large", [large]),
      ...Object.entries(filters).map(([name, spec]) => typedFilter(name, spec)),
      ...Object.entries(hosts).map(([host, stated]) => httpRoute(host, host, rules(...stated))),
    ];
    const files = { "class.yaml": classAllowing("team-a"), "all.yaml": joinDocuments(...objects) };
    gateway = await startStandalone({ files });
    await eventually({ port, host: "rule" }, "/", ({ status }) => status === 200, { withinMs: 60_000 });
  });

  afterEach(() => assert.equal(secret.seen(), 0));

  after(() => {
    large?.close();
    return Promise.all([gateway?.close(), echo?.close(), secret?.close()]);
  });

  const statusHas = (name: string, text: string) =>
    gateway.statusWhen("HTTPFilter", "team-a", name, (status) => JSON.stringify(status).includes(text));

  it("runs the guide's example in the root namespace, beside a TrafficExtension with JSON", async () => {
    const target = { port: examplePort, host: "localhost" };
    await eventually(target, "/greet", ({ headers }) => headers["x-json"] === "[1]", { withinMs: 60_000 });
    assert.equal((await send(target, "/greet", { method: "POST", body: '{"name": "Ada"}' })).body, '{"hello":"Ada"}');
    assert.equal((await send(target, "/greet", { method: "POST", body: "{" })).status, 400);
  });

  for (const host of ["rule", "backendref", "service", "listener.scripted"])
    it(`changes requests and responses at ${host}`, async () => {
      const answer = await run(host);
      assert.deepEqual([answer.echo?.headers["x-script"], answer.headers["x-script"]], ["request", "response"]);
    });

  it("runs beside another, and not on the next rule", async () => {
    assert.match(String((await run("twice")).echo?.headers["x-script"]), /^request, ?request$/);
    assert.equal((await send({ port, host: "rule" }, "/plain")).headers["x-script"], undefined);
  });

  it("changes a body and its length", async () => {
    const answer = await run("rule", 'h:body():setBytes("longer")', { method: "POST", body: "abc" });
    assert.equal(answer.echo?.headers["content-length"], "6");
  });

  const call = (name: string) =>
    `local headers = h:httpCall("${name}", {[":method"] = "GET", [":path"] = "/", [":authority"] = "a"}, nil, 30000)`;

  it("reads bodies up to its bufferSize", async () => {
    assert.equal((await run("usual")).status, 500);
    for (const host of ["roomy", "listener.roomy"]) {
      const { status, headers } = await run(host, "", { method: "POST", body: "a".repeat(900_000) });
      assert.deepEqual([status, headers["x-size"]], [200, "900000"], host);
    }
    assert.equal((await send({ port, host: "listener.roomy" }, "/none")).status, 500);
    await statusHas("tiny", "spec.lua.bufferSize: must be a whole number of bytes from 256Ki to 64Mi");
  });

  it("calls the Services of its backendRefs by name", async () => {
    const answer = await run("rule", `${call("echo")} h:headers():add("x-called", headers[":status"])`);
    assert.equal(answer.echo?.headers["x-called"], "200");
  });

  it("returns 500 to an error, and to all that the sandbox forbids", async () => {
    const fixed = [
      ":authority",
      "Host",
      "host\\0",
      ":path",
      ":method",
      "content-length",
      "x_forwarded_for",
      "x-client",
    ];
    const mistakes = [
      "error('a')",
      "coroutine.yield()",
      "io.open('a')",
      "require('ffi')",
      call("secret"),
      "h:clearRouteCache()",
      ...fixed.flatMap((name) => ["add", "replace", "remove"].map((verb) => `h:headers():${verb}("${name}", "1")`)),
    ];
    for (const code of mistakes) assert.equal((await run("guarded", code)).status, 500, code);
    assert.equal((await run("listener.scripted", 'h:headers():replace(":authority", "rule")')).status, 500);
    assert.equal((await run("guarded")).echo?.headers["x-client"], "ada");
  });

  it("keeps its rule, and on a listener meets the guards of the rule that it selects", async () => {
    const code = 'h:headers():add("x-admin", "1")';
    assert.deepEqual([(await run("rule", code)).status, (await run("listener.scripted", code)).status], [200, 403]);
  });

  it("changes the path on request, but not beside the guard of a Service", async () => {
    assert.equal((await run("path", 'h:headers():replace(":path", "/admin")')).echo?.path, "/admin");
    assert.equal((await run("guarded-path")).status, 500);
  });

  it("does not skip the guard behind it", async () => {
    for (const code of ["", call("echo"), "h:body()", "for _ in h:bodyChunks() do end", "h:trailers()"])
      assert.equal((await run("denied", code, { method: "POST", body: "abc" })).status, 403, code);
  });

  it("names a syntax error, and warns of what the sandbox lacks", async () => {
    assert.equal((await run("broken")).status, 500);
    await statusHas("broken", "spec.lua.inlineCode: syntax error in line 1");
    await statusHas("doubtful", "spec.lua.inlineCode: line 1: io is not available");
  });

  describe("and JSON", () => {
    /** The value of an expression, or its error. `text` is the body. */
    async function valueOf(expression: string, body = " "): Promise<string> {
      const result = `tostring(select(2, pcall(function() return ${expression} end)))`;
      const code = `local b = h:body() local text = b:getBytes(0, b:length()) h:respond({[":status"] = "200"}, ${result})`;
      return (await run("rule", code, { method: "POST", body })).body;
    }
    const again = (text: string) => valueOf("json.encode(json.decode(text))", text);

    it("reads and writes what JavaScript does", async () => {
      const values = fc.sample(fc.jsonValue({ stringUnit: "binary" }), fuzzSettings(100));
      const escaped = String.raw`["\u00e9\u0800\uffff\ud83d\ude00\/\b\u0000", -0.5E+2, {"": [], "b": {}}, null, false]`;
      for (const text of [escaped, ...values.map((value) => JSON.stringify(value, undefined, 1))])
        assert.deepEqual(JSON.parse(await again(text)), JSON.parse(text), text);
      assert.equal(await valueOf("json.encode({b = json.array(), a = {}, c = json.null})"), '{"a":{},"b":[],"c":null}');
    });

    it("keeps the value of each number that the script does not change", async () => {
      const ids = "1234567890123456789,1234567890123456790";
      for (const text of [
        `[1767322800123450,${ids},-9007199254740993,0.1234567890123456789,1e400,1e-400]`,
        "18446744073709551615",
      ])
        assert.equal(await again(text), text);
      const edited = (edit: string, text: string) =>
        valueOf(`(function(v) ${edit} return json.encode(v) end)(json.decode(text))`, text);
      const [order, id] = ['{"id":1234567890123456789,"us":1767322800123449}', "1234567890123456789"];
      assert.equal(
        await edited("v.us = v.us + 1 v.is = type(v.id)", order),
        `{"id":${id},"is":"number","us":1767322800123450}`,
      );
      assert.equal(await edited("v = {{v.id}}", order), `[[${id}]]`);
      assert.equal(await edited("v.id, v.us = 1", order), '{"id":1}');
      assert.match(await edited("table.remove(v, 1)", `[${ids}]`), /^json: cannot tell/);
      assert.equal(await valueOf(`json.encode(${id})`), "1.2345678901234568e+18", "an earlier request has no effect");
    });

    it("rejects what is no JSON", async () => {
      const texts = String.raw`[ [1,] [,1] {"a"} {"a":1,} {a:1} 01 1. .5 +1 - 1e nul truex "a "\x" "\u12" [1]] NaN 0x1 {"a":1,"a":2}`;
      for (const text of [" ", '"\n"', "1 2", ...texts.split(" ")]) assert.match(await again(text), /^json: /, text);
      for (const value of ["0/0", "1/0", "print", "{1, a = 2}", "{[2] = 1}", "{1, nil, 3}"])
        assert.match(await valueOf(`json.encode(${value})`), /^json: /, value);
    });

    it("takes 64 levels and 1 MiB", async () => {
      const nested = (levels: number) => "[".repeat(levels) + "]".repeat(levels);
      assert.deepEqual([await again(nested(64)), await again(nested(65))], [nested(64), "json: more than 64 levels"]);
      assert.equal(await valueOf("(function(t) t.t = t return json.encode(t) end)({})"), "json: more than 64 levels");
      assert.equal(await valueOf(`#json.decode('[' .. ('0,'):rep(524286) .. '10]')`), "524287");
      for (const value of ["decode((' '):rep(2^20) .. 1)", "encode(('a'):rep(2^20))"])
        assert.equal(await valueOf(`json.${value}`), "json: more than 1048576 bytes");
    });
  });

  it("returns 500 wherever the class does not allow its namespace", async () => {
    await gateway.write("class.yaml", classAllowing("team-b"));
    for (const host of ["rule", "backendref", "service", "listener.scripted"])
      await eventually({ port, host }, "/", ({ status }) => status === 500);
    await statusHas("run", "spec.lua: no GatewayClass allows Lua in this namespace");
    await gateway.write("class.yaml", classAllowing("*"));
    await eventually({ port, host: "rule" }, "/", ({ status }) => status === 200);
  });
});
