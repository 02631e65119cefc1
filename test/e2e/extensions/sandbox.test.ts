import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { luaGlobals, luaModules, luaOsFunctions } from "../../../operator/src/core/ir/index.ts";
import { calloutGrant, extension, onRequest } from "../../support/extension-manifests.ts";
import { send } from "../../support/http-client.ts";
import { type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";

const helper = "outbound|80||helper.team-a.svc.cluster.local";
const call = (cluster: string) =>
  `handle:httpCall("${cluster}", {[":method"] = "GET", [":path"] = "/", [":authority"] = "x"}, "", 5000)`;

/** The methods of Envoy 1.40's classes, each with arguments that it takes, by an expression that gives an object of the class. */
const api: Readonly<Record<string, string>> = {
  handle: `base64Decode("YQ==") base64Escape("a") body() clearRouteCache() connection() connectionStreamInfo() filterContext() headers()
    logCritical("") logDebug("") logErr("") logInfo("") logTrace("") logWarn("") metadata() requestHeaders() route()
    setUpstreamOverrideHost("127.0.0.1") stats() streamInfo() timestamp(EnvoyTimestampResolution.MILLISECOND)
    timestampString(EnvoyTimestampResolution.MICROSECOND) trailers() virtualHost()`,
  "handle:headers()": `add("a","b") get("a") getAtIndex("a",0) getNumValues("a") remove("a") replace("a","b")`,
  "handle:body()": `getBytes(0,1) length() setBytes("a")`,
  "handle:connection()": "ssl()",
  "handle:metadata()": `get("a")`,
  "handle:route()": "metadata()",
  "handle:virtualHost()": "metadata()",
  "handle:streamInfo()": `downstreamDirectLocalAddress() downstreamDirectRemoteAddress() downstreamLocalAddress() downstreamRemoteAddress()
    downstreamSslConnection() drainConnectionUponCompletion() dynamicTypedMetadata("a") protocol() requestedServerName() routeName()
    virtualClusterName()`,
  "handle:streamInfo():dynamicMetadata()": `set("a","b","c") get("a")`,
  "handle:streamInfo():filterState()": `set("a","envoy.string","b") get("a")`,
  "handle:connectionStreamInfo()": `dynamicTypedMetadata("a")`,
  "handle:connectionStreamInfo():dynamicMetadata()": `get("a")`,
  'handle:stats():counter("a")': "add(1) inc() value()",
  'handle:stats():gauge("b")': "set(1) add(1) sub(1) inc() dec() value()",
  'handle:stats():histogram("c")': "recordValue(1)",
};

function verification(): string {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const sized = (bytes: Buffer) => `handle:base64Decode("${bytes.toString("base64")}"), ${bytes.length}`;
  const key = `handle:importPublicKey(${sized(publicKey.export({ type: "spki", format: "der" }))}):get()`;
  return `assert(handle:verifySignature("sha256", ${key}, ${sized(sign("sha256", Buffer.from("a"), privateKey))}, "a", 1))`;
}

const iterable = [
  "handle:headers()",
  "handle:metadata()",
  "handle:streamInfo():dynamicMetadata()",
  "handle:connectionStreamInfo():dynamicMetadata()",
];

describe("the sandbox of Lua", function () {
  this.timeout(90_000);
  let gateway: ExtendedGateway;
  before(async () => {
    gateway = await startExtendedGateway();
  });
  after(() => gateway.close());

  const backendRefs = [{ namespace: "team-a", name: "helper", port: 80 }];
  async function use(name: string, spec: object): Promise<void> {
    await gateway.apply(extension(name, { backendRefs, ...spec }), calloutGrant);
    await gateway.reports(name, "Programmed=True");
    // Envoy's worker may switch after Envoy has acknowledged the change.
    await gateway.when(({ headers }) => headers["x-script"] === name, "/ready");
  }

  /** The path selects the statement. */
  const scriptOf = (name: string, requests: readonly string[], responses: readonly string[] = []) => {
    const run = (kind: string, statements: readonly string[]) =>
      statements.map((code, at) => `if path == "/${kind}${at}" then ${code} end`).join("\n");
    const inlineCode = `function envoy_on_request(handle)
        local path = handle:headers():get(":path")
        if path == "/ready" then handle:respond({[":status"] = "202", ["x-script"] = "${name}"}, "") end
        ${run("request", requests)}
      end
      function envoy_on_response(handle)
        local path = handle:requestHeaders():get(":path")
        ${run("response", responses)}
      end`;
    return { lua: { inlineCode } };
  };

  const failures = [
    `require("cjson")`,
    call("outbound|8080||helper.team-a.svc.cluster.local"),
    `${call(helper)} error({})`,
    `handle:body() local a = nil + 1`,
    `handle:respond({[":status"] = "no"}, "")`,
    "coroutine.yield()",
    "local function deep() return 1 + deep() end deep()",
    `for _ in handle:bodyChunks() do handle:respond({[":status"] = "403"}, "") end`,
  ];

  for (const phase of ["AUTHN", "AUTHZ"])
    it(`returns 500 after an error in phase ${phase}, and counts it`, async () => {
      const name = phase.toLowerCase();
      await use(name, { phase, ...scriptOf(name, failures, ["error('no')"]) });
      for (const path of [...failures.map((_, at) => `/request${at}`), "/response0"]) {
        const { status, body } = await send(gateway.target, path, { method: "POST", body: "a" });
        assert.deepEqual({ path, status, body }, { path, status: 500, body: "" });
      }
      assert.equal((await send(gateway.target, "/", { method: "POST", body: "a" })).status, 200);
      const { body } = await send(gateway.admin, `/stats?filter=${name}.errors`);
      assert.match(body, new RegExp(`lua.gatewright-system.${name}.errors: ${failures.length + 1}\\n`));
      await gateway.product.outputWhen((text) => text.includes(`gatewright-system.${name}:4: module cjson is not`));
    });

  it("lets a request pass after an error in another phase", async () => {
    await use("stats", { phase: "STATS", ...scriptOf("stats", ["error('no')"]) });
    assert.equal((await send(gateway.target, "/request0")).status, 200);
  });

  const statements = [
    ...Object.entries(api).flatMap(([object, calls]) => calls.split(/\s+/).map((each) => `${object}:${each}`)),
    ...iterable.map((object) => `for _ in pairs(${object}) do end`),
    ...[...luaGlobals, ...luaOsFunctions.map((name) => `os.${name}`)].map((name) => `assert(${name})`),
    ...luaModules.map((name) => `assert(require("${name}"))`),
    `assert(${call(helper)}[":status"] == "200")`,
    verification(),
    "assert(coroutine.wrap(function(a) coroutine.yield(a + 1) end)(1) == 2)",
    "assert(select(2, coroutine.resume(coroutine.create(function(a) coroutine.yield(a) end), 3)) == 3)",
  ];

  for (const phase of ["AUTHZ", "STATS"])
    it(`offers Envoy's API, and all that check takes as available, in phase ${phase}`, async () => {
      const name = `api-${phase.toLowerCase()}`;
      const { lua } = onRequest(`local failed = {}
        if handle:headers():get(":path") ~= "/ready" then
          handle:body()
          for at, try in ipairs({${statements.map((code) => `function() ${code} end`).join(",\n")}}) do
            local isDone, message = pcall(try)
            if not isDone then failed[#failed + 1] = message end
          end
        end
        handle:respond({[":status"] = "202", ["x-script"] = "${name}"}, table.concat(failed, "\\n"))`);
      await use(name, { phase, lua });
      const { status, body } = await send(gateway.target, "/", { method: "POST", body: "a" });
      assert.deepEqual({ status, body }, { status: 202, body: "" });
    });
});
