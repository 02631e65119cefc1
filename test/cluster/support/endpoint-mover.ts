// For each input line, moves a Service's endpoint between two pods and prints how long the Gateway took to follow.
import { Agent, get } from "node:http";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { connectToCluster } from "../../../operator/src/cluster/kubernetes/index.ts";
import { silentLogger } from "../../../operator/src/core/lib/index.ts";

export type MoverOptions = {
  readonly kubeconfig: string;
  /** The EndpointSlice's path: `/apis/discovery.k8s.io/v1/…`. */
  readonly slice: string;
  readonly pods: readonly { readonly name: string; readonly ip: string }[];
  readonly gateway: string;
  readonly host: string;
};

export type MoverCommand = { readonly moves: number };
export type MoverReport = { readonly durationsMs: readonly number[]; readonly failures: number };

async function main({ kubeconfig, slice, pods, gateway, host }: MoverOptions): Promise<void> {
  const { api } = await connectToCluster({ kubeconfig, env: {}, logger: silentLogger });
  const agent = new Agent({ keepAlive: true });
  let turn = 0;

  const ask = (): Promise<string> =>
    new Promise((resolve) => {
      const asked = get({ host: gateway, agent, headers: { host } }, (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
        response.on("end", () => resolve(response.statusCode === 200 ? text : ""));
      });
      asked.on("error", () => resolve(""));
    });

  async function move(report: { durationsMs: number[]; failures: number }): Promise<void> {
    const pod = pods[turn++ % pods.length];
    if (pod === undefined) return;
    const startedMs = performance.now();
    const endpoints = [{ addresses: [pod.ip], conditions: { ready: true } }];
    const contentType = "application/merge-patch+json";
    const written = api.request({ method: "PATCH", path: slice, contentType, body: { endpoints } });
    for (let answer = ""; !answer.includes(`"pod":"${pod.name}"`);) {
      answer = (await ask()).replaceAll(/\s/g, "");
      if (answer === "") report.failures++;
      // Asking without a pause would take a core from the programs that are late.
      if (performance.now() > startedMs + 100) await sleep(10);
      if (performance.now() > startedMs + 30_000) throw new Error(`${pod.name} does not answer but ${answer}`);
    }
    report.durationsMs.push(performance.now() - startedMs);
    await written;
    await sleep(50);
  }

  const input = createInterface(process.stdin);
  for await (const line of input) {
    const report = { durationsMs: [], failures: 0 };
    for (let left = (JSON.parse(line) as MoverCommand).moves; left > 0; left--) await move(report);
    process.stdout.write(`${JSON.stringify(report satisfies MoverReport)}\n`);
  }
}

await main(JSON.parse(process.argv[2] ?? "{}") as MoverOptions);
