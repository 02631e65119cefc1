import type { EventRecorder } from "../../cluster/writer/index.ts";
import type { MetricDefinition } from "../../core/telemetry/index.ts";
import {
  listed,
  type ParentView,
  parseRouteKey,
  publicLabel,
  routeKey,
  type RuleAccess,
  type Translation,
} from "../../gatewayapi/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { regarding } from "./regarding.ts";

export type LostGuards = {
  /** Call it after each round. */
  readonly update: () => void;
  readonly metric: MetricDefinition;
};

type Tables = Pick<Reconciler, "store"> & {
  readonly translation: Pick<Translation, "rules" | "attachments" | "clientSettings" | "guards">;
};

type Kind = RuleAccess["kind"];

/** How many rules of a route have each kind of access at one listener. Counts, unlike indexes, outlast a reordering. */
type Counts = Readonly<Record<Kind, number>>;

/** `counts` are from the last time that all was well. */
type Memory = { readonly counts: Counts; readonly isLost: boolean };

const routeKinds = ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"] as const;

/**
 * Tells of routes that lose their last guard. No status can: it describes only the present, in which such a route looks
 * like one that was always open.
 */
export function createLostGuards({ store, translation }: Tables, events: Pick<EventRecorder, "tell">): LostGuards {
  const { rules, attachments, clientSettings, guards } = translation;
  const changedRoutes = [rules.watch(), attachments.watch()];
  const changedParents = [guards?.listeners.watch(), guards?.extensions?.watch(), clientSettings?.watch()];
  const changedObjects = routeKinds.map((kind) => ({ kind, changes: store.objects[kind].watch() }));
  /** Only of the routes that have had a guard, by `routeKey` and then by listener. */
  const memories = new Map<string, ReadonlyMap<string, Memory>>();

  function takeDue(): ReadonlySet<string> {
    const due = new Set(changedRoutes.flatMap((each) => [...each.take()]));
    // A new label changes no other table.
    for (const { kind, changes } of changedObjects)
      for (const key of changes.take()) if (memories.has(routeKey(kind, key))) due.add(routeKey(kind, key));
    const places = new Set(changedParents.flatMap((each) => [...(each?.take() ?? [])]));
    const isConcerned = ({ parent, gateway }: ParentView) =>
      [parent, gateway, `Gateway ${gateway}`].some((key) => places.has(key));
    if (places.size > 0)
      for (const route of attachments.keys()) if (attachments.get(route)?.parents.some(isConcerned)) due.add(route);
    return due;
  }

  function look(route: string): void {
    const before = memories.get(route);
    const after = new Map<string, Memory>();
    const losses = new Set<string>();
    const missesGuard = rules.get(route)?.missesGuard === true;
    // A route that is declared public counts as open too while a guard names a rule that it lacks. That happens when an
    // older CRD drops the names of rules.
    const open: readonly Kind[] = missesGuard ? ["unguarded", "excepted", "declared"] : ["unguarded", "excepted"];
    for (const parent of attachments.get(route)?.parents ?? []) {
      const all = guards?.accessAt(route, parent) ?? [];
      if (before === undefined && !all.some(({ kind }) => kind === "guarded")) continue;
      for (const [listener, own] of Map.groupBy(all, (each) => each.listener)) {
        const id = `${parent.parent} ${listener}`;
        const memory = remember(before?.get(id), own, open);
        if (memory.counts.guarded > 0) after.set(id, memory);
        if (!memory.isLost || before?.get(id)?.isLost) continue;
        const lacking = own.filter(({ kind }) => open.includes(kind));
        for (const loss of lossesAt(listener, parent, lacking)) losses.add(loss);
      }
    }
    if (after.size > 0) memories.set(route, after);
    else memories.delete(route);
    if (losses.size > 0) tell(route, listed([...losses], "; "), missesGuard);
  }

  function lossesAt(listener: string, { gateway }: ParentView, lacking: readonly RuleAccess[]): readonly string[] {
    const isRequired = guards?.requirements.get(gateway) !== undefined;
    const fateOf = ({ kind }: RuleAccess) => (isRequired && kind === "unguarded" ? "closed" : "open to strangers");
    return [...Map.groupBy(lacking, fateOf)].map(([fate, alike]) => {
      const fields = listed(alike.map(({ rule }) => `spec.rules[${rule}]`));
      return `${fields} at listener ${listener} of Gateway ${gateway} is now ${fate}`;
    });
  }

  function tell(route: string, losses: string, missesGuard: boolean): void {
    const { kind, key } = parseRouteKey(route);
    const object = store.objects[kind].get(key);
    if (object === undefined) return;
    const advice = missesGuard
      ? "A guard names a rule that the route lacks, as the route's status says"
      : `If that is meant, give the route the label ${publicLabel}: "true"`;
    const note = `a rule has lost its last guard: ${losses}. ${advice}`;
    events.tell(regarding(key, object), { type: "Warning", action: "FindGuards", reason: "GuardLost", note });
  }

  return {
    update: () => {
      for (const route of takeDue()) look(route);
    },
    metric: {
      name: "gatewright_route_guard_lost",
      help: "A route with a rule that has lost its last guard, and is neither guarded again nor declared public.",
      kind: "gauge",
      labels: ["kind", "object"],
      read: () =>
        [...memories].flatMap(([route, own]) => {
          const { kind, key } = parseRouteKey(route);
          return [...own.values()].some(({ isLost }) => isLost) ? [{ labels: { kind, object: key }, value: 1 }] : [];
        }),
    },
  };
}

function remember(before: Memory | undefined, rules: readonly RuleAccess[], open: readonly Kind[]): Memory {
  const counts = { guarded: 0, unguarded: 0, excepted: 0, declared: 0, "no-backend": 0 };
  for (const { kind } of rules) counts[kind]++;
  if (before === undefined || counts.guarded >= before.counts.guarded) return { counts, isLost: false };
  const openIn = (all: Counts) => open.reduce((sum, kind) => sum + all[kind], 0);
  if (openIn(counts) > openIn(before.counts)) return { ...before, isLost: true };
  // A rule that answers 500 because its guard is missing may forward again, without one.
  return { counts: counts["no-backend"] > before.counts["no-backend"] ? before.counts : counts, isLost: false };
}
