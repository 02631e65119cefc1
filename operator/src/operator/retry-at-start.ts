import {
  apiFailure,
  type ApiRequest,
  type ApiResponse,
  type ApiServer,
  ApiUnreachableError,
} from "../cluster/kubernetes/index.ts";
import { type Clock, createBackoff, type Logger, retry } from "../core/lib/index.ts";

/**
 * How long 401 and 403 are retried. An API server that has just started denies requests until it has loaded service
 * accounts and roles.
 */
const deniedGraceMs = 15_000;

export type RetryAtStartOptions = {
  readonly logger: Logger;
  readonly signal: AbortSignal;
  readonly clock?: Clock;
};

/** Repeats the requests without which the operator cannot start, while the API server is down, busy or starting. */
export function retryAtStart(api: ApiServer, { logger, signal, clock }: RetryAtStartOptions): ApiServer {
  function request(sent: ApiRequest): Promise<ApiResponse> {
    const backoff = createBackoff({ firstMs: 250, maxMs: 5_000 });
    let deniedMs = 0;
    let logged = "";
    return retry<ApiResponse>(
      async () => {
        const delayMs = backoff.next();
        let problem: string;
        try {
          const response = await api.request(sent);
          const { status } = response;
          if ((status === 401 || status === 403) && deniedMs < deniedGraceMs) deniedMs += delayMs;
          else if (status !== 429 && status < 500) return { kind: "done", result: response };
          problem = `the API server at ${api.address} answered ${apiFailure(response)}`;
        } catch (error) {
          if (!(error instanceof ApiUnreachableError)) throw error;
          problem = error.message;
        }
        if (problem !== logged) logger.warn({}, `${problem}; trying again`);
        logged = problem;
        return { kind: "again", afterMs: delayMs };
      },
      { signal, clock },
    );
  }
  return { ...api, request };
}
