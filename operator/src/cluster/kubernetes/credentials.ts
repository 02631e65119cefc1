// Caches the credentials for the API server, and reloads them when they are old or have been rejected.
import type { Agent } from "node:http";
import { messageOf } from "../../core/lib/index.ts";
import { ApiUnreachableError } from "./api-server.ts";

/** The credentials and connection settings of a request to the API server. */
export type RequestCredentials = {
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  readonly tls: TlsSettings;
  /** Connects through a proxy, with the settings in `tls`. */
  readonly agent?: Agent;
};

export type TlsSettings = {
  readonly ca?: string | Buffer;
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  readonly servername?: string;
  readonly rejectUnauthorized?: boolean;
};

export type CredentialSource = {
  /**
   * Returns the credentials for the next request. If the server has rejected the last ones, pass them as `refused` to
   * have them reloaded.
   */
  readonly current: (refused?: RequestCredentials) => Promise<RequestCredentials>;
};

/** How long credentials are cached. Their files are rotated long before the old ones expire. */
const maxAgeMs = 10_000;
/** Rejected credentials are not reloaded more often than this, since that may run a plugin. */
const minReloadIntervalMs = 2_000;

/**
 * Caches what `load` returns for a while. `renew` means that the server rejected the last credentials. If loading
 * fails, the last credentials stay in use: a file may be missing for a moment while it is replaced.
 */
export function createCredentialSource(load: (renew: boolean) => Promise<RequestCredentials>): CredentialSource {
  let last: RequestCredentials | undefined;
  let loadedAt = 0;
  let renewedAt = Number.NEGATIVE_INFINITY;
  let loading: Promise<RequestCredentials> | undefined;

  async function reload(renew: boolean): Promise<RequestCredentials> {
    try {
      last = await load(renew);
    } catch (error) {
      if (last === undefined)
        throw new ApiUnreachableError(`no credentials for the API server: ${messageOf(error)}`, { cause: error });
    }
    loadedAt = performance.now();
    return last;
  }

  return {
    current: async (refused) => {
      if (loading !== undefined) return loading;
      const now = performance.now();
      const isOld = now - loadedAt > maxAgeMs;
      // When many requests are rejected at once, the first one reloads for all.
      const isRefused = refused !== undefined && refused === last && now - renewedAt > minReloadIntervalMs;
      if (last !== undefined && !isOld && !isRefused) return last;
      if (isRefused) renewedAt = now;
      loading = reload(isRefused).finally(() => {
        loading = undefined;
      });
      return loading;
    },
  };
}
