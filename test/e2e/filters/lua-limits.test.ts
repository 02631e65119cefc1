// docs/reference/filters/lua.md#limits on a real Envoy.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import { extension, onRequest } from "../../support/extension-manifests.ts";
import { send } from "../../support/http-client.ts";
import { backendRefs, type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";
import { atPath, rules, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpRoute } from "../support/manifests.ts";

const loop = "while true do end";
const looping = `function() ${loop} end`;
const million = "for _ = 1, 1e6 do end";

const scripts = {
  run: `local function run(h, code) assert(load("local h = ... " .. (code or "")))(h) end
    function envoy_on_request(h) run(h, h:headers():get("x-request")) end
    function envoy_on_response(h) run(h, h:requestHeaders():get("x-response")) end`,
  leak: `local seen = {} function envoy_on_request() seen[#seen + 1] = ("x"):rep(1e6) .. #seen end`,
  "slow-start": `${million} function envoy_on_request() end`,
  "endless-start": `setmetatable(_G, {__index = ${looping}})`,
};

const signature = `${readFileSync(new URL("../support/hmac.lua", import.meta.url), "utf8")}
  function envoy_on_request(h)
    if h:headers():get(":path") ~= "/signed" then return end
    local body = h:body(true)
    if hmac("secret", body:getBytes(0, body:length())) ~= h:headers():get("x-signature") then
      h:respond({[":status"] = "401"}, "")
    end
  end`;

/** A script that fails as the query says, before it would respond with `status`. */
const failing = (path: string, status: number) =>
  onRequest(`local path = handle:headers():get(":path")
    if path == "${path}?limit" then ${loop} elseif path == "${path}?error" then error("odd") end
    if path == "${path}" then handle:respond({[":status"] = "${status}"}, "") end`);

const endless = [
  loop,
  "local function again() return again() end again()",
  `while true do pcall(${looping}) end`,
  `return pcall(${looping})`,
  `xpcall(${looping}, ${looping})`,
  `xpcall(error, ${looping})`,
  `while true do coroutine.resume(coroutine.create(${looping})) end`,
  `while true do pcall(coroutine.wrap(${looping})) end`,
  `while true do load(${looping}) end`,
  `table.sort({1, 2}, ${looping})`,
  `local function deep() while true do pcall(deep) end end deep()`,
  "while true do h:body() end",
  `local text = ("a"):rep(1e5) while true do h:headers():add("a", text) end`,
  `local text = ("a"):rep(1e6) for _ = 1, 1e4 do text:upper() end`,
  ...["find", "match", "gmatch"].map((name) => `string.${name}(("a"):rep(1e4), ".-.-.-.-b")`),
  `string.gsub(("a"):rep(1e4), "(a*)[%]a]*%1a+b", "")`,
  `string.find(("a"):rep(1e5), "(.*)b")`,
  `string.find(("a"):rep(1e4), "(a+)(a+)a+.-$b")`,
  `string.find(("a"):rep(40), ("a?"):rep(40) .. "b")`,
];

const greedy = [
  `local text = "a" while true do text = text .. text end`,
  `collectgarbage("stop") local text = "a" while true do pcall(function() text = text .. text end) end`,
  `pcall(string.rep, "a", 2e9)`,
  `require("table.new")(1e8, 0)`,
  `local list = {} for at = 1, 1e3 do list[at] = "" end table.concat(list, ("a"):rep(1e6))`,
  `string.gsub(("a"):rep(1e3), ".", ("a"):rep(1e6))`,
];

const modest = [
  `for at = 1, 30 do local _ = ("a"):rep(1e5) .. at end`,
  `assert(select(2, xpcall(error, function(text) return text .. "!" end, "a", 0)) == "a!")`,
  `assert(#(("a"):rep(999) .. "  "):rep(100):gsub("%s+", " ") == 1e5)`,
  `assert((" (" .. ("a"):rep(500) .. ")$ "):match("^%s*%b()(.-)%f[%s]%s*$") == "$")`,
  `for key, value in ("a=b; "):rep(100):gmatch("([^=; ]+)=([^;]*)") do assert(key .. value == "ab") end`,
  ...[".*id=([^;]+)", "(.-)id=(.-);", "(%w+)_id=(%w+)", "([^;]+);x$"].map(
    (pattern) => `assert(not ("token=" .. ("x"):rep(800) .. "; a=b"):match("${pattern}"))`,
  ),
];

describe("the limits of Lua", function () {
  this.timeout(90_000);
  let gateway: ExtendedGateway;
  const limit = (instructions: number, exemptNamespaces: readonly string[] = []) =>
    gateway.configure({
      trafficExtensions: { luaNamespaces: ["team-a"], luaLimits: { instructions, memory: "4Mi", exemptNamespaces } },
    });
  const run = async (code: string, header = "x-request") =>
    (await send(gateway.target, "/run", { headers: { [header]: code } })).status;
  const ofFilter = { kind: "HTTPFilter", namespace: "team-a" };
  const stopped = "WithinLimits=False LimitExceeded";
  const count = async (name: string) =>
    Number(/\d+$/m.exec((await send(gateway.admin, `/stats?filter=run.filter_chain.lua.over_${name}`)).body)?.[0] ?? 0);

  before(async () => {
    gateway = await startExtendedGateway();
    await limit(900_000);
    const each = Object.keys(scripts).map((name) => ({
      ...atPath(`/${name}`),
      filters: [filterRef(name)],
      backendRefs,
    }));
    const loopsAt = (path: string) => onRequest(`if handle:headers():get(":path") == "${path}" then ${million} end`);
    await gateway.apply(
      ...Object.entries(scripts).map(([name, inlineCode]) => typedFilter(name, { lua: { inlineCode } })),
      httpRoute("scripts", "app.example", rules(...each)),
      extension("guard", { phase: "AUTHN", ...loopsAt("/guard") }),
      extension("stats", { phase: "STATS", ...loopsAt("/stats") }),
      extension("signature", { lua: { inlineCode: signature } }),
      extension("refuses", failing("/refuses", 403)),
      extension("throttles", failing("/throttles", 429)),
      extension("refuses-late", { phase: "STATS", ...failing("/late", 403) }),
    );
    for (const path of ["/slow-start", "/guard"]) await gateway.answers(500, path);
    await gateway.answers(200, "/run");
  });
  after(() => gateway.close());

  it("stops a script that does not end, whatever it catches", async () => {
    for (const code of endless) assert.equal(await run(code), 500, code);
    assert.equal(await run(loop, "x-response"), 500);
    assert.equal(await count("instructions"), endless.length + 1);
  });

  it("withholds the body of a response whose script fails", async () => {
    const { status, body } = await send(gateway.target, "/run", { headers: { "x-response": "error()" } });
    assert.deepEqual([status, body], [500, ""]);
  });

  it("stops a script that takes too much memory at once", async () => {
    for (const code of greedy) assert.equal(await run(code), 500, code);
    assert.equal(await count("memory"), greedy.length);
  });

  it("lets the next requests do ordinary work", async () => {
    for (const code of modest) assert.equal(await run(code), 200, code);
  });

  it("applies the fail strategy, and names the limit in the status", async () => {
    await gateway.answers(500, "/leak");
    assert.equal((await send(gateway.target, "/stats")).status, 200);
    assert.match(await gateway.reports("leak", stopped, ofFilter), /team-a\/gw has stopped the script at 4 MiB/);
    assert.match(await gateway.reports("guard", stopped), /at 900000 instructions; .* gets? 500; .*luaLimits/);
    assert.match(await gateway.reports("stats", stopped), /traffic passes without it/);
    for (const name of ["slow-start", "endless-start"])
      assert.match(await gateway.reports(name, "Accepted=False", ofFilter), /limit of 900000 instructions/);
  });

  it("fails closed in any phase if the script responds", async () => {
    for (const [path, atError] of Object.entries({ "/refuses": 500, "/throttles": 200, "/late": 200 })) {
      await gateway.answers(500, `${path}?limit`);
      assert.equal((await send(gateway.target, `${path}?error`)).status, atError, path);
      assert.equal((await send(gateway.target, `${path}?fine`)).status, 200, path);
    }
    assert.match(await gateway.reports("throttles", stopped), /gets? 500/);
  });

  it("gives a large body no more time", async () => {
    const headers = { "x-request": `h:body() ${loop}` };
    assert.equal(
      (await send(gateway.target, "/run", { method: "POST", body: "a".repeat(2 ** 18), headers })).status,
      500,
    );
  });

  it("follows a class that raises them", async () => {
    await limit(5_000_000);
    for (const path of ["/slow-start", "/guard"]) await gateway.answers(200, path);
    await gateway.product.statusWhen(
      "HTTPFilter",
      "team-a",
      "run",
      (file) => !JSON.stringify(file).includes("WithinLimits"),
    );
  });

  it("lets a script check the signature of 256 KiB by default", async () => {
    await gateway.configure({});
    const body = "a".repeat(2 ** 18);
    const signed = (key: string) => ({
      method: "POST",
      body,
      headers: { "x-signature": createHmac("sha256", key).update(body).digest("hex") },
    });
    await gateway.answers(200, "/signed", signed("secret"));
    assert.equal((await send(gateway.target, "/signed", signed("guess"))).status, 401);
  });

  it("fails closed if such a script reaches them while it loads", async () => {
    await gateway.apply(
      extension("slow", { lua: { inlineCode: `${loop} function envoy_on_request(h) h:respond() end` } }),
    );
    assert.match(await gateway.reports("slow", "Programmed=False Rejected"), /gets? 500/);
    await gateway.answers(500, "/");
  });

  it("exempts only the namespaces that the class names", async () => {
    await gateway.apply(
      typedFilter("run", { lua: { inlineCode: scripts.run } }),
      httpRoute("scripts", "app.example", rules({ ...atPath("/run"), filters: [filterRef("run")], backendRefs })),
      extension("refuses", failing("/refuses", 403)),
    );
    await limit(900_000, ["team-a"]);
    await gateway.answers(500, "/run", { headers: { "x-request": 'require("ffi")' } });
    await gateway.when(({ headers }) => headers["x-done"] === "1", "/run", {
      headers: { "x-response": 'for _ = 1, 1e8 do end h:headers():add("x-done", "1")' },
    });
    await gateway.answers(403, "/refuses");
    assert.equal((await send(gateway.target, "/refuses?limit")).status, 500);
  });
});
