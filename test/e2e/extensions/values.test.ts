// docs/reference/traffic-extension.md#parameters-and-secrets on a real Envoy.
import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import { captureIo } from "../../support/capture-io.ts";
import { extension, root } from "../../support/extension-manifests.ts";
import { send } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { buildModule } from "../../support/native-module.ts";
import { backendRefs, type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";
import { atPath, rules, typedFilter } from "../support/filters.ts";
import { httpRoute } from "../support/manifests.ts";

const data = (kind: "Secret" | "ConfigMap", value: string, namespace = root) =>
  JSON.stringify({
    apiVersion: "v1",
    kind,
    metadata: { name: "keys", namespace },
    [kind === "Secret" ? "stringData" : "data"]: { key: value },
  });

const valuesFrom = [{ field: "auth.key", name: "keys", key: "key" }];

const lua = {
  filterContext: { auth: { header: "x-key" } },
  inlineCode: `function envoy_on_request(handle)
    local auth = handle:filterContext():get("auth")
    if handle:headers():get(auth.header) ~= auth.key then handle:respond({[":status"] = "401"}, "") end
  end`,
};

const withKey = (key: string) => ({ headers: { "x-key": key } });

describe("code with values from Secrets and ConfigMaps", function () {
  this.timeout(120_000);
  let gateway: ExtendedGateway;
  let file: object;
  before(async () => {
    gateway = await startExtendedGateway();
    await gateway.configure({ modules: { enabled: true }, trafficExtensions: { luaNamespaces: ["team-a"] } });
    file = await gateway.ship((await buildModule()).bytes);
  });
  after(() => gateway.close());

  it("lets one script serve two rules with different keys", async () => {
    const rule = (name: string) => ({ ...atPath(`/${name}`), filters: [filterRef(name)], backendRefs });
    await gateway.apply(
      data("Secret", "first", "team-a"),
      data("ConfigMap", "second", "team-a"),
      typedFilter("a", { lua, valuesFrom }),
      typedFilter("b", { lua, valuesFrom: [{ ...valuesFrom[0], kind: "ConfigMap" }] }),
      typedFilter("c", { lua, valuesFrom: [{ ...valuesFrom[0], namespace: root }] }),
      httpRoute("keyed", "app.example", rules(...["a", "b", "c"].map(rule))),
    );
    await gateway.answers(401, "/a", withKey("second"));
    const statusOf = async (path: string, key: string) => (await send(gateway.target, path, withKey(key))).status;
    const statuses = [statusOf("/a", "first"), statusOf("/b", "second"), statusOf("/b", "first"), statusOf("/c", "")];
    assert.deepEqual(await Promise.all(statuses), [200, 200, 401, 500]);
  });

  it("gives a script a new key without letting a stranger pass, and returns 500 without its Secret", async () => {
    const script = extension("script", { lua, valuesFrom });
    await gateway.apply(script, data("Secret", "old"));
    await gateway.answers(401);
    await gateway.apply(script, data("Secret", "new"));
    do assert.equal((await send(gateway.target, "/")).status, 401);
    while ((await send(gateway.target, "/", withKey("new"))).status !== 200);
    await gateway.apply(script);
    await gateway.answers(500);
    const message = await gateway.reports("script", "Accepted=False RefNotFound");
    assert.match(message, /spec\.valuesFrom\[0\].*Secret gatewright-system\/keys/);
  });

  it("refuses a binary key, which would reach the code as another key", async () => {
    const binary = (namespace: string, name: string, key: string) =>
      manifestText("Secret", { name, namespace }, { data: { key } });
    const rule = (name: string) => ({ ...atPath(`/${name}`), filters: [filterRef(name)], backendRefs });
    const entries = { binary: Buffer.from("9fc3a0e1", "hex"), text: Buffer.from("\uFFFD") };
    await gateway.apply(
      ...Object.entries(entries).flatMap(([name, bytes]) => [
        binary("team-a", name, bytes.toString("base64")),
        typedFilter(name, { lua, valuesFrom: [{ ...valuesFrom[0], name }] }),
      ]),
      httpRoute("keyed", "app.example", rules(rule("binary"), rule("text"))),
    );
    await gateway.answers(401, "/text");
    await gateway.answers(500, "/binary");
    await gateway.apply(
      extension("binary", { lua, valuesFrom }),
      binary(root, "keys", entries.binary.toString("base64")),
    );
    assert.match(await gateway.reports("binary", "Accepted=False Invalid"), /spec\.valuesFrom\[0\]: .*base64/);
    await gateway.answers(500);
  });

  const module = (filterName: string) =>
    extension("module", { valuesFrom, dynamicModule: { ...file, filterName, filterConfig: { a: 1 } } });

  it("gives a module a new value without failing a request, and denies requests without its Secret", async () => {
    await gateway.apply(module("hello"), data("Secret", "hush-1"));
    await gateway.stamps("x-greeting-config", '{"a":1,"auth":{"key":"hush-1"}}');
    await gateway.apply(module("hello"), data("Secret", 'hush-"2"'));
    for (let config = ""; config !== String.raw`{"a":1,"auth":{"key":"hush-\"2\""}}`;) {
      const { status, headers } = await send(gateway.target, "/");
      config = String(headers["x-greeting-config"]);
      assert.deepEqual([status, config.includes("hush")], [200, true]);
    }
    await gateway.apply(module("hello"));
    await gateway.answers(403);
  });

  it("keeps a module's previous value if the new one crashes its trial", async () => {
    const faulty = await gateway.ship((await buildModule("faulty")).bytes);
    const guarded = extension("faulty", { valuesFrom, dynamicModule: { ...faulty, filterName: "hello" } });
    await gateway.apply(guarded, data("Secret", "hush-good"));
    await gateway.stamps("x-greeting-config", '{"auth":{"key":"hush-good"}}');
    await gateway.apply(guarded, data("Secret", "hush-crash"));
    await gateway.reports("faulty", "Programmed=False Crashed");
    const { status, headers } = await send(gateway.target, "/");
    assert.deepEqual([status, headers["x-greeting-config"]], [200, '{"auth":{"key":"hush-good"}}']);
    await gateway.apply(guarded, data("Secret", "hush-better"));
    await gateway.stamps("x-greeting-config", '{"auth":{"key":"hush-better"}}');
    assert.doesNotMatch(gateway.product.output(), /Caught Segmentation fault/);
  });

  it("refuses an empty Secret, which an empty header would match", async () => {
    await gateway.apply(extension("empty", { lua, valuesFrom }), data("Secret", ""));
    assert.match(await gateway.reports("empty", "Accepted=False Invalid"), /entry "key" is empty/);
    await gateway.answers(500, "/", withKey(""));
  });

  it("shows no value in a status, the log or the output of translate", async () => {
    const { directory, output } = gateway.product;
    await gateway.apply(module("reject"), extension("script", { lua, valuesFrom }), data("Secret", 'hush-"3"'));
    assert.match(await gateway.reports("module", "Programmed=False Rejected"), /is not shown/);
    const io = captureIo("", process.env);
    await runCli(["translate", directory], io);
    assert.match(io.written(), /"?key\\?"?: ?.*\[redacted\]/);
    const files = await readdir(directory, { recursive: true, withFileTypes: true });
    const written = files.filter((each) => each.isFile() && each.parentPath !== directory);
    const texts = await Promise.all(
      written.map((each) => readFile(join(each.parentPath, each.name), "utf8").catch(() => "")),
    );
    assert.doesNotMatch([output(), io.written(), io.complaints(), ...texts].join(), /hush/);
  });
});
