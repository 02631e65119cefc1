// Builds a module, serves it to the operator, and puts it into the shop's Envoys.
import { once } from "node:events";
import { createServer } from "node:http";
import type { Pod } from "@gatewright/crd-types/core/v1";
import { send, type Target } from "../support/http-client.ts";
import { bareManifest } from "../support/manifest.ts";
import { buildModule } from "../support/native-module.ts";
import { apply, get, kubectl, waitFor } from "./clients.ts";
import { system } from "./installation.ts";
import { networks, ports } from "./places.ts";
import { envoyPods } from "./shop.ts";

const host = `${networks.IPv4.host}:${ports.modules}`;
const extension = "trafficextension/hello";

/** For a MeshConfig. */
export const modulesBy = (delivery: "Mirror" | "Agent") => ({
  modules: { enabled: true, delivery, versionEnforcement: "Disabled", fetch: { insecureHosts: [host] } },
});

/** Returns once responses have the greeting. The module fails on the paths `/hang`, `/abort` and `/allocate`. */
export async function useModule(target: Target, greeting: string): Promise<void> {
  const { bytes, sha256 } = await buildModule("faulty", { GREETING: greeting, FAULT_BY_PATH: "1" });
  const server = createServer((_, response) => response.end(bytes)).listen(ports.modules, networks.IPv4.host);
  try {
    await once(server, "listening");
    await apply(
      system,
      bareManifest("TrafficExtension", "hello", {
        dynamicModule: { filterName: "hello", url: `http://${host}/${greeting}.so`, sha256 },
      }),
    );
    await waitFor(`the module ${greeting}`, async () => {
      const { headers } = await send(target, "/");
      if (String(headers["x-greeting"]).startsWith(greeting)) return true;
      throw new Error(JSON.stringify(await moduleStatus()));
    });
  } finally {
    server.close().closeAllConnections();
  }
}

export const removeModule = (): Promise<string> => kubectl(["delete", "-n", system, extension, "--ignore-not-found"]);

type Condition = { readonly type: string; readonly reason: string; readonly message: string };

/** The condition `Programmed`. */
export async function moduleStatus(): Promise<Condition | undefined> {
  const { status } = await get<{ status?: { conditions?: readonly Condition[] } }>(system, extension);
  return status?.conditions?.find(({ type }) => type === "Programmed");
}

const envoyOf = (pod: Pod | undefined) => pod?.status?.containerStatuses?.find(({ name }) => name === "envoy");

/** Requests a path on which the module fails, waits until the kubelet has restarted Envoy, and returns how that had ended. */
export async function provoke(target: Target, path: "/hang" | "/abort" | "/allocate") {
  const before = envoyOf((await envoyPods())[0])?.restartCount;
  await send(target, path).catch(() => undefined);
  return await waitFor("Envoy's restart", async () => {
    const [pod] = await envoyPods();
    const { restartCount, lastState } = envoyOf(pod) ?? {};
    return (
      restartCount !== before && lastState?.terminated && { ...lastState.terminated, pod: pod?.metadata?.name ?? "" }
    );
  });
}
