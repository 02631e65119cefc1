// docs/reference/lua.md#limits on a real Envoy.
import assert from "node:assert/strict";
import { extension, onRequest } from "../support/extension-manifests.ts";
import { send } from "../support/http-client.ts";
import { backendRefs, type ExtendedGateway, startExtendedGateway } from "./support/extensions.ts";
import { atPath, filterRef, rules, typedFilter } from "./support/filters.ts";
import { httpRoute } from "./support/manifests.ts";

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
  const limit = (instructions: number) =>
    gateway.configure({ trafficExtensions: { luaNamespaces: ["team-a"], luaLimits: { instructions, memory: "4Mi" } } });
  const run = async (code: string, header = "x-request") =>
    (await send(gateway.target, "/run", { headers: { [header]: code } })).status;
  const ofFilter = { kind: "HTTPFilter", namespace: "team-a" };
  const stopped = "WithinLimits=False LimitExceeded";
  const count = async (name: string) =>
    Number(/\d+$/m.exec((await send(gateway.admin, `/stats?filter=run.over_${name}`)).body)?.[0] ?? 0);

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
    assert.match(await gateway.reports("guard", stopped), /at 900000 instructions; .* answered 500; .*luaLimits/);
    assert.match(await gateway.reports("stats", stopped), /traffic passes without it/);
    for (const name of ["slow-start", "endless-start"])
      assert.match(await gateway.reports(name, "Accepted=False", ofFilter), /limit of 900000 instructions/);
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
});
