// Runs the Go program in ./load, as the client and as a backend.
import { connect } from "node:net";
import { devNull } from "node:os";
import path from "node:path";
import { goEnvironment } from "../../../codegen/src/go/go.ts";
import { buildPrograms } from "../../lab/build.ts";
import { mustRun } from "../../lab/run-command.ts";
import { type Program, startProgram, until } from "../cluster/program.ts";

export type Protocol = "http1" | "http2" | "tls" | "grpc";

/** A port on loopback, and the Envoy that listens there. `hosts` replace those of the job. */
export type Target = { readonly port: number; readonly pid: number; readonly hosts?: readonly string[] };

export type Job = {
  readonly protocol: Protocol;
  /** Requests are spread evenly over them. */
  readonly hosts: readonly string[];
  /** A backend answers `/slow` after 5 ms, and everything else at once: `/headers` with those that it got. Default: `/`. */
  readonly path?: string;
  /** Of each request with HTTP/1.1, beside `Host`, `User-Agent` and `Accept`. Requests take turns with the entries. */
  readonly headers?: readonly Readonly<Record<string, string>>[];
  readonly connections: number;
  /** Requests per second. Default: as many as the target answers. */
  readonly rate?: number;
  /** Every so many requests, one closes its connection. Default: none does. */
  readonly reconnectEvery?: number;
  /** Targets take short turns, so that noise of the machine affects them alike. */
  readonly turns: number;
  readonly turnMs: number;
  /** Where the client runs. */
  readonly cores: string;
};

export type LoadResult = {
  /** With those of the warm-up, whose errors count too. */
  readonly requests: number;
  readonly errors: number;
  readonly lastError: string;
  /** The median of the turns, as are the next two. */
  readonly perSecond: number;
  /** Envoy's CPU time per request. */
  readonly cpuUs: number;
  /** Relative to the first target in the same turn. */
  readonly cpuRatio: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly p999Us: number;
};

export type LoadGenerator = {
  readonly send: <const Targets extends readonly Target[]>(
    targets: Targets,
    job: Job,
  ) => Promise<{ readonly [Index in keyof Targets]: LoadResult }>;
  readonly serve: (address: string, port: number, cores: string) => Promise<Program>;
};

const program = {
  name: "load",
  module: path.join(import.meta.dirname, "load"),
  package: ".",
  own: true,
  flags: [],
  environment: goEnvironment,
  coldMinutes: 1,
} as const;

/** Garbage collections of client and backend would count as latency, so they are rare. */
const env = { GOGC: "2000" };

export async function buildGenerator(report: (line: string) => void): Promise<LoadGenerator> {
  const { load } = await buildPrograms([program], { report });
  const on = (cores: string) => ["taskset", "--cpu-list", cores, load];
  return {
    send: async (targets, job) => {
      const input = JSON.stringify({ path: "/", ...job, targets });
      return JSON.parse(await mustRun([...on(job.cores), "send"], { input, env: { ...process.env, ...env } }));
    },
    serve: async (address, port, cores) => {
      const command = [...on(cores), "serve", `${address}:${port}`];
      const backend = startProgram({ name: "backend", logFile: devNull, command, env });
      await until(`the backend listens at ${address}:${port}`, () => listens(address, port), { of: backend });
      return backend;
    },
  };
}

/**
 * Sends a job three times, and returns the run with the median p99, or one with errors. Control plane and API server
 * collect their garbage some time after a start, when they seem idle already. One such burst would decide a single p99.
 */
export async function sendTypical(generator: LoadGenerator, target: Target, job: Job): Promise<readonly [LoadResult]> {
  const runs: LoadResult[] = [];
  while (runs.length < 3) runs.push(...(await generator.send([target], job)));
  const median = runs.toSorted((one, other) => one.p99Us - other.p99Us)[1] as LoadResult;
  return [runs.find(({ errors }) => errors > 0) ?? median];
}

/** Failed requests are cheap, so a cost that includes them would be wrong. */
export function requireSuccess(what: string, results: readonly LoadResult[]): void {
  for (const { errors, lastError } of results)
    if (errors > 0) throw new Error(`${what}: ${errors} requests failed, the last with: ${lastError}`);
}

const listens = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port }, () => socket.end(() => resolve(true)));
    socket.on("error", () => resolve(false));
  });
