// npm runs this after `npm ci` here, where there is nothing to do, and when a project installs our git URL, whose copy has nothing built yet.
// Plain JavaScript: `npm ci` may be run by a Node that is too old, which `requirements.js` reports later.
import { execFileSync } from "node:child_process";
import { realpathSync } from "node:fs";

const project = process.env["npm_config_local_prefix"];
if (project !== undefined && realpathSync(project) !== process.cwd())
  execFileSync("node", ["packaging/src/main.ts", "installed"], { stdio: "inherit" });
