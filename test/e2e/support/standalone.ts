// The `gatewright standalone` command as a user runs it: a process of its own, a folder of YAML, a real Envoy.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { gatewrightMain } from "../../support/commands.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { splitsTables, withSplitTables } from "../../support/split-tables.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { patienceMs } from "../../support/wait.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));

/** The command must not send the requests of a test to this machine's forward proxy. */
const withoutProxy = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/_proxy$/i.test(name)));

export type Standalone = {
  readonly directory: string;
  /** Writes a file as an editor does, by rename, so that nobody reads half of it. */
  readonly write: (name: string, yaml: string) => Promise<void>;
  /** Removes the objects of a file. */
  readonly remove: (name: string) => Promise<void>;
  /** The status that the product wrote last for an object, or undefined. */
  readonly status: (kind: string, namespace: string, name: string) => Promise<StatusFile | undefined>;
  /** Waits until the status satisfies `accept`. */
  readonly statusWhen: (
    kind: string,
    namespace: string,
    name: string,
    accept: (status: StatusFile) => boolean,
  ) => Promise<StatusFile>;
  /** Waits until what was printed so far satisfies `accept`. */
  readonly outputWhen: (accept: (text: string) => boolean) => Promise<void>;
  /** All that the process printed so far. */
  readonly output: () => string;
  readonly process: ChildProcess;
  /** Ends the process with a signal and waits for it; its folder stays. */
  readonly stop: (signal?: NodeJS.Signals) => Promise<void>;
  /** Starts it again on the same folder. */
  readonly start: () => Promise<void>;
  /** Ends it and removes its folder. */
  readonly close: () => Promise<void>;
};

export type Condition = {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
};
export type StatusFile = {
  readonly metadata: { readonly generation?: number };
  readonly status: {
    readonly addresses?: readonly { readonly value: string }[];
    readonly conditions?: readonly Condition[];
    readonly attachedListenerSets?: number;
    readonly listeners?: readonly {
      readonly name: string;
      readonly attachedRoutes: number;
      readonly conditions: readonly Condition[];
    }[];
    readonly parents?: readonly { readonly controllerName: string; readonly conditions: readonly Condition[] }[];
    readonly ancestors?: readonly { readonly controllerName: string; readonly conditions: readonly Condition[] }[];
  };
};

export type StandaloneOptions = {
  readonly files: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** Envoy's worker threads. Default: 1, so that what one response shows holds for the next (CONTRIBUTING.md). */
  readonly workers?: number;
  /** Beside the manifests unless given; false: no statuses are written. */
  readonly statusDirectory?: string | false;
};

export async function startStandalone({ files, args = [], ...options }: StandaloneOptions): Promise<Standalone> {
  const base = temporaryFolder("e2e");
  const directory = join(base, "manifests");
  const statusDirectory = options.statusDirectory || join(base, "status");
  await mkdir(directory);
  const envoy = await envoyBinary();
  let child: ChildProcess;
  let output = "";

  const write = async (name: string, yaml: string) => {
    const temporary = join(base, `.${name}.tmp`);
    await writeFile(temporary, splitsTables ? withSplitTables(yaml) : yaml);
    await rename(temporary, join(directory, name));
  };

  const start = async () => {
    child = spawn(
      process.execPath,
      [
        ...gatewrightMain,
        "standalone",
        directory,
        ...(options.statusDirectory === false ? [] : ["--status-dir", statusDirectory]),
        "--envoy",
        envoy,
        `--concurrency=${options.workers ?? 1}`,
        ...args,
      ],
      { cwd: root, env: { ...withoutProxy, ...options.env }, stdio: ["ignore", "pipe", "pipe"] },
    );
    for (const stream of [child.stdout, child.stderr])
      stream?.on("data", (chunk: Buffer) => (output += chunk.toString()));
    // Loading the sources takes seconds beside other tests. That is not the time in which a test expects an answer.
    // Without a Gateway the command prints nothing, so this waits for ten seconds at most.
    const printed = [child.stdout, child.stderr].flatMap((stream) => (stream ? once(stream, "data") : []));
    await Promise.race([...printed, once(child, "exit"), sleep(10_000, undefined, { ref: false })]);
  };

  const stop = async (signal: NodeJS.Signals = "SIGTERM") => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    child.kill(signal);
    await exited;
  };

  const status = async (kind: string, namespace: string, name: string): Promise<StatusFile | undefined> => {
    try {
      return parse(await readFile(join(statusDirectory, kind, namespace, `${name}.yaml`), "utf8")) as StatusFile;
    } catch {
      return undefined;
    }
  };

  const statusWhen: Standalone["statusWhen"] = async (kind, namespace, name, accept) => {
    const deadline = Date.now() + patienceMs;
    let last: StatusFile | undefined;
    while (Date.now() < deadline) {
      last = await status(kind, namespace, name);
      if (last !== undefined && accept(last)) return last;
      if (child.exitCode !== null) break;
      await new Promise((resolve) => setTimeout(resolve, 25));
    }
    // One condition a line, because the runner's summary has only the first lines of an error.
    const found = JSON.stringify(last?.status ?? null).replaceAll('{"type"', '\n{"type"');
    throw new Error(`${kind} ${namespace}/${name}: status not as expected: ${found}\n${output.slice(-4000)}`);
  };

  const outputWhen = async (accept: (text: string) => boolean) => {
    const deadline = Date.now() + patienceMs;
    while (!accept(output)) {
      if (Date.now() > deadline || child.exitCode !== null) throw new Error(`not printed: ${output.slice(-4000)}`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  };

  for (const [name, yaml] of Object.entries(files)) await write(name, yaml);
  await start();
  return {
    directory,
    write,
    // A deleted file would keep its objects for a second.
    remove: (name) => write(name, "# removed\n"),
    status,
    statusWhen,
    outputWhen,
    output: () => output,
    get process() {
      return child;
    },
    stop,
    start,
    close: async () => {
      await stop();
      await rm(base, { recursive: true, force: true });
    },
  };
}

/** Whether a condition of that type has that status, and that reason where one is given. */
export const hasCondition = (
  conditions: readonly Condition[] | undefined,
  type: string,
  status: string,
  reason?: string,
): boolean =>
  conditions?.some(
    (condition) =>
      condition.type === type && condition.status === status && (reason === undefined || condition.reason === reason),
  ) ?? false;
