import { pathToFileURL } from "node:url";
import { fieldOf, fieldsOf, type Logger, messageOf, silentLogger } from "../../core/lib/index.ts";
import { byLine, godebugSetting, isCgoCheckPanic, resolveEnvoy } from "../../serve/envoy/index.ts";
import { type ModuleBuild, readModuleBuild } from "./build.ts";
import { type ExtensionManifest, type ExtensionOptions, readExtensionManifest } from "./extension.ts";
import { type TestGateway, withTestGateway } from "./gateway.ts";
import { InputError } from "./input-error.ts";
import { readTestRequests, runTestRequest, type TestRequest, testRequestTitle } from "./requests.ts";

export type TestModuleOptions = ExtensionOptions & {
  /** The file with the requests. Default: `requests.yaml` beside the module, if it exists. */
  readonly requests?: string;
  /** Set if the proxies do not run Envoy's default image, so the module may need libraries that this image lacks. */
  readonly customImage: boolean;
  readonly envoy?: string;
  readonly env: NodeJS.ProcessEnv;
  /** Gets the results. */
  readonly print: (line: string) => void;
  /** Gets progress, warnings and Envoy's log. */
  readonly report: (line: string) => void;
};

const maxLogLines = 40;
/** Envoy's binary has no symbols, and its backtrace lacks the frame that has crashed. */
const unsymbolizedFrame = /^envoy: (#\d+: \[0x\w+\]$|Backtrace \(|Address mapping: )/;
const crashAdvice = (envoy: string) =>
  `to see the hook and line of the crash, build with -g, repeat the test after "ulimit -c unlimited", and run: gdb -batch -ex bt ${envoy} core`;

/** Loads the file in an Envoy of its own, and sends requests through it. Returns whether everything passed. */
export async function testModule(file: string, options: TestModuleOptions): Promise<boolean> {
  const { env, print, report, customImage } = options;
  const build = await readModuleBuild(file);
  if (build.form === "dynamicModule" && process.platform !== "linux")
    throw new InputError("only Envoy for Linux can load a dynamic module: run this in a container");
  const buildExtension = await readExtensionManifest(file, build.form, options);
  const extension = buildExtension({ url: pathToFileURL(file).href, sha256: build.sha256 });
  const requests = await readTestRequests(options.requests, file);
  const envoy = await resolveEnvoy({ path: options.envoy, env, report });
  if (envoy.kind === "unavailable") throw new InputError(envoy.message);
  if (envoy.warning !== undefined) report(`warning: ${envoy.warning}`);
  if (extension.spec["backendRefs"]) report("warning: the Services of backendRefs do not exist here, so calls fail");
  if (extension.spec["valuesFrom"])
    report("warning: valuesFrom has no effect in this test; pass --extension with a file that has the values inline");
  for (const warning of customImage ? [] : build.warnings) report(`warning: ${warning}`);

  const failures: string[] = [];
  function fail(line: string): void {
    failures.push(line);
    print(`FAIL  ${line}`);
  }
  for (const line of customImage ? [] : build.missing) fail(line);
  const { logger, log, others } = createCollectingLogger(report);
  const outputs = { stdout: byLine(report) };
  const passed = await withTestGateway(
    withoutClusterRefs(extension, build),
    { envoy: envoy.path, env, logger, outputs },
    (gateway) => runAllRequests(gateway, requests, { print, fail }),
  );

  const readable = others.filter((line) => !unsymbolizedFrame.test(line));
  if (failures.length > 0) for (const line of readable.slice(0, maxLogLines)) report(line);
  if (readable.length < others.length) report(`hint: ${crashAdvice(envoy.path)}`);
  if ([...failures, ...log].some(isCgoCheckPanic))
    report(`hint: the module needs GODEBUG=cgocheck=0: set it for this command, and ${godebugSetting}`);
  else if (env["GODEBUG"]?.includes("cgocheck=0"))
    report(`hint: this ran with GODEBUG; a cluster needs ${godebugSetting}`);
  print(`${passed} passed, ${failures.length} failed`);
  return failures.length === 0;
}

/**
 * A logger that prints the module's own log lines immediately, at any level. Other warnings and errors are collected in
 * `others`.
 */
function createCollectingLogger(report: (line: string) => void) {
  const log: string[] = [];
  const others: string[] = [];
  const collecting = (isWarning: boolean) => (fields: object, message: string) => {
    log.push(message);
    if (isModuleLogLine(fields, message)) report(message.replace("envoy: ", "log: ").replaceAll("\\n", "\n"));
    else if (isWarning) others.push(message);
  };
  const logger: Logger = {
    ...silentLogger,
    debug: collecting(false),
    warn: collecting(true),
    error: collecting(true),
    child: () => logger,
  };
  return { logger, log, others };
}

/**
 * Whether a log line comes from the module. Lines without a component were written to standard error. Envoy's own lines
 * about wasm count only if they have a backtrace.
 */
function isModuleLogLine(fields: object, message: string): boolean {
  const component = fieldOf(fields, "component");
  if (component === "wasm") return /^envoy: (wasm log|Function: \S+ failed)/.test(message);
  if (component === "dynamic_modules") return !/^envoy: ([Dd]ynamic [Mm]odule|Unable to load)/.test(message);
  return component === undefined && message.startsWith("envoy: ");
}

/** The extension without the fields that refer to objects of a cluster. */
function withoutClusterRefs({ spec, ...extension }: ExtensionManifest, { form }: ModuleBuild): ExtensionManifest {
  const { imagePullSecret: _, ...code } = fieldsOf(spec[form]);
  return { ...extension, spec: { phase: spec["phase"], bufferSize: spec["bufferSize"], [form]: code } };
}

/** Sends the test requests, and returns how many passed. */
async function runAllRequests(
  { port, problems }: TestGateway,
  requests: readonly TestRequest[],
  { print, fail }: Record<"print" | "fail", (line: string) => void>,
): Promise<number> {
  for (const problem of problems) fail(`it does not load: ${problem}`);
  let passed = 0;
  for (const request of problems.length > 0 ? [] : requests) {
    try {
      const { status, mismatches } = await runTestRequest(port, request);
      if (mismatches.length > 0) fail(`${testRequestTitle(request)}: ${mismatches.join("; ")}`);
      else print(`ok    ${testRequestTitle(request)} (${status})`);
      passed += Number(mismatches.length === 0);
    } catch (error) {
      // Envoy has crashed or hangs, so later results would say nothing.
      fail(`${testRequestTitle(request)}: no response: ${messageOf(error)}`);
      break;
    }
  }
  return passed;
}
