// `gatewright dev` serves a cdk8s app on this machine, and follows each save: docs/reference/commands/dev.md.
import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import {
  createLogger,
  type Logger,
  messageOf,
  printable,
  silentLogger,
  sleep,
  userCacheFolder,
} from "../../core/lib/index.ts";
import { formatDisplayedProblem } from "../../inspect/overview/index.ts";
import { privilegedPortOffset, type StandaloneEnd } from "../../standalone/index.ts";
import { createInputWatcher } from "./input-watcher.ts";
import { type LocalCluster, type LocalClusterOptions, startLocalCluster } from "./local-cluster.ts";
import type { SynthResult } from "./synth-thread.ts";
import { createSynthesizer } from "./synthesizer.ts";
import { usageHints } from "./usage-hints.ts";

type DevOptions = Pick<LocalClusterOptions, "envoyPath" | "env" | "secrets" | "backends"> & {
  readonly file: string;
  /** Local ports, by the ports of listeners. */
  readonly ports: Readonly<Record<string, number>>;
  readonly out: (text: string) => void;
  /** Calls the listener when the process should end. Returns a function that unsubscribes. */
  readonly onEndRequest: (listener: () => void) => () => void;
};

/** An editor may write a file in several steps. */
const quietMs = 15;

export async function runDev(options: DevOptions): Promise<StandaloneEnd> {
  const { file, out } = options;
  if (!existsSync(file)) return { kind: "failed", message: `no such file: ${file}` };
  const main = realpathSync(file);
  if (!canLoad(import.meta.url, "esbuild"))
    return { kind: "failed", message: "the image cannot run apps; run `npx gatewright dev` in the app's project" };
  if (!canLoad(main, "cdk8s"))
    return { kind: "failed", message: `${file} cannot import cdk8s; run \`npm install\` in its project` };
  const logger = createLogger({ level: "info", format: "text", write: out });
  const warn = (message: string) => logger.warn({}, message);
  const print = (line: string) => out(`${printable(line)}\n`);
  const ended = Promise.withResolvers<void>();
  await using stack = new AsyncDisposableStack();
  stack.defer(options.onEndRequest(ended.resolve));
  const synthesizer = stack.adopt(createSynthesizer(main, print), ({ close }) => close());
  // The app loads while Envoy's side starts.
  const first = [Date.now(), synthesizer.run()] as const;
  const cluster = await startLocalCluster({
    ...options,
    authorityFolder: join(userCacheFolder(options.env), "dev"),
    choosePort: (port) => options.ports[port] ?? (port < 1024 ? port + privilegedPortOffset : port),
    logger,
    sessionLogger: logger,
    statusLogger: { ...silentLogger, info: (fields, line) => line.startsWith("solved: ") || logger.info(fields, line) },
    onRequest: print,
  }).catch(messageOf);
  if (typeof cluster === "string") return { kind: "failed", message: cluster };
  stack.use(cluster);
  const report = createReporter(cluster, logger, options.ports);

  /** Set from a save until its run begins. */
  let isPending = false;
  let serving = Promise.resolve();
  let needsNewThread = false;
  let isEnding = false;
  const ofPackages = new Set(["package.json", "package-lock.json"].map((name) => join(dirname(main), name)));
  const watcher = createInputWatcher(dirname(main), warn, (saved) => {
    needsNewThread ||= ofPackages.has(saved);
    synthesizer.abortIfStuck();
    if (isPending) return;
    isPending = true;
    serving = serving.then(async () => {
      await sleep(quietMs);
      if (needsNewThread) await synthesizer.reset();
      [isPending, needsNewThread] = [false, false];
      if (!isEnding) await serve(Date.now(), synthesizer.run());
    });
    cluster.hold(serving);
  });

  async function serve(atMs: number, result: Promise<SynthResult>): Promise<void> {
    const synthesized = await result;
    if (isEnding) return;
    for (const each of synthesized.linked) ofPackages.add(each);
    watcher.follow([main, ...ofPackages, ...synthesized.inputs], atMs, synthesized.kind === "failed");
    await report(synthesized, atMs, () => isPending || isEnding);
  }

  watcher.follow([main], first[0], false);
  serving = serve(...first);
  await ended.promise;
  isEnding = true;
  watcher.close();
  return { kind: "ended" };
}

function canLoad(from: string, name: string): boolean {
  try {
    return Boolean(createRequire(from).resolve(name));
  } catch {
    return false;
  }
}

/** Returns a function that serves a version of the app, and logs what is new about it. */
function createReporter(cluster: LocalCluster, logger: Logger, ports: DevOptions["ports"]) {
  let shown = new Set<string>();
  let state: "starting" | "serving" | "mistaken" = "starting";

  /** Logs the lines that the last version did not have. One that has only moved in its file is not new. */
  function show(lines: Readonly<Record<"warn" | "error" | "info", readonly string[]>>): void {
    const before = shown;
    shown = new Set();
    for (const level of ["warn", "error", "info"] as const)
      for (const line of lines[level]) {
        const topic = line.replace(/:\d+: \[/, ": [");
        if (!before.has(topic) && !shown.has(topic)) logger[level]({}, line);
        shown.add(topic);
      }
  }

  return async (result: SynthResult, startMs: number, isOutdated: () => boolean): Promise<void> => {
    const applied = result.kind === "failed" ? result.message : await cluster.apply(result.app).catch(messageOf);
    if (typeof applied === "string") {
      if (isOutdated()) return;
      // Most warnings of a broken app only follow from its errors.
      const output = result.notes.filter((line) => !/^(warning|note): /.test(line));
      for (const line of [...output, ...applied.split("\n")]) logger.error({}, line);
      logger.warn({}, state === "starting" ? "nothing is served until you save a fix" : "the last good version stays");
      if (state === "serving") state = "mistaken";
      return;
    }
    const notes = result.notes.map((line) => line.replace(/^warning: /, ""));
    const advice = applied.errors.flatMap(({ reason, message }) => {
      const [, port] = /^port (\d+) cannot be bound/.exec(message) ?? [];
      if (port !== undefined) return `end what uses that port, or choose another with --port ${port}=PORT`;
      return reason === "GuardLost" ? lostGuardAdvice : [];
    });
    const unusedPorts = Object.keys(ports)
      .filter((port) => !applied.ports.includes(Number(port)))
      .map((port) => `--port ${port}=${ports[port]} has no effect: the app has no listener on port ${port}`);
    const warnings = cluster.session.board.problems().filter(({ isWarning }) => isWarning);
    show({
      // The check at synthesis has found most warnings before.
      warn: [
        ...notes,
        ...applied.warnings,
        ...unusedPorts,
        ...(notes.length === 0 ? warnings.map(formatDisplayedProblem) : []),
      ],
      error: [...applied.errors.map(formatDisplayedProblem), ...advice],
      info: usageHints(cluster, applied),
    });
    if (state === "starting")
      logger.info({}, `${applied.errors.length > 0 ? "started with errors" : "ready"}; each save is served`);
    else if (applied.hasChanged || state === "mistaken") logger.info({}, `updated in ${Date.now() - startMs} ms`);
    state = "serving";
  };
}

const lostGuardAdvice =
  "a guard has gone, so what it guarded returns 500, as it would in a cluster that gets this change. " +
  "If no cluster ever had that guard, just restart `gatewright dev`";
