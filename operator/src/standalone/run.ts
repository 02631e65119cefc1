// `gatewright standalone` serves manifest files with local Envoys, without Kubernetes, and follows their edits.
import { statSync } from "node:fs";
import { open } from "node:fs/promises";
import { isIP } from "node:net";
import { isAbsolute, relative, resolve, sep } from "node:path";
import { createFileSource, type FileSource, memoryProblem } from "../cluster/source/index.ts";
import {
  createLogger,
  type LogFormat,
  type Logger,
  type LogLevel,
  messageOf,
  printable,
  printableLines,
} from "../core/lib/index.ts";
import { rewordMissingAsInvalid, type TranslationSettings } from "../gatewayapi/index.ts";
import {
  appendUnprotectedRoutes,
  createDanglingReferences,
  createFileLocator,
  type DisplayedProblem,
  invalidObjects,
  problemsOfFiles,
  withDefaultClass,
} from "../inspect/overview/index.ts";
import { byLine, createWatchdog, type OnLines, outputPaths, resolveSupportedEnvoy } from "../serve/envoy/index.ts";
import type { StatusBoard } from "./board.ts";
import type { LocalDashboard } from "./dashboard.ts";
import { createLogDisplay, type Display } from "./display.ts";
import { probePort } from "./host.ts";
import { createRunFolder, removeRunFolder } from "./run-folder.ts";
import { type Session, type StandaloneSessionOptions, startSession } from "./session.ts";
import { startStatusFileWriter } from "./status-files.ts";
import { createTerminalDisplay, type Terminal } from "./terminal-display.ts";

export type StandaloneOptions = {
  /** Folders and files. */
  readonly paths: readonly string[];
  readonly envoyPath: string | undefined;
  readonly statusFolder: string | undefined;
  readonly bindAddress: string;
  readonly adminPort: number | undefined;
  /** If set, a dashboard is served. Port 0 picks a free one. */
  readonly dashboard?: { readonly port: number; readonly version: string };
  readonly concurrency: number;
  readonly drainMs: number;
  readonly gatewayClass: string;
  readonly settings: TranslationSettings;
  readonly strict: boolean;
  /** The terminal for the table; undefined to log changes instead. */
  readonly terminal: Terminal | undefined;
  /** How to log. The default level is `warn` while the table is shown, and `info` otherwise. */
  readonly log: { readonly level: LogLevel | undefined; readonly format: LogFormat };
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  readonly env: NodeJS.ProcessEnv;
  /** Calls the listener when the process should end. Returns a function that unsubscribes. */
  readonly onEndRequest: (listener: () => void) => () => void;
};

/** `ended` on request; `problems` for an unreadable guard (an auth filter), or any error with `strict`. */
export type StandaloneEnd =
  { readonly kind: "ended" | "problems" } | { readonly kind: "failed"; readonly message: string };

export async function runStandalone(options: StandaloneOptions): Promise<StandaloneEnd> {
  const { terminal, log, env } = options;
  const screen: { display?: Display & { readonly log?: (line: string) => void } } = {};
  const write = (line: string) => (screen.display?.log ?? options.err)(line);
  const logger = createLogger({ level: log.level ?? (terminal ? "warn" : "info"), format: log.format, write });

  const startupProblem = await findStartupProblem(options);
  if (startupProblem !== undefined) return { kind: "failed", message: startupProblem };
  const envoy = await resolveSupportedEnvoy({
    path: options.envoyPath,
    env,
    report: (line) => options.err(`${printable(line)}\n`),
  });
  if (envoy.kind === "unavailable") return { kind: "failed", message: envoy.message };
  if (envoy.warning !== undefined) logger.warn({}, envoy.warning);

  const title = `gatewright standalone · ${options.paths.join(" ")} · Envoy ${envoy.version}`;
  const display = (board: StatusBoard): Display =>
    (screen.display = terminal
      ? createTerminalDisplay({ terminal, board: () => board, title: () => title, color: wantsColor(env) })
      : createLogDisplay(logger));
  // Resources from here on are released in `finally`.
  const logPath = logFileOf(options.settings);
  const logFile = logPath === undefined ? undefined : await openLogFile(logPath, logger);
  const request = listenForEnd(options.onEndRequest);
  const folder = await createRunFolder(env);
  const watchdog = createWatchdog(folder);
  const out = (text: string) => (screen.display?.log ?? options.out)(text);
  try {
    return await serve({ ...options, out }, logger, request, {
      envoy: envoy.path,
      identity: [envoy.version, options.gatewayClass, ...options.paths.map((path) => resolve(path)).toSorted()],
      folder,
      guard: watchdog,
      env,
      outputs: {
        stdout: byLine((line) => out(`${printableLines(line)}\n`)),
        ...(logFile && { accessLog: logFile.append }),
      },
      display,
      verbose: log.level === "debug",
      logger,
      settings: {
        ...options.settings,
        ...(logFile && { accessLogPath: outputPaths.accessLog }),
        ...(options.dashboard && { observation: { logPath: outputPaths.requests } }),
      },
      concurrency: options.concurrency,
      drainMs: options.drainMs,
      bindAddress: options.bindAddress,
      ...(options.adminPort === undefined ? {} : { adminPort: options.adminPort }),
    });
  } finally {
    await logFile?.close();
    await removeRunFolder(folder);
    watchdog.close();
    request.stop();
  }
}

