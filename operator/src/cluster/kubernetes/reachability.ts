import type { Logger } from "../../core/lib/index.ts";

export type Attempt = { readonly answered: () => void; readonly failed: (message: string) => void };

/**
 * Logs once when the server becomes unreachable and once when it is reachable again, whatever the number of requests.
 * Returns a function to call at the start of each request.
 */
export function createReachability(logger: Logger): () => Attempt {
  let downSince: number | undefined;
  let answers = 0;
  return () => {
    const answersBefore = answers;
    return {
      answered: () => {
        answers++;
        if (downSince === undefined) return;
        logger.info({ downMs: Math.round(performance.now() - downSince) }, "the API server is reachable again");
        downSince = undefined;
      },
      failed: (message) => {
        // A server that is starting or busy lets some requests time out while it answers others.
        if (downSince !== undefined || answers > answersBefore) return;
        downSince = performance.now();
        logger.warn({}, `${message}; trying again`);
      },
    };
  };
}
