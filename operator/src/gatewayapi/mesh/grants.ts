import type { Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { isServiceParent } from "../attach/index.ts";
import type { Grants } from "../refs/index.ts";
import type { RouteObject } from "../route-objects.ts";
import { meshSettingsOf, type MeshView } from "./mesh.ts";
import { parentServiceOf } from "./service-ports.ts";

/**
 * Exempts a mesh consumer route from needing a ReferenceGrant for its parent Service, where its requests were going
 * anyway. A route that also has a Gateway as a parent is not exempt: it would open the Service to that Gateway.
 */
export const createMeshGrants =
  (grants: Grants, mesh: Table<MeshView>) =>
  ({ object: { metadata, spec } }: RouteObject): Grants => {
    const { namespace = "" } = metadata;
    const { parentRefs = [] } = spec;
    const isOnlyInMesh = parentRefs.every(isServiceParent) && spec.useDefaultGateways !== "All";
    if (!isOnlyInMesh || meshSettingsOf(mesh)?.allowsConsumerRoutes !== true) return grants;
    const called = new Set(parentRefs.map((ref) => parentServiceOf(ref, namespace)));
    return {
      ...grants,
      byOwner: grants,
      permits: (from, to) =>
        (to.group === "" && to.kind === "Service" && called.has(objectKey(to.namespace, to.name))) ||
        grants.permits(from, to),
    };
  };
