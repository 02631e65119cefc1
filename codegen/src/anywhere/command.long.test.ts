import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { root } from "../root.ts";
import { runCodegen } from "./command.ts";

const run = async (...words: readonly string[]) => {
  const lines: { readonly out: string[]; readonly err: string[] } = { out: [], err: [] };
  const status = await runCodegen(words, { out: (line) => lines.out.push(line), err: (line) => lines.err.push(line) });
  return { status, out: lines.out.join("\n"), err: lines.err.join("\n") };
};

const crd = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: crontabs.stable.example.com
spec:
  group: stable.example.com
  scope: Namespaced
  names: { kind: CronTab, plural: crontabs }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          description: CronTab runs something by a clock.
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [schedule, description]
              x-kubernetes-validations:
                - rule: self.replicas < 10 || self.big
                  message: more than nine are big
              properties:
                schedule: { type: string, pattern: '^(\\S+ ){4}\\S+$', description: "When. */ hostile" }
                description: { type: string }
                replicas: { type: integer, default: 1, minimum: 0 }
                big: { type: boolean, default: false }
                policy: { type: string, enum: [Allow, Forbid] }
                port: { x-kubernetes-int-or-string: true }
                labels: { type: object, additionalProperties: { type: string } }
                anything: { type: object, x-kubernetes-preserve-unknown-fields: true }
                note: { type: string, nullable: true }
                "odd-name": { type: number }
                jobs:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: { type: string }
                      env: { type: array, items: { type: object, properties: { name: { type: string } } } }
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                last: { type: string, format: date-time }
`;

describe("gatewright-codegen", function () {
  this.timeout(300_000);
  let folder: string;
  const at = (...parts: readonly string[]) => path.join(folder, ...parts);
  const read = (file: string) => readFileSync(at(file), "utf8");

  beforeEach(() => {
    folder = temporaryFolder("codegen");
    writeFileSync(at("crontab.yaml"), `# A file may hold other things too.\n---\nkind: ConfigMap\n---\n${crd}`);
  });

  describe("arguments", () => {
    it("prints its help", async () => {
      const { status, out } = await run("--help");
      assert.equal(status, 0);
      assert.match(out, /^Usage: gatewright-codegen from-go MODULE@VERSION\|DIR/);
      const { version } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8"));
      assert.deepEqual(await run("--version"), { status: 0, out: version, err: "" });
    });

    for (const [words, complaint] of [
      [[], "from-go or from-crds is missing"],
      [["from-protobuf", "a"], "from-protobuf is neither from-go nor from-crds"],
      [["from-crds", "a"], "--out DIR is missing"],
      [["from-crds", "--out", "a"], "from-crds needs FILE or DIR"],
      [["from-go", "--out", "a"], "from-go needs MODULE@VERSION or DIR"],
      [["from-go", "a", "b", "--out", "a"], "from-go reads a single module; unexpected argument: b"],
      [["from-crds", "a", "--packages", "./...", "--out", "a"], "--packages and --markers need from-go"],
      [["from-go", "a", "--markers", "maybe", "--out", "a"], "--markers must be error or warn, not maybe"],
      [
        ["from-crds", "a", "--import-extension", "mjs", "--out", "a"],
        "--import-extension must be js, ts or none, not mjs",
      ],
      [["from-crds", "a", "--owt", "a"], "Unknown option '--owt'"],
    ] as const)
      it(`rejects ${JSON.stringify(words)}`, async () => {
        const { status, err } = await run(...words);
        assert.equal(status, 2);
        assert.ok(err.startsWith(`gatewright-codegen: ${complaint}`), err);
      });
  });

  describe("output for CRDs", () => {
    const generate = async (...more: readonly string[]) => {
      const result = await run(
        "from-crds",
        at("crontab.yaml"),
        "--out",
        at("out"),
        "--import-extension",
        "ts",
        ...more,
      );
      assert.equal(result.status, 0, result.err);
      return result;
    };

    it("has types for every type of field", async () => {
      await generate();
      assert.equal(
        read("out/types/stable.example.com/v1.ts"),
        `// Written by gatewright-codegen. Do not edit.

import type * as metaV1 from "../meta/v1.ts";

/** CronTab runs something by a clock. */
export interface CronTab {
  readonly apiVersion: "stable.example.com/v1";
  readonly kind: "CronTab";
  readonly metadata: metaV1.ObjectMeta;
  readonly spec: CronTabSpec;
  readonly status?: CronTabStatus;
}

/** A list of objects of the kind CronTab. */
export interface CronTabList {
  readonly apiVersion: "stable.example.com/v1";
  readonly kind: "CronTabList";
  readonly metadata?: metaV1.ListMeta;
  readonly items: readonly CronTab[];
}

export interface CronTabSpec {
  /** When. *\\/ hostile */
  readonly schedule: string;
  readonly description: string;
  /** @defaultValue \`1\` */
  readonly replicas?: number;
  /** @defaultValue \`false\` */
  readonly big?: boolean;
  readonly policy?: "Allow" | "Forbid";
  readonly port?: number | string;
  readonly labels?: { readonly [key: string]: string };
  readonly anything?: { readonly [key: string]: unknown };
  readonly note?: string | null;
  readonly "odd-name"?: number;
  /** @listMapKeys name */
  readonly jobs?: readonly CronTabSpecJobs[];
}

export interface CronTabSpecJobs {
  readonly name: string;
  readonly env?: readonly CronTabSpecJobsEnv[];
}

export interface CronTabSpecJobsEnv {
  readonly name?: string;
}

export interface CronTabStatus {
  readonly [key: string]: unknown;
  readonly last?: string;
}
`,
      );
    });

    it("contains the original CRDs, and schemas without descriptions", async () => {
      await generate();
      assert.deepEqual(parse(read("out/crds/stable.example.com_crontabs.yaml")), parse(crd));
      const schemas = read("out/schemas.ts");
      assert.ok(!schemas.includes("hostile"));
      // A field may have this name.
      assert.ok(schemas.includes(String.raw`\"description\":{\"type\":\"string\"}`), schemas);
    });

    it("imports .js files by default", async () => {
      await run("from-crds", at("crontab.yaml"), "--out", at("js"), "--quiet", "--constructs");
      const texts = readdirSync(at("js"), { recursive: true, encoding: "utf8" })
        .filter((file) => file.endsWith(".ts"))
        .map((file) => read(`js/${file}`))
        .join("\n");
      assert.doesNotMatch(texts, /from "\.[^"]*\.ts"/);
      assert.match(texts, /from "\.\/types\/stable\.example\.com\/v1\.js"/);
    });

    it("imports without an extension where ts-node or jest would not find a .js file", async () => {
      const projects = [
        [{ devDependencies: { "ts-node": "10" } }, ""],
        [{ type: "commonjs", dependencies: { jest: "29" } }, ""],
        [{ type: "module", devDependencies: { "ts-node": "10" } }, ".js"],
        [{}, ".js"],
      ] as const;
      mkdirSync(at("project"));
      for (const [manifest, extension] of projects) {
        writeFileSync(at("project/package.json"), JSON.stringify(manifest));
        await run("from-crds", at("crontab.yaml"), "--out", at("project/src/gen"), "--quiet");
        assert.ok(read("project/src/gen/index.ts").includes(`from "./kinds${extension}"`), JSON.stringify(manifest));
      }
    });

    it("is written once, and again after a change", async () => {
      assert.match((await generate()).err, /1 kind, 7 files, 7 changed$/);
      assert.match((await generate()).err, /up to date$/);
      assert.match((await generate("--force")).err, /7 files, 0 changed$/);
      assert.match((await generate("--constructs")).err, /9 files, 2 changed$/);
      writeFileSync(at("crontab.yaml"), crd.replaceAll("stable.example.com", "beta.example.com"));
      await generate();
      // Files that are no longer needed are removed with their empty folders.
      assert.deepEqual(readdirSync(at("out")).toSorted(), [
        ".gatewright-codegen.json",
        "crds",
        "index.ts",
        "kinds.ts",
        "schemas.ts",
        "types",
        "validators.ts",
      ]);
      assert.deepEqual(readdirSync(at("out/types")).toSorted(), ["beta.example.com", "meta"]);
      assert.deepEqual(readdirSync(at("out/crds")), ["beta.example.com_crontabs.yaml"]);
    });

    it("is not changed by --check, which lists the differences", async () => {
      const check = () =>
        run("from-crds", at("crontab.yaml"), "--out", at("out"), "--import-extension", "ts", "--check", "--quiet");
      const { status, err } = await check();
      assert.equal(status, 1);
      assert.ok(err.startsWith(`${at("out/crds/stable.example.com_crontabs.yaml")}: is missing\n`), err);
      assert.ok(!readdirSync(folder).includes("out"));
      await generate();
      assert.deepEqual(await check(), { status: 0, out: "", err: "" });
      writeFileSync(at("out/index.ts"), "// mine\n");
      assert.deepEqual(await check(), { status: 1, out: "", err: `${at("out/index.ts")}: differs` });
      assert.equal(read("out/index.ts"), "// mine\n");
    });
  });

  describe("errors in CRDs", () => {
    const faultsOf = async (text: string) => {
      writeFileSync(at("bad.yaml"), text);
      const { status, err } = await run("from-crds", at("bad.yaml"), "--out", at("out"), "--quiet");
      assert.equal(status, 1);
      assert.ok(!readdirSync(folder).includes("out"), "nothing must be written");
      return err.replaceAll(`${folder}/`, "");
    };

    it("are all reported with file and line", async () => {
      const text = [
        crd.replace("scope: Namespaced", "scope: Global"),
        crd.replace("apiextensions.k8s.io/v1", "apiextensions.k8s.io/v1beta1"),
        crd.replace("openAPIV3Schema:", "openAPIV2Schema:"),
      ].join("---\n");
      const lines = crd.split("\n").length;
      assert.deepEqual((await faultsOf(text)).split("\n"), [
        "bad.yaml:1: crontabs.stable.example.com: spec.scope is neither Namespaced nor Cluster",
        `bad.yaml:${lines + 1}: crontabs.stable.example.com: apiVersion is "apiextensions.k8s.io/v1beta1"; only apiextensions.k8s.io/v1 is read`,
        `bad.yaml:${2 * lines + 1}: crontabs.stable.example.com: spec.versions[0]: schema.openAPIV3Schema is missing`,
      ]);
    });

    it("include YAML errors, duplicate names and missing CRDs", async () => {
      assert.match(await faultsOf("kind: CustomResourceDefinition\nspec: [1\n"), /^bad\.yaml:\d+:\d+: \S/);
      assert.match(
        await faultsOf(`${crd}---\n${crd}`),
        /^bad\.yaml:\d+: crontabs\.stable\.example\.com is already defined at bad\.yaml:1$/,
      );
      const bomb = Array.from(
        { length: 9 },
        (_, level) =>
          `a${level}: &a${level} [${Array(9)
            .fill(level === 0 ? "x" : `*a${level - 1}`)
            .join(", ")}]`,
      );
      assert.match(
        await faultsOf(`kind: CustomResourceDefinition\n${bomb.join("\n")}\n`),
        /^bad\.yaml:\d+:\d+: its aliases expand to too many values/,
      );
      assert.equal(await faultsOf("kind: ConfigMap\n"), "bad.yaml: no CustomResourceDefinition found");
    });

    it("are distinguished from missing files", async () => {
      const { status, err } = await run("from-crds", at("nowhere"), "--out", at("out"), "--quiet");
      assert.deepEqual([status, err], [2, `${at("nowhere")}: no such file or folder`]);
    });
  });

  it("names the rules that it cannot check", async () => {
    writeFileSync(
      at("crontab.yaml"),
      crd.replace("self.replicas < 10 || self.big", "quantity(self.schedule).isInteger()"),
    );
    const { status, err } = await run("from-crds", at("crontab.yaml"), "--out", at("out"), "--quiet");
    assert.equal(status, 0);
    assert.equal(
      err,
      "warning: stable.example.com/v1 CronTab spec: this rule is not checked: the function isInteger is not known: quantity(self.schedule).isInteger()",
    );
  });

  describe("errors in Go types", () => {
    const module = path.join(root, "crd-types/go");
    const fromGo = (packages: string, ...more: readonly string[]) =>
      run("from-go", module, "--packages", packages, "--out", at("out"), "--quiet", ...more);

    it("are reported with file and line, including unknown and misplaced markers", async () => {
      const { status, err } = await fromGo("./testdata/markers/v1");
      assert.equal(status, 1);
      assert.ok(
        err.includes("testdata/markers/v1/types.go:10:2: unknown marker +kubebuilder:validation:MaxItem\n"),
        err,
      );
      assert.ok(
        err.includes(
          "types.go:17:22: marker +optional has no effect behind what it describes: it belongs to a field\n",
        ),
        err,
      );
      assert.ok(err.includes('types.go:23:2: expected integer, got "many"'), err);
    });

    it("include invalid values of markers, but not markers without effect if those are warnings", async () => {
      const { status, err } = await fromGo("./testdata/markers/v1", "--markers", "warn");
      assert.equal(status, 1);
      assert.ok(err.includes('types.go:23:2: expected integer, got "many"'), err);
      assert.ok(!err.includes("MaxItem"), err);
    });

    it("include errors that Go reports", async () => {
      mkdirSync(at("api/v1"), { recursive: true });
      writeFileSync(at("go.mod"), "module example.com/x\n\ngo 1.27.0\n");
      writeFileSync(at("api/v1/types.go"), "// +groupName=x.example.com\npackage v1\n\ntype X struct {\n");
      const { status, err } = await run("from-go", folder, "--out", at("out"), "--quiet");
      assert.equal(status, 1);
      assert.match(err, /^[^\n]*\/api\/v1\/types\.go:4:\d+: expected ';', found 'EOF'/);
      assert.ok(err.startsWith(`${folder}/`), err);
    });

    it("are distinguished from missing modules and packages", async () => {
      const missing = await fromGo("./testdata/nowhere/...");
      assert.equal(missing.status, 2);
      assert.ok(missing.err.includes("./testdata/nowhere/..."), missing.err);
      assert.deepEqual(await run("from-go", at("nowhere"), "--out", at("out"), "--quiet"), {
        status: 2,
        out: "",
        err: `${at("nowhere")} is neither a folder nor MODULE@VERSION`,
      });
      const none = await run("from-go", folder, "--out", at("out"), "--quiet");
      assert.deepEqual(
        [none.status, none.err],
        [2, `${folder}: not a Go module: there is no go.mod in this folder or its parents`],
      );
    });
  });

  it("reports a Go module that cannot be downloaded", async () => {
    const proxy = process.env["GOPROXY"];
    process.env["GOPROXY"] = "off";
    try {
      const { status, err } = await run("from-go", "modules.example.com/none@v1.0.0", "--out", at("out"), "--quiet");
      assert.equal(status, 2);
      assert.match(err, /^the Go module modules\.example\.com\/none@v1\.0\.0 cannot be fetched: \S/);
    } finally {
      if (proxy === undefined) delete process.env["GOPROXY"];
      else process.env["GOPROXY"] = proxy;
    }
  });

  it("reads a Go module in a folder, and again only after a change", async () => {
    const words = [
      "from-go",
      path.join(root, "crd-types/go"),
      "--packages",
      "./testdata/widgets/v1",
      "--out",
      at("out"),
    ];
    const first = await run(...words);
    assert.equal(first.status, 0, first.err);
    assert.match(read("out/types/widgets.example.com/v1.ts"), /readonly color\?: Color;/);
    assert.match((await run(...words)).err, /up to date$/);
  });
});
