// Builds the packages for publication: `npm run pack` writes tarballs, and installing the git URL builds them within
// npm's copy of the repository.
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { buildPackages } from "./build-packages.ts";
import { fetchGo } from "./fetch-go.ts";
import { type Manifest, publishedManifest } from "./published-manifest.ts";

const root = path.resolve(import.meta.dirname, "../..");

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
if (command === "installed") for (const name of packages) writePublished(name, path.join(root, name));
if (command === "tarballs") pack(path.resolve(destination));

/** Whether Go is installed. The types come from Go sources, but users who install the git URL may not have it. */
function hasGo(): boolean {
  return spawnSync("go", ["version"]).status === 0;
}

/** Prepares a package's folder, or a copy of it, for publication. */
function writePublished(name: string, folder: string): void {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = process.env;
  const manifest = {
    ...publishedManifest(readManifest(path.join(root, name))),
    // npm accepts provenance only from the repository that the package names.
    ...(command === "tarballs" &&
      repository !== undefined && {
        repository: { type: "git", url: `git+${server}/${repository}.git`, directory: name },
      }),
  };
  writeFileSync(path.join(folder, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
  for (const file of ["LICENSE", "NOTICE"]) copyFileSync(path.join(root, file), path.join(folder, file));
}

function pack(folder: string): void {
  mkdirSync(folder, { recursive: true });
  const work = mkdtempSync(path.join(tmpdir(), "gatewright-pack-"));
  try {
    for (const name of packages) {
      const copy = path.join(work, name);
      cpSync(path.join(root, name), copy, {
        recursive: true,
        filter: (file) => path.basename(file) !== "node_modules",
      });
      writePublished(name, copy);
      npm(["pack", "--silent", `--pack-destination=${folder}`], copy);
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
