// Writes a user's folder for the benchmark of interfaces: manifests, and the app that `to-typescript` makes of them.
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { interfacesAt } from "./list.ts";
import { gatewayFiles, ingressFiles, type Ports, probe } from "./manifests.ts";

export const checkout = path.resolve(import.meta.dirname, "../../..");

/** The built command of a checkout. */
export const commandIn = (folder: string): string => path.join(folder, "operator/dist/main.js");

const editedPath = "/moved";

export function writeManifests(routes: number, ports: Ports): string {
  const project = temporaryFolder("interfaces");
  const folders = {
    manifests: gatewayFiles(routes, ports),
    edited: gatewayFiles(routes, ports, editedPath),
    ingresses: ingressFiles(routes),
  };
  for (const [folder, files] of Object.entries(folders)) {
    mkdirSync(path.join(project, folder));
    for (const [name, text] of files) writeFileSync(path.join(project, folder, name), text);
  }
  return project;
}

/** Adds the app, its edited version, and a file for each interface that is a program. */
export function writeApp(project: string, { listener }: Ports): void {
  const write = (name: string, text: string) => writeFileSync(path.join(project, name), text);
  const app = execFileSync(process.execPath, [commandIn(checkout), "to-typescript", "manifests"], {
    cwd: project,
    encoding: "utf8",
    maxBuffer: Infinity,
    stdio: "pipe",
  }).replace("app.synth();", "");
  symlinkSync(path.join(checkout, "node_modules"), path.join(project, "node_modules"));
  write("package.json", '{ "type": "module" }');
  write("app.ts", app);
  write("edited.ts", app.replace(`"${probe.path}"`, `"${editedPath}"`));
  for (const [name, { run }] of Object.entries(interfacesAt(listener)))
    if ("program" in run) write(`${name}.ts`, `import { app } from "./app.ts";\n${run.program}\n`);
}