async function serve(
  options: StandaloneOptions,
  logger: Logger,
  request: EndRequest,
  sessionOptions: Omit<StandaloneSessionOptions, "place">,
): Promise<StandaloneEnd> {
  const { paths, gatewayClass, settings, statusFolder } = options;
  const defaultClass = withDefaultClass(gatewayClass, settings.controllerName);
  let limitExceeded: string | undefined;
  let isServing = false;
  let hasForeignPolicy = false;
  let dashboard: LocalDashboard | undefined;
  const source: FileSource = createFileSource({
    paths,
    logger,
    watch: true,
    onChanges: (changes) => {
      if (!isServing) limitExceeded ??= memoryProblem(changes);
      if (limitExceeded !== undefined) return;
      const all = defaultClass.apply(changes);
      session.reconciler.apply(all);
      danglingReferences.apply(all);
      if (danglingReferences.problems() !== shownDangling || hasForeignPolicy) showProblems();
    },
    onMoved: () => {
      session.refreshPlaces();
      danglingReferences.refreshPlaces();
      showProblems();
    },
    onProblems: (problems) => {
      session.reconciler.invalidate(invalidObjects(problemsOfFiles(problems)));
      showProblems();
    },
  });
  const danglingReferences = createDanglingReferences(settings.controllerName, createFileLocator(source), {
    hasNodes: false,
  });
  let shownDangling = danglingReferences.problems();
  const outputs = {
    ...sessionOptions.outputs,
    ...(options.dashboard && { requests: byLine((line) => dashboard?.addRequest(line)) }),
  };
  const session = await startSession({ ...sessionOptions, outputs, place: createFileLocator(source) });
  const { reconciler } = session;
  const statusFiles =
    statusFolder === undefined ? undefined : startStatusFileWriter(reconciler, statusFolder, settings, logger);
  reconciler.apply([defaultClass.initial]);
  danglingReferences.apply([defaultClass.initial]);

  function showProblems(): void {
    shownDangling = danglingReferences.problems();
    hasForeignPolicy = source.problems().some(({ policy }) => policy !== undefined);
    const show = () => {
      session.display.showFileProblems(fileProblems());
      dashboard?.filesChanged();
    };
    // The warning about a policy of another implementation names the routes that it was meant to cover, so wait until
    // routes are attached.
    if (hasForeignPolicy) void reconciler.settled().then(show);
    else show();
  }

  function fileProblems(): readonly DisplayedProblem[] {
    const served = { attachments: reconciler.translation.attachments, store: reconciler.store };
    const ofFiles = problemsOfFiles(
      source
        .problems()
        .map((each) => ({ ...each, message: appendUnprotectedRoutes(each.message, each.policy, served) })),
    );
    const invalid = invalidObjects(ofFiles);
    return [...ofFiles, ...rewordMissingAsInvalid(shownDangling, (name) => invalid.has(name))];
  }

  const isAskedToEnd = request.first.then(() => true);
  try {
    if (options.dashboard !== undefined) {
      const { startDashboard } = await import("./dashboard.ts");
      dashboard = await startDashboard(session, { ...options.dashboard, ...settings, files: source, logger });
      options.out(`Dashboard: ${dashboard.link}\n`);
    }
    if (await Promise.race([source.start().then(() => false), isAskedToEnd])) return { kind: "ended" };
    if (limitExceeded !== undefined) return { kind: "failed", message: limitExceeded };
    const unread = unreadableGuardError(source);
    if (unread !== undefined) {
      logger.error({}, unread);
      return { kind: "problems" };
    }
    isServing = true;
    reconciler.synced();
    void session.settled().then(() => {
      statusFiles?.open();
      if (session.board.gateways().length === 0)
        logger.info({}, `no Gateway of the class ${gatewayClass} in ${paths.join(", ")} yet; watching for changes`);
    });
    if (options.strict && (await Promise.race([hasProblems(session, fileProblems), request.first.then(() => false)])))
      return { kind: "problems" };
    await request.first;
    return { kind: "ended" };
  } finally {
    await source.close();
    // A second signal kills the Envoys without waiting for them to drain.
    await Promise.race([session.close(), request.second.then(session.kill)]);
    dashboard?.close();
    await statusFiles?.close();
  }
}

