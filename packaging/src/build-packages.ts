// Compiles packages into their `dist` folders, unless their sources are unchanged. So the image build, `npm run pack`
// and tests can run side by side, and none of them removes files that another reads.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { hashFiles } from "../../codegen/src/run/hash.ts";
import { withLock } from "../../codegen/src/run/lock.ts";

const root = path.resolve(import.meta.dirname, "../..");
const stateFolder = path.join(root, ".cache/build");

/** The packages in the order in which they are built. */
const packages = ["crd-types", "codegen", "check", "constructs", "charts", "middleware", "operator"] as const;

export type PackageName = (typeof packages)[number];

/** The inputs of `check` and `operator`, whose bundles contain the operator's code. */
const bundleInputs = [
  "crd-types",
  "check",
  "constructs",
  "operator",
  "packaging/src/bundle-contents.ts",
  "packaging/src/notices.ts",
  "packaging/src/parsed-rules.ts",
  "LICENSE",
];

/** What each build reads, besides the lock file and the compiler's settings. */
const inputs: Readonly<Record<PackageName, readonly string[]>> = {
  "crd-types": ["crd-types"],
  codegen: ["crd-types", "codegen", "operator"],
  check: bundleInputs,
  constructs: ["crd-types", "check", "constructs"],
  charts: ["crd-types", "check", "constructs", "charts"],
  middleware: ["crd-types", "middleware"],
  operator: bundleInputs,
};

const inputsOf = (names: readonly PackageName[]) => [
  ...new Set(["package-lock.json", "tsconfig.json", ...names.flatMap((name) => inputs[name])]),
];

export const generateCode = (): void => void npm("generate");

/** Generates code and compiles the packages whose sources have changed. Returns a hash of their sources. */
export function buildPackages(names: readonly PackageName[] = packages): Promise<string> {
  return withBuildLock(async () => {
    generateCode();
    const hashes = new Map<string, string>();
    for (const input of inputsOf(names)) hashes.set(input, await hashSources([input]));
    const sourceHashOf = (...packageNames: readonly PackageName[]) =>
      createHash("sha256")
        .update(String(inputsOf(packageNames).map((input) => hashes.get(input))))
        .digest("hex");
    for (const name of packages.filter((each) => names.includes(each)))
      await rebuildIfStale(name, sourceHashOf(name), `${name}/dist`, () => npm("build", `--workspace=${name}`));
    return sourceHashOf(...names);
  });
}

/** A hash of files and folders of the repository, without tests and without what a build has written. */
const hashSources = (paths: readonly string[]): Promise<string> =>
  hashFiles(root, paths, (file) => /^[^/]+\/(dist|node_modules)\/|\.test\.ts$/.test(file));

export const withBuildLock = <T>(work: () => Promise<T>): Promise<T> =>
  withLock(path.join(stateFolder, "lock"), () => undefined, work);

/**
 * Calls `write`, unless `output`, a path in the repository, is unchanged since `write` produced it from the same
 * sources.
 */
export async function rebuildIfStale(step: string, sources: string, output: string, write: () => unknown) {
  const stateFile = path.join(stateFolder, `${step}.state`);
  const state = async () => `sources ${sources}\noutputs ${await hashFiles(root, [output])}\n`;
  if ((await readFile(stateFile, "utf8").catch(() => "")) === (await state())) return;
  await mkdir(stateFolder, { recursive: true });
  await write();
  await writeFile(stateFile, await state());
}

// npm's output goes to standard error, because npm parses standard output while it installs a git URL.
const npm = (...args: readonly string[]) =>
  execFileSync("npm", ["run", "--silent", ...args], { cwd: root, stdio: ["ignore", 2, 2] });
