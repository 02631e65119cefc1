// A client that sends at a fixed rate, whatever becomes of earlier requests, and never retries.
import { Agent } from "node:http";
import { send } from "../../support/http-client.ts";
import { hostOf, httpPort } from "../cluster/objects.ts";
import type { Figures } from "../cluster/workload.ts";

export type Taker = "primary" | "standby";

/** `taker` is undefined if the request failed. */
export type Sample = { readonly sentMs: number; readonly tookMs: number; readonly taker: Taker | undefined };

const perSecond = 200;
const slowMs = 1_000;
/** Shorter than the loss of a node, so that a request that hangs does not succeed afterwards. */
const timeoutMs = 15_000;

/** Returns a function that ends the requests, and waits for the last. */
export function startRequests(route: string): () => Promise<readonly Sample[]> {
  const agent = new Agent({ keepAlive: true });
  const samples: Promise<Sample>[] = [];
  const beganMs = performance.now();

  async function sample(): Promise<Sample> {
    const sentMs = performance.now();
    const options = { agent, method: "POST", body: "order", timeoutMs };
    const answer = await send({ port: httpPort, host: hostOf(route) }, "/slow", options).catch(() => undefined);
    // Only the standby repeats the request.
    const taker = answer?.status !== 200 ? undefined : answer.echo ? "standby" : "primary";
    return { sentMs, tookMs: performance.now() - sentMs, taker };
  }

  const timer = setInterval(() => {
    while (samples.length < ((performance.now() - beganMs) * perSecond) / 1000) samples.push(sample());
  }, 1000 / perSecond);
  return async () => {
    clearInterval(timer);
    const all = await Promise.all(samples);
    agent.destroy();
    return all;
  };
}

/** The time from one event to the next. `taker` should then get the requests; undefined: either may. */
export type Phase = { readonly fromMs: number; readonly toMs: number; readonly taker?: Taker | undefined };

/** A request belongs to the phase in which it was sent, unless it was under way for less than `slowMs` when the next began. */
export function figuresOf(samples: readonly Sample[], { fromMs, toMs, taker }: Phase): Figures {
  const own = samples.filter(({ sentMs, tookMs }) => {
    const atMs = tookMs < slowMs ? sentMs + tookMs : sentMs;
    return atMs >= fromMs && atMs < toMs;
  });
  const last = own.findLast((each) => each.taker !== taker || each.tookMs >= slowMs);
  if (taker !== undefined && last === own.at(-1)) throw new Error(`the ${taker} has not taken over in time`);
  return {
    requests: own.length,
    failed: own.filter((each) => each.taker === undefined).length,
    slow: own.filter((each) => each.taker !== undefined && each.tookMs >= slowMs).length,
    ...(taker !== undefined && { settledMs: Math.max(0, (last?.sentMs ?? fromMs) - fromMs) }),
  };
}
