// Keeps the CA that issues the mesh's mTLS certificates, and publishes its roots as a ClusterTrustBundle.
import { type CaTrust, openStoredTrust } from "../cluster/identity/index.ts";
import type { ApiServer, ServedKinds } from "../cluster/kubernetes/index.ts";
import type { LeaderElection } from "../cluster/lease/index.ts";
import { messageOf } from "../core/lib/index.ts";
import { type Change, objectKey } from "../core/store/index.ts";
import { createRootsPublisher } from "../mesh/keys/index.ts";
import { type AuthorityKeeper, type AuthorityKeeperOptions, createAuthorityKeeper } from "./authority.ts";

export type MeshAuthorityOptions = Pick<AuthorityKeeperOptions, "events" | "logger" | "clock"> & {
  readonly api: ApiServer;
  /** The operator's namespace, which holds the CA's Secret. */
  readonly namespace: string;
  readonly controllerName: string;
  readonly discovery: ServedKinds;
  readonly election: Pick<LeaderElection, "isLeader" | "onChange">;
};

export type MeshAuthority = {
  /** The mesh's CA. Undefined until its Secret has been read or created. */
  readonly current: () => CaTrust | undefined;
  /** Calls `listener` when the CA changes, and when there is one for the first time. */
  readonly onChange: (listener: () => void) => void;
  readonly observe: (changes: readonly Change[]) => void;
  /**
   * Sets whether to publish the CA's root certificates as a ClusterTrustBundle, or to delete that bundle. Until the
   * first call, it is left as it is.
   */
  readonly publishRoots: (isWanted: boolean) => void;
  /** Resolves after the first attempt to read the Secret, even a failed one, which must not block Gateways. */
  readonly synced: () => Promise<void>;
  readonly close: () => void;
};

export const meshSecretName = "gatewright-mesh-ca";
const retryMs = 5_000;

/** Other clusters may trust this CA, so it is separate from the one with which Envoys reach the operator. */
export function keepMeshAuthority(options: MeshAuthorityOptions): MeshAuthority {
  const { namespace, discovery, election, logger, clock } = options;
  const secret = objectKey(namespace, meshSecretName);
  const listeners = new Set<() => void>();
  let loadedCa: { readonly current: () => CaTrust; readonly keeper: AuthorityKeeper } | undefined;
  /** What the watch has reported while the Secret was being opened. */
  let earlyChanges: readonly Change[] = [];
  let isWanted: boolean | undefined;
  let cancelRetry: (() => void) | undefined;
  let isClosed = false;

  const bundle = createRootsPublisher({
    ...options,
    kind: () => discovery.served().get("ClusterTrustBundle"),
    roots: () => (isWanted === true ? loadedCa?.current().bundle : undefined),
    isLeader: () => election.isLeader() && loadedCa !== undefined && isWanted !== undefined,
  });

  function onChange(): void {
    bundle.update();
    for (const listener of listeners) listener();
  }

  async function loadCa(): Promise<void> {
    earlyChanges = [];
    try {
      const identity = await openStoredTrust(
        { ...options, secretName: meshSecretName },
        { purpose: "the mesh", onChange },
      );
      if (isClosed) return;
      const { isLeader } = election;
      const keeper = createAuthorityKeeper({ ...options, identity, secret, isLeader, onRenewed: () => undefined });
      loadedCa = { current: identity.current, keeper };
      keeper.observe(earlyChanges);
    } catch (error) {
      logger.error({ secret, err: messageOf(error) }, "the mesh has no CA; trying again");
      if (!isClosed) cancelRetry = clock.after(retryMs, () => void loadCa());
      return;
    }
    onChange();
  }

  const firstAttempt = loadCa();
  discovery.onChange(bundle.update);
  election.onChange(() => {
    loadedCa?.keeper.update();
    bundle.update();
  });
  return {
    current: () => loadedCa?.current(),
    onChange: (listener) => void listeners.add(listener),
    observe: (changes) => {
      bundle.observe(changes);
      if (loadedCa !== undefined) return loadedCa.keeper.observe(changes);
      earlyChanges = [...earlyChanges, ...changes.filter(({ kind, key }) => kind === "Secret" && key === secret)].slice(
        -1,
      );
    },
    publishRoots: (wanted) => {
      if (wanted === isWanted) return;
      isWanted = wanted;
      bundle.update();
    },
    synced: () => firstAttempt,
    close: () => {
      isClosed = true;
      cancelRetry?.();
      loadedCa?.keeper.close();
      bundle.close();
    },
  };
}
