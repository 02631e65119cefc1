// What happens to the requests of a class, in a form that can be compared. Names of routes and filters do not count.
import type { Cause } from "../../core/ir/index.ts";
import { compareText, sumOf } from "../../core/lib/index.ts";
import { type Access, codeRefuses, type Judgement, verdictOn } from "../../access/index.ts";
import type { Ref } from "../overview/index.ts";
import type { Backend } from "./backends.ts";
import type { Effect, Filter } from "./filters.ts";

export const aspects = [
  "status",
  "backends",
  "guards",
  "rewrites",
  "timeouts",
  "filters",
  "order",
  "remainder",
] as const;
export type Aspect = (typeof aspects)[number];

/** A setting for people (`text`), and for comparison (`id`). */
export type Setting = {
  readonly id: string;
  readonly text: string;
  /** Set if it has no effect on a request that a filter refuses. */
  readonly needsForwarding?: true;
};

export const setting = (text: string, id = text): Setting => ({ id, text });

/** The type of an entry that only marks a position among the filters. Its settings are compared elsewhere. */
export const positionMark = "position";

export type Applied = Filter & Judgement;

/** A part of the requests, and where it ends. */
export type Share = {
  /** From 0 to 1. */
  readonly weight: number;
  readonly backend?: Backend | undefined;
  /** The backend, or else what Envoy does instead. */
  readonly end: Setting;
  readonly status?: number;
  /** Set if these requests fail closed: why. */
  readonly causes?: readonly Cause[];
  /** The filter that answers with `status`. */
  readonly refusedBy?: Filter;
  readonly filters: readonly Applied[];
  readonly settings: Partial<Readonly<Record<"rewrites" | "timeouts" | "filters" | "remainder", readonly Setting[]>>>;
};

export type Rule = {
  readonly ref: Ref;
  /** In the form `HTTPRoute demo/shop, rule cart`. */
  readonly label: string;
  /** The objects that the rule needs and lacks, or may not use. */
  readonly lacks: readonly Ref[];
};

export type Handling = {
  /** Undefined if no rule of a user takes the requests. */
  readonly rule: Rule | undefined;
  readonly shares: readonly Share[];
  readonly aspects: Readonly<Record<Aspect, Setting>>;
  readonly id: string;
};

export const accessOf = ({ filters }: Share): Access => verdictOn(filters).access;

/** The assumptions on which the guards of a share depend. */
export const conditionsOf = ({ filters }: Share): readonly string[] =>
  verdictOn(filters).doubted.flatMap(({ effect, premises }) =>
    effect === "guards" ? premises.map(({ text }) => text) : [],
  );

/** Whether we cannot tell what a filter does, even if its author has declared it a guard. */
export const isProgram = ({ effect, premises = [] }: Applied): boolean =>
  effect === "unknown" || premises.includes(codeRefuses);

export const guardsOf = ({ filters }: Share): readonly Applied[] => filters.filter(({ isGuard }) => isGuard);

const remarks: Partial<Record<Effect, string>> = { restricts: ", which lets unauthenticated clients pass" };

const settingOf = ({ name, id, effect }: Applied): Setting => setting(name + (remarks[effect] ?? ""), id);

function join(settings: readonly Setting[]): Setting {
  const ids = settings.map(({ id }) => id).toSorted();
  return { id: JSON.stringify(ids), text: settings.map(({ text }) => text).join(", ") };
}

const settingsOf: Readonly<Record<Exclude<Aspect, "status" | "backends">, (share: Share) => Setting>> = {
  guards: (share) => join(guardsOf(share).map(settingOf)),
  rewrites: ({ settings }) => join(settings.rewrites ?? []),
  timeouts: ({ settings }) => join(settings.timeouts ?? []),
  filters: ({ settings, filters }) =>
    join([
      ...filters.filter(({ isGuard, type }) => !isGuard && type !== positionMark).map(settingOf),
      ...(settings.filters ?? []),
    ]),
  remainder: ({ settings }) => join(settings.remainder ?? []),
  order: ({ filters }) => setting(filters.map(({ name }) => name).join(", then "), filters.map(({ id }) => id).join()),
};

const percent = (weight: number): string => `${Number((weight * 100).toPrecision(3))}%`;

/** Where the shares end, with their weights. */
export function describeEnds(shares: readonly Share[], isWhole = true): Setting {
  const groups = [...Map.groupBy(shares, ({ end }) => end.id)].map(([id, own]) => ({
    id,
    text: own[0]?.end.text ?? "",
    weight: sumOf(own, ({ weight }) => weight),
  }));
  const isAlone = isWhole && groups.length === 1;
  return join(
    groups.map(({ id, text, weight }) =>
      setting(isAlone ? text : `${percent(weight)} ${text}`, `${weight.toFixed(9)} ${id}`),
    ),
  );
}

/** One setting if all shares agree, and else one for each. */
function summarize(shares: readonly Share[], of: (share: Share) => Setting): Setting {
  const groups = [...Map.groupBy(shares, (share) => of(share).id)].toSorted(([left], [right]) =>
    compareText(left, right),
  );
  const [first] = shares;
  if (first !== undefined && groups.length === 1) return of(first);
  const parts = groups.map(([id, own]) => {
    const ends = describeEnds(own, false);
    return setting(`${(own[0] && of(own[0]).text) || "none"} for ${ends.text}`, id + ends.id);
  });
  return setting(parts.map(({ text }) => text).join("; "), parts.map(({ id }) => id).join());
}

export function createHandling(rule: Rule | undefined, shares: readonly Share[]): Handling {
  const answers = shares.map((share) => (share.backend ? { ...share, end: setting("forwarded") } : share));
  const { guards, rewrites, timeouts, filters, order, remainder } = settingsOf;
  const own = {
    status: describeEnds(answers),
    backends: describeEnds(shares),
    guards: summarize(shares, guards),
    rewrites: summarize(shares, rewrites),
    timeouts: summarize(shares, timeouts),
    filters: summarize(shares, filters),
    order: summarize(shares, order),
    remainder: summarize(shares, remainder),
  };
  return { rule, shares, aspects: own, id: aspects.map((aspect) => own[aspect].id).join("\n") };
}
