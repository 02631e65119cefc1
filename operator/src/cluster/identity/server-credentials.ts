// Holds the xDS server's TLS certificate and client CAs, which are replaced at a rotation without a restart.
import type { KeyPair } from "./authority.ts";

type ServerMaterial = KeyPair & {
  /** CAs in PEM: clients must present a certificate of one of these. */
  readonly authorities: string;
};

export type ServerCredentials = {
  readonly material: () => ServerMaterial;
  /** Calls `listener` after a change, which affects only new connections. Returns a function that unsubscribes. */
  readonly onChange: (listener: () => void) => () => void;
};

export type ReloadableCredentials = {
  readonly credentials: ServerCredentials;
  /** Sets the certificate and the CAs that new connections use. */
  readonly reload: (pair: KeyPair, bundle: string) => void;
};

export function createReloadableCredentials(): ReloadableCredentials {
  const listeners = new Set<() => void>();
  let material: ServerMaterial | undefined;
  return {
    credentials: {
      material: () => {
        if (material === undefined) throw new Error("no certificate yet");
        return material;
      },
      onChange: (listener) => {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    },
    reload: (pair, bundle) => {
      material = { ...pair, authorities: bundle };
      for (const listener of listeners) listener();
    },
  };
}
