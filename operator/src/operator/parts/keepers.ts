import { nodesConfiguration } from "../../core/ir/index.ts";
import { systemClock } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { meshSettingsOf } from "../../gatewayapi/index.ts";
import { type AuthorityKeeper, createAuthorityKeeper } from "../authority.ts";
import type { OperatorCaBundles } from "../expiry-metrics.ts";
import { createSecretKeeper, type SecretKeeper } from "../generated-secret.ts";
import { keepMeshAuthority, type MeshAuthority, meshSecretName } from "../mesh-authority.ts";
import type { OperatorOptions } from "../options.ts";
import { sessionKeySecret } from "../session-key.ts";
import { valkeyPasswordSecret } from "../store-password.ts";
import type { Replica } from "./replica.ts";
import type { Workloads } from "./workloads.ts";
import type { Writers } from "./writers.ts";

/**
 * The parts that keep the operator's own Secrets: the CAs, the session key and the password of the rate limit's Valkey.
 */
export type SecretKeepers = {
  readonly authority: AuthorityKeeper;
  readonly meshAuthority: MeshAuthority | undefined;
  readonly ownAuthorities: OperatorCaBundles;
  readonly secrets: readonly SecretKeeper[];
};

export function createSecretKeepers(
  options: OperatorOptions,
  replica: Replica,
  writers: Writers,
  { proxies, nodes }: Workloads,
): SecretKeepers {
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
  const secrets = [
    { ...sessionKeySecret, initial: sessionKey, onChange: reconciler.useSessionKey },
    valkeyPasswordSecret,
  ].map((kept) => createSecretKeeper({ api, namespace, events, logger: options.logger, clock: systemClock }, kept));
  const meshAuthority = createMeshIdentity(options, replica, writers);
  function ownAuthorities(): ReadonlyMap<string, string> {
    const all = new Map([[secret, identity.bundle()]]);
    const ofMesh = meshAuthority?.current();
    return ofMesh ? all.set(objectKey(namespace, meshSecretName), ofMesh.bundle) : all;
  }
  return { authority, meshAuthority, ownAuthorities, secrets };
}

/** Keeps the mesh's CA, and gives it to the loop and to the issuer of keys. Undefined if the mesh is not installed. */
function createMeshIdentity(
  { meshNamespace, controllerName, logger }: OperatorOptions,
  { api, namespace, discovery, election, reconciler, meshKeys }: Replica,
  { events }: Writers,
): MeshAuthority | undefined {
  if (meshNamespace === undefined) return undefined;
  const clock = systemClock;
  const authority = keepMeshAuthority({ api, namespace, controllerName, discovery, election, events, logger, clock });
  authority.onChange(() => {
    const trust = authority.current();
    reconciler.trustMesh(trust?.bundle);
    meshKeys.signWith(trust?.authority);
  });
  reconciler.onRound(() => {
    const { mesh, enrolments } = reconciler.translation;
    // If the MeshConfig has `mesh.identity`, the roots are published even while no port is enrolled, so that another
    // cluster can trust them beforehand.
    const isConfigured = meshSettingsOf(mesh)?.config.spec?.mesh?.identity !== undefined;
    authority.publishRoots(isConfigured || enrolments.trust.get(nodesConfiguration) !== undefined);
  });
  return authority;
}
