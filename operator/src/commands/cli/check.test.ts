import assert from "node:assert/strict";
import { chmod, mkdir, symlink, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { captureIo } from "../../../../test/support/capture-io.ts";
import { manifestText } from "../../../../test/support/manifest.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { runCli } from "./program.ts";

const good = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: x}\n";
const bad = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: X}\n";
const doubtful = `apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: x}
spec: {}
`;

async function run(stdin: string | Uint8Array, ...args: string[]) {
  const io = captureIo(stdin);
  const code = await runCli(["check", ...args], io);
  return { code, out: io.written(), err: io.complaints() };
}

describe("gatewright check", () => {
  let folder: string;
  beforeEach(() => (folder = temporaryFolder("check")));

  it("exits with 0 and a summary for valid input", async () =>
    assert.deepEqual(await run(good, "-"), { code: 0, out: "", err: "no problems in 1 object of 1 file\n" }));

  it("exits with 1 for errors", async () => {
    const { code, out, err } = await run(bad, "-");
    assert.equal(code, 1);
    assert.match(
      out,
      /^standard input:3:12: error: ConfigMap default\/X metadata\.name: Invalid value: "X": .* \[metadata\]\n$/,
    );
    assert.equal(err, "1 error in 1 object of 1 file\n");
  });

  it("exits with 1 for warnings only in strict mode", async () => {
    assert.equal((await run(doubtful, "-")).code, 0);
    assert.equal((await run(doubtful, "-", "--strict")).code, 1);
  });

  describe("in a repository", () => {
    const gatewayApi = "apiVersion: gateway.networking.k8s.io/v1\n";
    const deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: app}\n";
    async function checkFiles(files: Readonly<Record<string, string>>) {
      for (const [name, text] of Object.entries(files)) {
        await mkdir(dirname(join(folder, name)), { recursive: true });
        await writeFile(join(folder, name), text);
      }
      const { code, out, err } = await run("", folder);
      const found = [...out.matchAll(/^(\S+?):\d+:\d+: (\w+): .*\[(.+)\]$/gm)];
      return { code, err, found: found.map(([, file = "", ...rest]) => [relative(folder, file), ...rest].join(" ")) };
    }

    it("skips and counts the files that are no manifests, unless they are named", async () => {
      const result = await checkFiles({
        "a/app.yaml": `${good}---\n${deployment}`,
        "b/app.yaml": deployment,
        "chart/Chart.yaml": "apiVersion: v2\nname: app\n",
        "chart/values.yaml": "service: {kind: Service}\n",
        "chart/templates/service.yaml": "apiVersion: v1\nkind: Service\nmetadata:\n  name: {{ .Release.Name }}\n",
        "playbook.yml": "- hosts: all\n",
        "tsconfig.json": "{ // a comment\n}",
      });
      const err = "no problems in 3 objects of 2 files; 2 objects of other kinds not checked; 5 other files skipped\n";
      assert.deepEqual(result, { code: 0, err, found: [] });
      assert.equal((await run("", join(folder, "chart/values.yaml"), folder)).code, 1);
    });

    it("skips no broken manifest of ours", async () => {
      const { found } = await checkFiles({
        "a.yaml": "apiversion: v1\nkind: Service\n",
        "b.yaml": `${gatewayApi}spec: {}\n`,
        "c.yaml": `${gatewayApi}  kind: [HTTPRoute\n`,
        "d.json": '{"apiVersion": "v1", "kind": "Secret",, }',
      });
      assert.deepEqual(found, [
        "a.yaml error not-an-object",
        "b.yaml error not-an-object",
        "c.yaml error yaml",
        "d.json error yaml",
      ]);
    });

    it("warns of templates and patches of our kinds, and of duplicates that may be installed apart", async () => {
      const { code, found } = await checkFiles({
        "base/app.yaml": good,
        "chart/Chart.yaml": "apiVersion: v2\nname: app\n",
        "chart/templates/route.yaml": `${gatewayApi}kind: HTTPRoute\nmetadata: {name: "{{ .Release.Name }}"}\n`,
        "prod/app.yaml": good,
        "prod/kustomization.yaml": "resources: [https://example.com/app]\npatches: [{path: route.yaml}]\n",
        "prod/namespace.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: _}\n",
        "prod/route.yaml": `${gatewayApi}kind: HTTPRoute\nmetadata: {name: app}\n`,
      });
      assert.deepEqual(
        [code, ...found],
        [
          0,
          "chart/templates/route.yaml warning not-rendered",
          "prod/app.yaml warning duplicate-object",
          "prod/route.yaml warning not-rendered",
        ],
      );
    });
  });

  const targets = {
    "targetRef: {group: gateway.networking.k8s.io, kind: HTTPRoute, name: b}": "HTTPRoute default/b",
    "targetRefs: [{kind: Gateway, name: web, sectionName: http}]": "HTTPRoute default/a, HTTPRoute default/b",
    "targetSelectors: [{group: gateway.networking.k8s.io, kind: Gateway}]": "HTTPRoute default/a, HTTPRoute default/b",
    "targetSelectors: [{kind: HTTPRoute, matchLabels: {app: a}}]": "HTTPRoute default/a",
    "targetSelectors: [{kind: HTTPRoute, matchExpressions: [{key: app, operator: NotIn, values: [a]}]}]":
      "HTTPRoute default/b",
  };
  for (const [target, routes] of Object.entries(targets))
    it(`names the routes that are open in spite of a SecurityPolicy with ${target}`, async () => {
      const own = [
        "kind: Gateway\nmetadata: {name: web}\nspec: {gatewayClassName: gatewright, listeners: [{name: http, port: 80, protocol: HTTP}]}",
        ...["a", "b"].map(
          (name) =>
            `kind: HTTPRoute\nmetadata: {name: ${name}, labels: {app: ${name}}}\nspec: {parentRefs: [{name: web}]}`,
        ),
      ].map((text) => `apiVersion: gateway.networking.k8s.io/v1\n${text}\n---\n`);
      const policy = `apiVersion: gateway.envoyproxy.io/v1alpha1\nkind: SecurityPolicy\nmetadata: {name: x}\nspec: {${target}}`;
      const { out } = await run(own.join("") + policy, "-");
      assert.ok(out.includes(`has no effect: ${routes} will be open, unless an HTTPFilter`), out);
    });

  it("exits with 2 if there is nothing to read", async () => {
    const { code, out, err } = await run("", join(folder, "none.yaml"));
    assert.equal(code, 2);
    assert.equal(out, "");
    assert.match(err, /^error: no such file or folder: .*none\.yaml\n$/);
  });

  it("exits with 2 for empty standard input, even beside other inputs", async () => {
    await writeFile(join(folder, "a.yaml"), good);
    for (const paths of [["-"], ["-", folder]]) {
      const { code, err } = await run(" \n", ...paths);
      assert.deepEqual([code, err], [2, "error: no input from standard input\n"]);
    }
    const { code, err } = await run("# nothing\n---\n", "-");
    assert.deepEqual([code, err], [2, "error: no objects in standard input\n"]);
  });

  it("reads files whose names are in upper case, and names links that lead nowhere", async () => {
    await writeFile(join(folder, "A.YAML"), good);
    await writeFile(join(folder, "B.Json"), manifestText("ConfigMap", { name: "b" }));
    assert.match((await run("", folder)).err, /in 2 objects of 2 files/);
    await symlink(join(folder, "gone"), join(folder, "c.yaml"));
    const { code, out } = await run("", folder);
    assert.equal(code, 1);
    assert.match(out, /c\.yaml:1:1: error: this link is broken \[file\]/);
  });

  it("writes nothing but its format to standard output", async () => {
    const { out, err } = await run(bad, "-", "-o", "json");
    assert.equal(err, "");
    assert.equal(JSON.parse(out).rule, "metadata");
  });

  it("reads bytes as they come", async () => {
    const { out } = await run(Buffer.from(`${good}data: {a: ä}\n`, "latin1"), "-");
    assert.match(out, /^standard input:4:1: error: the file is not UTF-8/);
  });

  it("reads folders and files, each once, whatever the files are called", async () => {
    await mkdir(join(folder, "inner"));
    await writeFile(join(folder, "inner", "a.json"), manifestText("ConfigMap", {}));
    await writeFile(join(folder, "notes.txt"), bad);
    assert.match((await run("", folder, join(folder, "inner", "a.json"))).err, /^1 error in 1 object of 1 file\n$/);
    assert.match((await run("", folder, join(folder, "notes.txt"))).err, /^2 errors in 2 objects of 2 files\n$/);
  });

  it("reports an unreadable file, and continues", async function () {
    await writeFile(join(folder, "a.yaml"), good);
    await writeFile(join(folder, "b.yaml"), bad);
    await chmod(join(folder, "a.yaml"), 0o000);
    // Who may read everything is not kept from it.
    if (process.getuid?.() === 0) this.skip();
    const { out } = await run("", folder);
    assert.match(out, /a\.yaml:1:1: error: .* \[file\]\n.*b\.yaml:3:12: error: /s);
  });

  it("has colours on a terminal alone, and none where they are not wanted", async () => {
    const terminal = { columns: 80, rows: 20, on: () => undefined, off: () => undefined } as unknown;
    const onTerminal = async (env: NodeJS.ProcessEnv) => {
      const io = captureIo(bad, env);
      await runCli(["check", "-"], Object.assign(io, { terminal }));
      return io.written().includes("\u001B[");
    };
    assert.equal(await onTerminal({}), true);
    assert.equal(await onTerminal({ NO_COLOR: "1" }), false);
    assert.equal((await run(bad, "-")).out.includes("\u001B["), false);
  });
});
