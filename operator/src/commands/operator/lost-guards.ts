// Emits an event and a metric when a route's rule loses its last guard (authentication or authorization filter).
import type { EventRecorder } from "../../cluster/writer/index.ts";
import { fieldsOf, parseJson, sumOf } from "../../core/lib/index.ts";
import type { MetricDefinition } from "../../core/telemetry/index.ts";
import {
  formatList,
  type ParentView,
  parseRouteKey,
  publicLabel,
  routeKey,
  type RuleAccess,
  type Translation,
} from "../../gatewayapi/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { eventSubjectOf } from "./regarding.ts";
import { type ConfigMapData, joinText, splitText } from "../../stored/index.ts";
import type { SavedData } from "./saved-data.ts";

export type LostGuards = {
  /** Call it after each round. */
  readonly update: () => void;
  readonly metric: MetricDefinition;
};

type GuardSources = Pick<Reconciler, "store"> & {
  readonly translation: Pick<Translation, "rules" | "attachments" | "clientSettings" | "guards">;
};

type AccessKind = RuleAccess["kind"];

/**
 * How many rules of a route have each kind of access at one listener. Unlike indexes, counts survive a reordering of
 * rules.
 */
type AccessCounts = Readonly<Record<AccessKind, number>>;

/** `counts` are from the last time that the route had lost no guard. */
type GuardHistory = { readonly counts: AccessCounts; readonly isLost: boolean };

/** The number of routes that fit into one ConfigMap. */
const maxSavedRoutes = 500;

const routeKinds = ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"] as const;

/**
 * No status can say this, since the route looks as if it was always public. So the losses are saved, for the next
 * replica and for `doctor`.
 */
