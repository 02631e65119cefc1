// Our packages as somebody installs them: from tarballs, in the project that `cdk8s init typescript-app` makes, as it is.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { hashFiles } from "../../codegen/src/run/hash.ts";
import { blocksIn } from "../examples/reader.ts";
import { envoyBinary } from "../support/envoy.ts";
import { installOnce } from "../support/install-once.ts";
import { needProgram } from "../support/needs.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { describeNewApp } from "./new-app.ts";
import { serveReadmeApp } from "./readme-app.ts";

const root = path.resolve(import.meta.dirname, "../..");
const app = path.join(import.meta.dirname, "apps/main.ts");
const crds = "node_modules/@gatewright/crd-types/src/generated/crds/gatewright";
const templateScript = "test/packages/install-template.ts";

describe("packages that are installed from tarballs", function () {
  this.timeout(600_000);
  const folder = temporaryFolder("packages");
  let project: string;

  const run = (command: string, args: readonly string[], cwd = project, env = process.env) => {
    try {
      return execFileSync(command, args, { cwd, env, encoding: "utf8", stdio: "pipe", maxBuffer: 2 ** 26 });
    } catch (error) {
      const { stdout, stderr } = error as { stdout: string; stderr: string };
      throw new Error(`${command} ${args.join(" ")}:\n${stdout}${stderr}`, { cause: error });
    }
  };
  const install = (...args: readonly string[]) =>
    run("npm", ["install", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts", ...args]);

  /** Runs a program that the template has installed. */
  const tool = (name: string, ...args: readonly string[]) => run(path.join(project, "node_modules/.bin", name), args);
  const cdk8s = (...args: readonly string[]) => tool("cdk8s", ...args, "--no-check-upgrade");

  before(async () => {
    project = path.join(folder, "shop");
    run("npm", ["run", "--silent", "pack", "--", folder], root);
    const template = await installOnce(
      `cdk8s-template-${(await hashFiles(root, [templateScript])).slice(0, 8)}`,
      (place) => [process.execPath, path.join(root, templateScript), place],
    );
    cpSync(path.join(template, "shop"), project, { recursive: true, verbatimSymlinks: true });
    const tarballs = readdirSync(folder).filter((name) =>
      /^gatewright-(crd-types|check|constructs|charts|middleware)-/.test(name),
    );
    install(...tarballs.map((name) => path.join(folder, name)));
  });

  it("contain the files for users, and none for development", () => {
    for (const name of ["crd-types", "check", "constructs", "charts", "middleware"]) {
      const installed = path.join(project, "node_modules/@gatewright", name);
      const files = readdirSync(installed);
      for (const file of ["LICENSE", "NOTICE", "README.md"]) assert.ok(files.includes(file), `${name} has no ${file}`);
      assert.doesNotMatch(
        readFileSync(path.join(installed, "package.json"), "utf8"),
        /"source"|"scripts"|devDependencies/,
      );
    }
  });

  it("contain the licences of the code in their bundles", () => {
    const licences = {
      check: [
        /^luaparse .*\(MIT\)\n\n.*Oskar/m,
        /^re2js /m,
        /^js-yaml /m,
        /^@exodus\/bytes /m,
        /^@bufbuild\/protobuf (?:(?!={9})[^])*Google(?:(?!={9})[^])*END OF TERMS/m,
      ],
      operator: [
        /^luaparse /m,
        /^commander /m,
        /^preact [^=]*Jason Miller/m,
        /^@sigstore\/verify /m,
        /^@sigstore\/tuf /m,
      ],
    };
    for (const [name, patterns] of Object.entries(licences)) {
      const tarball = readdirSync(folder).find((each) => each.startsWith(`gatewright-${name}-`)) ?? "";
      const notices = run("tar", ["xzOf", tarball, "package/dist/THIRD-PARTY-NOTICES"], folder);
      for (const pattern of patterns) assert.match(notices, pattern);
    }
  });

  describe("globally, as the guide says", () => {
    const manifests = path.join(root, "test/explain/shop.yaml");
    const filter = {
      apiVersion: "config.aether.io/v1",
      kind: "HTTPFilter",
      metadata: { name: "a" },
      spec: { compression: {} },
    };
    const backend = { service: { name: "web", port: { number: 80 } } };
    const ingress = {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: "a" },
      spec: { defaultBackend: backend },
    };
    const crd = path.join(root, "crd-types/src/generated/crds/gatewright/config.aether.io_httpfilters.yaml");
    /** Each loads its code, and then answers, or stops at what this machine lacks. */
    const commands: readonly (readonly [line: readonly string[], output: RegExp, input?: object])[] = [
      [["gatewright", "version"], /\d+\.\d+/],
      [["gatewright", "check", "-"], /no route or listener refers to it[^]*in 1 object/, filter],
      [["gatewright", "translate", manifests], /envoy\.filters\.http\.router/],
      [["gatewright", "explain", "http://shop.io:8080/cart", manifests], /demo\/shop, rule cart/],
      [["gatewright", "diff", "/dev/null", manifests, "--all"], /Newly served:[^]*curl http:\/\/shop\.io:8080\/cart/],
      [["gatewright", "exposure", manifests], /open +http:\/\/shop\.io:8080\/cart/],
      [["gatewright", "import", "-", "--prove"], /Proof: \d+ requests.* 0 wrong/, ingress],
      [["gatewright", "to-typescript", "-"], /gw\.FilterConfig\.compression\(/, filter],
      [["gatewright", "analyze", manifests, "--envoy-version", "1.41"], /module/i],
      [["gatewright", "standalone", manifests, "--envoy", "absent"], /absent/],
      [["gatewright", "init", "."], /is not empty/],
      [["gatewright", "dev", "absent.ts"], /absent\.ts/],
      [["gatewright", "operator"], /absent-kubeconfig/],
      [["gatewright", "dashboard"], /absent-kubeconfig/],
      [["gatewright", "doctor"], /absent-kubeconfig/],
      [["gatewright", "agent", "--help"], /Usage: gatewright agent/],
      [["gatewright", "module", "init", "hello", "--language", "c"], /make -C hello test/],
      [["gatewright", "capture-test", "--help"], /Usage: gatewright capture-test/],
      [["gatewright", "node", "--help"], /Usage: gatewright node/],
      [["gatewright-charts", "install", "--image", "example.com/operator:1"], /kind: Deployment/],
      [["gatewright-codegen", "--help"], /from-crds/],
      [["gatewright-codegen", "from-crds", crd, "--out", "generated"], /generated/],
    ];
    let prefix: string;
    let env: NodeJS.ProcessEnv;
    const spawn = ([command = "", ...args]: readonly string[], input?: object) =>
      spawnSync(path.join(prefix, "bin", command), args, {
        cwd: prefix,
        env,
        encoding: "utf8",
        input: JSON.stringify(input ?? {}),
        timeout: 120_000,
        maxBuffer: 2 ** 26,
      });

    before(async () => {
      // Away from the project, whose node_modules Node would find.
      prefix = path.join(folder, "global");
      const tarballs = readdirSync(folder).filter((name) => name.startsWith("gatewright-"));
      install("--global", "--prefix", prefix, ...tarballs.map((name) => path.join(folder, name)));
      env = {
        PATH: process.env["PATH"],
        HOME: prefix,
        KUBECONFIG: "absent-kubeconfig",
        GATEWRIGHT_ENVOY: await envoyBinary(),
      };
    });

    for (const [line, output, input] of commands)
      it(`run ${line.slice(0, 2).join(" ")}`, () => {
        const { stdout, stderr } = spawn(line, input);
        assert.doesNotMatch(stderr, /Cannot find|^\s+at /m);
        assert.match(stdout + stderr, output);
      });

    it("have all templates of modules, and build and test that in C", function () {
      for (const language of ["c", "go", "rust"]) {
        spawn(["gatewright", "module", "init", `in-${language}`, "--language", language]);
        for (const file of [".gitignore", "Makefile", "extension.yaml"])
          assert.ok(readdirSync(path.join(prefix, `in-${language}`)).includes(file), `${language}/${file}`);
      }
      if (process.platform !== "linux") this.skip();
      run(needProgram("cc"), ["-shared", "-fPIC", "-o", "in-c/libin-c.so", "in-c/filter.c"], prefix);
      const { stdout, stderr } = spawn(["gatewright", "module", "test", "in-c/libin-c.so"]);
      assert.match(stdout, /3 passed, 0 failed/, stderr);
    });

    it("have no other commands", () => {
      const own = [...spawn(["gatewright", "--help"]).stdout.matchAll(/^ {2}([a-z-]+) (?:\[|<| )/gm)].map(
        ([, name]) => name,
      );
      assert.deepEqual(
        new Set([...readdirSync(path.join(prefix, "bin")), ...own.filter((name) => name !== "help")]),
        new Set(commands.flatMap(([[program, command]]) => (program === "gatewright" ? [program, command] : program))),
      );
    });

    it("verify signatures without Sigstore's packages, also in programs that import the operator", () => {
      const operator = path.join(prefix, "lib/node_modules/@gatewright/operator");
      assert.doesNotMatch(readFileSync(path.join(operator, "package.json"), "utf8"), /@sigstore/);
      const files = ["authoring/signing", "signatures/index", "signatures/file-thread"];
      const script = files.map((file) => `import "./dist/modules/${file}.js";`).join("");
      run(process.execPath, ["--input-type=module", "--eval", script], operator);
    });

    it("run the program of the operator's README", () => {
      const readme = readFileSync(path.join(prefix, "lib/node_modules/@gatewright/operator/README.md"), "utf8");
      const work = path.join(prefix, "lib/readme");
      mkdirSync(path.join(work, "manifests"), { recursive: true });
      writeFileSync(path.join(work, "manifests/filter.json"), JSON.stringify(filter));
      writeFileSync(path.join(work, "main.mjs"), /^```js\n([^]*?)^```/m.exec(readme)?.[1] ?? "");
      // In a project, npm puts the operator's libraries where crd-types finds them too. In a global prefix it does not.
      const NODE_PATH = path.join(prefix, "lib/node_modules/@gatewright/operator/node_modules");
      const printed = run(process.execPath, ["main.mjs"], work, { ...env, NODE_PATH });
      assert.match(printed, /filter\.json:1: .*no route or listener refers to it/);
    });

    it("serve the app of the README", async function () {
      if (process.platform !== "linux") this.skip();
      const own = mkdtempSync(path.join(project, "readme-"));
      writeFileSync(path.join(own, "package.json"), '{"type": "module"}');
      const PATH = [path.join(prefix, "bin"), process.env["PATH"]].join(path.delimiter);
      await serveReadmeApp({ folder: own, environment: { ...env, PATH } });
    });

    describe("create an app that", () =>
      describeNewApp(() => ({ gatewright: path.join(prefix, "bin/gatewright"), cdk8sProject: project })));

    it("can load all the code of commands that need a cluster", () => {
      const chunks = path.join(prefix, "lib/node_modules/@gatewright/operator/dist/bundled");
      const script = "for (const name of fs.readdirSync('.')) await import(`./${name}`)";
      run(process.execPath, ["--input-type=module", "--eval", `import fs from "node:fs"; ${script}`], chunks);
    });
  });

  it("take less than 15 MB", () => {
    const sizeOf = (name: string) =>
      readdirSync(path.join(project, "node_modules", name), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .reduce((sum, entry) => sum + readFileSync(path.join(entry.parentPath, entry.name)).length, 0);
    // An app needs the charts only to install Gatewright, and the middleware only to serve a filter.
    const optional = sizeOf("@gatewright/charts") + sizeOf("@gatewright/middleware");
    const bytes = sizeOf("@gatewright") - optional + sizeOf("@bufbuild");
    assert.ok(bytes < 15_000_000, `${bytes} bytes`);
  });

  it("have import paths that the template's compiler finds", () => {
    copyFileSync(app, path.join(project, "main.ts"));
    cdk8s("synth");
    assert.match(readFileSync(path.join(project, "dist/shop.k8s.yaml"), "utf8"), /^kind: HTTPRoute$/m);
  });

  it("run the programs of docs/guides/typescript-teams.md", async () => {
    const own = mkdtempSync(path.join(project, "teams-"));
    const names = (await blocksIn("docs/guides/typescript-teams.md")).map(({ marks, text }) => {
      const name = marks.find((mark) => mark.startsWith("save="))?.slice("save=".length) ?? "";
      writeFileSync(path.join(own, name), text);
      return name;
    });
    writeFileSync(path.join(own, "all.ts"), names.map((name) => `import "./${path.parse(name).name}";`).join("\n"));
    run(path.join(project, "node_modules/.bin/ts-node"), ["all.ts"], own);
    assert.deepEqual(readdirSync(path.join(own, "dist")), ["late", "migration", "platform", "shop", "stages"]);
  });

  it("load the checks only for an app that has them on", () => {
    const script = `
      const { App, Chart } = require("cdk8s");
      const gw = require("@gatewright/constructs");
      for (const settings of [false, {}]) {
        const app = new App();
        app.node.setContext("gatewright.dev/check", settings);
        new gw.Gateway(new Chart(app, "edge"), "web", { listeners: { http: gw.Listener.http() } });
        app.synthYaml();
        const files = Object.keys(require.cache).join();
        console.log(["esbuild", "check/dist/engine.js", "@bufbuild/protobuf"].filter((name) => files.includes(name))[0]);
      }`;
    assert.equal(run(process.execPath, ["--eval", script]), "undefined\ncheck/dist/engine.js\n");
  });

  it("give the same findings in a bundle, far from node_modules", () => {
    copyFileSync(path.join(import.meta.dirname, "apps/findings.ts"), path.join(project, "findings.mts"));
    const bundle = path.join(folder, "bundle.cjs");
    run(path.join(root, "node_modules/.bin/esbuild"), [
      "findings.mts",
      "--bundle",
      "--platform=node",
      `--outfile=${bundle}`,
    ]);
    const printed = run(process.execPath, ["findings.mts"]);
    rmSync(path.join(project, "findings.mts"));
    assert.match(printed, /^401 guarded\n[^]*shop\/csrf envoy/);
    assert.match(printed, /shop\/sticky unknown-field/);
    assert.equal(run(process.execPath, [bundle], folder), printed);
  });

  it("run the example of a shop", () => {
    copyFileSync(path.join(root, "constructs/examples/shop.ts"), path.join(project, "shop.ts"));
    tool("ts-node", "shop.ts");
    assert.match(readFileSync(path.join(project, "dist/edge.k8s.yaml"), "utf8"), /^kind: Gateway$/m);
  });

  it("give the template an Installation that equals the command's, and generated constructs and validators", () => {
    install("@bufbuild/cel@0.6.2");
    const codegen = [
      path.join(root, "codegen/dist/cli.js"),
      "from-crds",
      `${crds}/config.aether.io_servicepolicies.yaml`,
    ];
    run(process.execPath, [...codegen, "--out=platform/generated", "--constructs"]);
    copyFileSync(path.join(import.meta.dirname, "apps/platform.ts.txt"), path.join(project, "platform/main.ts"));
    writeFileSync(
      path.join(project, "platform/tsconfig.json"),
      '{"extends": "../tsconfig.json", "include": ["**/*.ts"]}',
    );
    tool("tsc", "--project", "platform", "--noEmit");
    assert.match(tool("ts-node", "--transpile-only", "platform/main.ts"), /^spec\.targetRefs: Required value$/m);
    assert.equal(
      readFileSync(path.join(project, "dist/gatewright.k8s.yaml"), "utf8"),
      tool("gatewright-charts", "install", "--image=example.com/operator:1", "--channel=none"),
    );
    rmSync(path.join(project, "platform"), { recursive: true });
  });

  it("bring CRDs that `cdk8s import` reads, for apps in every language", () => {
    for (const name of ["httpfilters", "meshconfigs"])
      cdk8s("import", `${name}:=${crds}/config.aether.io_${name}.yaml`, "--language", "typescript");
    const filters = readFileSync(path.join(project, "imports/httpfilters-config.aether.io.ts"), "utf8");
    assert.match(filters, /readonly typedConfig\?: any;/);
  });

  for (const type of ["module", "commonjs"])
    it(`work in an app of type ${type} that checks the libraries' types, too`, () => {
      const other = path.join(project, type);
      mkdirSync(other);
      copyFileSync(app, path.join(other, "main.ts"));
      writeFileSync(path.join(other, "package.json"), JSON.stringify({ type }));
      const compilerOptions = {
        module: "nodenext",
        target: "es2022",
        types: [],
        strict: true,
        exactOptionalPropertyTypes: true,
        noUncheckedIndexedAccess: true,
        noPropertyAccessFromIndexSignature: true,
      };
      writeFileSync(path.join(other, "tsconfig.json"), JSON.stringify({ compilerOptions }));
      tool("tsc", "-p", type);
      run(process.execPath, ["main.js"], other);
      assert.match(readFileSync(path.join(other, "dist/shop.k8s.yaml"), "utf8"), /^kind: HTTPRoute$/m);
    });
});
