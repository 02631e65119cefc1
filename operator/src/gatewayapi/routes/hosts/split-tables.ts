// Decides which large route tables are split by hostname into several parts, and says why others must stay whole:
// docs/adr/0129-split-route-tables.md
import {
  type ChainLimit,
  gatewayOfTable,
  isInEveryPart,
  reservedProxyFolders,
  type Route,
  type RouteTable,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import { type Graph, sumOf, type Table } from "../../../core/lib/index.ts";
import type { TranslationInputs } from "../../inputs.ts";
import { lastGoodGatewayAt } from "../../last-known-good.ts";
import type { Problem } from "../../problem.ts";
import { nextTableForm, type TableForms } from "../../table-form.ts";
import { type ChainSources, type HttpsTables, multipleChainsReason } from "./chains.ts";
import { createSharedLimits } from "./shared-limits.ts";
import type { TranslatedRouteTables } from "./tables.ts";

/** What the status says of a large table. */
export type SplitView = { readonly kind: "split" } | { readonly kind: "whole"; readonly problem: Problem };

type SplitTableSources = ChainSources &
  Pick<TranslatedRouteTables, "routeTables" | "virtualHostsOf"> & {
    readonly httpsTables: HttpsTables;
    readonly virtualHosts: Table<VirtualHost>;
    readonly chainLimits: Table<ChainLimit>;
    /** Estimates the memory that Envoy needs for routes. */
    readonly weighRoutes: (routes: readonly { readonly route: Route }[]) => { readonly bytes: number };
  };

type SplitTables = {
  readonly splitViews: Table<SplitView>;
  readonly routeTables: Table<RouteTable>;
  /** By the key of a Gateway: what must be remembered of its tables. */
  readonly tableForms: Table<TableForms>;
  readonly deadlines: Table<number>;
};

const defaultMinHosts = 100;

/** Each part has its own copy of the listener's filters, so a smaller table has only 16. */
const minHostsForManyParts = 2_000;

/** An edit of a whole table of this size is slow enough to warn those who have not asked for splitting. */
const minHostsForWarning = 1_000;

/** Envoy holds each route of a wildcard host once for each part, and no namespace's budget counts those copies. */
const maxWildcards = { routes: 100, kibibytes: 512 };

/** Results are by the key of a route table. A table stays whole if its parts would treat a request differently. */
export function createSplitTables(graph: Graph, sources: SplitTableSources, inputs: TranslationInputs): SplitTables {
  const { proxies, httpsTables, routeTables, virtualHostsOf, virtualHosts, chainLimits } = sources;
  const { keyModuleFolder = reservedProxyFolders.config, keepsTablesWhole } = inputs.settings;
  const tablesWithExtensions = graph.index("extendedHosts", virtualHosts, ({ routeTable, rerouting, modules }) =>
    (rerouting ?? modules) ? [routeTable] : [],
  );
  const wildcards = graph.index("wildcardHosts", virtualHosts, ({ routeTable, host }) =>
    isInEveryPart(host) ? [routeTable] : [],
  );
  const settings = graph.map("settingsOfSplitTables", {
    from: proxies,
    compute: ({ uid, deployment: { splitRouteTables: stated } }) =>
      stated?.enabled === false || keepsTablesWhole
        ? undefined
        : { uid, minHosts: stated?.minHosts ?? defaultMinHosts, isStated: stated !== undefined },
  });
  /** Undefined if the table can never be split. */
  function settingsOf(table: string) {
    const own = settings.get(gatewayOfTable(table));
    return own !== undefined && own.minHosts > 1 && httpsTables.isOfOneHost(table) ? undefined : own;
  }
  const sharedLimitsOf = createSharedLimits(graph, virtualHosts, (table) => settingsOf(table) !== undefined);

  const largeWildcards = graph.map("tablesWithLargeWildcards", {
    from: wildcards,
    compute: (keys, table) => {
      if (settingsOf(table) === undefined) return undefined;
      if (keys.size > maxWildcards.routes) return true;
      const ofHosts = [...keys].map((key) => virtualHosts.get(key)?.routes ?? []);
      if (sumOf(ofHosts, ({ length }) => Math.max(1, length)) > maxWildcards.routes) return true;
      const { bytes } = sources.weighRoutes(ofHosts.flat().map((route) => ({ route })));
      return bytes > maxWildcards.kibibytes * 1024 || undefined;
    },
  });

  // This is separate from the forms, so that a new host does not repeat this search.
  const obstacles = graph.map("obstaclesToSplitting", {
    from: routeTables,
    compute: (_, table) => {
      if (settingsOf(table) === undefined) return undefined;
      if (tablesWithExtensions.get(table)) return "a TrafficExtension can move its requests to other hosts";
      const inChain = chainLimits.get(table);
      // A limit in the chain counts for all parts by itself.
      for (const { name, counter, obstacle = multipleChainsReason(table, sources) } of sharedLimitsOf(table))
        if (obstacle !== undefined && !(inChain?.isUsed && inChain.filter.counter === counter))
          return `${name} counts the requests of several hostnames, and the parts cannot share its count: ${obstacle}`;
      return largeWildcards.get(table)
        ? `its wildcard hostnames have more than ${maxWildcards.routes} matches or ${maxWildcards.kibibytes} KiB, which each part would repeat`
        : undefined;
    },
  });
  const sizes = graph.map("sizesOfRouteTables", {
    from: routeTables,
    compute: (_, table) => {
      const [own, hosts] = [settingsOf(table), virtualHostsOf.get(table)?.size ?? 0];
      if (own === undefined) return undefined;
      const parts = hosts < own.minHosts ? 0 : hosts < minHostsForManyParts ? 16 : 256;
      const isNoticed = parts > 0 && (own.isStated || hosts >= minHostsForWarning);
      return { minHosts: own.minHosts, parts, isNoticed } as const;
    },
  });
  const nowMs = () => inputs.clock?.get("now") ?? 0;
  const forms = graph.map("formsOfRouteTables", {
    from: sizes,
    compute: (size, table) => {
      const gateway = gatewayOfTable(table);
      const earlier = lastGoodGatewayAt(inputs, gateway, settings.get(gateway)?.uid)?.tables?.[table];
      return nextTableForm(earlier, { ...size, mustBeWhole: obstacles.get(table) !== undefined }, nowMs);
    },
  });
  const tablesWithForms = graph.index("tablesWithForms", forms, (_, table) => [gatewayOfTable(table)]);
  return {
    splitViews: graph.map("splitViews", {
      from: sizes,
      compute: ({ isNoticed }, table): SplitView | undefined => {
        if (forms.get(table)?.parts) return { kind: "split" };
        const message = `the route table is not split, because ${obstacles.get(table) ?? recentSwitchReason}`;
        return isNoticed ? { kind: "whole", problem: { reason: "Unsupported", message, isWarning: true } } : undefined;
      },
    }),
    routeTables: graph.map("routeTablesWithSplitting", {
      from: routeTables,
      compute: (table, key): RouteTable => {
        const { parts = 0 } = forms.get(key) ?? {};
        if (parts === 0) return largeWildcards.get(key) ? { ...table, hasLargeWildcards: true } : table;
        const sharedCounters = sharedLimitsOf(key).flatMap(({ counter, obstacle }) => (obstacle ? [] : counter));
        return { ...table, split: { parts, keyModuleFolder, sharedCounters } };
      },
    }),
    tableForms: graph.map("tableFormsOfGateways", {
      from: tablesWithForms,
      compute: (tables) =>
        Object.fromEntries(
          [...tables].toSorted().flatMap((table) => {
            const form = forms.get(table);
            return form ? [[table, form] as const] : [];
          }),
        ),
    }),
    deadlines: graph.map("deadlinesOfRouteTables", { from: forms, compute: ({ untilMs }) => untilMs }),
  };
}

const recentSwitchReason =
  "it had to be made whole, and each switch drains its connections. It is split again a day after the cause has " +
  "gone, or at once if you change proxy.splitRouteTables.minHosts";
