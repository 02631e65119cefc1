// Tracks and logs why a list-watch cannot read its kind from the API server.
import { type Logger, silentLogger } from "../../core/lib/index.ts";
import type { ApiResponse } from "./api-server.ts";

/** Why a kind cannot be read at the moment. Objects that were read before stay in effect. */
export type ReadFailure = {
  /**
   * `forbidden`: 403. `missing`: 404, the server does not serve the kind. `refused`: any other response. `unreachable`:
   * no complete response. `failed`: a bug in processing what was read.
   */
  readonly kind: "forbidden" | "missing" | "refused" | "unreachable" | "failed";
  readonly message: string;
  /** Milliseconds since 1970. */
  readonly since: number;
};

export type ReadError = Pick<ReadFailure, "kind" | "message">;

export const failureKindOf = ({ status }: ApiResponse): ReadError["kind"] =>
  status === 403 ? "forbidden" : status === 404 ? "missing" : "refused";

/** The logger for a kind whose failures do not matter. */
export const quietLogger = (logger: Logger): Logger => ({
  ...silentLogger,
  debug: (fields, message) => logger.debug(fields, message),
  info: (fields, message) => logger.debug(fields, message),
  warn: (fields, message) => logger.debug(fields, message),
});

export type ReadFailureTracker = {
  readonly current: () => ReadFailure | undefined;
  readonly note: (kind: ReadFailure["kind"], message: string) => void;
  /** Call it when reading works again. */
  readonly settled: () => void;
};

const consequence = "the last known objects stay in effect; retrying";

/** Logs a failure once when it begins and once when it is over. */
export function createReadFailureTracker(name: string, logger: Logger, onChange: () => void): ReadFailureTracker {
  let current: ReadFailure | undefined;
  return {
    current: () => current,
    note: (kind, message) => {
      const text = kind === "unreachable" ? message : `${name} cannot be read: ${message}; ${consequence}`;
      if (current?.kind === kind) return logger.debug({}, text);
      current = { kind, message, since: Date.now() };
      // `http-api-server.ts` warns once for all kinds if the server is unreachable.
      if (kind === "unreachable") logger.debug({ kind: name }, text);
      else logger.warn({}, text);
      onChange();
    },
    settled: () => {
      if (current === undefined) return;
      const { kind, since } = current;
      current = undefined;
      const fields = { seconds: Math.round((Date.now() - since) / 1_000) };
      if (kind === "unreachable") logger.debug(fields, `${name} is read again`);
      else logger.info(fields, `${name} is read again`);
      onChange();
    },
  };
}
