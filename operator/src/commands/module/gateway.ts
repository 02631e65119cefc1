// Runs a local Gateway with one TrafficExtension in front of an echo backend, for `gatewright module test`.
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { text } from "node:stream/consumers";
import { loadText } from "../../cluster/source/index.ts";
import { fieldOf, type Fields, listOf, type Logger, silentLogger, sleep, textOf } from "../../core/lib/index.ts";
import { statusKey } from "../../gatewayapi/index.ts";
import { callAdmin, createWatchdog, type Outputs } from "../../serve/envoy/index.ts";
import { createLogDisplay, createRunFolder, removeRunFolder, startSession } from "../../standalone/index.ts";
import type { ExtensionManifest } from "./extension.ts";

export type TestGatewayOptions = {
  /** The path of Envoy's binary. */
  readonly envoy: string;
  readonly env: NodeJS.ProcessEnv;
  /** Gets what Envoy and the module write. */
  readonly logger: Logger;
  /** Gets the module's standard output. */
  readonly outputs: Outputs;
};

/** `problems` say why the extension does not run. */
export type TestGateway = { readonly port: number; readonly problems: readonly string[] };

const controllerName = "gatewright.dev/module-test";
const loopback = "127.0.0.1";
const maxWaitMs = 180_000;

export async function withTestGateway<T>(
  extension: ExtensionManifest,
  options: TestGatewayOptions,
  use: (gateway: TestGateway) => Promise<T>,
): Promise<T> {
  const rootNamespace = textOf(extension.metadata["namespace"]);
  const backend = createServer(echo);
  const folder = await createRunFolder(options.env);
  const watchdog = createWatchdog(folder);
  const session = await startSession({
    ...options,
    folder,
    guard: watchdog,
    settings: { controllerName, rootNamespace },
    concurrency: 1,
    verbose: false,
    logsCode: true,
    drainMs: 0,
    bindAddress: loopback,
    display: () => createLogDisplay(silentLogger),
    place: () => undefined,
  });

  /** Whether the extension runs. A status without problems is not enough, since a slow module may still be loading. */
  async function isExtensionServing(port: number): Promise<boolean> {
    const key = statusKey("TrafficExtension", `${rootNamespace}/${textOf(extension.metadata["name"])}`);
    const conditions = listOf(fieldOf(session.reconciler.statuses.get(key)?.status, "conditions"));
    const programmed = conditions.find((condition) => fieldOf(condition, "type") === "Programmed");
    const [member] = session.members().values();
    const socketPath = member?.adminSocketPath;
    if (fieldOf(programmed, "status") !== "True" || socketPath === undefined) return false;
    return (await callAdmin({ socketPath }, "GET", "/listeners"))?.body.includes(`:${port}\n`) === true;
  }

  const errors = () => session.board.problems().filter(({ isWarning }) => !isWarning);

  async function waitForLoadResult(port: number): Promise<readonly string[]> {
    for (const deadline = Date.now() + maxWaitMs; Date.now() < deadline; await sleep(20, undefined)) {
      // Envoy's test load of the module is repeated after a timeout.
      const permanentErrors = errors().filter(({ reason }) => reason !== "Pending" && reason !== "TimedOut");
      if (permanentErrors.length > 0) return permanentErrors.map(({ message }) => message);
      if ([...session.members().values()].some(({ restarts }) => restarts > 0)) return ["Envoy has exited"];
      if (await isExtensionServing(port)) return [];
    }
    return [`it does not serve after ${maxWaitMs / 1_000} s`, ...errors().map(({ message }) => message)];
  }

  try {
    const backendPort = await listen(backend);
    const portFinder = createServer();
    const port = await listen(portFinder);
    await portFinder[Symbol.asyncDispose]();
    const objects = [...supportingObjects(rootNamespace, port, backendPort), extension];
    const json = objects.map((object) => JSON.stringify(object)).join("\n");
    session.reconciler.apply(loadText("test", Buffer.from(json)).changes);
    session.reconciler.synced();
    await session.settled();
    return await use({ port, problems: await waitForLoadResult(port) });
  } finally {
    await session.close();
    backend.close().closeAllConnections();
    await removeRunFolder(folder);
    watchdog.close();
  }
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, loopback), "listening");
  return Number(fieldOf(server.address(), "port"));
}

const echo: RequestListener = (request, response) => {
  const { method, url: path, headers } = request;
  response.setHeader("content-type", "application/json");
  text(request).then(
    (body) => response.end(JSON.stringify({ method, path, headers, body })),
    () => response.destroy(),
  );
};

function supportingObjects(namespace: string, port: number, backendPort: number): readonly Fields[] {
  const name = "test";
  const metadata = { namespace, name };
  const [gateway, config] = ["gateway.networking.k8s.io/v1", "config.aether.io"];
  const parametersRef = { group: config, kind: "MeshConfig", ...metadata };
  const listeners = [{ name, port, protocol: "HTTP" }];
  // The access log would come between the lines that the module prints.
  const settings = { modules: { enabled: true }, telemetry: { accessLog: { enabled: false } } };
  const rules = [{ backendRefs: [{ name, port: 80 }] }];
  return [
    { apiVersion: `${config}/v1`, kind: "MeshConfig", metadata, spec: settings },
    { apiVersion: gateway, kind: "GatewayClass", metadata: { name }, spec: { controllerName, parametersRef } },
    { apiVersion: gateway, kind: "Gateway", metadata, spec: { gatewayClassName: name, listeners } },
    { apiVersion: gateway, kind: "HTTPRoute", metadata, spec: { parentRefs: [{ name }], rules } },
    { apiVersion: "v1", kind: "Service", metadata, spec: { ports: [{ name, port: 80 }] } },
    {
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: { ...metadata, labels: { "kubernetes.io/service-name": name } },
      addressType: "IPv4",
      ports: [{ name, port: backendPort }],
      endpoints: [{ addresses: [loopback] }],
    },
  ];
}
