import { GroupName, type PolicyAncestorStatus } from "@gatewright/crd-types/gateway/v1";
import { configurationTraits, originAt } from "../../core/ir/index.ts";
import { observedAt } from "../conditions.ts";
import type { DesiredCondition } from "../views.ts";
import { storedKinds } from "../../core/store/index.ts";
import { parseBackendName } from "../backend-objects.ts";

/**
 * For each kind of list in a status: the field that names the Gateway, and the API's limit of entries, which includes
 * those of other controllers.
 */
const lists = { ancestors: { ref: "ancestorRef", max: 16 }, parents: { ref: "parentRef", max: 32 } } as const;

type AncestorOptions = {
  readonly generation: number;
  readonly controllerName: string;
  /** The targeted Services that the mesh handles. The mesh has no Gateway, so they are its ancestors. */
  readonly services?: readonly string[];
  /** The entries of the stored status. */
  readonly present: readonly Pick<PolicyAncestorStatus, "controllerName">[] | undefined;
};

/**
 * Builds a `list` of a status, with an entry for each Gateway up to the limit. Undefined if there are no ancestors and no stale entries of
 * ours.
 */
export function ancestorsStatus(
  ancestors: readonly { readonly gateway: string; readonly conditions: readonly DesiredCondition[] }[],
  { generation, controllerName, services = [], present = [] }: AncestorOptions,
  list: keyof typeof lists = "ancestors",
): { readonly [List in keyof typeof lists]?: readonly object[] } {
  const { ref, max } = lists[list];
  const foreign = present.filter((ancestor) => ancestor.controllerName !== controllerName).length;
  if (ancestors.length === 0 && foreign === present.length) return {};
  const entries = ancestors.flatMap(({ gateway, conditions }) => {
    const refs =
      configurationTraits(gateway).parentKind === "Service"
        ? services.map(parseBackendName).map(({ kind, key }) => refTo(storedKinds[kind].group, kind, key))
        : [refTo(GroupName, "Gateway", gateway)];
    return refs.map((each) => ({ [ref]: each, controllerName, conditions: observedAt(generation, conditions) }));
  });
  return { [list]: entries.slice(0, Math.max(0, max - foreign)) };
}

/** The Services among `services` that the mesh handles. */
export const inMesh = (
  services: readonly string[],
  gatewaysOf: (services: readonly string[]) => readonly string[],
): readonly string[] =>
  services.filter((service) =>
    gatewaysOf([service]).some((each) => configurationTraits(each).parentKind === "Service"),
  );

const refTo = (group: string, kind: string, key: string) => ({ group, ...originAt(kind, key) });
