// `node visitors.ts ORIGIN HOST…` asks each host 20 times a second, as a stranger and with the example's key.
// It answers each line of its input with the statuses since the last one.
import { Agent, get } from "node:http";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

/** By `stranger HOST` or `user HOST`: the statuses in their order. 0 stands for no answer. */
export type Visits = Record<string, number[]>;

const [origin = "", ...hosts] = process.argv.slice(2);
const agent = new Agent({ keepAlive: true });
let visits: Visits = {};

const ask = (headers: Readonly<Record<string, string>>) =>
  new Promise<number>((resolve) => {
    const request = get(origin, { agent, headers, timeout: 5_000 }, (response) =>
      resolve(response.resume().statusCode ?? 0),
    );
    request.on("timeout", () => request.destroy()).on("error", () => resolve(0));
  });

async function visit(name: string, headers: Readonly<Record<string, string>>): Promise<never> {
  for (;;) {
    const status = await ask(headers);
    (visits[name] ??= []).push(status);
    await sleep(50);
  }
}

for (const host of hosts) {
  void visit(`stranger ${host}`, { host });
  void visit(`user ${host}`, { host, "x-api-key": "example-key" });
}
createInterface(process.stdin)
  .on("line", () => {
    process.stdout.write(`${JSON.stringify(visits)}\n`);
    visits = {};
  })
  .on("close", () => process.exit(0));
