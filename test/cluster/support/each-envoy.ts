// Polls every Envoy of a Gateway. Envoys get a change at different times, so one response through the Service does not
// show that all of them have it.
import assert from "node:assert/strict";
import type { Lab } from "../../lab/index.ts";
import { poll } from "../../support/wait.ts";

type GatewayName = {
  readonly namespace: string;
  readonly name: string;
  /** Leaves out the pods that are not ready, such as those of a rollout that cannot finish. */
  readonly onlyReady?: boolean;
};

type Pod = {
  readonly metadata: { readonly deletionTimestamp?: string };
  readonly status: {
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
};

const isReady = ({ status: { conditions = [] } }: Pod) =>
  conditions.some(({ type, status }) => type === "Ready" && status === "True");

/** The addresses of a Gateway's pods that are not terminating. It fails if there are none, or if one has no address yet. */
export async function envoysOf(lab: Lab, { namespace, name, onlyReady }: GatewayName): Promise<readonly string[]> {
  const selector = `--selector=gateway.networking.k8s.io/gateway-name=${name}`;
  const list = await lab.kubectl(["get", "pods", `--namespace=${namespace}`, selector, "--output=json"]);
  const pods = (JSON.parse(list) as { readonly items: readonly Pod[] }).items;
  const staying = pods.filter((pod) => pod.metadata.deletionTimestamp === undefined && (!onlyReady || isReady(pod)));
  assert.ok(staying.length > 0, `Gateway ${namespace}/${name} has no pods`);
  return staying.map(({ status }) => status.podIP ?? assert.fail(`a pod of ${namespace}/${name} has no address`));
}

/** Waits until `ask`, which gets the address of one Envoy, returns `expected` for every Envoy of the Gateway. */
export const untilEachEnvoy = (
  lab: Lab,
  gateway: GatewayName,
  expected: string,
  ask: (envoy: string) => Promise<string>,
  timeoutMs = 120_000,
): Promise<true> =>
  poll(
    `${expected} from each Envoy of ${gateway.namespace}/${gateway.name}`,
    async () => {
      for (const envoy of await envoysOf(lab, gateway)) assert.equal(await ask(envoy), expected);
      return true as const;
    },
    timeoutMs,
  );

/** Waits until every Envoy of the Gateway answers a plain request for `host` on port 80 with 200. */
export const untilEachEnvoyServes = (lab: Lab, gateway: GatewayName, host: string): Promise<true> =>
  untilEachEnvoy(lab, gateway, "200", async (envoy) => {
    const flags = ["--silent", "--max-time", "10", "--output", "/dev/null", "--write-out", "%{http_code}"];
    return (await lab.run(["curl", ...flags, "--header", `host: ${host}`, `http://${envoy}/`])).stdout;
  });
