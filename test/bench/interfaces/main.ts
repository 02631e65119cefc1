// `npm run bench -- interfaces`: the CPU and the peak memory of each interface that users call.
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { buildPackages } from "../../../packaging/src/build-packages.ts";
import { lastRelease, releasedSources } from "../../cluster/support/released-version.ts";
import { mustRun } from "../../lab/index.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { freePort } from "../../support/free-port.ts";
import { send } from "../../support/http-client.ts";
import { round, spread } from "../statistics.ts";
import { type Interface, type InterfaceName, interfacesAt } from "./list.ts";
import { probe } from "./manifests.ts";
import { checkout, commandIn, writeApp, writeManifests } from "./project.ts";
import { type CpuOf, ratiosOf } from "./ratios.ts";
import { type Usage, usageOf } from "./usage.ts";

const isName = (name: string): name is InterfaceName => Object.hasOwn(interfacesAt(0), name);
const allNames = Object.keys(interfacesAt(0)).filter(isName);

const help = `Usage: npm run bench -- interfaces [options]

The CPU and the peak memory of each command, synthesis, each kind of assertion, dev and startGateway, on mixed manifests.
Exits with 1 if an interface fails or a ratio misses its target.

  --routes LIST   numbers of routes; 5 make 20 objects (default 5,500,5000)
  --only LIST     any of ${allNames.join(", ")}
  --json FILE     also write the results there
  --help          print this help
`;

/** A short run varies more, so it is repeated, and its median counts. */
const repetition = { mostRuns: 5, enoughSeconds: 4 };

type Row = Usage & { readonly name: InterfaceName; readonly routes: number; readonly isOfLastRelease: boolean };

async function buildLastRelease(): Promise<string> {
  const folder = await releasedSources(lastRelease);
  if (!existsSync(commandIn(folder))) await mustRun(["npm", `--prefix=${folder}`, "run", "build"]);
  return folder;
}

async function untilServed(port: number, hasEnded: () => boolean): Promise<void> {
  const ask = () => send({ port, host: probe.host }, probe.path).catch(() => undefined);
  while (!hasEnded() && (await ask())?.status !== 200) await sleep(100);
}

/** Runs the versions in turns, so that a change of the machine's load hits all alike. */
async function medians(versions: readonly (() => Promise<Usage>)[]): Promise<readonly Usage[]> {
  const runs = versions.map((run) => ({ run, usages: new Array<Usage>() }));
  let seconds = 0;
  for (let turn = 0; turn < repetition.mostRuns && seconds < repetition.enoughSeconds; turn++)
    for (const { run, usages } of runs) {
      const usage = await run();
      usages.push(usage);
      seconds += usage.cpuSeconds / runs.length;
    }
  return runs.map(({ usages }) => ({
    cpuSeconds: round(spread(usages.map(({ cpuSeconds }) => cpuSeconds)).p50, 2),
    peakMiB: round(spread(usages.map(({ peakMiB }) => peakMiB)).p50, 0),
  }));
}

/** An interface that fails lacks its row, and the others are still measured. */
async function measure(names: readonly InterfaceName[], sizes: readonly number[]): Promise<readonly Row[]> {
  await buildPackages();
  const released = await buildLastRelease();
  const env = { ...process.env, GATEWRIGHT_ENVOY: await envoyBinary() };
  await using started = new AsyncDisposableStack();
  const backend = await startEchoBackend("backend");
  started.defer(backend.close);
  const ports = { listener: await freePort(), backend: backend.port };
  const interfaces: Readonly<Record<InterfaceName, Interface>> = interfacesAt(ports.listener);
  const needsApp = names.some((name) => "program" in interfaces[name].run || name === "dev");
  const rows: Row[] = [];
  for (const routes of sizes) {
    const cwd = writeManifests(routes, ports);
    if (needsApp) await Promise.try(writeApp, cwd, ports).catch((error: unknown) => console.error(error));
    for (const name of names) {
      const { run, serves, exitCode = 0, inLastRelease } = interfaces[name];
      const until = serves && ((hasEnded: () => boolean) => untilServed(ports.listener, hasEnded));
      const inCheckout = (folder: string, more: readonly string[]) => () =>
        usageOf("command" in run ? [commandIn(folder), ...run.command, ...more] : [`${name}.ts`], {
          cwd,
          env,
          exitCode,
          until,
        });
      const versions = [inCheckout(checkout, []), ...(inLastRelease ? [inCheckout(released, inLastRelease.args)] : [])];
      try {
        // A first run fills V8's compile cache.
        if (routes === sizes[0]) for (const version of versions) await version();
        const usages = await medians(versions.slice(0, inLastRelease?.routes === routes ? 2 : 1));
        rows.push(...usages.map((usage, index) => ({ name, routes, isOfLastRelease: index > 0, ...usage })));
        console.log(`${name} at ${routes} routes: ${usages.map(({ cpuSeconds }) => `${cpuSeconds} s`).join(" ÷ ")}`);
      } catch (error) {
        console.error(`${name} at ${routes} routes has failed:`, error);
      }
    }
  }
  return rows;
}

/** Returns the exit code. */
export async function benchInterfaces(args: readonly string[]): Promise<number> {
  const text = { type: "string" } as const;
  const { values } = parseArgs({ args, options: { routes: text, only: text, json: text, help: { type: "boolean" } } });
  const sizes = (values.routes ?? "5,500,5000").split(",").map(Number);
  const wanted = values.only?.split(",") ?? allNames;
  if (values.help || !wanted.every(isName) || sizes.some((size) => !Number.isInteger(size) || size < 1)) {
    console.log(help);
    return values.help ? 0 : 2;
  }
  // That check reads what the synthesis has written.
  const isNeeded = (name: string) => name === "synthesis" && wanted.includes("check-of-synthesis");
  const names = allNames.filter((name) => wanted.includes(name) || isNeeded(name));
  const rows = await measure(names, sizes);
  const cpuOf: CpuOf = (name, routes, isOfLastRelease = false) =>
    rows.find((row) => row.name === name && row.routes === routes && row.isOfLastRelease === isOfLastRelease)
      ?.cpuSeconds;
  const ratios = ratiosOf(cpuOf, names, sizes);
  const lines = Map.groupBy(rows, ({ name, isOfLastRelease }) => (isOfLastRelease ? `${name}, last release` : name));
  const cellOf = ({ routes, cpuSeconds, peakMiB }: Row) => [`${routes} routes`, `${cpuSeconds} s, ${peakMiB} MiB`];
  console.table(Object.fromEntries([...lines].map(([label, own]) => [label, Object.fromEntries(own.map(cellOf))])));
  console.table(Object.fromEntries(ratios.map(({ of, ratio, target }) => [of, { ratio: round(ratio, 2), target }])));
  if (values.json !== undefined) await writeFile(values.json, `${JSON.stringify({ rows, ratios }, undefined, 2)}\n`);
  const isComplete = names.every((name) => sizes.every((routes) => cpuOf(name, routes) !== undefined));
  return isComplete && ratios.every(({ ratio, target }) => ratio <= target) ? 0 : 1;
}
