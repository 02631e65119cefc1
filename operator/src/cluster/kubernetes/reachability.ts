import type { Logger } from "../../core/lib/index.ts";

/**
 * Logs once when the server becomes unreachable and once when it is reachable again, whatever the number of requests.
 */
export function createReachability(logger: Logger): {
  readonly answered: () => void;
  readonly failed: (message: string) => void;
} {
  let downSince: number | undefined;
  return {
    answered: () => {
      if (downSince === undefined) return;
      logger.info({ downMs: Math.round(performance.now() - downSince) }, "the API server is reachable again");
      downSince = undefined;
    },
    failed: (message) => {
      if (downSince !== undefined) return;
      downSince = performance.now();
      logger.warn({}, `${message}; trying again`);
    },
  };
}
