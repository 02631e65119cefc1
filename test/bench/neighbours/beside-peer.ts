// Gives one replica of Gatewright and of Envoy Gateway each input that both can take, with a new process and Envoy each time.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { send } from "../../support/http-client.ts";
import { askUntil, isOk } from "../cluster/asking.ts";
import {
  backendPorts,
  endpointSlice,
  gatewayName,
  hostOf,
  httpPort,
  type KubernetesObject,
  namespace,
  route,
  service,
} from "../cluster/objects.ts";
import { enterOwnNetwork } from "../cluster/own-network.ts";
import { buildProduct } from "../cluster/product.ts";
import { endOnSignals, pause } from "../cluster/program.ts";
import { openSession, type Session } from "../cluster/session.ts";
import { createSide } from "../cluster/sides/create.ts";
import { programVersions } from "../cluster/versions.ts";
import { costlyInputs, teamHost } from "./inputs.ts";

const windowMs = 6_000;
const report = (line: string) => console.error(line);

export async function compareWithPeer(only: RegExp): Promise<number> {
  const product = await buildProduct(report);
  const sides = await Promise.all(
    (["ours", "envoy-gateway"] as const).map((name) => createSide(name, { product, nodeFlags: [], report })),
  );
  await programVersions(report);
  const code = await enterOwnNetwork();
  if (code !== undefined) return code;
  endOnSignals();
  const inputs = costlyInputs({ namespace, gateway: { name: gatewayName, sectionName: "http" }, port: 80 });
  console.log("| the team has | at | lost | slowest change, ms | control plane, MiB | Envoy, MiB |");
  for (const side of sides) {
    await using opened = new AsyncDisposableStack();
    const folder = opened.adopt(await mkdtemp(path.join(tmpdir(), "gatewright-bench-")), (each) =>
      rm(each, { recursive: true }),
    );
    const session = opened.adopt(await openSession(side, { folder, report }), (each) => each.close());
    const slices = [endpointSlice("app", backendPorts[0]), endpointSlice("back", httpPort)];
    for (const object of [route("neighbour"), service("app"), service("back"), ...slices])
      await session.writer.create(object);
    const ours = side.name === "ours" ? side.parameters?.() : undefined;
    const namespaceBudget = { configuration: "128Mi" };
    if (ours)
      await session.writer.merge({
        ...ours,
        spec: { namespaceBudget, trafficExtensions: { luaNamespaces: [namespace] } },
      });
    for (const { name, objects, ofPeer, requests = 1 } of inputs)
      if (ofPeer && only.test(name))
        console.log(
          `| ${[name, side.name, ...(await measure(session, ours ? objects : ofPeer, requests))].join(" | ")} |`,
        );
  }
  return 0;
}

/** Sends a request on a new connection, so that all workers get some. Undefined if it has no answer within a second. */
const ask = (host: string) =>
  Promise.race([send({ port: httpPort, host }, "/p0").catch(() => undefined), pause(1_000).then(() => undefined)]);

async function measure(session: Session, objects: readonly KubernetesObject[], requests: number) {
  const { writer, backends } = session;
  await session.startSide();
  await session.startEnvoy();
  await askUntil("neighbour", isOk, () => true);
  for (const object of objects) await writer.create(object);
  const endMs = performance.now() + windowMs;
  const isOn = () => performance.now() < endMs;
  async function team(): Promise<void> {
    await pause(1_000);
    for (let left = requests; left > 0 && isOn(); await pause(5)) if ((await ask(teamHost))?.status !== 404) left--;
  }
  const sending = team();
  let [lost, slowestMs] = [0, 0];
  for (let turn = 1; isOn(); turn++) {
    const [backend, sinceMs] = [backends[turn % 2 === 0 ? 0 : 1], performance.now()];
    await writer.merge(endpointSlice("app-a", backend.port));
    for (; isOn(); await pause(10)) {
      const answer = await ask(hostOf("neighbour"));
      if (answer?.status !== 200) lost++;
      if (answer?.echo?.backend === backend.name) break;
    }
    slowestMs = Math.max(slowestMs, performance.now() - sinceMs);
    await pause(200);
  }
  await sending;
  const { side, envoy } = await session.memory();
  // A process that hangs would not heed a request to stop.
  for (const pid of [session.sidePid(), session.envoy().program.pid]) process.kill(pid, "SIGKILL");
  await Promise.all([session.stopSide(), session.stopEnvoy()]);
  for (const object of objects) await writer.remove(object);
  return [lost, slowestMs, side.peakMiB, envoy.peakMiB].map(Math.round);
}
