// Decides, for its status, whether an HTTPFilter attaches to a Gateway or ListenerSet, or why not (`lost`).
import { HTTPFilterReasonInvalidTarget, HTTPFilterReasonTargetNotFound } from "@gatewright/crd-types/config/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { isHttp } from "../attach/index.ts";
import { connectionRoleOf, onlyAddressListsMessage, type ParentTarget } from "../filters/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { parentKey, parseParentKey } from "../listener-parents.ts";
import { formatList } from "../messages.ts";
import type { Problem } from "../problem.ts";
import type { ListenerGroup, ListenerView } from "../views.ts";

export type ParentAttachmentResult =
  /** `closes` is set if the target refuses all clients, because the filter cannot be enforced there. */
  | { readonly kind: "lost"; readonly problem: Problem; readonly closes?: true }
  | {
      readonly kind: "attached";
      readonly gateway: string;
      /** Why this Gateway cannot use the filter. */
      readonly problem: Problem | undefined;
      /** A problem that names the listeners whose traffic does not pass the filter. */
      readonly gap: Problem | undefined;
      /** Set if the filter guards TCP, TLS or UDP there. */
      readonly guardsConnections?: true;
    };

export function createParentAttachments(
  graph: Graph,
  { store, settings }: TranslationInputs,
  groups: Table<ListenerGroup>,
): (filter: string, target: ParentTarget) => ParentAttachmentResult {
  const serving = graph.index("httpParentsOfGateway", groups, ({ gateway, listeners }) =>
    listeners.some(isHttpListener) ? [parentKey("Gateway", gateway)] : [],
  );

  /**
   * Finds an HTTP listener among the ListenerSets of a Gateway that has none of its own. Any will do: the caller only
   * asks whether the filter is usable there, which depends on the class alone.
   */
  function listenerOfSets(parent: string): ListenerView | undefined {
    const [first = ""] = serving.get(parent) ?? [];
    return groups.get(first)?.listeners.find(isHttpListener);
  }

  return (filter, { parent, listener, field }) => {
    const unattached = (reason: string, message: string, more?: Partial<Problem>): ParentAttachmentResult => ({
      kind: "lost",
      problem: { reason, field, message, ...more },
    });
    const { kind, key } = parseParentKey(parent);
    const group = groups.get(parent);
    if (group === undefined)
      return store.objects[kind].get(key) === undefined
        ? unattached(HTTPFilterReasonTargetNotFound, `${parent} does not exist`, {
            subject: { kind, key, trouble: "missing" },
          })
        : unattached(HTTPFilterReasonInvalidTarget, `${parent} is not served by ${settings.controllerName}`);
    if (group.closed !== undefined) return unattached(HTTPFilterReasonInvalidTarget, group.closed);
    const chosen = group.listeners.filter(({ name }) => listener === undefined || name === listener);
    const section = { field: listener === undefined ? field : `${field}.sectionName` };
    if (listener !== undefined && chosen.length === 0) {
      const message = `${parent} has no listener named ${listener}; it has ${describeListeners(group.listeners)}`;
      return unattached(HTTPFilterReasonTargetNotFound, message, section);
    }
    const nonHttpListeners = chosen.filter((each) => !isHttpListener(each));
    const role = connectionRoleOf(store.objects.HTTPFilter.get(filter)?.spec ?? {});
    const attached = { kind: "attached", gateway: group.gateway, problem: undefined, gap: undefined } as const;
    if (role === "list") return nonHttpListeners.length === 0 ? attached : { ...attached, guardsConnections: true };
    if (role === "guard" && listener !== undefined && nonHttpListeners.length > 0) {
      const message = `${onlyAddressListsMessage}, so ${describeListeners(nonHttpListeners)} of ${parent} refuses all clients`;
      return { kind: "lost", problem: { reason: HTTPFilterReasonInvalidTarget, ...section, message }, closes: true };
    }
    const skips = `${onlyAddressListsMessage}, so this filter does not apply to ${describeListeners(nonHttpListeners)} of ${parent}`;
    const served = chosen.find(isHttpListener) ?? (listener === undefined ? listenerOfSets(parent) : undefined);
    if (served === undefined) return unattached(HTTPFilterReasonInvalidTarget, skips, section);
    return {
      ...attached,
      problem: served.attached?.find((each) => each.key === filter)?.problem,
      gap: nonHttpListeners.length === 0 ? undefined : { reason: HTTPFilterReasonInvalidTarget, field, message: skips },
    };
  };
}

const isHttpListener = ({ protocol }: ListenerView): boolean => isHttp(protocol);

const describeListeners = (listeners: readonly ListenerView[]): string =>
  `listener${listeners.length === 1 ? "" : "s"} ${formatList(listeners.map(({ name }) => name))}`;
