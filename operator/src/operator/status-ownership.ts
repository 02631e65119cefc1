import type { OtherOperators } from "../cluster/lease/index.ts";
import type { StoredKind } from "../core/store/index.ts";

/**
 * Decides whether this operator writes an object's status, in a cluster with several operators. Most statuses have an
 * entry for each controller, or belong to one controller. HTTPFilter, ServicePolicy and MeshConfig have one status for
 * all: a MeshConfig in an operator's namespace gets it from that operator, and any other object from the oldest
 * operator that watches its namespace.
 */
export const createStatusOwnership =
  (namespace: string, { isHome, isFirst }: Pick<OtherOperators, "isHome" | "isFirst">) =>
  (kind: StoredKind, key: string): boolean => {
    if (kind !== "HTTPFilter" && kind !== "ServicePolicy" && kind !== "MeshConfig") return true;
    const where = key.slice(0, key.indexOf("/"));
    if (kind === "MeshConfig" && where === namespace) return true;
    return isFirst(where) && !(kind === "MeshConfig" && isHome(where));
  };
