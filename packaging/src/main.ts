// Builds the packages for publication: `npm run pack` writes tarballs, and installing the git URL builds them within
// npm's copy of the repository.
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { hashFiles } from "../../codegen/src/run/hash.ts";
import { buildPackages, rebuildIfStale, withBuildLock } from "./build-packages.ts";
import { fetchGo } from "./fetch-go.ts";
import { type Manifest, publishedManifest } from "./published-manifest.ts";

const root = path.resolve(import.meta.dirname, "../..");
const licences = ["LICENSE", "NOTICE"];

const readManifest = (folder: string): Manifest => JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8"));
// npm's output goes to standard error, because npm parses standard output while it installs a git URL.
const npm = (args: readonly string[], cwd = root) => execFileSync("npm", args, { cwd, stdio: ["ignore", 2, 2] });

const [command, destination = "dist"] = process.argv.slice(2);
const packages = (readManifest(root).workspaces ?? []).filter(
  (name) => readManifest(path.join(root, name)).private !== true,
);
if (command === "installed" && !hasGo()) {
  const programs = await fetchGo(path.join(root, ".cache/go"));
  process.env["PATH"] = `${programs}${path.delimiter}${process.env["PATH"]}`;
}
await buildPackages();
if (command === "installed") for (const name of packages) prepareForPublication(name, path.join(root, name));
if (command === "tarballs")
  for (const name of packages) await withBuildLock(() => pack(name, path.resolve(destination)));

/** Whether Go is installed. The types come from Go sources, but users who install the git URL may not have it. */
function hasGo(): boolean {
  return spawnSync("go", ["version"]).status === 0;
}

/** The manifest of a package as it is published. */
function manifestOf(name: string): string {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = process.env;
  const manifest = {
    ...publishedManifest(readManifest(path.join(root, name))),
    // npm accepts provenance only from the repository that the package names.
    ...(command === "tarballs" &&
      repository !== undefined && {
        repository: { type: "git", url: `git+${server}/${repository}.git`, directory: name },
      }),
  };
  return `${JSON.stringify(manifest, undefined, 2)}\n`;
}

/** Prepares a package's folder, or a copy of it, for publication. */
function prepareForPublication(name: string, folder: string): void {
  writeFileSync(path.join(folder, "package.json"), manifestOf(name));
  for (const file of licences) copyFileSync(path.join(root, file), path.join(folder, file));
}

/** Copies the tarball of a package into `folder`. The package is packed anew only if its content has changed. */
async function pack(name: string, folder: string): Promise<void> {
  const parts = ["README.md", ...(readManifest(path.join(root, name)).files ?? [])]
    .map((part) => path.join(name, part))
    .filter((part) => existsSync(path.join(root, part)));
  const content = (await hashFiles(root, [...parts, ...licences, "packaging/src/main.ts"])) + manifestOf(name);
  const cacheFolder = `.cache/build/tarballs/${name}`;
  await rebuildIfStale(`${name}.tarball`, content, cacheFolder, () => {
    rmSync(path.join(root, cacheFolder), { recursive: true, force: true });
    mkdirSync(path.join(root, cacheFolder), { recursive: true });
    const tempFolder = mkdtempSync(path.join(tmpdir(), "gatewright-pack-"));
    try {
      for (const part of parts) cpSync(path.join(root, part), path.join(tempFolder, part), { recursive: true });
      prepareForPublication(name, path.join(tempFolder, name));
      npm(["pack", "--silent", `--pack-destination=${path.join(root, cacheFolder)}`], path.join(tempFolder, name));
    } finally {
      rmSync(tempFolder, { recursive: true, force: true });
    }
  });
  cpSync(path.join(root, cacheFolder), folder, { recursive: true });
}
