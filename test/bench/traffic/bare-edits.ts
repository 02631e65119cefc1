// Envoy's own floor while routes change: a bare Envoy reads its route table from a file, without a control plane.
import { rename, writeFile } from "node:fs/promises";
import path from "node:path";
import { send } from "../../support/http-client.ts";
import { hostOf, routeName, versionHeader } from "../cluster/objects.ts";
import { pause, until } from "../cluster/program.ts";
import { bareHosts, startBareEnvoy } from "./bare-envoy.ts";
import { cores, pinProcesses } from "./cores.ts";
import { editsPerSecond, leadMs, measureStallUs, spaced } from "./edits.ts";
import { hostsOf } from "./objects.ts";
import { sharedCoreRate } from "./scenarios.ts";
import type { Rig } from "./steady.ts";

const tableName = "edited";

export async function measureBareEdits(
  { generator, lengthMs, record }: Omit<Rig, "proxy">,
  workFolder: string,
  routes: number,
): Promise<void> {
  const hosts = hostsOf(routes);
  const file = path.join(workFolder, "routes.json");
  // Envoy watches for a rename.
  const edit = async (version: string) => {
    await writeFile(`${file}.${version}`, JSON.stringify({ resources: [routeTable(hosts, version)] }));
    await rename(`${file}.${version}`, file);
  };
  await edit("0");
  await using started = new AsyncDisposableStack();
  const rds = { route_config_name: tableName, config_source: { path_config_source: { path: file } } };
  const { pid, ports } = started.use(await startBareEnvoy(workFolder, 13_000, { rds }));
  await pinProcesses([process.pid], cores.others);
  started.defer(() => pinProcesses([process.pid], cores.all));

  const measure = async (change?: () => Promise<unknown>) => {
    const job = { ...sharedCoreRate, protocol: "http1", hosts, turnMs: lengthMs, cores: cores.worker } as const;
    const [[{ requests, errors, p99Us }]] = await Promise.all([
      generator.send([{ pid, port: ports.http1 }], job),
      pause(leadMs).then(change),
    ]);
    return { requests, errors, p99Us };
  };
  record("stall", { stallUs: await measureStallUs(pid, edit) });
  record("quiet", await measure());
  const edits = Math.ceil((editsPerSecond * lengthMs) / 1000);
  record("edits", await measure(spaced(lengthMs, edits, (index) => edit(`e${index}`))));
  await until("the last change is served", async () => {
    const { headers } = await send({ port: ports.http1, host: hostOf(routeName(0)) }, "/");
    return headers[versionHeader] === `e${edits - 1}`;
  });
}

const routeTable = (hosts: readonly string[], version: string) => ({
  "@type": "type.googleapis.com/envoy.config.route.v3.RouteConfiguration",
  name: tableName,
  virtual_hosts: bareHosts(hosts, version),
});
