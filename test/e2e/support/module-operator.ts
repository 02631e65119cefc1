// The operator without a cluster: translation, modules, and xDS with mTLS.
import { EventEmitter, once } from "node:events";
import { basename, join } from "node:path";
import { createDelivery, type Delivery, type DeliveryOptions } from "../../../operator/src/serve/delivery/index.ts";
import {
  authorizeProxy,
  createIdentity,
  isReplicaCertificate,
  type OperatorIdentity,
} from "../../../operator/src/cluster/identity/index.ts";
import { createFakeApiServer } from "../../../operator/src/cluster/kubernetes/testing/index.ts";
import { createLogger, systemClock } from "../../../operator/src/core/lib/index.ts";
import { createMetrics, serveMetrics } from "../../../operator/src/core/telemetry/index.ts";
import type { ProviderStore } from "../../../operator/src/providers/index.ts";
import { createJwksMethods } from "../../../operator/src/serve/ads/index.ts";
import { freePort } from "../../support/free-port.ts";
import { serverName } from "../../support/module-proxy.ts";
import { startControlPlane } from "./control-plane.ts";
import { joinDocuments } from "./manifests.ts";
import type { StatusFile } from "./standalone.ts";

export type ModuleOperator = {
  readonly port: number;
  readonly modules: Delivery;
  /** Hashes of the files for which the mirror answers 404. */
  readonly withheld: Set<string>;
  /** The hash of each request for such a file. */
  readonly missed: readonly string[];
  /** Hashes of the files for which the mirror answers 503. */
  readonly failing: Set<string>;
  /** Advances the time of the delivery, but not its timers. */
  readonly skip: (ms: number) => void;
  /** From now on only `skip` advances that time. */
  readonly freeze: () => void;
  /** Applies objects, or YAML. */
  readonly apply: (...objects: readonly (object | string)[]) => Promise<void>;
  readonly applied: readonly string[];
  /** Ends all xDS streams, and resolves when one has opened again. */
  readonly reconnect: () => Promise<void>;
  readonly removeExtension: (name?: string) => Promise<void>;
  /** The conditions of the TrafficExtension `hello`, as lines of `Type=Status Reason: message`. */
  readonly status: () => string;
  /** The files of a configuration's Secret. */
  readonly identityOf: (configuration: string) => Promise<Readonly<Record<string, string>>>;
  readonly identity: OperatorIdentity;
  readonly metrics: () => Promise<string>;
  readonly log: () => string;
  readonly close: () => Promise<void>;
};

export async function startModuleOperator(
  folder: string,
  { providers, ...options }: Partial<DeliveryOptions> & { readonly providers?: ProviderStore } = {},
  /** An operator to close. This one takes over its port, CA, objects and records of modules. */
  lost?: ModuleOperator,
): Promise<ModuleOperator> {
  let log = "";
  const applied: string[] = [];
  const logger = createLogger({ level: "info", format: "text", write: (line) => (log += line) });
  const identity =
    lost?.identity ??
    (await createIdentity({
      api: createFakeApiServer(),
      logger,
      namespace: "gatewright-system",
      secretName: "gatewright-ca",
      serverNames: [serverName],
    }));
  let skippedMs = 0;
  let frozenMs: number | undefined;
  const clock = { ...systemClock, now: () => (frozenMs ?? performance.now()) + skippedMs };
  const modules = createDelivery({
    logger,
    clock,
    cacheFolder: join(folder, "cache"),
    authorize: authorizeProxy,
    isReplica: isReplicaCertificate,
    // As if its Envoy differed from those that serve, whose probes and rejections are tested here.
    tryModule: async () => undefined,
    ...options,
  });
  if (lost) {
    modules.trials.restore(lost.modules.trials.records());
    modules.restore(lost.modules.records());
  }
  await lost?.close();
  const withheld = new Set<string>();
  const failing = new Set<string>();
  const missed: string[] = [];
  const findFile: Delivery["serving"]["findFile"] = async (path, peer) => {
    if (failing.has(basename(path))) throw new Error("the test makes this download fail");
    return withheld.has(basename(path)) ? void missed.push(basename(path)) : modules.serving.findFile(path, peer);
  };
  const streams = new EventEmitter();
  const openRelay: Delivery["serving"]["openRelay"] = (client) => {
    streams.setMaxListeners(0).once("end", client.reconnect).emit("open");
    return modules.serving.openRelay(client);
  };
  const methods = { ...modules.serving.methods, ...(providers && createJwksMethods(providers.fetchKeys)) };
  const plane = await startControlPlane(
    folder,
    { logger, modules, ...(providers && { providers }) },
    { logger, authorize: authorizeProxy, ...modules.serving, findFile, openRelay, methods },
  );
  // Only the end of a round counts, as for the writer: in between, some tables are ahead of others.
  const readStatus = () => plane.reconciler.statuses.get("TrafficExtension gatewright-system/hello");
  let desired = readStatus();
  plane.reconciler.onRound(() => (desired = readStatus()));
  const apply: ModuleOperator["apply"] = (...objects) => {
    const yaml = joinDocuments(...objects.map((each) => (typeof each === "string" ? each : JSON.stringify(each))));
    return plane.apply(yaml, applied.push(yaml));
  };
  if (lost) {
    await apply(...lost.applied);
    await modules.settled();
    await plane.reconciler.settled();
  }
  return {
    port: await plane.ads.listen(`127.0.0.1:${lost?.port ?? 0}`, identity.credentials),
    modules,
    withheld,
    failing,
    missed,
    skip: (ms) => void (skippedMs += ms),
    // A whole number, because with a fraction (t + 10,000) - t can round to less than 10,000.
    freeze: () => void (frozenMs = Math.ceil(performance.now())),
    apply,
    applied,
    reconnect: async () => {
      const opened = once(streams, "open");
      streams.emit("end", "the test ends it");
      await opened;
    },
    removeExtension: (name = "hello") => {
      plane.reconciler.apply([{ kind: "TrafficExtension", key: `gatewright-system/${name}`, object: undefined }]);
      return plane.reconciler.settled();
    },
    status: () => {
      const conditions = (desired?.status as StatusFile["status"] | undefined)?.conditions ?? [];
      return conditions
        .map(({ type, status, reason, message }) => `${type}=${status} ${reason}: ${message}`)
        .join("\n");
    },
    identityOf: async (configuration) => {
      const data = Object.entries(await identity.proxySecretData(configuration, undefined));
      return Object.fromEntries(data.map(([name, value]) => [name, Buffer.from(value, "base64").toString()]));
    },
    identity,
    metrics: async () => {
      const [metrics, port] = [createMetrics(), await freePort()];
      for (const definition of modules.metrics) metrics.define(definition);
      const endpoint = await serveMetrics(port, metrics);
      const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
      await endpoint.close();
      return text;
    },
    log: () => log,
    close: async () => {
      await plane.close();
      await modules.close();
    },
  };
}
