// Serves the production manifests of an app on this machine, for `gatewright dev` and `startGateway`: it adds what a
// cluster would have to a copy of them, and gives that copy to standalone mode.
import { createTextReader } from "../../cluster/source/index.ts";
import { configurationOf } from "../../core/ir/index.ts";
import { type Logger, sleep } from "../../core/lib/index.ts";
import type { DisplayedProblem } from "../../inspect/overview/index.ts";
import { byLine, createWatchdog, resolveSupportedEnvoy } from "../../serve/envoy/index.ts";
import {
  createLogDisplay,
  createRunFolder,
  removeRunFolder,
  type Session,
  startSession,
} from "../../standalone/index.ts";
import type { AppOutput } from "./app-output.ts";
import { openAuthority } from "./certificates.ts";
import { createEchoBackends } from "./echo-backends.ts";
import { createHandlerHosts, type HandlerHosts } from "./handler-hosts.ts";
import { type Issuer, startIssuer, type TokenHints } from "./issuer.ts";
import { addCertificates, addClasses, listenersOf } from "./local-gateways.ts";
import { tokenHintsOf, useLocalIssuer } from "./local-logins.ts";
import { handlerPodsOf } from "./local-pods.ts";
import { addSecrets, missingSecretsOf, type Secrets, unusedSecretsOf } from "./local-secrets.ts";
import { addEndpoints } from "./local-services.ts";
import { loopback } from "./loopback.ts";
import { keyOf, parseManifests } from "./manifests.ts";

export type LocalClusterOptions = {
  readonly envoyPath?: string | undefined;
  readonly env: NodeJS.ProcessEnv;
  /** Where the CA is kept. Default: it ends with the cluster. */
  readonly authorityFolder?: string;
  /** Chooses the local port for the port of a listener, once. */
  readonly choosePort: (port: number) => number | Promise<number>;
  readonly secrets: Secrets;
  readonly backends: Readonly<Record<string, number>>;
  /** Gets what the handlers write. */
  readonly logger: Logger;
  /** Gets the log of standalone mode and of its Envoys. */
  readonly sessionLogger: Logger;
  /** Gets the changes of Gateways and routes, and their problems. */
  readonly statusLogger: Logger;
  /** Gets the lines of the access log. */
  readonly onRequest: (line: string) => void;
};

export type Applied = {
  readonly hasChanged: boolean;
  readonly hasLogins: boolean;
  /** Whether a filter accepts tokens. */
  readonly takesTokens: boolean;
  /** The ports that the listeners state. */
  readonly ports: readonly number[];
  readonly warnings: readonly string[];
  /** What Envoy does not serve as the app says. */
  readonly errors: readonly DisplayedProblem[];
};

export type LocalCluster = AsyncDisposable & {
  /** Resolves when Envoy serves this version. If it has a mistake, this throws and the last version stays. */
  readonly apply: (app: AppOutput) => Promise<Applied>;
  readonly hold: HandlerHosts["hold"];
  readonly session: Session;
  readonly issuer: Issuer;
  readonly authorityFile: string;
};

const controllerName = "gatewright.dev/gateway-controller";
const maxApplyMs = (changedObjects: number) => 10_000 + 20 * changedObjects;

