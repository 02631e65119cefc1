import type { Graph, Table } from "../../core/lib/index.ts";
import { urlOf } from "../../filters/index.ts";
import { deadlineOfBundle } from "../trust/index.ts";
import type { FilterView } from "../views.ts";
import type { FilterInputs } from "./fetch-authorities.ts";
import { providersOf } from "./providers.ts";

/** The next time at which the trusted CAs change for the servers that an HTTPFilter calls by URL. */
export const createUrlDeadlines = (
  graph: Graph,
  { clock, settings, fetchAuthorities }: FilterInputs,
  filters: Table<FilterView>,
): Table<number> =>
  graph.map("urlDeadlines", {
    from: filters,
    compute: (view) => {
      if (view.kind !== "valid") return undefined;
      const servers = [
        { cluster: view.urlCluster, own: urlOf(view)?.authorities },
        ...providersOf(view).map(({ fallback, order }) => ({ cluster: fallback?.cluster, own: order.authorities })),
      ].filter(({ cluster }) => cluster?.tls?.authorities.kind === "bundle");
      if (servers.length === 0) return undefined;
      const bundles = servers.map(
        ({ own }) => own ?? (settings.outbound?.authorities() ?? "") + (fetchAuthorities?.() ?? ""),
      );
      return deadlineOfBundle(bundles.join(""), clock?.get("now") ?? Infinity);
    },
  });
