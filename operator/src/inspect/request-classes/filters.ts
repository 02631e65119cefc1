// What each filter means for the requests that reach it.
import type { RequestFilter } from "../../core/ir/index.ts";
import { type Case, type Effects, effectsOf, only, shortNameOf } from "../../filters/index.ts";
import { refOf } from "../explain/index.ts";
import type { Ref } from "../overview/index.ts";
import { backendOf } from "./backends.ts";
import { always, never } from "./condition.ts";
import type { Configuration } from "./configuration.ts";
import { exceptionsOf } from "./exceptions.ts";
import { fingerprint } from "./fingerprint.ts";

export { type Effect, only } from "../../filters/index.ts";

export type Filter = Effects & {
  /** In the form `HTTPFilter demo/login (oidc)`. */
  readonly name: string;
  readonly type: string;
  readonly ref: Ref | undefined;
  /** Equal for filters that do the same, whatever their names and exceptions are. */
  readonly id: string;
  readonly isGuard: boolean;
};

const described = new WeakMap<Configuration, WeakMap<RequestFilter, Filter>>();
const describedForTrusting: typeof described = new WeakMap();

export function describeFilter(configuration: Configuration, filter: RequestFilter, trustsEveryone = false): Filter {
  const cache = trustsEveryone ? describedForTrusting : described;
  const known = cache.get(configuration) ?? new WeakMap<RequestFilter, Filter>();
  const result = known.get(filter) ?? describe(configuration, filter, trustsEveryone);
  cache.set(configuration, known.set(filter, result));
  return result;
}

/** The members of a filter that say where it comes from, or that are compared in another form. */
const beside = Object.fromEntries(
  "origin counter isOfService isTargeting isRepeated hasSecrets servers config except exceptOnHost"
    .split(" ")
    .map((name) => [name, undefined]),
);

function describe(configuration: Configuration, filter: RequestFilter, trustsEveryone: boolean): Filter {
  const { origin, servers, config } = filter;
  const ref = origin && refOf(origin);
  if (ref !== undefined && configuration.isAssumed?.(ref)) {
    const name = `${ref.kind} ${ref.key} (not in the input)`;
    return { name, type: name, ref, id: name, isGuard: true, cases: only("unknown") };
  }
  const type = shortNameOf(filter.filter);
  const isSecret = configuration.store.objects.HTTPFilter.get(ref?.key ?? "")?.spec.valuesFrom !== undefined;
  const own = effectsOf(filter, { isSecret, trustsEveryone });
  const calls = servers?.map(({ cluster, authority }) => [backendOf(configuration, cluster)?.id, authority]);
  return {
    name: ref ? `${ref.kind} ${ref.key} (${type})` : type,
    type,
    ref,
    id: fingerprint([{ ...filter, ...beside }, calls, config]),
    isGuard: own.cases.every(({ effect }) => effect !== "changes"),
    ...own,
    cases: reachable([...exceptionsOf(filter).map((each): Case => ({ ...each, effect: "skipped" })), ...own.cases]),
  };
}

const reachable = (cases: readonly Case[]): readonly Case[] =>
  cases.slice(0, cases.findIndex(({ when }) => when === always) + 1).filter(({ when }) => when !== never);
