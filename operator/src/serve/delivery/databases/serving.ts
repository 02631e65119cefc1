import { hash, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { copyFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { gatewayOf } from "../../../core/ir/index.ts";
import { createDatabaseStore, type DatabaseStore, type ModuleStoreOptions } from "../../../modules/index.ts";
import type { AdsServerOptions } from "../../ads/index.ts";
import type { EnvoyDatabases } from "../../relay/index.ts";
import { createLocalDatabases, type DatabaseSupply, type LocalDatabases } from "./local-databases.ts";
import { findDatabaseFile, type MirrorAccess } from "./mirror.ts";

type ModuleDelivery = {
  readonly serving: Required<Pick<AdsServerOptions, "findFile">>;
  readonly close: () => Promise<void>;
};

/**
 * Adds GeoIP databases to the operator's delivery of files to Envoys. With `sharesDisk`, it also copies them to where
 * each Envoy reads them, as the agent (Envoy's sidecar) would.
 */
export function withDatabaseDelivery<D extends ModuleDelivery>(
  createModuleDelivery: (databasesOf?: (proxy: string) => EnvoyDatabases) => D,
  options: ModuleStoreOptions & MirrorAccess & { readonly sharesDisk?: boolean },
): D & { readonly databases: DatabaseStore } {
  const store = createDatabaseStore(options);
  const folder = join(options.cacheFolder, `in-use-${randomUUID()}`);
  const byGateway = new Map<string, LocalDatabases>();

  function localDatabasesFor(proxy: string): LocalDatabases {
    const gateway = gatewayOf(proxy);
    const supply: DatabaseSupply = {
      // With a shared disk there are no other replicas to compare with. So each offer gets the current time, and always
      // replaces the local file, even if the Gateway has moved to a class with an older database.
      offer: async (kind) => {
        const database = store.find(gateway, kind);
        return database && { sha256: database.sha256, fetchedAtMs: performance.now() };
      },
      hasFailed: (kind) => store.hasFailed(gateway, kind),
      save: async (kind, { sha256 }, path) => {
        const database = store.find(gateway, kind);
        if (database?.sha256 !== sha256) throw new Error("it was replaced meanwhile");
        await copyFile(database.path, path);
      },
    };
    const localOptions = { folder: join(folder, hash("sha256", gateway)), supply, pollMs: 500, logger: options.logger };
    const local = byGateway.get(gateway) ?? createLocalDatabases(localOptions);
    byGateway.set(gateway, local);
    return local;
  }

  const delivery = createModuleDelivery(options.sharesDisk ? localDatabasesFor : undefined);
  const findFile: ModuleDelivery["serving"]["findFile"] = async (path, peer) =>
    (await delivery.serving.findFile(path, peer)) ?? findDatabaseFile(path, peer, store, options);
  return {
    ...delivery,
    databases: store,
    serving: { ...delivery.serving, findFile },
    close: async () => {
      await Promise.all([delivery.close(), store.close(), ...byGateway.values().map((local) => local.close())]);
      // Even with `force`, `rm` would throw if the cache's path is not a folder.
      if (existsSync(folder)) await rm(folder, { recursive: true, force: true });
    },
  };
}
