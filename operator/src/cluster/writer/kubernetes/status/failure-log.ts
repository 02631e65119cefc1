import type { Logger } from "../../../../core/lib/index.ts";
import type { RequestResult } from "./outcome.ts";

type StatusResource = {
  readonly kind: string;
  readonly key: string;
  readonly group: string;
  readonly plural: string;
};

/** Logs each failure to write statuses once, however many objects it affects, and once when it is over. */
export type StatusFailureLog = {
  readonly failed: (resource: StatusResource, outcome: RequestResult) => void;
  readonly written: (resource: StatusResource) => void;
  /** The object was deleted. */
  readonly forget: (resource: Pick<StatusResource, "kind" | "key">) => void;
  /** The server accepted a status but dropped these fields. */
  readonly notKept: (kind: string, fields: readonly string[]) => void;
};

export function createStatusFailureLog(logger: Logger): StatusFailureLog {
  /** Logged problems that are not over, with the affected objects. */
  const activeProblems = new Map<string, Set<string>>();

  function logOnce(scope: string, key: string, log: () => void): void {
    const keys = activeProblems.get(scope);
    if (keys !== undefined) {
      keys.add(key);
      return;
    }
    activeProblems.set(scope, new Set([key]));
    log();
  }

  /** A problem is over when no object is affected any more. */
  function markResolved(scope: string, key: string, log: () => void = () => undefined): void {
    const keys = activeProblems.get(scope);
    if (keys?.delete(key) !== true || keys.size > 0) return;
    activeProblems.delete(scope);
    log();
  }

  const scopesOf = ({ kind, key }: Pick<StatusResource, "kind" | "key">) => ({
    forbidden: `may not write ${kind}`,
    failed: `cannot write ${kind}`,
    refused: `refused ${kind} ${key}`,
  });

  return {
    failed: (resource, outcome) => {
      const { kind, key, group, plural } = resource;
      const scopes = scopesOf(resource);
      switch (outcome.kind) {
        case "unavailable":
          logOnce(apiServerScope, apiServerScope, () =>
            logger.warn({ err: outcome.message }, "statuses cannot be written; retrying"),
          );
          break;
        // A missing permission affects all objects of the kind, so it is logged once.
        case "forbidden":
          logOnce(scopes.forbidden, key, () =>
            logger.error(
              { kind, key, err: outcome.message },
              `no permission to write statuses of ${kind}: a ClusterRole must allow patch on ${plural}/status and get on ${plural} in ${group}; retrying`,
            ),
          );
          break;
        case "failed":
          logOnce(scopes.failed, key, () =>
            logger.warn({ kind, key, err: outcome.message }, `a status of ${kind} could not be written; retrying`),
          );
          break;
        case "refused":
          logOnce(scopes.refused, key, () =>
            logger.error(
              { kind, key, err: outcome.message },
              `the API server rejects the status of ${kind} ${key}; retrying`,
            ),
          );
          break;
        case "done":
        case "conflict":
        case "gone":
      }
    },
    notKept: (kind, fields) =>
      logOnce(`fields ${kind} ${fields.join(" ")}`, "", () =>
        logger.warn(
          { kind, fields },
          `the cluster drops a part of status.${fields.join(", status.")} of ${kind}: its CRD is older than this operator's`,
        ),
      ),
    written: (resource) => {
      const { kind, key } = resource;
      const scopes = scopesOf(resource);
      markResolved(apiServerScope, apiServerScope, () => logger.info({}, "statuses can be written again"));
      for (const scope of [scopes.forbidden, scopes.failed])
        markResolved(scope, key, () => logger.info({ kind }, `statuses of ${kind} can be written again`));
      markResolved(scopes.refused, key, () => logger.info({ kind, key }, `the status of ${kind} ${key} is written`));
    },
    forget: (resource) => {
      for (const scope of Object.values(scopesOf(resource))) markResolved(scope, resource.key);
    },
  };
}

const apiServerScope = "server";
