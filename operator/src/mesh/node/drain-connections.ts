// Drains the Envoy of a mesh node before it stops, or hands over to the next pod's Envoy.
import { setTimeout as sleep } from "node:timers/promises";
import { type AdminAddress, callAdmin } from "../../serve/envoy/index.ts";
import type { HandoverFlags } from "./handover-flags.ts";
import { sumOf } from "../../core/lib/index.ts";

/**
 * The interval between two counts of open connections. Connections that were still being established when the captures
 * ended are accepted during the first interval.
 */
const pollMs = 300;

const socketCloseTiming = { acceptMs: 30, pollMs: 5, maxMs: 2_000 };

/**
 * Closes Envoy's listening sockets, which leaves the capture port to the other Envoy that listens on it. Linux resets
 * the connections that a closing socket has not accepted yet, so new ones are held meanwhile.
 */
export async function stopAccepting(admin: AdminAddress, flags: HandoverFlags): Promise<void> {
  await flags.set("closing", true);
  const deadline = performance.now() + socketCloseTiming.maxMs;
  await sleep(socketCloseTiming.acceptMs);
  await callAdmin(admin, "POST", "/drain_listeners");
  const readStoppedCounter = () =>
    callAdmin(admin, "GET", "/stats?usedonly&filter=%5Elistener_manager.listener_stopped");
  while (performance.now() < deadline && (await readStoppedCounter())?.body === "")
    await sleep(socketCloseTiming.pollMs);
  await flags.set("closing", false);
}

/**
 * Makes HTTP connections close after their next response. Then waits up to `drainMs` until the `awaited` connections
 * have ended: all, or only those of TCPRoutes and TLSRoutes.
 */
export async function drainConnections(admin: AdminAddress, awaited: "all" | "tcp", drainMs: number): Promise<void> {
  const deadline = performance.now() + drainMs;
  await callAdmin(admin, "POST", "/healthcheck/fail");
  do await sleep(pollMs);
  while (performance.now() < deadline && (await countConnections(admin))[awaited] > 0);
}

/**
 * Counts Envoy's open connections. Envoy has no gauge of TCP connections, so this subtracts HTTP connections from all.
 */
async function countConnections(admin: AdminAddress): Promise<{ readonly all: number; readonly tcp: number }> {
  const response = await callAdmin(admin, "GET", "/stats?usedonly&filter=downstream_cx_active%24", 10_000);
  const sum = (gauges: RegExp) => sumOf([...(response?.body ?? "").matchAll(gauges)], ([, value]) => Number(value));
  const all = sum(/^listener\.(?!admin\.|.*\.(?:worker_\d+|main_thread)\.).* (\d+)$/gm);
  return { all, tcp: all - sum(/^http\.(?!admin\.).* (\d+)$/gm) };
}
