// The fast path saves CPU: the HTTP filter chain has disabled entries that run the first filters of a listener at
// less cost than a list can. A host switches an entry on, and leaves the filter out of its list, so both change at the
// same moment.
//
// - A local rate limit there outlives route tables, and so keeps its counts:
//   docs/adr/0019-limits-stand-in-the-route-table.md
// - A Lua script runs only for the requests that it would change. That takes a matcher, which Envoy rejects in a list.
import { LocalRateLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  buildFilter,
  etagsScript,
  headerUseOf,
  type NamedFilter,
  normalizeSchemes,
  traitsOf,
} from "../../filters/index.ts";
import { type ChainBuilder, ecdsEntry, enabledEntryConfig, type PlacedFilters } from "./chain.ts";
import { anyPredicate, headerHas, notPredicate, type Predicate, responseHasHeader } from "./predicates.ts";
import type { FilterStep } from "./step.ts";
import { firstOfEntry } from "./first-of.ts";

/** The name of a chain's entry for a limit, and the `counter` of the limit that hosts leave to it. */
export type FastPath = { readonly limitEntry: string; readonly counter: string | undefined };

/** The name of the entry and of its ECDS resource. Each chain has its own, so that no edit refills another's limit. */
export const chainLimitName = (routeTable: string): string =>
  `gatewright.chain-limit/${routeTable.slice(routeTable.indexOf("|") + 1)}`;

export const isLimitInChain = ({ counter }: RequestFilter, fast: FastPath | undefined): boolean =>
  counter !== undefined && counter === fast?.counter;

type ConditionalScript = {
  readonly entry: string;
  readonly script: NamedFilter;
  /** The requests for which the script may do something. */
  readonly isNeeded: Predicate;
  /** The script cannot run ahead of a filter that reads or writes one of these. */
  readonly headers: readonly string[];
};

function schemeScripts(scheme: string): readonly ConditionalScript[] {
  const header = "authorization";
  const startsWith = (text: string) => headerHas(header, "prefix", `${scheme} ${text}`);
  const isNeeded = anyPredicate([notPredicate(startsWith("")), startsWith(" "), startsWith("\t")]);
  const entry = `gatewright.scheme/${scheme}`;
  return normalizeSchemes([{ header, scheme }]).map((script) => ({ entry, script, isNeeded, headers: [header] }));
}

function etagScript(): ConditionalScript {
  const hasEtagSuffix = ["if-none-match", "if-match", "if"].map((header) => headerHas(header, "contains", "-gwz"));
  return {
    entry: "gatewright.etags/marked",
    script: etagsScript(),
    isNeeded: anyPredicate([...hasEtagSuffix, responseHasHeader("x-gatewright-etag")]),
    headers: ["if-none-match", "if-match", "etag"],
  };
}

/** Built at their first use, since that reads files. */
let scripts: readonly ConditionalScript[] | undefined;
const conditionalScripts = () => (scripts ??= [...schemeScripts("Basic"), ...schemeScripts("Bearer"), etagScript()]);

const buildScriptEntry = ({ entry, script, isNeeded }: ConditionalScript) => ({
  ...firstOfEntry(entry, [{ when: isNeeded, filter: script }]),
  disabled: true,
});

export const fastPathEntries: ChainBuilder = ({ isFast, routeTable }) =>
  isFast
    ? [
        { ...ecdsEntry(chainLimitName(routeTable), LocalRateLimitSchema), disabled: true },
        ...conditionalScripts().map(buildScriptEntry),
      ]
    : [];

/** Whether the filter is known to do the same if the script runs before it. */
function commutesWith(filter: RequestFilter, { headers }: ConditionalScript): boolean {
  const [traits, use] = [traitsOf(filter), headerUseOf(filter)];
  const checksLocally = traits.authenticates && (traits.isInstant || traits.provides === "claims");
  if (use === undefined || !(traits.keepsHeaders || checksLocally)) return false;
  return !headers.some((header) => use.reads(header) || use.writes.includes(header));
}

/** The filter whose script the entry can run, if any. */
function findScriptOwner(conditional: ConditionalScript, filters: readonly RequestFilter[]): RequestFilter | undefined {
  for (const filter of filters) {
    const built = buildFilter(filter);
    if (built.filters.some((each) => deepEqual(each, conditional.script)))
      return (filter.except ?? built.before) ? undefined : filter;
    if (!commutesWith(filter, conditional)) return undefined;
  }
  return undefined;
}

type DividedFilters = {
  /** The filters that remain for the lists. */
  readonly filters: readonly RequestFilter[];
  readonly inEntries: PlacedFilters;
  /** The steps of a filter without the scripts that entries run for it. */
  readonly withoutScripts: (steps: readonly FilterStep[], filter: RequestFilter) => readonly FilterStep[];
};

/** Divides the filters of a listener between the entries of the fast path and the lists. */
export function splitOffFastPathFilters(
  listenerFilters: readonly RequestFilter[],
  fast: FastPath | undefined,
): DividedFilters {
  const filters = listenerFilters.filter((filter) => !isLimitInChain(filter, fast));
  const movedScripts = (fast ? conditionalScripts() : [])
    .map((conditional) => ({ conditional, owner: findScriptOwner(conditional, filters) }))
    .filter(({ owner }) => owner !== undefined);
  const entries = [
    ...(fast && filters.length < listenerFilters.length ? [fast.limitEntry] : []),
    ...movedScripts.map(({ conditional }) => conditional.entry),
  ];
  const isMoved = (each: NamedFilter, filter: RequestFilter) =>
    movedScripts.some(({ conditional, owner }) => owner === filter && deepEqual(each, conditional.script));
  return {
    filters,
    inEntries: { configs: Object.fromEntries(entries.map((name) => [name, enabledEntryConfig])), limits: [] },
    withoutScripts: (steps, filter) =>
      steps.map((step) => ({ ...step, filters: step.filters.filter((each) => !isMoved(each, filter)) })),
  };
}
