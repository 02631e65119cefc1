import { systemClock } from "../../../core/lib/index.ts";
import { objectKey } from "../../../core/store/index.ts";
import { type AuthorityKeeper, createAuthorityKeeper } from "../authority.ts";
import type { OwnAuthorities } from "../expiry-metrics.ts";
import { createSecretKeeper, type SecretKeeper } from "../kept-secret.ts";
import { type MeshAuthority, meshSecretName } from "../mesh-authority.ts";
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
  readonly ownAuthorities: OwnAuthorities;
  readonly secrets: readonly SecretKeeper[];
};

export function createKeepers(
  options: OperatorOptions,
  replica: Replica,
  writers: Writers,
  { proxies, nodes }: Workloads,
): Keepers {
  const { api, namespace, identity, sessionKey, election, reconciler } = replica;
  const { events } = writers;
  const secret = objectKey(namespace, options.identitySecret);
  const authority = createAuthorityKeeper({
    identity,
    secret,
    isLeader: election.isLeader,
    events,
    logger: options.logger,
    clock: systemClock,
    onRenewed: () => {
      proxies.renew();
      nodes?.renew();
    },
  });
  const secrets = [{ ...sessionKeySecret, initial: sessionKey, onChange: reconciler.useSessionKey }, storePassword].map(
    (kept) => createSecretKeeper({ api, namespace, events, logger: options.logger, clock: systemClock }, kept),
  );
  const meshAuthority = createMeshIdentity(options, replica, writers);
  function ownAuthorities(): ReadonlyMap<string, string> {
    const all = new Map([[secret, identity.bundle()]]);
    const ofMesh = meshAuthority?.current();
    return ofMesh ? all.set(objectKey(namespace, meshSecretName), ofMesh.bundle) : all;
  }
  return { authority, meshAuthority, ownAuthorities, secrets };
}