function unreadableGuardError(source: FileSource): string | undefined {
  const [first] = problemsOfFiles(source.problems().filter(({ hidesGuard }) => hidesGuard));
  const what = first?.object ?? "a guard";
  return (
    first && `${first.place}: ${what} cannot be read, and its targets would be served without it: ${first.message}`
  );
}

async function hasProblems(
  { settled, board }: Session,
  fileProblems: () => readonly DisplayedProblem[],
): Promise<boolean> {
  await settled();
  return [...fileProblems(), ...board.problems()].some(({ isWarning }) => !isWarning);
}

type EndRequest = { readonly first: Promise<void>; readonly second: Promise<void>; readonly stop: () => void };

function listenForEnd(onEndRequest: StandaloneOptions["onEndRequest"]): EndRequest {
  const first = Promise.withResolvers<void>();
  const second = Promise.withResolvers<void>();
  let requests = 0;
  const stop = onEndRequest(() => (++requests === 1 ? first : second).resolve());
  return { first: first.promise, second: second.promise, stop };
}

async function findStartupProblem(options: StandaloneOptions): Promise<string | undefined> {
  const { paths, bindAddress, statusFolder, settings } = options;
  const missing = paths.filter((path) => !isFileOrFolder(path));
  if (missing.length > 0) return `no such file or folder: ${missing.join(", ")}`;
  const enclosingPath = statusFolder === undefined ? undefined : paths.find((path) => isInside(statusFolder, path));
  if (enclosingPath !== undefined)
    return `--status-dir ${statusFolder}: it must not be in ${enclosingPath}, or statuses would be read as manifests`;
  if (isIP(bindAddress) === 0) return `--bind ${bindAddress}: it must be an IP address`;
  if ((await probePort(bindAddress, 0)) !== "free") return `--bind ${bindAddress}: it is not an address of this host`;
  if (options.dashboard && (await probePort("127.0.0.1", options.dashboard.port)) !== "free")
    return `--dashboard-port ${options.dashboard.port}: the port is in use, or needs privileges`;
  return await logFileProblem(logFileOf(settings));
}

const logFileOf = ({ accessLogPath: path }: TranslationSettings): string | undefined =>
  path === "stdout" || path === "/dev/stdout" ? undefined : path;

async function logFileProblem(path: string | undefined): Promise<string | undefined> {
  if (path === undefined) return undefined;
  try {
    await (await open(path, "a")).close();
    return undefined;
  } catch (error) {
    return logFileError(path, error);
  }
}

/**
 * Whether a path is a regular file or a folder. Pipes and devices cannot be watched, and reading one may block forever.
 */
function isFileOrFolder(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && (found.isFile() || found.isDirectory());
}

function isInside(path: string, folder: string): boolean {
  const relativePath = relative(resolve(folder), resolve(path));
  return relativePath === "" || (!isAbsolute(relativePath) && relativePath.split(sep)[0] !== "..");
}

/** Whether the terminal gets colours: https://no-color.org */
const wantsColor = (env: NodeJS.ProcessEnv): boolean => !env["NO_COLOR"] && env["TERM"] !== "dumb";

type LogFile = { readonly append: OnLines; readonly close: () => Promise<void> };

/** Opens the file of `--access-log`. A failure to write is logged once, until a write succeeds again. */
export async function openLogFile(path: string, logger: Logger): Promise<LogFile> {
  const file = await open(path, "a");
  let written = Promise.resolve();
  let isFailing = false;
  async function write(lines: Buffer): Promise<void> {
    try {
      await file.appendFile(lines);
      isFailing = false;
    } catch (error) {
      if (!isFailing) logger.error({}, logFileError(path, error));
      isFailing = true;
    }
  }
  return {
    append: (lines) => void (written = written.then(() => write(lines))),
    close: () => written.then(() => file.close()),
  };
}

const logFileError = (path: string, error: unknown): string =>
  `--access-log ${path}: it cannot be written: ${messageOf(error)}`;
