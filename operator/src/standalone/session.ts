// Wires up standalone mode in one process: the reconciler, an xDS server on a Unix socket, a local Envoy for each
// Gateway, and the status table.
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { configurationOf, gatewayOf, heapLimitOf, type ProxyDeployment } from "../core/ir/index.ts";
import { createFileCache, findOutbound, type Logger, Sensitive, userCacheFolder } from "../core/lib/index.ts";
import { shortNameOf } from "../filters/index.ts";
import { type ListenerView, parentKey, type TranslationSettings } from "../gatewayapi/index.ts";
import { createListenerLookup, type RowContext } from "../inspect/overview/index.ts";
import { hostArchitecture, userStoreOptions } from "../modules/index.ts";
import { createProviderStore } from "../providers/index.ts";
import { type AdsServer, createAdsServer, createJwksMethods } from "../serve/ads/index.ts";
import { createDelivery } from "../serve/delivery/index.ts";
import { callAdmin, type Outputs, tryModule, type Watchdog } from "../serve/envoy/index.ts";
import { createReconciler, type Reconciler } from "../serve/reconcile/index.ts";
import { buildBootstrap, checkExtension, keyModuleFiles, scopeCollections } from "../xds/index.ts";
import { type AdminPorts, createAdminPorts } from "./admin-ports.ts";
import { createBoardFeed, createStatusBoard, type StatusBoard } from "./board.ts";
import type { Display } from "./display.ts";
import { createEnvoyFleet, type EnvoyFleet } from "./fleet.ts";
import { inspectHostNetwork } from "./host.ts";
import { persistTrialRecords } from "./module-records.ts";
import type { GatewaySocketNeeds } from "./placement.ts";
import { createFolderKeeper } from "./run-folder.ts";

const caFile = "authorities.pem";

export type StandaloneSessionOptions = {
  readonly settings: TranslationSettings;
  /** Path of Envoy's binary. */
  readonly envoy: string;
  /** A folder for sockets that only this user can access. */
  readonly folder: string;
  readonly guard: Watchdog;
  /** The environment, which locates the caches and registry credentials. Default: `process.env`. */
  readonly env?: NodeJS.ProcessEnv;
  /** If set, the last good builds of modules are saved for a later session with the same identity. */
  readonly identity?: readonly string[];
  /** File descriptor for the standard output of Envoys, whose lines may mix there. `outputs` keeps them whole. */
  readonly stdout?: number;
  readonly outputs?: Outputs;
  readonly concurrency: number;
  readonly verbose: boolean;
  readonly logsCode?: boolean;
  readonly drainMs: number;
  readonly bindAddress: string;
  /** The ports to bind in place of those of listeners. The caller may add entries for later listeners. */
  readonly localPorts?: ReadonlyMap<number, number>;
  /** Where the key of sessions and the keys of identity providers are saved. Default: the user's cache. */
  readonly keyFolder?: string;
  readonly adminPort?: number;
  readonly logger: Logger;
  readonly display: (board: StatusBoard) => Display;
  /** Returns `file:line` of an object. */
  readonly place: RowContext["place"];
};

/** Pass objects to `reconciler.apply` to change what is served. */
export type Session = {
  readonly reconciler: Reconciler;
  readonly board: StatusBoard;
  readonly display: Display;
  /** The Gateways with their Envoys. */
  readonly members: EnvoyFleet["members"];
  readonly clients: AdsServer["clients"];
  readonly barrier: AdsServer["barrier"];
  /** Shows problems with their new lines, after objects have moved in their files. */
  readonly refreshPlaces: () => void;
  /** Resolves when everything applied so far is published, and each new Envoy listens or has failed. */
  readonly settled: () => Promise<void>;
  /** Drains and stops everything. */
  readonly close: () => Promise<void>;
  /** Kills all Envoys at once, and stops restoring the folder, so that it can be removed. */
  readonly kill: () => void;
};

