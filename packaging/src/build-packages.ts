// Compiles packages into their `dist` folders, unless their sources are unchanged. So the image build, `npm run pack`
// and tests can run side by side, and none of them removes files that another reads.
import { execFileSync } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { hashFiles } from "../../codegen/src/run/hash.ts";
import { withLock } from "../../codegen/src/run/lock.ts";

const root = path.resolve(import.meta.dirname, "../..");
const stateFolder = path.join(root, ".cache/build");

/** The packages in the order in which they are built. Each is compiled against those before it. */
const packages = ["crd-types", "codegen", "check", "constructs", "charts", "operator"] as const;

export type PackageName = (typeof packages)[number];

/** Generates code and compiles the packages whose sources have changed. Returns a hash of the sources. */
export function buildPackages(names: readonly PackageName[] = packages): Promise<string> {
  return withLock(
    path.join(stateFolder, "lock"),
    () => undefined,
    async () => {
      npm("generate");
      // One hash covers the sources of all packages, because a package's bundle contains code of others.
      const sources = await hashFiles(root, [...packages, "packaging", "package-lock.json", "tsconfig.json"], (file) =>
        /^[^/]+\/(dist|node_modules)\/|\.test\.ts$/.test(file),
      );
      for (const name of packages) if (names.includes(name)) await build(name, sources);
      return sources;
    },
  );
}

async function build(name: PackageName, sources: string): Promise<void> {
  const stateFile = path.join(stateFolder, `${name}.state`);
  const state = async () => `sources ${sources}\noutputs ${await hashFiles(root, [`${name}/dist`])}\n`;
  if ((await readFile(stateFile, "utf8").catch(() => "")) === (await state())) return;
  npm("build", `--workspace=${name}`);
  await mkdir(stateFolder, { recursive: true });
  await writeFile(stateFile, await state());
}

// npm's output goes to standard error, because npm parses standard output while it installs a git URL.
const npm = (...args: readonly string[]) =>
  execFileSync("npm", ["run", "--silent", ...args], { cwd: root, stdio: ["ignore", 2, 2] });
