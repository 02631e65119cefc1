import { State, Table } from "./controls.tsx";
import type { Tables } from "./live.ts";
import { count } from "./words.ts";

const mebibytes = (bytes: number): string => `${Math.max(0.01, Number((bytes / 2 ** 20).toFixed(2)))} MiB`;

/** Namespaces with routes past their budget come first, and then the costliest. */
const rowsOf = ({ gateway }: Tables) =>
  [...gateway.values()]
    .flatMap(({ id, costs = [] }) => costs.map((cost) => ({ ...cost, id: `${id} ${cost.namespace}`, gateway: id })))
    .toSorted(
      (left, right) => Math.sign(right.excessRoutes) - Math.sign(left.excessRoutes) || right.bytes - left.bytes,
    );

export const Costs = ({ tables }: { readonly tables: Tables }) => (
  <>
    <h2>What namespaces cost</h2>
    <Table
      label="Costs"
      items={rowsOf(tables)}
      empty="No Gateway that you may see has routes."
      columns={{
        Namespace: ({ namespace }) => namespace,
        Gateway: ({ gateway }) => gateway,
        "Memory in each Envoy": ({ bytes }) => `about ${mebibytes(bytes)}`,
        Budget: ({ bytes, budget, excessRoutes }) => (
          <>
            <State tone={excessRoutes === 0 ? "ok" : budget.isEnforced ? "error" : "warning"}>
              {Math.floor((100 * bytes) / budget.bytes)} % of {mebibytes(budget.bytes)}
            </State>
            {excessRoutes > 0 && <p>{count(excessRoutes, "route")} past the budget</p>}
            {!budget.isEnforced && <p class="facts">not enforced</p>}
          </>
        ),
      }}
    />
  </>
);
