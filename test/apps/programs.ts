// The applications that Debian lacks, and the scripts that use their libraries.
import path from "node:path";
import { fromCondaForge, installOnce } from "../support/install-once.ts";
import { needProgram } from "../support/needs.ts";
import type { Check } from "./application.ts";

const ofCondaForge = ["etcd=3.4.16", "rclone=1.73.3", "seaweedfs=4.18"];
const ofPyPI = ["boto3==1.45.11", "django==5.2.20", "gunicorn==27.0.1", "jupyterlab==4.7.0", "requests==2.34.2"];
const ofNpm = [
  "@modelcontextprotocol/sdk@1.32.3",
  "@wordpress/api-fetch@7.56.0",
  "socket.io@4.8.4",
  "socket.io-client@4.8.4",
];

export const script = (name: string): string => path.join(import.meta.dirname, "scripts", name);

/** A command that fails as soon as one of these lines does. */
export const shell = (lines: string): readonly string[] => ["bash", "-euxc", lines];

/** A check whose lines call curl, with the example's user, as `ask`. */
export const withCurl =
  (lines: string): Check =>
  ({ run }) =>
    run(shell(`ask() { curl -sSfL --compressed -H "authorization: $LOGIN" "$@"; }\n${lines}`));

export async function condaProgram(name: string): Promise<string> {
  needProgram("micromamba");
  return path.join(await fromCondaForge(ofCondaForge), name);
}

export async function python(): Promise<string> {
  needProgram("python3");
  const install =
    'python3 -m venv "$0" && "$0/bin/pip" install --disable-pip-version-check --no-compile --only-binary=:all: "$@"';
  return path.join(
    await installOnce(ofPyPI.join(), (folder) => ["sh", "-c", install, folder, ...ofPyPI]),
    "bin/python",
  );
}

/** The command that runs a script with the packages of npm. */
export async function node(name: string, ...args: readonly string[]): Promise<readonly string[]> {
  const install = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier", ...ofNpm];
  const folder = await installOnce(ofNpm.join(), (prefix) => [...install, `--prefix=${prefix}`]);
  return ["env", `NODE_PATH=${folder}/node_modules`, process.execPath, script(name), ...args];
}
