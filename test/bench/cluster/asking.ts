// Sends requests to Envoy as a client of the Gateway.
import { Agent } from "node:http";
import { type Answer, send } from "../../support/http-client.ts";
import { hostOf, httpPort } from "./objects.ts";
import { pause } from "./program.ts";

export type Asked = {
  /** The time until the expected response. */
  readonly ms: number;
  /** Answers other than that one and 404. */
  readonly wrong: number;
};

/** A change did not take effect before the timeout. */
export class NotSeen extends Error {}

const agent = new Agent({ keepAlive: true });

export const ask = (name: string, path = "/"): Promise<Answer> =>
  send({ port: httpPort, host: hostOf(name) }, path, { agent });

/** Polls every few milliseconds until the answer is accepted. Answers that are neither that nor `expected` count as wrong. */
export async function askUntil(
  name: string,
  accept: (answer: Answer) => boolean,
  expected: (answer: Answer) => boolean,
  { withinMs = 120_000, everyMs = 5, sinceMs = performance.now(), path = "/", client = ask } = {},
): Promise<Asked> {
  let wrong = 0;
  for (;;) {
    const answer = await client(name, path).catch(() => undefined);
    if (answer !== undefined && accept(answer)) return { ms: performance.now() - sinceMs, wrong };
    if (answer === undefined || !expected(answer)) wrong++;
    if (performance.now() - sinceMs > withinMs)
      throw new NotSeen(`the route ${name} still answered ${answer?.status ?? "nothing"} after ${withinMs / 1000} s`);
    await pause(everyMs);
  }
}

export const isOk = ({ status }: Answer): boolean => status === 200;
export const isNotFound = ({ status }: Answer): boolean => status === 404;
