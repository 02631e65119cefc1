// Runs Envoy as a child process: starts it, restarts it with backoff whenever it exits, and drains it at the end.
import { type ChildProcess, spawn, type StdioOptions } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { backoffDelay, type Logger, messageOf, sleep } from "../../core/lib/index.ts";
import { activeRequests, type AdminAddress, beginDrain, isEnvoyReady } from "./admin.ts";
import { describeCrash, exitCodeOf, hasHung } from "./crash.ts";
import { forwardLog, logFormatFlags } from "./envoy-log.ts";
import { type Outputs, withOutputs } from "./outputs.ts";
import type { Watchdog } from "./watchdog.ts";

export type EnvoyProcessOptions = {
  readonly binary: string;
  /** A folder for bootstrap and admin socket, created at the start and removed at the end. */
  readonly folder: string;
  /** Returns the bootstrap as JSON, with an admin interface at `adminSocketPath`. */
  readonly bootstrap: (adminSocketPath: string) => string;
  /** Runs before each start. */
  readonly prepare?: () => Promise<void>;
  readonly concurrency: number;
  /** If set, Envoy also logs its info messages. They appear in our log at debug level. */
  readonly verbose: boolean;
  /** If set, Envoy logs everything that modules and plugins write, and long messages are not truncated. */
  readonly logsCode?: boolean | undefined;
  readonly logger: Logger;
  readonly guard: Watchdog;
  /** File descriptor for Envoy's standard output, unless `outputs` takes that. Default: discarded. */
  readonly stdout?: number;
  readonly outputs?: Outputs;
  readonly onState: (state: EnvoyState) => void;
  /** Delays between restarts: doubled each time from the first to the maximum. */
  readonly backoff?: { readonly firstMs: number; readonly maxMs: number };
};

export type EnvoyState =
  | { readonly kind: "ready" }
  /** Envoy is not ready yet, and `message` says what it is waiting for. */
  | { readonly kind: "pending"; readonly message: string };

/** An Envoy that is restarted until it is stopped. */
export type EnvoyProcess = {
  readonly admin: AdminAddress;
  /** Undefined while Envoy is not running. */
  readonly pid: () => number | undefined;
  /** How often Envoy has exited by itself. */
  readonly restarts: () => number;
  /** Rejects new connections, lets running requests finish for up to `drainMs`, and ends Envoy. */
  readonly stop: (drainMs: number) => Promise<void>;
  /** Kills Envoy at once. */
  readonly kill: () => void;
};

const readyPollMs = 40;
const drainPollMs = 50;
/** How long Envoy may take to exit after SIGTERM. */
const exitTimeoutMs = 3_000;
/** After running this long, the next exit counts as the first failure again. */
const backoffResetMs = 30_000;

