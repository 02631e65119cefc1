// Checks our Go modules as `npm run check:go`: the format of all files, what `go vet` finds, and the tests of the lab's node.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { goBuildFlags, goEnvironment } from "../../codegen/src/go/go.ts";
import { defaultCompilerFlags, lessGarbageCollection } from "../lab/build.ts";
import { sharedCacheFolder } from "./cache-folders.ts";
import { withProgress } from "./progress.ts";

type Module = {
  readonly folder: string;
  /** Packages that are checked and tested everywhere; all that the module has where this is left out. */
  readonly light?: readonly string[];
  /** Whether it has tests that can be run here. */
  readonly tests?: true;
  /** Only its format is checked, because nothing else in the gate downloads and compiles its libraries. */
  readonly formatOnly?: true;
  /** The flags that its programs are built with, if not codegen's. With any others, Go compiles all its libraries again. */
  readonly flags?: readonly string[];
};

const root = path.resolve(import.meta.dirname, "../..");

/** Vetting the lab's Kubernetes dependencies takes 90 s the first time, so it runs only on request or if the lab has been built. */
const withLab = process.env["GATEWRIGHT_LAB"] === "1" || existsSync(path.join(sharedCacheFolder("lab"), "node"));

const goModules: readonly Module[] = [
  { folder: "crd-types/go" },
  { folder: "codegen/go" },
  { folder: "test/oracle" },
  ...(process.platform === "linux" ? [{ folder: "test/bench/traffic/load", tests: true as const }] : []),
  {
    folder: "test/lab/node",
    light: ["./internal/addresses", "./internal/container", "./internal/images"],
    tests: true,
  },
  { folder: "test/lab/kubernetes", light: [], flags: defaultCompilerFlags },
  { folder: "test/lab/flux", formatOnly: true },
  { folder: "test/conformance/suite", light: [] },
  { folder: "test/conformance/inference", formatOnly: true },
];

// As codegen compiles Go, so that the two share the result.
const env = { ...lessGarbageCollection, ...process.env, ...goEnvironment };

type Result = { readonly ok: boolean; readonly stdout: string; readonly output: string };

const run = (command: string, args: readonly string[], cwd: string): Promise<Result> =>
  new Promise((resolve) => {
    execFile(command, args, { cwd, env }, (error, stdout, stderr) => {
      const missing = `${command} was not found: install Go 1.27 or newer (https://go.dev/dl/)`;
      // Go reports downloads on standard error.
      const output = error?.code === "ENOENT" ? missing : `${stdout}${stderr}`.trim() || (error?.message ?? "");
      resolve({ ok: error === null, stdout: stdout.trim(), output });
    });
  });

const indented = (text: string) => text.replaceAll(/^/gm, "  ");

let failures = 0;
const fail = (line: string, details: string) => {
  failures += 1;
  console.error(`${line}\n${indented(details)}`);
};

const partly: string[] = [];
for (const { folder, light, tests, formatOnly, flags = goBuildFlags } of goModules) {
  const cwd = path.join(root, folder);
  // gofmt of the toolchain that the modules name: that of an older Go may differ.
  const goRoot = await run("go", ["env", "GOROOT"], cwd);
  if (!goRoot.ok) {
    fail(`${folder}: Go cannot be run`, goRoot.output);
    break;
  }
  const format = await run(path.join(goRoot.stdout, "bin/gofmt"), ["-l", "."], cwd);
  if (!format.ok) fail(`${folder}: gofmt cannot be run`, format.output);
  else if (format.stdout !== "") fail(`${folder}: these files are not formatted, run gofmt -w`, format.stdout);
  if (formatOnly) continue;

  const packages = withLab || light === undefined ? ["./..."] : light;
  if (packages === light) partly.push(folder);
  if (packages.length === 0) continue;
  const vet = await withProgress(`vetting ${folder}; the first time, Go downloads and compiles its libraries`, () =>
    run("go", ["vet", ...flags, ...packages], cwd),
  );
  if (!vet.ok) fail(`${folder}: go vet found`, vet.output);
  if (tests !== true) continue;
  const test = await withProgress(`testing ${folder}`, () =>
    run("go", ["test", "-vet=off", ...flags, ...packages], cwd),
  );
  if (!test.ok) fail(`${folder}: these tests failed`, test.output);
}

if (failures === 0) {
  const all = goModules.map(({ folder }) => folder).join(", ");
  const rest = partly.length === 0 ? "" : ` (${partly.join(" and ")} in part: the lab has not been built here)`;
  console.log(`Go: ${all} are formatted, pass go vet and their tests${rest}`);
}
process.exitCode = failures === 0 ? 0 : 1;
