// With the template in C. Those in Go and Rust take longer to build: test/cluster/first-module.test.ts.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { expectEnvoyDeaths } from "../../support/envoy-watch.ts";
import { captureIo } from "../../support/capture-io.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { envoyFilter, extension } from "../../support/extension-manifests.ts";
import { type Answer, eventually } from "../../support/http-client.ts";
import { classWithModules } from "../../support/module-manifests.ts";
import { forArm64, sha256Of } from "../../support/native-module.ts";
import { needProgram } from "../../support/needs.ts";
import { type Registry, startRegistry } from "../../support/registry.ts";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { startExtendedGateway } from "../support/extensions.ts";

describe("gatewright module", function () {
  this.timeout(120_000);
  const folder = temporaryFolder("module");
  let env: NodeJS.ProcessEnv;
  let library: string;
  const at = (...path: readonly string[]) => join(folder, ...path);

  async function run(args: readonly string[], stdin = "") {
    const io = captureIo(stdin, env);
    const code = await runCli(args, io);
    return { code, out: io.written(), err: io.complaints() };
  }
  const module = (...args: readonly string[]) => run(["module", ...args]);

  async function save(name: string, content: string | Buffer): Promise<string> {
    await writeFile(at(name), content);
    return at(name);
  }

  /** Builds the template, after an edit of its source. */
  async function build(name: string, [from, to] = ["", ""], ...flags: readonly string[]): Promise<string> {
    const input = (await readFile(at("hello/filter.c"), "utf8")).replace(from, to);
    execFileSync("cc", ["-shared", "-fPIC", `-I${at("hello")}`, "-o", at(name), "-xc", "-", ...flags], { input });
    return at(name);
  }

  before(async function () {
    if (process.platform !== "linux") this.skip();
    needProgram("cc");
    env = { HOME: folder, DOCKER_CONFIG: folder, GATEWRIGHT_ENVOY: await envoyBinary() };
    assert.equal((await module("init", at("hello"), "--language", "c")).code, 0);
    library = await build("hello/libhello.so");
  });
  after(() => folder && rm(folder, { recursive: true }));

  it("init writes a module that passes its test", async () => {
    const { code, out, err } = await module("test", library);
    assert.match(out, /ok {4}refuses nobody \(403\)\n3 passed, 0 failed\n$/, err);
    assert.equal(code, 0);
  });

  it("init writes a module that counts and logs its refusals, and takes an override", async () => {
    const gateway = await startExtendedGateway({ hasTrials: false });
    try {
      const dynamicModule = { ...(await gateway.ship(await readFile(library))), filterName: "hello" };
      await gateway.apply(extension("module", { dynamicModule }), envoyFilter("admin", { owner: "admins" }));
      const isOverridden = ({ headers }: Answer) => headers["x-greeting-config"] === '{"owner":"admins"}';
      await gateway.when(isOverridden, "/admin", { headers: { "x-ok": "1" } });
      await gateway.answers(403, "/", { headers: { "x-name": "nobody" } });
      await eventually(gateway.admin, "/stats?filter=refusals", ({ body }) => /refusals: [1-9]/.test(body));
      await gateway.product.outputWhen((text) => text.includes("hello: refused nobody"));
    } finally {
      await gateway.close();
    }
  });

  it("test names a library that the default image lacks, each wrong answer, and the request that crashes Envoy", async () => {
    expectEnvoyDeaths();
    const crash = ['"nobody", 6) == 0) {', '"nobody", 6) == 0) { abort();'] as [string, string];
    const file = await build("libfaulty.so", crash, "-Wl,--no-as-needed", "-l:libgcc_s.so.1", "-lm");
    const requests = [
      { method: "POST", body: "ping", expect: { body: '"body":"ping"' } },
      { path: "/wrong", expect: { status: 201, headers: { "X-Greeting": "hi", "x-other": "a" }, body: "absent" } },
      { name: "crash", headers: { "x-name": "nobody" } },
      { name: "never sent" },
    ];
    const { code, out, err } = await module(
      "test",
      file,
      "--requests",
      await save("some.yaml", JSON.stringify(requests)),
    );
    assert.match(out, /^FAIL .* needs libgcc_s\.so\.1, which Envoy's default image lacks.*gcc_eh.*\nok {4}POST \//);
    assert.match(
      out,
      /wrong: the status is 200, not 201; X-Greeting is "hello world", not "hi"; x-other is missing.*lacks "absent"/,
    );
    assert.match(out, /FAIL {2}crash: no response: .*\n1 passed, 3 failed\n$/);
    assert.match(err, /hint: to see the hook and line of the crash.* gdb /);
    assert.doesNotMatch(err, /#\d+: \[0x/);
    assert.equal(code, 1);
  });

  it("test shows all that a module logs or prints, and nothing else", async () => {
    const says = `void envoy_dynamic_module_callback_log(int, text); long write(int, const void *, unsigned long);
      envoy_dynamic_module_callback_log(0, (text){"a trace", 7}); write(1, "printed\\n", 8); write(2, "complained\\n", 11);`;
    const file = await build("libchatty.so", ['"nobody", 6) == 0) {', `"nobody", 6) == 0) { ${says}`]);
    const requests = await save("chatty.yaml", "---\n- headers: {x-name: nobody}\n  expect: {status: 403}\n");
    const { code, err } = await module("test", file, "--requests", requests);
    assert.deepEqual(
      [code, err.trim().split("\n").toSorted()],
      [0, ["log: a trace", "log: complained", "log: hello: refused nobody", "printed"]],
    );
  });

  it("test says why a module does not load", async () => {
    const { code, out } = await module(
      "test",
      await build("libshy.so", ["strndup(json.data, json.length)", "nullptr"]),
    );
    assert.match(out, /^FAIL {2}it does not load: .*Failed to/);
    assert.equal(code, 1);
  });

  it("test says at once that it cannot keep the module in its cache", async () => {
    await mkdir(at("blocked"));
    await save("blocked/modules", "no folder");
    const io = captureIo("", { ...env, GATEWRIGHT_CACHE: at("blocked") });
    assert.equal(await runCli(["module", "test", library], io), 1);
    assert.match(io.written(), /^FAIL {2}it does not load: [^\n]*blocked\/modules/);
  });

  it("rejects bad input, with its place", async () => {
    await mkdir(at("Hello"));
    const invalid = "kind: TrafficExtension\nspec:\n  phase: FIRST\n";
    for (const [args, message] of [
      [["init", at("hello")], /hello is not empty/],
      [["init", at("Hello")], /"Hello" must be lower-case/],
      [["init", at("other"), "--language", "cobol"], /Allowed choices/],
      [["test", at("absent.so")], /no such file/],
      [["test", at("hello/filter.c")], /filter\.c: it is not a shared library/],
      [["test", await save("text.wasm", "text")], /text\.wasm: it is not a WebAssembly/],
      [["test", library, "--requests", await save("a.yaml", "- path: /\n  expct: {}\n")], /a\.yaml:2: .*expct/],
      [["test", library, "--requests", await save("b.yaml", "# none\n")], /b\.yaml:1: .*at least 1/],
      [["test", library, "--extension", await save("c.yaml", invalid)], /c\.yaml:3: spec\.phase/],
      [["test", library, "--extension", await save("d.yaml", "kind: Secret")], /d\.yaml:1: kind must be/],
      [["push", "127.0.0.1:1/A", library], /names no image/],
      [["push", "127.0.0.1:1/a", library, library], /one library for each CPU architecture/],
      [["push", "127.0.0.1:1/a", library, "--envoy-version", "new"], /"new" is not an Envoy version/],
      [
        ["push", "127.0.0.1:1/a", await build("libold.so", ["return ABI_VERSION", 'return "?"'])],
        /add --envoy-version/,
      ],
    ] as const) {
      const { code, out, err } = await module(...args);
      assert.match(err, message);
      assert.deepEqual([code, out], [2, ""]);
    }
  });

  describe("push", () => {
    let registry: Registry;
    before(async () => {
      registry = await startRegistry();
      await save("config.json", registry.dockerConfig);
      await save("ca.pem", registry.authority);
    });
    after(() => registry?.remove());

    async function push(...args: readonly string[]): Promise<string> {
      const { code, out, err } = await module("push", `${registry.host}/team/hello:1`, ...args);
      assert.equal(code, 0, err);
      return out;
    }

    /** Pulls and verifies it as the operator does. */
    async function verdict(printed: string, version: string, ...args: readonly string[]): Promise<string> {
      const settings = classWithModules({ fetch: { caCertificates: registry.authority } });
      const objects = [...settings.map((object) => JSON.stringify(object)), printed].join("\n---\n");
      const { out, err } = await run(["analyze", "-", "--envoy-version", version, ...args], objects);
      return out || err;
    }

    it("prints the author's extension with the file's hash, which stays valid when the tag moves", async () => {
      const printed = await push(library, "--ca-file", at("ca.pem"));
      const { url, ...rest } = parse(printed).spec.dynamicModule;
      const sha256 = sha256Of(await readFile(library));
      assert.deepEqual(rest, { filterName: "hello", filterConfig: { owner: "platform" }, sha256 });
      assert.match(url, /^oci:.*\/team\/hello:1@sha256:/);
      assert.equal(await push(library, "--insecure"), printed);
      const next = await push(await build("libnext.so", ["world", "all"]), "--insecure", "--envoy-version=1.42.1");
      assert.match(await verdict(printed, "1.41"), /^compatible/);
      assert.match(await verdict(next, "1.41"), /^incompatible.*requires Envoy 1\.42 to 1\.43/);
    });

    it("makes an index of the builds for several processors", async () => {
      const bytes = await readFile(library);
      const other = process.arch === "x64" ? forArm64(bytes) : Buffer.from(bytes).fill(62, 18, 19);
      const printed = await push(await save("libone.so", bytes), await save("libtwo.so", other), "--insecure");
      for (const architecture of ["amd64", "arm64"])
        assert.match(await verdict(printed, "1.40", "--architecture", architecture), /^compatible/);
    });

    it("pushes a wasm plugin", async () => {
      const plugin = Buffer.from("0061736d01000000", "hex");
      const { metadata, spec } = parse(await push(await save("my_auth.wasm", plugin), "--insecure"));
      assert.deepEqual([metadata.name, spec.wasm.sha256], ["my-auth", sha256Of(plugin)]);
      const digest = String(spec.wasm.url).split("@")[1];
      assert.equal((await registry.send("DELETE", `/v2/team/hello/manifests/${digest}`)).status, 202);
    });
  });
});
