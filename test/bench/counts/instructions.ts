// Counts the instructions of a request in an Envoy under Valgrind, which shows it the same processor on every x86-64 machine with AVX2.
import assert from "node:assert/strict";
import { createReadStream } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { Agent } from "node:http";
import { text } from "node:stream/consumers";
import { mustRun } from "../../lab/run-command.ts";
import { send, type Target } from "../../support/http-client.ts";

/**
 * The start of a shell command that runs Envoy, and writes into the folder. A thread appends its count to a file whenever
 * it writes to a socket, so the file is complete when a response arrives.
 */
export const underValgrind = (folder: string): string =>
  [
    `echo $$ > '${folder}/pid'; exec valgrind --quiet --tool=callgrind --instr-atstart=no --separate-threads=yes`,
    "--dump-before=send --dump-before=writev --combine-dumps=yes --dump-line=no",
    `'--callgrind-out-file=${folder}/counts' '--vgdb-prefix=${folder}/vgdb'`,
  ].join(" ");

/** Parts of a bootstrap. The watchdog's timer wakes the worker, which on a busy machine would happen during every request. */
export const slowTimers = {
  // Envoy demands less than 300 s, and a divisor of the bootstrap's `stats_eviction_interval`.
  stats_flush_interval: "240s",
  watchdogs: Object.fromEntries(
    ["main_thread_watchdog", "worker_watchdog"].map((name) => [
      name,
      { miss_timeout: "3600s", megamiss_timeout: "3600s", kill_timeout: "3600s" },
    ]),
  ),
};

type Headers = Readonly<Record<string, string>>;

/** With a list of `headers`, the requests take turns with them. */
export type CountedRequest = Target & { readonly path?: string; readonly headers?: Headers | readonly Headers[] };

async function instrument(folder: string, state: "on" | "off"): Promise<void> {
  const pid = (await readFile(`${folder}/pid`, "utf8")).trim();
  await mustRun(["vgdb", `--vgdb-prefix=${folder}/vgdb`, `--pid=${pid}`, "instrumentation", state]);
}

/** Call it before a change of listeners, which takes Envoy much longer while it is counted. */
export const stopCounting = (folder: string): Promise<void> => instrument(folder, "off");

const createAgent = () => new Agent({ keepAlive: true, maxSockets: 1 });

/**
 * The count of the cheapest request, which hardly varies between runs: a timer or a garbage collection only ever adds to
 * a request. It destroys the agent.
 */
export const countInstructions = async (folder: string, request: CountedRequest, agent = createAgent()) =>
  Math.min(...(await countEach(folder, request, agent, 30)));

/** What a request costs on average, with its share of Lua's garbage collection. It destroys the agent. */
export async function countMeanInstructions(folder: string, request: CountedRequest, agent = createAgent()) {
  const counts = await countEach(folder, request, agent, 300);
  return Math.round(counts.reduce((sum, count) => sum + count) / counts.length);
}

/** Sends requests one at a time. One more goes first and is not counted, since it opens the connections. */
async function countEach(folder: string, request: CountedRequest, agent: Agent, requests: number): Promise<number[]> {
  const { host, path = "/" } = request;
  const turns = [request.headers ?? {}].flat();
  await instrument(folder, "on");
  const file = `${folder}/counts`;
  const ends: number[] = [];
  let timeouts = 0;
  try {
    while (ends.length <= requests) {
      const headers = turns[ends.length % turns.length] ?? {};
      const { status, body } = await send(request, path, { agent, headers, timeoutMs: 300_000 });
      // Valgrind translates Envoy's code during the first request, which can outlast Envoy's timeouts on a busy machine.
      if (ends.length === 0 && (status === 503 || status === 504) && ++timeouts <= 5) continue;
      // A refused request would be cheap.
      assert.equal(status, 200, `${host}${path}: ${body}`);
      ends.push((await stat(file)).size);
    }
  } finally {
    agent.destroy();
  }
  const counts: number[] = [];
  for (const [at, start] of ends.slice(0, -1).entries()) {
    const end = ends[at + 1] ?? start;
    assert.ok(end > start, "Valgrind has not seen Envoy write a response");
    const parts = (await text(createReadStream(file, { start, end: end - 1 }))).matchAll(/^totals: (\d+)$/gm);
    counts.push([...parts].reduce((sum, [, count]) => sum + Number(count), 0));
  }
  return counts;
}