export async function startSession(options: StandaloneSessionOptions): Promise<Session> {
  const { logger, folder, settings } = options;
  const modules = createDelivery({
    ...userStoreOptions(options.env ?? process.env),
    logger,
    sharesDisk: true,
    tryModule: async (candidate, signal) => {
      if (!("plugin" in candidate) && candidate.architecture !== hostArchitecture)
        throw new Error(`this machine cannot try the build for ${candidate.architecture}`);
      return tryModule(options.envoy, candidate, { signal, watchdog: options.guard });
    },
  });
  const methods = { ...modules.serving.methods, ...createJwksMethods((id) => providers.fetchKeys(id)) };
  const ads = createAdsServer({
    logger: demoteInfoToDebug(logger),
    ...modules.serving,
    methods,
    collections: scopeCollections,
  });
  const adsPath = join(folder, "ads.sock");
  const folderKeeper = createFolderKeeper(folder);
  const keyModule = keyModuleFiles();
  const outbound = findOutbound();
  const files = new Map<string, string | Uint8Array>(keyModule);
  if (!outbound.hasUsualAuthorities) files.set(caFile, outbound.authorities());
  await folderKeeper.keep(async () => {
    if (!existsSync(adsPath)) await ads.listen(`unix:${adsPath}`);
    // The file is never overwritten, since that would change the code while an Envoy runs it.
    for (const [name, bytes] of files) if (!existsSync(join(folder, name))) writeFileSync(join(folder, name), bytes);
  });
  const cache = userCacheFolder(options.env ?? process.env);
  const startPersistingRecords = options.identity && persistTrialRecords(modules, cache, options.identity, logger);
  const { keyFolder = cache } = options;
  const sessionKey = readOrCreateSessionKey(keyFolder, logger);
  const keyCache = createFileCache(join(keyFolder, "keys"), logger, "keys cannot be saved");
  const providers = createProviderStore({ logger: demoteInfoToDebug(logger), memory: keyCache, allowsLoopback: true });
  const reconciler = createReconciler({
    logger,
    settings: {
      ...settings,
      sessionKey,
      keyModuleFolder: folder,
      ...(process.platform !== "linux" && { keepsTablesWhole: true }),
      socketFolder: folder,
      outbound,
      ...(files.has(caFile) && { caFile: join(folder, caFile) }),
    },
    checkExtension,
    publisher: ads,
    modules,
    providers,
    readStatistics: (proxy, path) => {
      const socketPath = fleet.members().get(gatewayOf(proxy))?.adminSocketPath;
      if (socketPath === undefined) return new Map();
      return new Map([[socketPath, callAdmin({ socketPath }, "GET", path).then((answer) => answer?.body)]]);
    },
  });
  const stopRenewing = reconciler.onRound(() => {
    stopRenewing();
    startPersistingRecords?.();
  });
  reconciler.countMeshNodes({ kind: "none", message: "standalone mode has no mesh" });
  const board = createStatusBoard(rowContext(reconciler, () => fleet, options.place));
  const display = options.display(board);
  const feed = createBoardFeed({ board, statusOf: reconciler.statuses.get, show: display.show });
  const adminPorts = options.adminPort === undefined ? undefined : createAdminPorts(options.adminPort, logger);
  const waiting = new Set<() => void>();

  const fleet: EnvoyFleet = createEnvoyFleet({
    wants: () => addressRequestsOf(reconciler),
    place: reconciler.place,
    published: reconciler.settled,
    report: reconciler.report,
    host: await inspectHostNetwork(),
    bindAddress: options.bindAddress,
    localPorts: options.localPorts,
    envoy: {
      binary: options.envoy,
      concurrency: options.concurrency,
      verbose: options.verbose,
      logsCode: options.logsCode,
      guard: options.guard,
      prepare: folderKeeper.check,
      ...(options.stdout === undefined ? {} : { stdout: options.stdout }),
      outputs: options.outputs ?? {},
      bootstrap: (gateway, adminPath) =>
        JSON.stringify(
          buildBootstrap({
            nodeId: gateway,
            nodeCluster: configurationOf(gateway),
            ads: { path: adsPath },
            admin: { path: adminPath },
            maxHeapBytes: heapLimitOf(reconciler.ir.proxies.get(gateway)?.deployment),
          }),
        ),
    },
    folder,
    drainMs: options.drainMs,
    logger,
    onChange: () => {
      updateAdminPorts(adminPorts, fleet);
      display.show(board.refreshGateways());
      for (const wake of waiting) wake();
    },
  });

  // The table shows each listener's filters, which can change without a change of status.
  const changedListeners = reconciler.translation.listenerGroups.watch();
  const changedProxies = reconciler.ir.proxies.watch();
  const warnOfIgnored = createIgnoredSettingsWarner(logger);
  const stopRounds = reconciler.onRound(({ statuses }) => {
    fleet.refresh();
    for (const key of changedProxies.take()) {
      const proxy = reconciler.ir.proxies.get(key);
      warnOfIgnored(key, proxy && (proxy.deployment ?? {}));
    }
    feed.push([...statuses, ...changedListeners.take()]);
  });

  /** Whether an Envoy is starting for the first time. Those that have exited are not waited for. */
  const isAnyEnvoyStarting = () =>
    [...fleet.members().values()].some(
      ({ spot, state, restarts }) => spot.kind === "placed" && state.kind === "pending" && restarts === 0,
    );

  async function settled(): Promise<void> {
    await reconciler.settled();
    await fleet.planned();
    await Promise.all([modules.settled(), providers.settled()]);
    while (isAnyEnvoyStarting())
      await new Promise<void>((resolve) => waiting.add(resolve)).finally(() => waiting.clear());
    await reconciler.settled();
    await feed.settled();
  }

  return {
    reconciler,
    board,
    display,
    members: fleet.members,
    clients: ads.clients,
    barrier: ads.barrier,
    refreshPlaces: () => feed.push(board.troubled()),
    settled,
    close: async () => {
      stopRounds();
      adminPorts?.close();
      await fleet.close();
      await folderKeeper.close();
      for (const name of files.keys()) rmSync(join(folder, name), { force: true });
      await reconciler.close();
      providers.close();
      await ads.close(0);
      await modules.close();
      display.close();
    },
    kill: () => {
      fleet.kill();
      void folderKeeper.close();
    },
  };
}

