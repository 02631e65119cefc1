// One of a Service's four pods answers 503 half of the time, and Kubernetes does not notice.
import { once } from "node:events";
import { Agent, createServer } from "node:http";
import { send } from "../../support/http-client.ts";
import {
  endpointSlice,
  gatewayName,
  hostOf,
  httpPort,
  type KubernetesObject,
  route,
  service,
} from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { pause } from "../cluster/program.ts";
import { answerOf, applied, hasStatus } from "../traffic/serve.ts";
import type { Turn } from "./turn.ts";

const name = "flapping";
const port = 10_091;
const addresses = [2, 3, 4, 5].map((last) => hostAddress.replace(/\d+$/, String(last)));
const paths = Array.from({ length: 16 }, (_, at) => `/${at}`);
const phases = 6;

/** What each rule states. */
const variants = { default: {}, retry: { retry: { attempts: 2, codes: [503] } } };

/** Each request takes another rule, which shows whether the rules share what they learn of a pod. */
const routeOf = (variant: string, stated: object): KubernetesObject => ({
  ...route(`${name}-${variant}`),
  spec: {
    parentRefs: [{ name: gatewayName }],
    hostnames: [hostOf(`${name}-${variant}`)],
    rules: paths.map((value) => ({ matches: [{ path: { value } }], backendRefs: [{ name, port: 80 }], ...stated })),
  },
});

export async function measureFlapping({ session, lengthMs, record }: Turn): Promise<void> {
  await using started = new AsyncDisposableStack();
  let isFailing = false;
  for (const address of addresses) {
    const pod = createServer((_, response) =>
      response.writeHead(isFailing && address === addresses[0] ? 503 : 200).end(),
    );
    pod.keepAliveTimeout = 0;
    await once(pod.listen(port, address), "listening");
    started.defer(() => pod.close().closeAllConnections());
  }
  const endpoints = addresses.map((address) => ({ addresses: [address], conditions: { ready: true } }));
  const routes = Object.entries(variants).map(([variant, stated]) => routeOf(variant, stated));
  started.use(await applied(session, [service(name), { ...endpointSlice(name, port), endpoints }, ...routes]));
  const agent = new Agent({ keepAlive: true });
  started.defer(() => agent.destroy());

  for (const variant of Object.keys(variants)) {
    await answerOf(`${name}-${variant}`, "answers", hasStatus(200), { path: "/0" });
    const target = { port: httpPort, host: hostOf(`${name}-${variant}`) };
    let [sent, failed] = [0, 0];
    for (let phase = 1; phase <= phases; phase++) {
      isFailing = phase % 2 === 1;
      for (const endMs = performance.now() + lengthMs / 2 / phases; performance.now() < endMs; await pause(5)) {
        const answer = await send(target, `/${sent++ % paths.length}`, { agent }).catch(() => undefined);
        if (answer?.status !== 200) failed++;
      }
    }
    record(`${name} ${variant}`, { sent, failedPercent: (100 * failed) / sent });
  }
}
