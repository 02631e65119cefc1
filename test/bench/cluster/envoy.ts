// The real Envoy, with the same flags for every implementation.
import { mkdir, writeFile } from "node:fs/promises";
import { request } from "node:http";
import path from "node:path";
import { envoyBinary } from "../../support/envoy.ts";
import { type Program, startProgram, until } from "./program.ts";

export type Envoy = {
  readonly program: Program;
  /** Bytes received from the control plane, including TLS and HTTP/2 overhead. */
  readonly receivedBytes: () => Promise<number>;
  readonly stat: (name: string) => Promise<number>;
  readonly admin: (path: string) => Promise<string>;
  readonly stop: () => Promise<void>;
};

export type EnvoyOptions = {
  readonly folder: string;
  /** The implementation's bootstrap, as JSON. */
  readonly bootstrap: string;
  readonly adminPath: string;
  readonly nodeId: string;
  /** The cluster of its bootstrap that leads to the control plane. */
  readonly adsCluster: string;
  /** A command that runs Envoy, such as a profiler. */
  readonly wrapper?: readonly string[];
};

export async function startEnvoy(options: EnvoyOptions, workers = 2): Promise<Envoy> {
  const file = path.join(options.folder, "bootstrap-in-use.json");
  await writeFile(file, options.bootstrap);
  const program = startProgram({
    name: "envoy",
    logFile: path.join(options.folder, "envoy.log"),
    command: [
      ...(options.wrapper ?? []),
      await envoyBinary(),
      "--config-path",
      file,
      "--service-node",
      options.nodeId,
      "--concurrency",
      String(workers),
      "--log-level",
      "warning",
      "--disable-hot-restart",
    ],
  });
  const admin = (where: string) => ask(options.adminPath, where);
  await until("Envoy has an admin interface", async () => (await admin("/server_info").catch(() => "")) !== "", {
    of: program,
    // A profiler slows its start.
    withinMs: options.wrapper?.length ? 600_000 : 60_000,
  });
  const stat = async (name: string) => {
    const text = await admin(`/stats?filter=^${name.replaceAll(".", "\\.")}$`);
    return Number(/: (\d+)/.exec(text)?.[1] ?? Number.NaN);
  };
  return {
    program,
    admin,
    stat,
    receivedBytes: () => stat(`cluster.${options.adsCluster}.upstream_cx_rx_bytes_total`),
    stop: () => program.stop(2_000),
  };
}

function ask(socketPath: string, where: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const asked = request({ socketPath, path: where, agent: false }, (response) => {
      let body = "";
      response.setEncoding("utf8").on("data", (text: string) => (body += text));
      response.on("end", () => resolve(body));
    });
    asked.on("error", reject);
    asked.end();
  });
}

/** An Envoy without a control plane, once it serves. */
export async function startStaticEnvoy(
  folder: string,
  config: object,
  { wrapper = [], workers = 1 }: { readonly wrapper?: readonly string[]; readonly workers?: number } = {},
): Promise<Envoy> {
  await mkdir(folder, { recursive: true });
  const adminPath = path.join(folder, "admin.sock");
  const bootstrap = JSON.stringify({ ...config, admin: { address: { pipe: { path: adminPath } } } });
  const envoy = await startEnvoy({ folder, bootstrap, adminPath, nodeId: "static", adsCluster: "", wrapper }, workers);
  await until("Envoy serves", async () => (await envoy.stat("listener_manager.workers_started")) === 1, {
    of: envoy.program,
  });
  return envoy;
}
