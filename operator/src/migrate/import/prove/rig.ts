// The test rig of `import --prove`: runs the imported objects in a local Envoy, with echo servers as their backends.
import { setTimeout as pause } from "node:timers/promises";
import { callAdmin, createWatchdog } from "../../../serve/envoy/index.ts";
import type { TranslationSettings } from "../../../gatewayapi/index.ts";
import { type Fields, silentLogger } from "../../../core/lib/index.ts";
import { problemsOfFiles } from "../../../inspect/overview/index.ts";
import { loadText } from "../../../cluster/source/index.ts";
import { createLogDisplay, createRunFolder, removeRunFolder, startSession } from "../../../standalone/index.ts";
import { ImportError } from "../import-error.ts";
import type { SourceObject } from "../input/objects.ts";
import { sendProbes } from "./client.ts";
import { createEchoServers, loopback } from "./echo.ts";
import type { Probe, ProbeOutcome } from "./proof.ts";
import {
  createTestCertificates,
  freePorts,
  gatewayPortKey,
  gatewayPortKeys,
  proofStubEndpointSlice,
  proofStubSecrets,
  proofStubServices,
  servicePorts,
  toLocalObject,
} from "./stand-ins.ts";

export type TestRigOptions = {
  /** The path of Envoy's binary. */
  readonly envoy: string;
  readonly settings: TranslationSettings;
  readonly env: NodeJS.ProcessEnv;
  /** The name and the appProtocol of each port of a Service, by `namespace/name:port`. */
  readonly ports: Readonly<Record<string, Fields>>;
};

export type TestRig = {
  readonly problems: readonly string[];
  readonly send: (gateway: string, probes: readonly Probe[], onSent?: () => void) => Promise<readonly ProbeOutcome[]>;
};

const maxWaitMs = 120_000;

export async function withTestRig<T>(
  objects: readonly SourceObject[],
  options: TestRigOptions,
  use: (rig: TestRig) => Promise<T>,
): Promise<T> {
  const certificates = await createTestCertificates();
  const echoes = createEchoServers(certificates.server);
  const folder = await createRunFolder(options.env);
  const watchdog = createWatchdog(folder);
  const session = await startSession({
    ...options,
    folder,
    guard: watchdog,
    concurrency: 1,
    verbose: false,
    drainMs: 0,
    bindAddress: loopback,
    logger: silentLogger,
    display: () => createLogDisplay(silentLogger),
    place: () => undefined,
  });

  async function apply(values: readonly Fields[]): Promise<readonly string[]> {
    const { changes, problems } = loadText(
      "import",
      Buffer.from(values.map((value) => JSON.stringify(value)).join("\n")),
    );
    session.reconciler.apply(changes);
    session.reconciler.synced();
    await session.settled();
    return [...problemsOfFiles(problems), ...session.board.problems()].flatMap(
      ({ isWarning, object, field, message }) => (isWarning ? [] : [object, field, message].filter(Boolean).join(": ")),
    );
  }

  const envoyOfGateway = (gateway: string) => [...session.members()].find(([key]) => key === gateway)?.[1];

  /**
   * Waits until Envoy's admin interface shows a change, since Envoy applies what is published a moment later. Returns
   * that output, or undefined if the Gateway has no Envoy.
   */
  async function waitForAdminOutput(
    gateway: string,
    path: string,
    isApplied: (text: string) => boolean,
  ): Promise<string | undefined> {
    const deadline = Date.now() + maxWaitMs;
    for (;;) {
      const member = envoyOfGateway(gateway);
      if (member === undefined) return undefined;
      const socketPath = member.adminSocketPath;
      const response = socketPath && (await callAdmin({ socketPath }, "GET", path, maxWaitMs))?.body;
      if (response !== undefined && isApplied(response)) return response;
      if (member.restarts > 0 || Date.now() > deadline)
        throw new ImportError(`Envoy did not apply the configuration of Gateway ${gateway}`);
      await pause(20);
    }
  }

  try {
    const backends = servicePorts(objects, (id) => options.ports[id]);
    const slices = await Promise.all(
      backends.map(async (backend) => proofStubEndpointSlice(backend, 0, await echoes.portOf(backend.id))),
    );
    const sockets = gatewayPortKeys(objects);
    const closedPort = await echoes.reserveClosedPort();
    const free = await freePorts(sockets.length);
    const ports = new Map(sockets.map((socket, index) => [socket, free[index]]));
    const problems = await apply([
      ...objects.flatMap((object) => toLocalObject(object, ports)),
      ...proofStubServices(backends),
      ...slices,
      ...proofStubSecrets(objects, certificates),
    ]);

    async function setPods(gateway: string, service: string, livePods: number, hasDeadPod: boolean): Promise<void> {
      const backend = backends.find(({ id }) => id === service);
      const clusters = await waitForAdminOutput(gateway, "/clusters", () => true);
      // If no working rule leads to the Service, there is nothing to change. The results of the probes will show that.
      if (backend === undefined || !clusters?.includes(`${backend.namespace}/${backend.name}`)) return;
      const pods = [
        [await echoes.portOf(service), livePods > 0],
        [await echoes.portOf(service, 1), livePods > 1],
        [closedPort, hasDeadPod],
      ] as const;
      await apply(pods.map(([port, exists], pod) => proofStubEndpointSlice(backend, pod, exists ? port : undefined)));
      await waitForAdminOutput(gateway, "/clusters", (text) =>
        pods.every(([port, exists]) => text.includes(`${loopback}:${port}::`) === exists),
      );
    }

    const send: TestRig["send"] = async (gateway, probes, onSent) => {
      const portOf = ({ port, scheme }: Probe) =>
        ports.get(gatewayPortKey(gateway, port ?? (scheme === "https" ? 443 : 80)));
      const target = { address: loopback, portOf, usesProxyProtocol: true, credentials: certificates.client };
      const served = session.reconciler.ir.proxies;
      const listenerPorts = [...served.keys()].flatMap((key) =>
        key === gateway ? (served.get(key)?.ports ?? []) : [],
      );
      await waitForAdminOutput(gateway, "/listeners", (text) =>
        listenerPorts.every(({ port }) => text.includes(`:${port}\n`)),
      );
      await waitForAdminOutput(gateway, "/stats?filter=workers_started", (text) => text.includes(": 1"));
      const outcomes: ProbeOutcome[] = [];
      for (const group of Map.groupBy(
        probes.entries(),
        ([, probe]) => probe.session ?? JSON.stringify(probe.outage),
      ).values()) {
        const { outage, session: service = outage?.service } = group[0]?.[1] ?? {};
        if (service !== undefined)
          await setPods(gateway, service, outage ? Number(!outage.isTotal) : 2, outage !== undefined);
        const got = await sendProbes(
          target,
          group.map(([, probe]) => probe),
          onSent,
        );
        for (const [at, [index]] of group.entries()) outcomes[index] = got[at] ?? {};
        if (service !== undefined) await setPods(gateway, service, 1, false);
      }
      return outcomes;
    };
    return await use({ problems, send });
  } finally {
    await session.close();
    echoes.close();
    await removeRunFolder(folder);
    watchdog.close();
  }
}