export function createLostGuards(
  { store, translation }: GuardSources,
  events: Pick<EventRecorder, "tell">,
  saved: Pick<SavedData, "stored" | "due" | "flush">,
): LostGuards {
  const { rules, attachments, clientSettings, guards } = translation;
  const changedRoutes = [rules.watch(), attachments.watch()];
  const changedParents = [guards.listeners.watch(), guards.extensions.watch(), clientSettings.watch()];
  const changedObjects = routeKinds.map((kind) => ({ kind, changes: store.objects[kind].watch() }));
  /** The state of each route that has had a guard, by `routeKey` and then by listener. */
  const histories = new Map<string, ReadonlyMap<string, GuardHistory>>();
  const routesWithLostGuard = new Set<string>();
  /** The copy that was last read. Another replica may write it after this one has started. */
  let lastReadData: ConfigMapData | undefined;
  let isUnsaved = false;

  function takeRoutesToCheck(): ReadonlySet<string> {
    const routesToCheck = new Set(changedRoutes.flatMap((each) => [...each.take()]));
    // Adding a label changes no other table.
    for (const { kind, changes } of changedObjects)
      for (const key of changes.take()) if (histories.has(routeKey(kind, key))) routesToCheck.add(routeKey(kind, key));
    const listeners = new Set(changedParents.flatMap((each) => [...each.take()]));
    const isConcerned = ({ parent, gateway }: ParentView) =>
      [parent, gateway, `Gateway ${gateway}`].some((key) => listeners.has(key));
    if (listeners.size > 0)
      for (const route of attachments.keys())
        if (attachments.get(route)?.parents.some(isConcerned)) routesToCheck.add(route);
    return routesToCheck;
  }

  function checkRoute(route: string): void {
    const before = histories.get(route);
    const after = new Map<string, GuardHistory>();
    const losses = new Set<string>();
    const missesGuard = rules.get(route)?.missesGuard === true;
    // A route that is declared public also counts as unprotected while a guard's `sectionName` matches none of its
    // rules. That happens when an older CRD prunes the names of rules.
    const openKinds: readonly AccessKind[] = missesGuard
      ? ["unguarded", "excepted", "declared"]
      : ["unguarded", "excepted"];
    for (const parent of attachments.get(route)?.parents ?? []) {
      const all = guards.accessAt(route, parent);
      if (before === undefined && !all.some(({ kind }) => kind === "guarded")) continue;
      for (const [listener, entries] of Map.groupBy(all, (each) => each.listener)) {
        const id = `${parent.parent} ${listener}`;
        const history = updateHistory(before?.get(id), entries, openKinds);
        if (history.counts.guarded > 0) after.set(id, history);
        if (!history.isLost || before?.get(id)?.isLost) continue;
        const openRules = entries.filter(({ kind }) => openKinds.includes(kind));
        for (const loss of describeLosses(listener, parent, openRules)) losses.add(loss);
      }
    }
    storeHistories(route, after);
    if (losses.size > 0) reportLoss(route, formatList([...losses], "; "), missesGuard);
  }

  function storeHistories(route: string, entries: ReadonlyMap<string, GuardHistory>): void {
    if (entries.size > 0) histories.set(route, entries);
    else histories.delete(route);
    const isLost = entries.values().some((each) => each.isLost);
    isUnsaved ||= isLost || routesWithLostGuard.has(route);
    if (isLost) routesWithLostGuard.add(route);
    else routesWithLostGuard.delete(route);
  }

  function describeLosses(
    listener: string,
    { gateway }: ParentView,
    openRules: readonly RuleAccess[],
  ): readonly string[] {
    const isRequired = guards.requirements.get(gateway) !== undefined;
    const describeLoss = ({ kind }: RuleAccess) =>
      isRequired && kind === "unguarded" ? "closed" : "open to unauthenticated clients";
    return [...Map.groupBy(openRules, describeLoss)].map(([effect, alike]) => {
      const fields = formatList(alike.map(({ rule }) => `spec.rules[${rule}]`));
      return `${fields} at listener ${listener} of Gateway ${gateway} is now ${effect}`;
    });
  }

  function reportLoss(route: string, losses: string, missesGuard: boolean): void {
    const { kind, key } = parseRouteKey(route);
    const object = store.objects[kind].get(key);
    if (object === undefined) return;
    const advice = missesGuard
      ? "A guard names a rule that the route lacks, as the route's status says"
      : `If that is intended, give the route the label ${publicLabel}: "true"`;
    const note = `a rule has lost its last guard: ${losses}. ${advice}`;
    events.tell(eventSubjectOf(key, object), { type: "Warning", action: "FindGuards", reason: "GuardLost", note });
  }

  function restore(): void {
    lastReadData = saved.stored.get("");
    isUnsaved = true;
    for (const [route, entries] of parseLosses(lastReadData)) {
      if (histories.has(route)) continue;
      histories.set(route, entries);
      checkRoute(route);
    }
  }

  function save(): void {
    const routes = [...routesWithLostGuard].toSorted().slice(0, maxSavedRoutes);
    const losses = Object.fromEntries(routes.map((route) => [route, Object.fromEntries(histories.get(route) ?? [])]));
    saved.due.set("", routes.length === 0 ? undefined : splitText(JSON.stringify(losses)));
    saved.flush();
  }

  return {
    update: () => {
      if (saved.stored.get("") !== lastReadData) restore();
      for (const route of takeRoutesToCheck()) checkRoute(route);
      if (isUnsaved) save();
      isUnsaved = false;
    },
    metric: {
      name: "gatewright_route_guard_lost",
      help: "A route with a rule that has lost its last guard, and is neither guarded again nor declared public.",
      kind: "gauge",
      labels: ["kind", "object"],
      read: () =>
        [...routesWithLostGuard]
          .map(parseRouteKey)
          .map(({ kind, key }) => ({ labels: { kind, object: key }, value: 1 })),
    },
  };
}

const noCounts: AccessCounts = { guarded: 0, unguarded: 0, excepted: 0, declared: 0, "no-backend": 0 };

const parseLosses = (data: ConfigMapData = {}) =>
  Object.entries(fieldsOf(parseJson(joinText(data)))).map(([route, listeners]) => {
    const entries = Object.entries(fieldsOf(listeners)).map(([id, history]): [string, GuardHistory] => {
      const { counts, isLost } = fieldsOf(history);
      return [id, { counts: { ...noCounts, ...fieldsOf(counts) }, isLost: isLost === true }];
    });
    return [route, new Map(entries)] as const;
  });

function updateHistory(
  before: GuardHistory | undefined,
  rules: readonly RuleAccess[],
  openKinds: readonly AccessKind[],
): GuardHistory {
  const counts = { ...noCounts };
  for (const { kind } of rules) counts[kind]++;
  if (before === undefined || counts.guarded >= before.counts.guarded) return { counts, isLost: false };
  const countOpenRules = (all: AccessCounts) => sumOf(openKinds, (kind) => all[kind]);
  if (countOpenRules(counts) > countOpenRules(before.counts)) return { ...before, isLost: true };
  // A rule that returns 500 because its guard is missing may start to forward requests again, without a guard.
  return { counts: counts["no-backend"] > before.counts["no-backend"] ? before.counts : counts, isLost: false };
}
