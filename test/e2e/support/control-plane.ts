// The control plane in process, on a Unix socket, and a real Envoy beside it: for tests that stop one while the other runs.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { JsonObject } from "@bufbuild/protobuf";
import { type AdsServer, type AdsServerOptions, createAdsServer } from "../../../operator/src/serve/ads/index.ts";
import { silentLogger } from "../../../operator/src/core/lib/index.ts";
import {
  createReconciler,
  type Reconciler,
  type ReconcilerOptions,
} from "../../../operator/src/serve/reconcile/index.ts";
import { type Change, storedKindOf, storeKeyOf } from "../../../operator/src/core/store/index.ts";
import {
  type BootstrapOptions,
  buildBootstrap,
  checkExtension,
  keyModuleFiles,
  scopeCollections,
} from "../../../operator/src/xds/index.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { parseDocuments } from "../../support/golden.ts";
import { admit } from "../../support/translation.ts";

export type ControlPlane = {
  readonly reconciler: Reconciler;
  readonly ads: AdsServer;
  /** Applies the objects of a YAML text, with a generation where one is given, and waits until they are published. */
  readonly apply: (yaml: string, generation?: number) => Promise<void>;
  readonly close: () => Promise<void>;
};

const proxy = "team-a/gw";

/** Objects as the API server would hand them over: defaulted, with a generation. */
export function changesOf(yaml: string, generation = 1): readonly Change[] {
  return parseDocuments(yaml).flatMap((document) => {
    const object = admit(document);
    const kind = storedKindOf(object.apiVersion, object.kind);
    const named = { ...object, metadata: { ...object.metadata, generation } };
    return kind === undefined ? [] : [{ kind, key: storeKeyOf(named), object: named } as unknown as Change];
  });
}

/** Puts the module for split route tables where the Envoy of this folder looks for it. */
export async function writeKeyModule(folder: string): Promise<void> {
  for (const [name, bytes] of keyModuleFiles()) await writeFile(join(folder, name), bytes);
}

export async function startControlPlane(
  folder: string,
  options: Partial<ReconcilerOptions> = {},
  adsOptions: Partial<AdsServerOptions> = {},
): Promise<ControlPlane> {
  const ads = createAdsServer({
    logger: silentLogger,
    collections: scopeCollections,
    ...adsOptions,
  });
  const reconciler = createReconciler({
    logger: silentLogger,
    settings: {
      controllerName: "gatewright.dev/gateway-controller",
      rootNamespace: "gatewright-system",
      keyModuleFolder: folder,
    },
    checkExtension,
    publisher: ads,
    ...options,
  });
  reconciler.place(proxy, {
    addresses: [{ type: "IPAddress", value: "127.0.0.1" }],
    bind: (port) => ({ address: "127.0.0.1", port }),
  });
  reconciler.report(proxy, { kind: "ready" });
  await ads.listen(`unix:${join(folder, "ads.sock")}`);
  return {
    reconciler,
    ads,
    apply: async (yaml, generation) => {
      reconciler.apply(changesOf(yaml, generation));
      reconciler.synced();
      await reconciler.settled();
    },
    close: async () => {
      await reconciler.close();
      await ads.close(0);
    },
  };
}

export type DataPlane = { readonly pid: number; readonly kill: (signal?: NodeJS.Signals) => Promise<void> };

export type DataPlaneOptions = {
  /** Modifies Envoy's bootstrap. */
  readonly alter?: (bootstrap: JsonObject) => JsonObject;
  readonly env?: NodeJS.ProcessEnv;
  readonly limits?: Pick<BootstrapOptions, "maxHeapBytes" | "maxConnections" | "watchesCgroup">;
  /** Default: 1. */
  readonly workers?: number;
};

/** Starts an Envoy that takes its configuration from the socket in `folder`, whether or not anybody serves it yet. */
export async function startDataPlane(
  folder: string,
  { alter = (bootstrap) => bootstrap, env = {}, limits, workers = 1 }: DataPlaneOptions = {},
): Promise<DataPlane> {
  const config = join(folder, "bootstrap.json");
  const bootstrap = buildBootstrap({
    nodeId: "envoy-1",
    nodeCluster: proxy,
    ads: { path: join(folder, "ads.sock") },
    admin: { path: join(folder, "admin.sock") },
    ...limits,
  });
  await writeFile(config, JSON.stringify(alter(bootstrap)));
  const child = spawn(
    await envoyBinary(),
    ["-c", config, "--use-dynamic-base-id", "--concurrency", String(workers), "--log-level", "error"],
    { stdio: "ignore", env: { ...process.env, ...env } },
  );
  const exited = once(child, "exit");
  return {
    pid: child.pid ?? 0,
    kill: async (signal = "SIGKILL") => {
      child.kill(signal);
      await exited;
    },
  };
}
