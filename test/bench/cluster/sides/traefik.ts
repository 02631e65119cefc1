// Traefik, as conda-forge builds it. One process is both control plane and proxy.
import path from "node:path";
import { fromCondaForge } from "../../../support/install-once.ts";
import { httpPort, httpsPort } from "../objects.ts";
import { hostAddress } from "../own-network.ts";
import { startProgram, until } from "../program.ts";
import type { Side } from "./side.ts";

const version = "3.7.1";
const management = "127.0.0.1:8081";

/** Its defaults, with the metrics that its Helm chart turns on. It serves a listener only at a port that it is started with. */
const settings = {
  "global.checkNewVersion": false,
  "global.sendAnonymousUsage": false,
  "entryPoints.http.address": `:${httpPort}`,
  "entryPoints.https.address": `:${httpsPort}`,
  "entryPoints.traefik.address": management,
  "providers.kubernetesGateway.statusAddress.ip": hostAddress,
  "metrics.prometheus": true,
  ping: true,
};

export async function createTraefik(): Promise<Side> {
  const program = path.join(await fromCondaForge([`traefik=${version}`]), "traefik");
  return {
    name: "traefik",
    version,
    className: "traefik",
    controllerName: "traefik.io/gateway-controller",
    writesStatuses: true,
    metricsUrl: `http://${management}/metrics`,
    prepare: () => Promise.resolve(),
    start: async ({ folder, kubeconfig }) => {
      const running = startProgram({
        name: "traefik",
        logFile: path.join(folder, "traefik.log"),
        command: [program, ...Object.entries(settings).map(([name, value]) => `--${name}=${value}`)],
        // As many threads as an Envoy has workers.
        env: { KUBECONFIG: kubeconfig, GOMAXPROCS: "2" },
      });
      const isReady = () =>
        fetch(`http://${management}/ping`, { method: "HEAD" }).then(
          ({ ok }) => ok,
          () => false,
        );
      await until("Traefik is ready", isReady, { of: running, withinMs: 300_000 });
      return running;
    },
  };
}