export function startEnvoyProcess(options: EnvoyProcessOptions): EnvoyProcess {
  const { binary, folder, logger, guard: watchdog, onState } = options;
  const delays = options.backoff ?? { firstMs: 200, maxMs: 10_000 };
  const adminPath = join(folder, "admin.sock");
  let socketHandle: HeldSocket | undefined;
  const admin: AdminAddress = {
    get socketPath() {
      return socketHandle?.path ?? adminPath;
    },
  };
  const bootstrapPath = join(folder, "bootstrap.json");
  const stopping = new AbortController();
  let child: ChildProcess | undefined;
  let isServing = false;
  let restarts = 0;
  /** Envoy's last crash. The next Envoy reports it to the operator, which may withdraw a module. */
  let lastCrash: { readonly atMs: number; readonly message: string; readonly mayBeHang: boolean } | undefined;
  const done = keepRunning();

  async function keepRunning(): Promise<void> {
    let failures = 0;
    while (!stopping.signal.aborted) {
      const problem = await writeFiles().catch(messageOf);
      const startedMs = performance.now();
      onState({ kind: "pending", message: failures === 0 ? "Envoy is starting" : "Envoy is restarting" });
      const end = problem ?? (await withOutputs(folder, options, runOnce).catch(messageOf));
      if (stopping.signal.aborted) return;
      restarts++;
      failures = performance.now() - startedMs > backoffResetMs ? 1 : failures + 1;
      const delayMs = backoffDelay(failures - 1, delays);
      logger.error({ restartInMs: delayMs }, `Envoy exited unexpectedly (${end}); restarting it`);
      onState({ kind: "pending", message: `Envoy exited unexpectedly (${end}) and is being restarted` });
      await sleep(delayMs, stopping.signal);
    }
  }

  /** Writes Envoy's files. That is done for each start, since a cleaner of temporary files may have deleted them. */
  async function writeFiles(): Promise<undefined> {
    await options.prepare?.();
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await writeFile(bootstrapPath, options.bootstrap(adminPath), { mode: 0o600 });
    // Envoy does not replace the socket file of a killed process.
    await rm(adminPath, { force: true });
  }

  /** Runs Envoy until it exits. Returns how it exited. */
  async function runOnce(stdio: StdioOptions): Promise<string> {
    if (stopping.signal.aborted) return "not started";
    const ended = new AbortController();
    const node = { metadata: { TMPDIR: folder, lastCrash } };
    // A separate session, so that Ctrl-C in the terminal reaches only us and we can drain Envoy first.
    const running = spawn(
      binary,
      [...envoyArguments(options, bootstrapPath), "--config-yaml", JSON.stringify({ node })],
      {
        detached: true,
        // Envoy writes downloaded modules to TMPDIR, which `node.metadata` reports to the operator. Give it a private
        // folder, because the system's is open to other users.
        env: { ...process.env, TMPDIR: folder },
        stdio,
      },
    );
    child = running;
    if (running.pid !== undefined) watchdog.add(running.pid);
    const readLog = running.stderr ? forwardLog(running.stderr, logger, options.logsCode) : undefined;
    running.once("close", (code, signal) => {
      const message = describeCrash(exitCodeOf(code, signal), readLog?.());
      if (message !== undefined) lastCrash = { atMs: Date.now(), message, mayBeHang: hasHung(readLog?.()) };
    });
    void announceReady(ended.signal);
    return await new Promise((resolve) => {
      const finish = (how: string) => {
        ended.abort();
        child = undefined;
        isServing = false;
        socketHandle?.release();
        socketHandle = undefined;
        if (running.pid !== undefined) watchdog.remove(running.pid);
        resolve(how);
      };
      running.once("error", (error) => finish(error.message));
      running.once("exit", (code, signal) => finish(signal === null ? `exit code ${code}` : signal));
    });
  }

  async function announceReady(ended: AbortSignal): Promise<void> {
    const startedMs = performance.now();
    while (!ended.aborted && !stopping.signal.aborted) {
      if (await isEnvoyReady(admin)) {
        if (ended.aborted || stopping.signal.aborted) return;
        isServing = true;
        socketHandle = pinSocketPath(adminPath);
        logger.info({ envoyPid: child?.pid, ms: Math.round(performance.now() - startedMs) }, "Envoy is ready");
        return onState({ kind: "ready" });
      }
      await sleep(readyPollMs, ended);
    }
  }

  async function stop(drainMs: number): Promise<void> {
    const running = child;
    stopping.abort();
    if (running !== undefined) {
      await drain(drainMs);
      running.kill("SIGTERM");
      const force = setTimeout(() => running.kill("SIGKILL"), exitTimeoutMs);
      await done.finally(() => clearTimeout(force));
    } else await done;
    await rm(folder, { recursive: true, force: true });
  }

  async function drain(drainMs: number): Promise<void> {
    if (drainMs <= 0) return;
    await beginDrain(admin);
    const deadline = performance.now() + drainMs;
    while (performance.now() < deadline) {
      // Keep waiting if an Envoy that was ready does not respond: it may still have running requests.
      const active = await activeRequests(admin);
      if (active === 0 || (active === undefined && !isServing)) return;
      await sleep(drainPollMs, undefined);
    }
  }

  return {
    admin,
    pid: () => child?.pid,
    restarts: () => restarts,
    stop,
    kill: () => {
      stopping.abort();
      child?.kill("SIGKILL");
    },
  };
}

function* envoyArguments(
  { concurrency, verbose, logsCode }: EnvoyProcessOptions,
  bootstrapPath: string,
): Generator<string> {
  yield* ["--config-path", bootstrapPath];
  // Hot restart uses shared memory, for which each Envoy on a host would need its own `--base-id`.
  yield "--disable-hot-restart";
  yield* ["--concurrency", String(concurrency)];
  // Close connections with the next response when a listener is removed or changed, not gradually.
  yield* ["--drain-strategy", "immediate"];
  // Show requests in the access log at once; by default Envoy buffers lines for 10 s.
  yield* ["--file-flush-interval-msec", "200"];
  yield* ["--log-level", verbose ? "info" : "warning"];
  if (logsCode) yield* ["--component-log-level", "dynamic_modules:trace,wasm:trace"];
  yield* logFormatFlags;
}

type HeldSocket = { readonly path: string; readonly release: () => void };

/** Linux's `O_PATH`, which Node does not export. */
const oPathFlag = 0o10000000;

/** Gives a Unix socket a path that still connects after its file was deleted. Undefined on other systems than Linux, or if the file is gone. */
function pinSocketPath(path: string): HeldSocket | undefined {
  if (process.platform !== "linux") return undefined;
  try {
    const fd = openSync(path, oPathFlag);
    return { path: `/proc/self/fd/${fd}`, release: () => closeSync(fd) };
  } catch {
    return undefined;
  }
}
