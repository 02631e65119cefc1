import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { isFalse, isTrue, observedAt, problemsIn } from "../conditions.ts";
import type { Inputs } from "../inputs.ts";
import { joinProblems } from "../problem.ts";
import type { DesiredCondition, DesiredStatus } from "../views.ts";
import { extensionConditions } from "./conditions.ts";
import type { Extensions } from "./extensions.ts";
import { matchedPorts } from "./selection.ts";

type Kind = "TrafficExtension" | "EnvoyFilter";

const noTarget = isFalse("Accepted", {
  reason: "TargetNotFound",
  message: "it selects no Gateway and no Service of the mesh",
});

/** Istio has the same kinds. An object is ours if it selects one of our proxies, is in our namespace, or has a status that we signed. */
export function createExtensionStatuses(
  graph: Graph,
  inputs: Inputs,
  { sites, sitesOf, plans, envoyFilters }: Extensions,
): Readonly<Record<Kind, Table<DesiredStatus>>> {
  const { store, settings } = inputs;
  const signature = `(${settings.controllerName})`;
  const sign = (condition: DesiredCondition) =>
    condition.type === "Accepted"
      ? { ...condition, message: `${condition.message || "accepted"} ${signature}` }
      : condition;

  const statuses = (kind: Kind, conditionsOf: (key: string) => readonly DesiredCondition[] | undefined) =>
    graph.derive<DesiredStatus>(`statusOf${kind}`, {
      keysOf: [store.objects[kind]],
      compute: (key) => {
        const object = store.objects[kind].get(key);
        if (object === undefined) return undefined;
        const { namespace, generation = 0 } = object.metadata;
        const isSigned = object.status?.conditions?.some(({ message }) => message.endsWith(signature));
        const conditions =
          conditionsOf(key) ?? (namespace === settings.rootNamespace || isSigned ? [noTarget] : undefined);
        if (conditions === undefined) return undefined;
        return {
          kind,
          key,
          generation,
          status: { conditions: observedAt(generation, conditions.map(sign)) },
          problems: problemsIn(conditions),
        };
      },
      equal: deepEqual,
    });

  return {
    TrafficExtension: statuses("TrafficExtension", (key) => {
      const object = store.objects.TrafficExtension.get(key);
      const byClass = plans.get(key);
      if (object === undefined || byClass === undefined) return undefined;
      const matched = [...(sitesOf.get(key) ?? [])].filter((each) => {
        const site = sites.get(each);
        return site !== undefined && matchedPorts(object, site).length > 0;
      });
      return extensionConditions(object, [...byClass.values()], matched.toSorted(), inputs);
    }),
    EnvoyFilter: statuses("EnvoyFilter", (key) => {
      const view = envoyFilters.get(key);
      const problem = view && joinProblems(view.problems);
      return view && [problem ? isFalse("Accepted", problem) : isTrue("Accepted", "Accepted")];
    }),
  };
}
