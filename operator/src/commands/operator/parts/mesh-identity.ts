import { nodesConfiguration } from "../../../core/ir/index.ts";
import { systemClock } from "../../../core/lib/index.ts";
import { meshSettingsOf } from "../../../gatewayapi/index.ts";
import { keepMeshAuthority, type MeshAuthority } from "../mesh-authority.ts";
import type { OperatorOptions } from "../options.ts";
import type { Replica } from "./replica.ts";
import type { Writers } from "./writers.ts";

/** Keeps the mesh's CA, and gives it to the loop and to the issuer of keys. Undefined if the mesh is not installed. */
export function createMeshIdentity(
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
