import type { Logger } from "../../../../core/lib/index.ts";
import type { RequestResult } from "./outcome.ts";

export type StatusResource = {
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
  const logged = new Map<string, Set<string>>();

  function once(scope: string, key: string, say: () => void): void {
    const keys = logged.get(scope);
    if (keys !== undefined) {
      keys.add(key);
      return;
    }
    logged.set(scope, new Set([key]));
    say();
  }

  /** A problem is over when no object is affected any more. */
  function resolve(scope: string, key: string, say: () => void = () => undefined): void {
    const keys = logged.get(scope);
    if (keys?.delete(key) !== true || keys.size > 0) return;
    logged.delete(scope);
    say();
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
          once(server, server, () => logger.warn({ err: outcome.message }, "statuses cannot be written; retrying"));
          break;
        // A missing permission affects all objects of the kind, so it is logged once.
        case "forbidden":
          once(scopes.forbidden, key, () =>
            logger.error(
              { kind, key, err: outcome.message },
              `no permission to write statuses of ${kind}: a ClusterRole must allow patch on ${plural}/status and get on ${plural} in ${group}; retrying`,
            ),
          );
          break;
        case "failed":
          once(scopes.failed, key, () =>
            logger.warn({ kind, key, err: outcome.message }, `a status of ${kind} could not be written; retrying`),
          );
          break;
        case "refused":
          once(scopes.refused, key, () =>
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
      once(`fields ${kind} ${fields.join(" ")}`, "", () =>
        logger.warn(
          { kind, fields },
          `the cluster drops a part of status.${fields.join(", status.")} of ${kind}: its CRD is older than this operator's`,
        ),
      ),
    written: (resource) => {
      const { kind, key } = resource;
      const scopes = scopesOf(resource);
      resolve(server, server, () => logger.info({}, "statuses can be written again"));
      for (const scope of [scopes.forbidden, scopes.failed])
        resolve(scope, key, () => logger.info({ kind }, `statuses of ${kind} can be written again`));
      resolve(scopes.refused, key, () => logger.info({ kind, key }, `the status of ${kind} ${key} is written`));
    },
    forget: (resource) => {
      for (const scope of Object.values(scopesOf(resource))) resolve(scope, resource.key);
    },
  };
}

const server = "server";
