import type { ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { RouteKindName } from "../route-objects.ts";
import type { ParentView } from "../views.ts";

/** Whether a route's parent is a Service. Routes that were written for other meshes call its group `core`. */
export const isServiceParent = ({ group, kind }: ParentReference): boolean =>
  (group === "" || group === "core") && kind === "Service";

export type RouteName = { readonly kind: RouteKindName; readonly namespace: string; readonly name: string };

/**
 * Resolves a route's Service parent. Undefined without a mesh: then the parent gets no status.
 * https://gateway-api.sigs.k8s.io/geps/gep-1294/
 */
export type ServiceParents = (ref: ParentReference, route: RouteName) => ParentView | undefined;
