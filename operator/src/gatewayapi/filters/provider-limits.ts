// One thread fetches the keys of all tenants, so each namespace may use only a share of it:
// docs/reference/filters/jwt.md#limits
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { byAge } from "../created-at.ts";
import type { FilterView } from "../views.ts";
import { minPauseMsOf, namespaceIfFetching, providersOf } from "./providers.ts";

const maxProviders = 100;

/**
 * Invalidates the filters that exceed their namespace's limit of providers. Older filters have priority, so a new one
 * never breaks one that works.
 */
export function withinProviderLimits(
  graph: Graph,
  objects: Table<HTTPFilter>,
  stated: Table<FilterView>,
): Table<FilterView> {
  const fetching = graph.index("statedFetchingFilters", stated, namespaceIfFetching);
  const shares = graph.map("providerShares", {
    from: fetching,
    compute: (keys) => {
      let ids = new Set<string>();
      const beyond: string[] = [];
      for (const key of byAge(objects, keys)) {
        const more = new Set([...ids, ...providersOf(stated.get(key)).map(({ order }) => order.id)]);
        if (more.size > maxProviders) beyond.push(key);
        else ids = more;
      }
      return { beyond, minPauseMs: minPauseMsOf(ids.size) };
    },
  });

  return graph.map("filters", {
    from: stated,
    compute: (view, key): FilterView => {
      if (view.kind === "built-in") return view;
      const [namespace] = namespaceIfFetching(view, key);
      const share = namespace === undefined ? undefined : shares.get(namespace);
      if (share === undefined) return view;
      const uses = providersOf(view);
      if (share.beyond.includes(key)) {
        const message = `namespace ${namespace} may have ${maxProviders} identity providers whose keys the operator fetches, and older HTTPFilters have reached that limit; remove some, or use keysFrom`;
        return { kind: "invalid", reason: "NotAllowed", problems: [{ field: uses[0]?.field ?? "spec", message }] };
      }
      const paced = uses.map((use) => ({
        ...use,
        order: { ...use.order, refreshMs: Math.max(use.order.refreshMs, share.minPauseMs) },
      }));
      return { ...view, providers: paced };
    },
  });
}