export async function startLocalCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  const { env, logger, choosePort } = options;
  const envoy = await resolveSupportedEnvoy({ path: options.envoyPath, env, report: (line) => logger.info({}, line) });
  if (envoy.kind === "unavailable") throw new Error(envoy.message);
  if (envoy.warning !== undefined) logger.warn({}, envoy.warning);
  let places: AppOutput["places"] = new Map();
  let hints: TokenHints = { providers: [], claims: [] };
  let podVersions = "";
  const localPorts = new Map<number, number>();
  const read = createTextReader("the app");

  await using starting = new AsyncDisposableStack();
  const folder = await createRunFolder(env);
  const watchdog = starting.adopt(createWatchdog(folder), ({ close }) => close());
  starting.defer(() => removeRunFolder(folder));
  const authority = await openAuthority(options.authorityFolder ?? folder);
  const issuer = starting.adopt(await startIssuer(() => hints), ({ close }) => close());
  const echoes = starting.adopt(createEchoBackends(), ({ close }) => close());
  const hosts = starting.adopt(createHandlerHosts({ folder, logger, watchdog }), ({ close }) => close());
  const session = await startSession({
    settings: { controllerName, rootNamespace: "gatewright-system", isOnlyController: true },
    envoy: envoy.path,
    folder,
    // Sessions and keys end with the issuer.
    keyFolder: folder,
    guard: watchdog,
    env,
    outputs: { stdout: byLine(options.onRequest) },
    // With one worker, no response with the old routes follows one with the new.
    concurrency: 1,
    verbose: false,
    logsCode: true,
    drainMs: 0,
    bindAddress: loopback,
    localPorts,
    logger: options.sessionLogger,
    display: () => createLogDisplay(options.statusLogger),
    place: (kind, key) => places.get(`${kind} ${key}`),
  });
  starting.defer(session.close);

  async function apply(app: AppOutput): Promise<Applied> {
    const manifests = parseManifests(app);
    if (manifests.all("Gateway").length === 0)
      throw new Error("the app has no Gateway; add the chart of the Gateway that its routes name");
    const unusedSecrets = unusedSecretsOf(manifests, options.secrets);
    addSecrets(manifests, options.secrets);
    addClasses(manifests, controllerName, app.settings.otherClasses);
    useLocalIssuer(manifests, issuer.origin);
    await addCertificates(manifests, authority.issue);
    const ports = listenersOf(manifests).map(({ port }) => port);
    for (const port of ports) if (!localPorts.has(port)) localPorts.set(port, await choosePort(port));
    const pods = handlerPodsOf(manifests, app);
    const warnings = await addEndpoints(manifests, {
      pods,
      portOfHandler: hosts.portOf,
      portOfEcho: echoes.portOf,
      backends: options.backends,
    });
    // New code is no change for Envoy.
    const code = new Set(pods.flatMap(({ configMaps }) => configMaps));
    const { problems, accept } = read(
      manifests.objects
        .filter((object) => object.kind !== "ConfigMap" || !code.has(keyOf(object)))
        .map((object) => JSON.stringify(object))
        .join("\n---\n"),
    );
    const mistakes = problems
      .filter(({ severity }) => severity === "error")
      .map(({ object = "", message }) => `${app.places.get(object) ?? ""} ${object}: ${message}`.trim());
    if (mistakes.length > 0) throw new Error(mistakes.join("\n"));
    await hosts.replace(pods);

    ({ places } = app);
    hints = tokenHintsOf(manifests);
    const [changes, versionsBefore] = [accept(), podVersions];
    podVersions = pods.map(({ version }) => version).join();
    // One batch, so that no route is served before its guard.
    session.reconciler.apply(changes);
    session.reconciler.synced();
    if (!(await untilServed(session, maxApplyMs(changes.length))))
      logger.warn({}, "Envoy has not applied the app yet, so requests may get earlier answers, or none");
    return {
      hasChanged: changes.length > 0 || podVersions !== versionsBefore,
      hasLogins: manifests.all("HTTPFilter").some(({ spec }) => spec.oidc),
      takesTokens: hints.providers.length > 0,
      ports,
      warnings: [...warnings, ...unusedSecrets, ...missingSecretsOf(manifests)],
      errors: session.board.problems().filter(({ isWarning }) => !isWarning),
    };
  }

  const started = starting.move();
  return {
    apply,
    hold: hosts.hold,
    session,
    issuer,
    authorityFile: authority.file,
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

/** Waits for modules and keys, and then until Envoy has applied all that follows from them. Returns whether it has. */
async function untilServed({ settled, members, barrier }: Session, withinMs: number): Promise<boolean> {
  const barriers = () => [...members().keys()].map((gateway) => barrier(configurationOf(gateway)));
  await settled();
  for (const deadline = performance.now() + withinMs; performance.now() < deadline; await sleep(5)) {
    await settled();
    if (barriers().every((isPassed) => isPassed())) return true;
  }
  return false;
}
