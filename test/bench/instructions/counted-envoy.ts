import type { EnvoyOptions } from "../cluster/envoy.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { slowTimers, underValgrind } from "../counts/instructions.ts";
import { bareResources } from "../traffic/bare-envoy.ts";
import { podPort } from "../traffic/objects.ts";

const barePort = 11_000;

/** Makes Envoy run under Valgrind, and adds a bare listener. */
export function counted(options: EnvoyOptions): EnvoyOptions {
  const { static_resources: own, ...rest } = JSON.parse(options.bootstrap);
  const bare = bareResources(barePort, podPort, hostAddress);
  const resources = {
    ...own,
    listeners: [...(own.listeners ?? []), ...bare.listeners],
    clusters: [...own.clusters, ...bare.clusters],
  };
  return {
    ...options,
    bootstrap: JSON.stringify({ ...rest, ...slowTimers, static_resources: resources }),
    wrapper: ["sh", "-c", `${underValgrind(options.folder)} "$@"`, "sh"],
  };
}
