// envoyproxy/ratelimit on a Redis, both on loopback, with the settings that the chart gives the service.
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { rateLimitEnvironment, rateLimitFiles } from "../../charts/src/rate-limit.ts";
import { freePort } from "./free-port.ts";
import { eventually } from "./http-client.ts";
import { needProgram } from "./needs.ts";
import { testProgram } from "./test-programs.ts";

export type RateLimitService = {
  /** For gRPC. */
  readonly port: number;
  /** The names of the counts in Redis. */
  readonly keys: () => Promise<readonly string[]>;
  readonly signal: (signal: NodeJS.Signals) => void;
  readonly stop: () => Promise<void>;
  readonly start: () => Promise<void>;
  /** Ends Redis, and starts an empty one at the same address. */
  readonly replaceStore: () => Promise<void>;
  readonly close: () => Promise<void>;
};

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode === null && child.kill("SIGKILL")) await once(child, "exit");
}

async function startRedis(port: number, folder: string): Promise<ChildProcess> {
  const args = ["--bind", "127.0.0.1", "--port", String(port), "--save", "", "--dir", folder];
  const redis = spawn("redis-server", args, { stdio: ["ignore", "pipe", "inherit"] });
  let output = "";
  await new Promise((resolve, reject) => {
    redis.on("error", reject).on("exit", () => reject(new Error(`Redis has ended: ${output}`)));
    redis.stdout.on(
      "data",
      (chunk: Buffer) => (output += chunk.toString()).includes("Ready to accept") && resolve(port),
    );
  });
  return redis;
}

export async function startRateLimitService(environment: NodeJS.ProcessEnv = {}): Promise<RateLimitService> {
  needProgram("redis-server");
  const ratelimit = await testProgram("rateLimit");
  const folder = await mkdtemp(join(tmpdir(), "gatewright-ratelimit-"));
  await mkdir(join(folder, "config"));
  for (const [name, text] of Object.entries(rateLimitFiles)) await writeFile(join(folder, "config", name), text);
  const [port, health, redisPort] = await Promise.all([freePort(), freePort(), freePort()]);
  let redis = await startRedis(redisPort, folder);
  const env = {
    ...rateLimitEnvironment(folder, `127.0.0.1:${redisPort}`),
    // By default it listens on all addresses.
    HOST: "127.0.0.1",
    GRPC_HOST: "127.0.0.1",
    DEBUG_HOST: "127.0.0.1",
    PORT: String(health),
    GRPC_PORT: String(port),
    DEBUG_PORT: "0",
    ...environment,
  };
  let child: ChildProcess;
  async function start(): Promise<void> {
    child = spawn(ratelimit, { env, stdio: "ignore" });
    await eventually({ port: health, host: "ratelimit" }, "/healthcheck", ({ status }) => status === 200, {
      withinMs: 30_000,
    });
  }
  const close = async () => {
    await Promise.all([end(child), end(redis)]);
    await rm(folder, { recursive: true, force: true });
  };
  await start().catch((error: unknown) => close().then(() => Promise.reject(error)));
  return {
    port,
    keys: async () =>
      (await promisify(execFile)("redis-cli", ["-h", "127.0.0.1", "-p", String(redisPort), "--scan"])).stdout.split(
        "\n",
      ),
    signal: (signal) => void child.kill(signal),
    stop: () => end(child),
    start,
    replaceStore: async () => {
      await end(redis);
      redis = await startRedis(redisPort, folder);
    },
    close,
  };
}