function addressRequestsOf({ ir, store }: Reconciler): readonly GatewaySocketNeeds[] {
  return [...ir.proxies.keys()].map((key) => ({
    key,
    ports: [...new Set(ir.proxies.get(key)?.ports.map(({ port }) => port))],
    requested: store.objects.Gateway.get(key)?.spec.addresses ?? [],
  }));
}

function rowContext(
  { store, translation }: Reconciler,
  fleet: () => EnvoyFleet,
  place: RowContext["place"],
): RowContext {
  return {
    member: (gateway) => fleet().members().get(gateway),
    listeners: createListenerLookup(store),
    filters: (kind, key, name) =>
      describeFilters(
        translation.listenerGroups.get(parentKey(kind, key))?.listeners.find((each) => each.name === name),
      ),
    hostnames: (kind, key) =>
      kind === "HTTPRoute" || kind === "GRPCRoute" || kind === "TLSRoute"
        ? (store.objects[kind].get(key)?.spec.hostnames ?? [])
        : [],
    place,
  };
}

function describeFilters(listener: ListenerView | undefined): readonly string[] {
  if (listener?.blocked) return ["an invalid filter (500)"];
  return (listener?.filters ?? []).map(({ filter, origin }) =>
    origin?.kind === "HTTPFilter" ? `${origin.name} (${shortNameOf(filter)})` : shortNameOf(filter),
  );
}

function updateAdminPorts(ports: AdminPorts | undefined, fleet: EnvoyFleet): void {
  const paths = [...fleet.members()].flatMap(([key, { adminSocketPath }]): [string, string][] =>
    adminSocketPath === undefined ? [] : [[key, adminSocketPath]],
  );
  ports?.update(new Map(paths));
}

/**
 * Turns a logger's info into debug messages. It is for the connections of Envoys, whose state the table already shows.
 */
const demoteInfoToDebug = (logger: Logger): Logger => ({
  debug: (fields, message) => logger.debug(fields, message),
  info: (fields, message) => logger.debug(fields, message),
  warn: (fields, message) => logger.warn(fields, message),
  error: (fields, message) => logger.error(fields, message),
  child: (fields) => demoteInfoToDebug(logger.child(fields)),
});

/**
 * Warns of the settings of `proxy` that would replace Envoy's pods in a cluster, and that a user can expect to work
 * here too. Call the result with each new version of a Gateway's settings, or with undefined when the Gateway is gone.
 */
function createIgnoredSettingsWarner(logger: Logger) {
  const known = new Map<string, ProxyDeployment>();
  return (gateway: string, deployment: ProxyDeployment | undefined): void => {
    const before = known.get(gateway);
    if (deployment === undefined) return void known.delete(gateway);
    known.set(gateway, deployment);
    if (deployment.logLevel !== undefined && deployment.logLevel !== before?.logLevel)
      logger.warn({ gateway }, "standalone mode ignores proxy.logLevel; --log-level debug shows more of Envoy's log");
    if (before !== undefined && heapLimitOf(before) !== heapLimitOf(deployment))
      logger.warn({ gateway }, "a running Envoy keeps the limit of its heap; restart to apply proxy.resources");
  };
}

/**
 * Reads or creates the key from which OIDC filters derive their session keys. If it cannot be saved in its file,
 * sessions end with the process.
 */
function readOrCreateSessionKey(folder: string, logger: Logger): Sensitive {
  const file = join(folder, "session-key");
  const generatedKey = randomBytes(32).toString("base64");
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, generatedKey, { flag: "wx", mode: 0o600 });
  } catch {
    // Either the file already exists, or the read below reports the failure.
  }
  try {
    const stored = readFileSync(file, "utf8").trim();
    if (stored.length >= generatedKey.length) return new Sensitive(stored);
  } catch (error) {
    logger.debug({ file, err: error }, "the session key cannot be saved");
  }
  return new Sensitive(generatedKey);
}
