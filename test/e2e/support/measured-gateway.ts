// The Gateway team-a/gw on a real Envoy whose limits the caller chooses, and whose statistics it reads.
import { once } from "node:events";
import { rename, rm, writeFile } from "node:fs/promises";
import { get } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { type ControlPlane, type DataPlaneOptions, startControlPlane, startDataPlane } from "./control-plane.ts";

export type MeasuredGateway = {
  readonly pid: number;
  readonly apply: ControlPlane["apply"];
  readonly admin: (path: string) => Promise<string>;
  /** The sum of the counters and gauges whose names match this regex. */
  readonly statistic: (pattern: string) => Promise<number>;
};

/**
 * Stands in for the cgroup of a container: Envoy's monitor reads from a file which share of the limit is used. Pass
 * `alter` with the limit `watchesCgroup`.
 */
export async function startCgroupStandIn(started: AsyncDisposableStack) {
  const folder = temporaryFolder("cgroup");
  started.defer(() => rm(folder, { recursive: true, force: true }));
  const filename = join(folder, "share");
  /** Envoy notices only a file that is moved into place. */
  async function use(share: number): Promise<void> {
    await writeFile(`${filename}.next`, Math.min(1, share).toFixed(4));
    await rename(`${filename}.next`, filename);
  }
  await use(0);
  const type = "type.googleapis.com/envoy.extensions.resource_monitors.injected_resource.v3.InjectedResourceConfig";
  const alter: NonNullable<DataPlaneOptions["alter"]> = (bootstrap) =>
    JSON.parse(JSON.stringify(bootstrap), (_, value) =>
      value?.["@type"]?.endsWith(".CgroupMemoryConfig") ? { "@type": type, filename } : value,
    );
  return { alter, use };
}

/** Resolves once Envoy listens. `started` gets all that must be stopped. */
export async function startMeasuredGateway(
  started: AsyncDisposableStack,
  manifests: string,
  options: DataPlaneOptions = {},
  controlOptions: Parameters<typeof startControlPlane>[1] = {},
): Promise<MeasuredGateway> {
  const folder = temporaryFolder("measured");
  started.defer(() => rm(folder, { recursive: true, force: true }));
  const control = await startControlPlane(folder, controlOptions);
  started.defer(control.close);
  await control.apply(manifests);
  const envoy = await startDataPlane(folder, options);
  started.defer(() => envoy.kill());
  async function admin(path: string): Promise<string> {
    const [response] = await once(get({ socketPath: join(folder, "admin.sock"), path, agent: false }), "response");
    return text(response);
  }
  async function statistic(pattern: string): Promise<number> {
    const lines = await admin(`/stats?filter=${encodeURIComponent(pattern)}`);
    return lines.matchAll(/: (\d+)$/gm).reduce((sum, [, value]) => sum + Number(value), 0);
  }
  await poll("Envoy listens", async () => (await statistic("^listener_manager.workers_started$")) || undefined);
  return { pid: envoy.pid, apply: control.apply, admin, statistic };
}
