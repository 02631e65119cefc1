// Builds `status.ancestors` or `status.parents` of a policy, filter or backend, with an entry for each Gateway.
import { GroupName } from "@gatewright/crd-types/gateway/v1";
import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { configurationTraits, originAt } from "../../core/ir/index.ts";
import { fieldOf, listOf } from "../../core/lib/index.ts";
import { withObservedGeneration } from "../conditions.ts";
import type { TranslationSettings } from "../inputs.ts";
import type { DesiredCondition } from "../views.ts";
import { storedKinds } from "../../core/store/index.ts";
import { parseBackendName } from "../backend-objects.ts";

/** The field that names the Gateway, and the API's limit of entries, which includes those of other controllers. */
const statusLists = { ancestors: { ref: "ancestorRef", max: 16 }, parents: { ref: "parentRef", max: 32 } } as const;

/**
 * Builds a `list` of an object's status, with an entry for each Gateway up to the limit. It is left out if there are no
 * ancestors and no stale entries of ours. `services` are the targeted Services that the mesh handles. The mesh has no
 * Gateway, so they are its ancestors.
 */
export function ancestorsStatus(
  { metadata: { generation = 0 }, status }: { readonly metadata: ObjectMeta; readonly status?: object },
  ancestors: readonly { readonly gateway: string; readonly conditions: readonly DesiredCondition[] }[],
  { controllerName }: TranslationSettings,
  services: readonly string[] = [],
  list: keyof typeof statusLists = "ancestors",
): { readonly [List in keyof typeof statusLists]?: readonly object[] } {
  const { ref, max } = statusLists[list];
  const present = listOf(fieldOf(status, list));
  const foreignEntryCount = present.filter((entry) => fieldOf(entry, "controllerName") !== controllerName).length;
  if (ancestors.length === 0 && foreignEntryCount === present.length) return {};
  const entries = ancestors.flatMap(({ gateway, conditions }) => {
    const refs =
      configurationTraits(gateway).parentKind === "Service"
        ? services.map(parseBackendName).map(({ kind, key }) => refTo(storedKinds[kind].group, kind, key))
        : [refTo(GroupName, "Gateway", gateway)];
    return refs.map((each) => ({
      [ref]: each,
      controllerName,
      conditions: withObservedGeneration(generation, conditions),
    }));
  });
  return { [list]: entries.slice(0, Math.max(0, max - foreignEntryCount)) };
}

/** The Services among `services` that the mesh handles. */
export const servicesInMesh = (
  services: readonly string[],
  gatewaysOf: (services: readonly string[]) => readonly string[],
): readonly string[] =>
  services.filter((service) =>
    gatewaysOf([service]).some((each) => configurationTraits(each).parentKind === "Service"),
  );

const refTo = (group: string, kind: string, key: string) => ({ group, ...originAt(kind, key) });
