// Watches that the enrolled Service `cart` of the namespace `shop` stays closed, and serves its listed callers.
import assert from "node:assert/strict";
import type { Lab } from "../../lab/index.ts";
import { matches, shopOf } from "./mtls-shop.ts";

/** A request of the pod `web` or `batch` as curl's arguments, and its status. 000: the connection is refused. */
export type Probe = readonly [pod: "web" | "batch", request: string, status: string];

const send = (request: string) => `curl -s -o /dev/null -m 20 -w '%{http_code}\\n' ${request}`;

/** `web` is among the callers of `cart`, and `batch` is not. */
export async function cartProbes(lab: Lab): Promise<readonly Probe[]> {
  const address = await shopOf(lab).field("pod/cart", ".status.podIP")();
  return [
    ["web", "http://cart/", "200"],
    ["batch", "http://cart/", "403"],
    ["batch", `http://${address}:8080/`, "000"],
  ];
}

export async function untilAnswered(lab: Lab, probes: readonly Probe[]): Promise<void> {
  for (const [pod, request, status] of probes)
    await matches(() => shopOf(lab).shell(pod, `${send(request)}; true`), new RegExp(`^${status}`), 180_000);
}

/** Repeats each request during the work. Fails unless it always gets its status, and returns how many were sent. */
export async function probeDuring(lab: Lab, probes: readonly Probe[], work: () => Promise<unknown>): Promise<number> {
  const { shell } = shopOf(lab);
  const end = `/tmp/end-${crypto.randomUUID()}`;
  const loops = Promise.all(
    probes.map(([pod, request]) => shell(pod, `until [ -e ${end} ]; do ${send(request)}; sleep 0.2; done; true`)),
  );
  const [outcome] = await Promise.allSettled([work()]);
  await Promise.all(["web", "batch"].map((pod) => shell(pod, `touch ${end}`)));
  const statuses = (await loops).map((text) => text.trim().split("\n"));
  assert.deepEqual(
    probes.map(([pod, request], index) => [pod, request, [...new Set(statuses[index])].join()]),
    probes,
  );
  if (outcome.status === "rejected") throw outcome.reason;
  return statuses.flat().length;
}
