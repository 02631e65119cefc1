// Writes the project that `cdk8s init typescript-app` makes into the folder of the argument, and installs its dependencies.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";

const cdk8sCli = "2.207.60";
const values = {
  $base: "shop",
  cdk8s_core_version: "2.70.106",
  cdk8s_plus_version: "2.5.57",
  constructs_version: "10.8.1",
  cdk8s_cli_spec: cdk8sCli,
};

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("name a folder");
const project = path.join(folder, "shop");
rmSync(project, { recursive: true, force: true });
mkdirSync(project, { recursive: true });
execFileSync("npm", ["pack", "--silent", `cdk8s-cli@${cdk8sCli}`], { cwd: folder });
execFileSync("tar", ["xzf", `cdk8s-cli-${cdk8sCli}.tgz`], { cwd: folder });
for (const name of ["cdk8s.yaml", "jest.config.js", "main.test.ts", "package.json", "tsconfig.json"]) {
  const text = readFileSync(path.join(folder, "package/templates/typescript-app", name), "utf8");
  const filled = Object.entries(values).reduce((all, [key, value]) => all.replaceAll(`{{ ${key} }}`, value), text);
  writeFileSync(path.join(project, name), filled);
}
execFileSync("npm", ["install", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts"], { cwd: project });
