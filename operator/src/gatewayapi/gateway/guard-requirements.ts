import type { Graph, Table } from "../../core/lib/index.ts";
import { placeholderUid } from "../route-objects.ts";
import type { GuardRequirement } from "../views.ts";
import type { ClientSources } from "./client-settings.ts";

/**
 * The Gateways with `requireGuards`, by key. Their routes must be marked as public, or have a guard, such as an
 * authentication filter. A Gateway can add the requirement, but cannot remove its class's.
 */
export const createGuardRequirements = (
  graph: Graph,
  { own: ownGateways, classes, parameters }: ClientSources,
): Table<GuardRequirement> =>
  graph.map("guardRequirements", {
    from: ownGateways,
    compute: ({ metadata, spec: { gatewayClassName: className } }, key): GuardRequirement | undefined => {
      // This Gateway is a placeholder, and we cannot know which guards the real one has.
      if (metadata.uid === placeholderUid) return undefined;
      const gatewayParameters = parameters.get(key);
      const isOwn = gatewayParameters?.kind === "valid" && gatewayParameters.requireGuards === true;
      if (classes.get(className)?.mesh?.spec?.requireGuards === true) return { className, isOwn };
      return isOwn ? { isOwn } : undefined;
    },
  });
