// What a request must get after it has waited through some edits.
import type { Outcome } from "./clients.ts";
import { markOf } from "./code.ts";
import { traitsOf } from "./places.ts";
import { type ExtensionName, extensionNames, type State } from "./states.ts";
import type { Visit } from "./visits.ts";

export type Evidence = {
  /** The state in which the request began, and those after each edit. */
  readonly states: readonly State[];
  readonly hasReachedBackend: boolean;
  /** The drain time of a replaced listener may have passed, or Envoy has died, which is reported once. */
  readonly mayBeCut: boolean;
  /** The machine was so slow that a token call has passed its fixed timeout. */
  readonly hasLoginTimedOut: boolean;
  readonly hasRemovedClusters: boolean;
};

/** Whether the request's rule, and all that it needs, is there throughout. */
const ruleStays = ({ place }: Visit, states: readonly State[]) =>
  states.every(
    ({ lost }) => lost === undefined || !["backends", "servers", "filters", "listeners", place].includes(lost),
  );

/** The extensions that apply to the request throughout, in whatever version. */
function stayingExtensions({ door }: Visit, states: readonly State[]): readonly ExtensionName[] {
  return extensionNames.filter((name) => {
    const versions = states.map((state) => state[name]);
    const forms = new Set(versions.map((each) => JSON.stringify({ ...each, version: 0 })));
    return forms.size === 1 && versions[0] !== undefined && !(versions[0].reach === "except" && door === "open");
  });
}

/**
 * Whether an edit ends the last use of a Service that the request has yet to reach or hear from. Envoy then keeps its
 * cluster only for seconds: docs/reference/filter-laws.md#where-a-law-does-not-hold
 */
function mayLoseCluster({ place }: Visit, states: readonly State[]): boolean {
  const [first] = states;
  const calls = place === "script" || place === "plugin";
  const losesCaller = (state: State) =>
    extensionNames.some(
      (name) => first?.[name] && (state[name]?.kind !== first[name].kind || state[name].reach !== first[name].reach),
    );
  const losesAuth = (state: State) => state.listenerAuth === 0 && first?.listenerAuth !== 0;
  return states.some(
    (state) =>
      (state.backend !== first?.backend && traitsOf(place).holder !== "backend") ||
      ((calls || place === "listener") && losesAuth(state)) ||
      (calls && losesCaller(state)),
  );
}

/** With split tables, Envoy selects the route again from the newest table, and we refuse the request if its host differs. */
const mayMeetEditedHost = ({ place }: Visit, [first]: readonly State[]): boolean =>
  (first?.splitTables ?? 0) > 0 && traitsOf(place).holder !== "backend";

function isExcused(visit: Visit, status: number, { states, hasLoginTimedOut, hasRemovedClusters }: Evidence): boolean {
  if (status === 401) return visit.place === "login" && hasLoginTimedOut;
  if (status === 503 && mayMeetEditedHost(visit, states)) return true;
  return (status === 500 || status === 503) && hasRemovedClusters && mayLoseCluster(visit, states);
}

/** Returns what is wrong, if anything. `outcome` is undefined if the request has not ended. */
export function judge(visit: Visit, outcome: Outcome | undefined, evidence: Evidence): string | undefined {
  const { states, hasReachedBackend, mayBeCut } = evidence;
  if (visit.isStranger && hasReachedBackend) return "has SKIPPED ITS GUARD";
  if (visit.leaves) return undefined;
  if (outcome === undefined) return "hangs";
  if (!ruleStays(visit, states)) return undefined;
  if (outcome.kind === "reset") return mayBeCut ? undefined : "was reset";
  const { status, headers, body } = outcome;
  if (isExcused(visit, status, evidence)) return undefined;
  const expected = visit.isStranger ? 403 : visit.kind === "websocket" ? 101 : 200;
  if (status !== expected) return `got ${status} instead of ${expected} (${body.slice(0, 80).trim()})`;
  if (visit.isStranger) return undefined;
  if (body !== "ok") return mayBeCut && "ok".startsWith(body) ? undefined : `got the body "${body.slice(0, 80)}"`;
  const skipped = stayingExtensions(visit, states).find((name) => headers[markOf(name)] === undefined);
  return skipped && `has SKIPPED THE EXTENSION ${skipped}`;
}
