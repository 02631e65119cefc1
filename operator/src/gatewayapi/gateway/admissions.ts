import {
  type Gateway,
  GroupName,
  ListenerSetReasonNotAllowed,
  type ParentGatewayReference,
} from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { allowsNamespace, type AllowedNamespaces, allowedNamespacesOf, type Labels } from "../attach/index.ts";
import type { Problem } from "../problem.ts";
import type { TranslationInputs } from "../inputs.ts";

/** A ListenerSet whose parent is a Gateway of ours. */
export type ListenerSetAdmission = {
  /** Key of the Gateway. */
  readonly gateway: string;
  /** Why the Gateway does not admit the ListenerSet. */
  readonly refusal?: Problem;
};

/** Whether our Gateways admit each ListenerSet, by ListenerSet key. https://gateway-api.sigs.k8s.io/geps/gep-1713/ */
export function createListenerSetAdmissions(
  graph: Graph,
  { store }: TranslationInputs,
  ownGateways: Table<Gateway>,
  labels: (namespace: string) => Labels,
): Table<ListenerSetAdmission> {
  const { ListenerSet } = store.objects;
  // A table of `allowedListeners` alone, so that other edits of a Gateway do not recompute its ListenerSets.
  const allowances = graph.map("allowedListeners", {
    from: ownGateways,
    compute: (gateway): AllowedNamespaces => allowedNamespacesOf(gateway.spec.allowedListeners?.namespaces, "None"),
  });

  return graph.map("listenerSetAdmissions", {
    from: ListenerSet,
    compute: (set): ListenerSetAdmission | undefined => {
      if (!isGateway(set.spec.parentRef)) return undefined;
      const { namespace = "" } = set.metadata;
      const { name, namespace: gatewayNamespace = namespace } = set.spec.parentRef;
      const gateway = objectKey(gatewayNamespace, name);
      const allowed = allowances.get(gateway);
      if (allowed === undefined) return undefined;
      if (allowsNamespace(allowed, gatewayNamespace, namespace, labels)) return { gateway };
      const message =
        allowed.kind === "none"
          ? `Gateway ${gateway} accepts no ListenerSets (spec.allowedListeners)`
          : `Gateway ${gateway} accepts no ListenerSets from namespace ${namespace} (spec.allowedListeners)`;
      return { gateway, refusal: { reason: ListenerSetReasonNotAllowed, message } };
    },
  });
}

const isGateway = ({ group = GroupName, kind = "Gateway" }: ParentGatewayReference): boolean =>
  group === GroupName && kind === "Gateway";
