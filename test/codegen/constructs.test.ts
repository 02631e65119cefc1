// The constructs of gatewright-codegen write what their validator accepts, and say where they cannot.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { mock } from "node:test";
import { type ApiObject, Chart, Lazy, Testing } from "cdk8s";
import { codegen, makeProject, type Validators } from "./support/generated.ts";

const limit = { type: "integer", nullable: true, default: 10 };
const properties = {
  size: { type: "integer", minimum: 1 },
  host: { type: "string", pattern: "^[a-z.]+$" },
  url: { type: "string", "x-kubernetes-validations": [{ rule: "isURL(self)", message: "must be a URL" }] },
  limit,
  limits: { type: "array", items: limit },
  values: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
};
const openAPIV3Schema = { type: "object", properties: { spec: { type: "object", properties } } };
const crd = JSON.stringify({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "pools.example.com" },
  spec: {
    group: "example.com",
    scope: "Cluster",
    names: { kind: "Pool", plural: "pools" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
  },
});

describe("a construct of gatewright-codegen", () => {
  let project: string;
  let Pool: new (chart: Chart, id: string, props: object) => ApiObject;
  let validators: Validators;
  const at = (name: string) => path.join(project, name);
  const options = () => ["--out", at("out"), "--constructs", "--import-extension", "ts", "--quiet"];
  before(async () => {
    project = makeProject();
    writeFileSync(at("crd.json"), crd);
    assert.deepEqual(await codegen("from-crds", project, ...options()), { status: 0, out: [], err: [] });
    ({ Pool } = await import(at("out/constructs/example.com/v1.ts")));
    validators = await import(at("out/validators.ts"));
  });
  after(() => rmSync(project, { recursive: true }));

  function synthesize(spec: object, settings?: unknown) {
    const app = Testing.app();
    if (settings !== undefined) app.node.setContext("gatewright.dev/check", settings);
    const pool = new Pool(new Chart(app, "shop", { namespace: "shop" }), "pool", { spec });
    const warn = mock.method(console, "warn", () => undefined);
    try {
      app.synthYaml();
      return { manifest: pool.toJson(), warnings: warn.mock.calls.map((call) => String(call.arguments[0])) };
    } finally {
      warn.mock.restore();
    }
  }

  it("has no namespace if its kind has none, and keeps the nulls that the API server stores", () => {
    const kept = { limit: null, limits: [1, null], values: { a: { b: null } } };
    const { manifest, warnings } = synthesize({
      ...kept,
      size: null,
      values: Lazy.any({ produce: () => kept.values }),
    });
    assert.deepEqual([manifest.spec, warnings, validators.validate(manifest)], [kept, [], []]);
  });

  it("warns once of each problem, unless the app's settings say otherwise", () => {
    assert.deepEqual(synthesize({ url: "example.com" }).warnings, [
      'warning: [shop/pool] spec.url: Invalid value: "example.com": must be a URL',
    ]);
    for (const strict of [true, "all"])
      assert.throws(() => synthesize({ size: 0 }, { strict }), /\[shop\/pool\] spec\.size: Invalid value: 0/);
    assert.deepEqual(synthesize({ size: 0 }, false).warnings, []);
  });

  it("accepts placeholders", () => {
    const spec = { host: "${HOST}", size: "{{ .Values.size }}", url: "https://example.com" };
    assert.deepEqual(synthesize(spec, { strict: "all" }).warnings, []);
  });

  it("is the same on a second run over its folder, and from a pipe", async () => {
    assert.equal((await codegen("from-crds", project, ...options(), "--check", "--force")).status, 0);
    const command = [
      process.execPath,
      "--conditions=source",
      path.join(import.meta.dirname, "../../codegen/src/cli.ts"),
    ];
    const script = '"$@" - --check < <(cat crd.json) && "$@" <(cat crd.json) --check';
    execFileSync("bash", ["-c", script, "bash", ...command, "from-crds", ...options()], { cwd: project });
  });
});
