import type { Logger } from "../../core/lib/index.ts";
import { type Bug, describeBug } from "../../gatewayapi/index.ts";

const maxLoggedObjects = 10;

/** Returns a function that logs each bug once, however many rounds it lasts. */
export function createBugLog(logger: Logger): (bugs: readonly Bug[]) => void {
  let logged = new Set<string>();
  return (bugs) => {
    if (bugs.length + logged.size === 0) return;
    const current = new Map(bugs.map((bug) => [describeBug(bug), bug]));
    for (const [message, { table, key, error, objects }] of current) {
      const names = objects.slice(0, maxLoggedObjects).map((each) => `${each.kind} ${each.key}`);
      if (!logged.has(message)) logger.error({ table, key, objects: names, err: error }, message);
    }
    logged = new Set(current.keys());
  };
}
