// Runs before the README's commands, and says in one line what this machine lacks for them. With the argument `envoy`,
// it also gets Envoy. Plain JavaScript: it must run on a Node that reads no TypeScript.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";

const isOlder = (version, least) => version.localeCompare(least, "en", { numeric: true }) < 0;

function checkSystem() {
  return process.platform === "win32" ? "These commands need Linux or macOS. On Windows, run them in WSL." : undefined;
}

function checkPackages() {
  const isInstalled = existsSync(new URL("../node_modules/mocha", import.meta.url));
  return isInstalled ? undefined : "The npm packages are missing: run `npm ci --include=dev` first.";
}

function checkNode() {
  if (!isOlder(process.versions.node, "26")) return undefined;
  return `Node.js ${process.versions.node} is too old, and npm has installed no newer one: install Node.js 26 (https://nodejs.org).`;
}

function checkGo() {
  if (existsSync(new URL("../crd-types/src/generated/proto", import.meta.url))) return undefined;
  const { stdout } = spawnSync("go", ["version"], { encoding: "utf8", env: { ...process.env, GOTOOLCHAIN: "local" } });
  const version = /\bgo(\d+\.\d+)/.exec(stdout ?? "")?.[1];
  if (version !== undefined && !isOlder(version, "1.27")) return undefined;
  const problem = version === undefined ? "Go was not found" : `Go ${version} is too old`;
  return `${problem}: install Go 1.27 or newer (https://go.dev/dl/), which reads the API types.`;
}

async function checkEnvoy() {
  if (!process.argv.includes("envoy")) return undefined;
  const { envoyBinary } = await import("../test/support/envoy.ts");
  return envoyBinary().then(
    () => undefined,
    // Only the command `gatewright` has that option.
    (error) => error.message.replace("--envoy PATH or ", "").replaceAll("\n", " "),
  );
}

const missing = checkSystem() ?? checkPackages() ?? checkNode() ?? checkGo() ?? (await checkEnvoy());
if (missing !== undefined) {
  process.stderr.write(`${missing}\n`);
  process.exitCode = 1;
}
