// What happens to a set of requests, in a form that `diff` can compare; names of routes and filters do not count. A
// share is a weighted part of the traffic. An aspect is a group of settings that is compared and reported as one;
// `remainder` has those that no other aspect covers.
import type { Cause } from "../../core/ir/index.ts";
import { compareText, sumOf } from "../../core/lib/index.ts";
import { accessVerdictOf, type ClientAccess, codeRefusesAnonymous, type Judgement } from "../../access/index.ts";
import type { ObjectFieldRef } from "../overview/index.ts";
import type { ComparedBackend } from "./backends.ts";
import type { ComparedFilter, GuardEffect } from "./filters.ts";

const aspects = ["status", "backends", "guards", "rewrites", "timeouts", "filters", "order", "remainder"] as const;
export type Aspect = (typeof aspects)[number];

/** A setting for people (`text`), and for comparison (`id`). */
export type ComparedSetting = {
  readonly id: string;
  readonly text: string;
  /** Set if it has no effect on a request that a filter refuses. */
  readonly needsForwarding?: true;
};

export const comparedSetting = (text: string, id = text): ComparedSetting => ({ id, text });

/** The type of an entry that only marks a position among the filters. Its settings are compared elsewhere. */
export const positionMarkerType = "position";

export type AppliedFilter = ComparedFilter & Judgement;

export type TrafficShare = {
  /** From 0 to 1. */
  readonly weight: number;
  readonly backend?: ComparedBackend | undefined;
  /** The backend, or else what Envoy does instead. */
  readonly end: ComparedSetting;
  readonly status?: number;
  /** Set if these requests fail closed: why. */
  readonly causes?: readonly Cause[];
  /** The filter that replies with `status`. */
  readonly refusedBy?: ComparedFilter;
  readonly filters: readonly AppliedFilter[];
  readonly settings: Partial<
    Readonly<Record<"rewrites" | "timeouts" | "filters" | "remainder", readonly ComparedSetting[]>>
  >;
};

export type MatchedRule = {
  readonly ref: ObjectFieldRef;
  /** In the form `HTTPRoute demo/shop, rule cart`. */
  readonly label: string;
  /** The objects that the rule needs and lacks, or may not use. */
  readonly lacks: readonly ObjectFieldRef[];
};

export type RequestOutcome = {
  /** Undefined if no rule of a user takes the requests. */
  readonly rule: MatchedRule | undefined;
  readonly shares: readonly TrafficShare[];
  readonly aspects: Readonly<Record<Aspect, ComparedSetting>>;
  readonly id: string;
};

export const shareAccess = ({ filters }: TrafficShare): ClientAccess => accessVerdictOf(filters).access;

/** The assumptions on which the guards of a share depend. */
export const guardAssumptions = ({ filters }: TrafficShare): readonly string[] =>
  accessVerdictOf(filters).doubted.flatMap(({ effect, assumptions }) =>
    effect === "guards" ? assumptions.map(({ text }) => text) : [],
  );

/** Whether we cannot tell what a filter does, even if its author has declared it a guard. */
export const isOpaqueProgram = ({ effect, assumptions = [] }: AppliedFilter): boolean =>
  effect === "unknown" || assumptions.includes(codeRefusesAnonymous);

export const guardsOf = ({ filters }: TrafficShare): readonly AppliedFilter[] =>
  filters.filter(({ isGuard }) => isGuard);

const effectSuffixes: Partial<Record<GuardEffect, string>> = { restricts: ", which lets unauthenticated clients pass" };

const filterAsSetting = ({ name, id, effect }: AppliedFilter): ComparedSetting =>
  comparedSetting(name + (effectSuffixes[effect] ?? ""), id);

function joinSettings(settings: readonly ComparedSetting[]): ComparedSetting {
  const ids = settings.map(({ id }) => id).toSorted();
  return { id: JSON.stringify(ids), text: settings.map(({ text }) => text).join(", ") };
}

const aspectReaders: Readonly<
  Record<Exclude<Aspect, "status" | "backends">, (share: TrafficShare) => ComparedSetting>
> = {
  guards: (share) => joinSettings(guardsOf(share).map(filterAsSetting)),
  rewrites: ({ settings }) => joinSettings(settings.rewrites ?? []),
  timeouts: ({ settings }) => joinSettings(settings.timeouts ?? []),
  filters: ({ settings, filters }) =>
    joinSettings([
      ...filters.filter(({ isGuard, type }) => !isGuard && type !== positionMarkerType).map(filterAsSetting),
      ...(settings.filters ?? []),
    ]),
  remainder: ({ settings }) => joinSettings(settings.remainder ?? []),
  order: ({ filters }) =>
    comparedSetting(filters.map(({ name }) => name).join(", then "), filters.map(({ id }) => id).join()),
};

const percent = (weight: number): string => `${Number((weight * 100).toPrecision(3))}%`;

/** The destinations of the shares, with their weights. If `isAllTraffic`, a sole destination has no percentage. */
export function describeDestinations(shares: readonly TrafficShare[], isAllTraffic = true): ComparedSetting {
  const groups = [...Map.groupBy(shares, ({ end }) => end.id)].map(([id, members]) => ({
    id,
    text: members[0]?.end.text ?? "",
    weight: sumOf(members, ({ weight }) => weight),
  }));
  const isSoleDestination = isAllTraffic && groups.length === 1;
  return joinSettings(
    groups.map(({ id, text, weight }) =>
      comparedSetting(isSoleDestination ? text : `${percent(weight)} ${text}`, `${weight.toFixed(9)} ${id}`),
    ),
  );
}

/**
 * Returns the setting that `pick` reads, if all shares agree on it. Otherwise it lists each value with the destinations
 * that have it.
 */
function summarizeAspect(
  shares: readonly TrafficShare[],
  pick: (share: TrafficShare) => ComparedSetting,
): ComparedSetting {
  const groups = [...Map.groupBy(shares, (share) => pick(share).id)].toSorted(([left], [right]) =>
    compareText(left, right),
  );
  const [first] = shares;
  if (first !== undefined && groups.length === 1) return pick(first);
  const parts = groups.map(([id, members]) => {
    const destinations = describeDestinations(members, false);
    return comparedSetting(
      `${(members[0] && pick(members[0]).text) || "none"} for ${destinations.text}`,
      id + destinations.id,
    );
  });
  return comparedSetting(parts.map(({ text }) => text).join("; "), parts.map(({ id }) => id).join());
}

export function createRequestOutcome(rule: MatchedRule | undefined, shares: readonly TrafficShare[]): RequestOutcome {
  const statuses = shares.map((share) => (share.backend ? { ...share, end: comparedSetting("forwarded") } : share));
  const { guards, rewrites, timeouts, filters, order, remainder } = aspectReaders;
  const members = {
    status: describeDestinations(statuses),
    backends: describeDestinations(shares),
    guards: summarizeAspect(shares, guards),
    rewrites: summarizeAspect(shares, rewrites),
    timeouts: summarizeAspect(shares, timeouts),
    filters: summarizeAspect(shares, filters),
    order: summarizeAspect(shares, order),
    remainder: summarizeAspect(shares, remainder),
  };
  return { rule, shares, aspects: members, id: aspects.map((aspect) => members[aspect].id).join("\n") };
}
