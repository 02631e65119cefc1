import {
  apiFailure,
  type ApiRequest,
  type ApiResponse,
  type ApiServer,
  ApiUnreachableError,
  createBackoff,
} from "../../cluster/kubernetes/index.ts";
import type { Logger } from "../../core/lib/index.ts";
import { pause } from "./abortable.ts";

/** An API server that has just started denies requests until it has loaded service accounts and roles. */
const deniedGraceMs = 15_000;

export type RetryAtStartOptions = {
  readonly logger: Logger;
  readonly signal: AbortSignal;
  readonly wait?: typeof pause;
};

/** For the requests without which the operator cannot start: repeats them while the API server is down, busy or starting. */
export function retryAtStart(api: ApiServer, { logger, signal, wait = pause }: RetryAtStartOptions): ApiServer {
  async function request(sent: ApiRequest): Promise<ApiResponse> {
    const backoff = createBackoff({ firstMs: 250, maxMs: 5_000 });
    for (let deniedMs = 0, logged = ""; ; ) {
      signal.throwIfAborted();
      const delayMs = backoff.next();
      let problem: string;
      try {
        const response = await api.request(sent);
        const { status } = response;
        if ((status === 401 || status === 403) && deniedMs < deniedGraceMs) deniedMs += delayMs;
        else if (status !== 429 && status < 500) return response;
        problem = `the API server at ${api.address} answered ${apiFailure(response)}`;
      } catch (error) {
        if (!(error instanceof ApiUnreachableError)) throw error;
        problem = error.message;
      }
      if (problem !== logged) logger.warn({}, `${problem}; trying again`);
      logged = problem;
      await wait(delayMs, signal);
    }
  }
  return { ...api, request };
}
