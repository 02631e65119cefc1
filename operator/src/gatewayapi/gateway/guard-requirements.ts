import type { Graph, Table } from "../../core/lib/index.ts";
import { standInUid } from "../route-objects.ts";
import type { GuardRequirement } from "../views.ts";
import type { ClientSources } from "./client-settings.ts";

/** The Gateways that require guards, by key. A Gateway can add the requirement, but not lift that of its class. */
export const createGuardRequirements = (
  graph: Graph,
  { own, classes, parameters }: ClientSources,
): Table<GuardRequirement> =>
  graph.map("guardRequirements", {
    from: own,
    compute: ({ metadata, spec: { gatewayClassName: className } }, key): GuardRequirement | undefined => {
      // Nothing tells which guards the real Gateway has.
      if (metadata.uid === standInUid) return undefined;
      const stated = parameters.get(key);
      const isOwn = stated?.kind === "valid" && stated.requireGuards === true;
      if (classes.get(className)?.mesh?.spec?.requireGuards === true) return { className, isOwn };
      return isOwn ? { isOwn } : undefined;
    },
  });
