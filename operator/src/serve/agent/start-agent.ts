import { chmod, mkdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { adsMethods, type ClientNode, createGrpcServer, createJwksMethods, removeStaleSocket } from "../ads/index.ts";
import { createLocalDatabases, createMirrorDatabaseSupply, getFromMirror, moduleMetrics } from "../delivery/index.ts";
import type { Logger } from "../../core/lib/index.ts";
import { createModuleStore, type HttpClient } from "../../modules/index.ts";
import { createMetrics, serveMetrics } from "../../core/telemetry/index.ts";
import { createConversionCounters, mirrorPrefix } from "../relay/index.ts";
import { createAgentModules } from "./agent-modules.ts";
import { fetchJwksFromOperator } from "./operator-client.ts";
import { type AccessOptions, readOperatorAccess } from "./operator-access.ts";
import { openAgentSession } from "./session.ts";

export type AgentOptions = AccessOptions & {
  /** The Unix socket on which Envoy connects. */
  readonly socket: string;
  /** The folder for modules, which Envoy must see under the same path. */
  readonly cacheFolder: string;
  readonly architecture?: string;
  readonly metricsPort?: number;
  readonly logger: Logger;
};

export type Agent = { readonly close: () => Promise<void> };

const databasePollMs = 5_000;
const maxReceiveBytes = 64 * 1024 * 1024;

/** Starts the xDS proxy that runs beside an Envoy and gives it modules as local files. Rejects if it cannot run. */
export async function startAgent(options: AgentOptions): Promise<Agent> {
  const { socket, logger, metricsPort } = options;
  const access = () => readOperatorAccess(options);
  // Read the certificate files once now, so that a missing one fails the start instead of each connection.
  access();
  const cacheFolder = resolve(options.cacheFolder);
  for (const folder of [cacheFolder, dirname(socket)]) await mkdir(folder, { recursive: true });
  const mirror: HttpClient = {
    get: ({ pathname }, { signal }) => getFromMirror(access(), pathname, signal),
    isInsecure: () => false,
  };
  const store = createModuleStore({
    ...options,
    cacheFolder,
    clientFor: (url) => (url.startsWith(mirrorPrefix) ? mirror : undefined),
  });
  let nodeCluster = "";
  const supply = createMirrorDatabaseSupply(access, () => nodeCluster);
  const databases = createLocalDatabases({
    folder: join(cacheFolder, "in-use"),
    supply,
    pollMs: databasePollMs,
    logger,
  });
  const session = {
    databases,
    onNode: ({ cluster }: ClientNode) => void (nodeCluster = cluster),
    access,
    logger,
    modules: createAgentModules(store, options.architecture),
    conversions: createConversionCounters(),
  };
  const server = createGrpcServer({
    methods: {
      ...adsMethods((call) => openAgentSession(call, session)),
      ...createJwksMethods((id) => fetchJwksFromOperator(access, id)),
    },
    maxReceiveBytes,
    keepaliveMs: 30_000,
  });
  const metrics = createMetrics();
  for (const definition of moduleMetrics(store, session.conversions)) metrics.define(definition);
  try {
    await removeStaleSocket(socket);
    await server.listen(`unix:${socket}`);
    // Only this user may connect, because a client gets the Gateway's certificates.
    await chmod(socket, 0o600);
    const endpoint = metricsPort === undefined ? undefined : await serveMetrics(metricsPort, metrics);
    logger.info({ socket }, "waiting for Envoy");
    return {
      close: async () => {
        await server.close(0);
        await Promise.all([store.close(), databases.close(), endpoint?.close()]);
      },
    };
  } catch (error) {
    await Promise.all([server.close(0), store.close()]);
    throw error;
  }
}
