import { systemClock } from "../../../core/lib/index.ts";
import { objectKey } from "../../../core/store/index.ts";
import { type AuthorityKeeper, createAuthorityKeeper } from "../authority.ts";
import { createSecretKeeper, type SecretKeeper } from "../kept-secret.ts";
import type { MeshAuthority } from "../mesh-authority.ts";
import type { OperatorOptions } from "../options.ts";
import { sessionKeySecret } from "../session-key.ts";
import { storePassword } from "../store-password.ts";
import { createMeshIdentity } from "./mesh-identity.ts";
import type { Replica } from "./replica.ts";
import type { Workloads } from "./workloads.ts";
import type { Writers } from "./writers.ts";

/**
 * The parts that keep the operator's own Secrets: the CAs, the session key and the password of the rate limit's Valkey.
 */
export type Keepers = {
  readonly authority: AuthorityKeeper;
  readonly meshAuthority: MeshAuthority | undefined;
  readonly secrets: readonly SecretKeeper[];
};

export function createKeepers(
  options: OperatorOptions,
  replica: Replica,
  writers: Writers,
  { proxies }: Workloads,
): Keepers {
  const { api, namespace, identity, sessionKey, election, reconciler } = replica;
  const { events } = writers;
  const authority = createAuthorityKeeper({
    identity,
    secret: objectKey(namespace, options.identitySecret),
    isLeader: election.isLeader,
    events,
    logger: options.logger,
    clock: systemClock,
    onRenewed: proxies.updateAll,
  });
  const secrets = [{ ...sessionKeySecret, initial: sessionKey, onChange: reconciler.useSessionKey }, storePassword].map(
    (kept) => createSecretKeeper({ api, namespace, events, logger: options.logger, clock: systemClock }, kept),
  );
  return { authority, meshAuthority: createMeshIdentity(options, replica, writers), secrets };
}
