// `npm run test:node`. The options are in arguments.ts.
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { buildReleaseFiles, writeRelease } from "../../charts/src/release.ts";
import { buildImage } from "../../image/src/build-image.ts";
import { ImageError } from "../../image/src/image-error.ts";
import { projectRoot } from "../../image/src/project.ts";
import { LabError } from "../lab/index.ts";
import { familyOf, parseArguments, type Run, type Scenario, usage } from "./arguments.ts";
import { checkMachine, download, writeDisk } from "./disk.ts";
import { operatorImage, writeImages } from "./images.ts";
import { closeNamespace, findNamespace, type Namespace, openNamespace } from "./namespace.ts";
import { type Family, folders } from "./places.ts";
import { note, step } from "./progress.ts";

async function main(): Promise<number> {
  const command = parseArguments(process.argv.slice(2));
  switch (command.kind) {
    case "help":
      console.log(usage);
      return 0;
    case "wrong":
      console.error(`${command.message}\n\n${usage}`);
      return 2;
    case "down":
      await closeNamespace();
      return 0;
    case "run":
      if ((await findNamespace()) === undefined) await prepare(command);
      else note("using the cluster that was kept, with its image and chart");
      return await run(command);
  }
}

async function prepare({ builds }: Run): Promise<void> {
  if (!builds && !existsSync(folders.layout)) throw new LabError("--no-build: no earlier run has built an image");
  await checkMachine();
  await download();
  if (builds)
    await step("building the image", () =>
      buildImage({ output: folders.layout, architectures: ["amd64"], needsMesh: true, report: note }),
    );
  await step("unpacking the images", writeImages);
  writeRelease(folders.release, buildReleaseFiles({ version: "0.0.1", image: operatorImage }));
}

async function clusterWith(family: Family): Promise<Namespace> {
  const kept = await findNamespace();
  if (kept?.family === family) return kept;
  await closeNamespace();
  await step("writing the guest's disk", writeDisk);
  return await openNamespace(family);
}

async function run({ scenarios, keeps, routes }: Run): Promise<number> {
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => interrupted.abort());
  const failed: string[] = [];
  try {
    for (const [family, own] of Map.groupBy(scenarios, familyOf)) {
      if (interrupted.signal.aborted) return 2;
      if (!(await runMocha(await clusterWith(family), own, routes, interrupted.signal))) failed.push(family);
    }
  } finally {
    if (keeps) note("the cluster keeps running; end it with npm run test:node -- --down");
    else await closeNamespace();
  }
  if (failed.length > 0) note(`scenarios with ${failed.join(" and ")} have failed; the logs are in ${folders.run}`);
  return failed.length > 0 ? 1 : 0;
}

/** Runs the scenarios in the network of the cluster. Resolves to whether all passed. */
function runMocha({ init }: Namespace, scenarios: readonly Scenario[], routes: number, signal: AbortSignal) {
  const mocha = [
    path.join(projectRoot, "node_modules/mocha/bin/mocha.js"),
    "--no-parallel",
    "--timeout=3600000",
    "--require=./test/node/hooks.ts",
    ...scenarios.map((name) => `test/node/scenarios/${name}.scenario.ts`),
  ];
  const env = { ...process.env, NO_PROXY: "*", no_proxy: "*", GATEWRIGHT_NODE_ROUTES: String(routes) };
  const command = ["--target", String(init.pid), "--net", process.execPath, ...mocha];
  return new Promise<boolean>((resolve) =>
    spawn("nsenter", command, { cwd: projectRoot, env, stdio: "inherit", signal, killSignal: "SIGINT" })
      .once("error", () => resolve(false))
      .once("exit", (code) => resolve(code === 0)),
  );
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof LabError || error instanceof ImageError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
