// A Gateway in standalone mode. It runs in this process, which therefore sees when Envoy has accepted an edit.
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import { createLogDisplay, startSession } from "../../../../operator/src/standalone/index.ts";
import { createLogger, silentLogger } from "../../../../operator/src/core/lib/index.ts";
import { createWatchdog } from "../../../../operator/src/serve/envoy/index.ts";
import { freePort } from "../../../support/free-port.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { controllerName, rootNamespace } from "../../../support/translation.ts";
import { patienceMs, until } from "../../../support/wait.ts";
import { objectsOf } from "./objects.ts";
import { authority, host } from "./platform.ts";
import { countAt, createApplier, describeStatuses, hasStepsLeft, type Proxy, writeHastyEnvoy } from "./proxy.ts";
import type { Servers } from "./servers.ts";

export type GatewayOptions = Pick<Proxy, "drainsFast"> & { readonly workers: number };

export async function startGateway(
  closing: AsyncDisposableStack,
  servers: Servers,
  { drainsFast, workers }: GatewayOptions,
): Promise<Proxy> {
  const folder = temporaryFolder("edits");
  const ports = { plain: await freePort(), tls: await freePort(), other: await freePort() };
  let log = "";
  const session = await startSession({
    settings: { controllerName, rootNamespace, isOnlyController: true },
    envoy: await writeHastyEnvoy(folder, drainsFast),
    folder,
    guard: closing.adopt(createWatchdog(folder), ({ close }) => close()),
    concurrency: workers,
    verbose: false,
    drainMs: 0,
    bindAddress: "127.0.0.1",
    logger: createLogger({ level: "error", format: "text", write: (line) => (log = `${log}${line}`.slice(-8_000)) }),
    display: () => createLogDisplay(silentLogger),
    place: () => undefined,
  });
  closing.defer(session.close);
  const { reconciler } = session;
  const apply = createApplier(reconciler);
  const member = () => session.members().get("team-a/gw");
  const hasDied = () => (member()?.restarts ?? 0) > 0;

  async function isApplied(): Promise<boolean> {
    await session.settled();
    if (await hasStepsLeft(reconciler)) return false;
    await reconciler.settled();
    return session.clients().length > 0 && session.clients().every(({ isCurrent }) => isCurrent);
  }

  return {
    serve: async (state) => {
      apply(objectsOf(state, { servers, address: "127.0.0.1", entrance: { kind: "gateway", ports } }));
      reconciler.synced();
      const explain = () => `Envoy has the edit\n${log}`;
      await until(async () => hasDied() || (await isApplied()), patienceMs, explain);
    },
    connect: (protocol) =>
      protocol === "HTTP/1.1"
        ? connect(ports.plain, "127.0.0.1")
        : connectTls(ports.tls, "127.0.0.1", {
            servername: host,
            ALPNProtocols: ["h2"],
            ca: authority.certificate,
          }),
    scheme: "https",
    count: (pattern) => countAt(member()?.adminSocketPath ?? "", pattern),
    hasDied,
    drainsFast,
    log: () => log + describeStatuses(reconciler),
  };
}
