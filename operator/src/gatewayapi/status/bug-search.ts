// Finds the objects on which a step of translation throws, by trying their stand-ins until it no longer does.
import { type EntryRef, type Failure, type Graph, messageOf, type Table } from "../../core/lib/index.ts";
import { isStoredKind, type Store } from "../../core/store/index.ts";
import { isRoute } from "./bug-reach.ts";
import { compareStandIns, type ObjectName, type StandIn, standInKey, standInsOf } from "./bug-stand-ins.ts";

/** Work that yields whenever the graph must settle. */
export type Settling<T = void> = Generator<undefined, T, undefined>;

/** A failure, and the stand-ins that end it. It has none if they cannot. */
export type Diagnosis = { readonly failure: Failure; readonly standIns: readonly StandIn[] };

export type OwnedDiagnosis = Diagnosis & { readonly owners: readonly ObjectName[] };

/** Each further culprit of one failure takes a search of its own. Beyond this many, the remaining suspects all count. */
const maxCulprits = 16;
/** How far to look for the object that a key names. */
const maxNearEntries = 100;

export const nameOf = ({ kind, key }: ObjectName): string => `${kind} ${key}`;
export const idOf = ({ rank, key }: Failure): string => `${rank} ${key}`;

export function createBugSearch({ repair }: Graph, store: Store) {
  const kindsByRank = new Map(
    Object.values(store.objects).flatMap((table: Table<unknown>) =>
      isStoredKind(table.name) ? [[repair.rankOf(table), table.name] as const] : [],
    ),
  );
  /** The stand-ins in effect, by the name of their object. */
  const placed = new Map<string, { readonly standIn: StandIn; readonly undo: readonly (() => void)[] }>();
  const originals = new Map<string, ObjectName>();
  /** The results of the last search, which spare the next one most of its trials. */
  let earlier = new Map<string, readonly StandIn[]>();

  /** The objects among some entries. A stand-in counts as its object. */
  function objectsAmong(entries: Iterable<EntryRef>): readonly ObjectName[] {
    const found = new Map<string, ObjectName>();
    for (const { rank, key } of entries) {
      const kind = kindsByRank.get(rank);
      const name = kind && store.objects[kind].get(key) && (originals.get(key) ?? { kind, key });
      if (name) found.set(nameOf(name), name);
    }
    return [...found.values()];
  }

  /** The objects from which an entry has its key. */
  const ownersOf = (entry: EntryRef) => objectsAmong(repair.ancestorsOf(entry, "keys"));

  const allStandInsOf = (name: ObjectName) => standInsOf(name, store.objects[name.kind].get(name.key));

  /** Puts just these stand-ins into effect: of each object, the one with the highest level. */
  function* use(standIns: readonly StandIn[]): Settling {
    const wanted = new Map(standIns.toSorted(compareStandIns).map((each) => [nameOf(each.of), each]));
    for (const [name, { standIn, undo }] of placed) {
      if (wanted.get(name)?.level === standIn.level) continue;
      for (const each of undo) each();
      placed.delete(name);
      originals.delete(standInKey(standIn.of));
    }
    for (const [name, standIn] of wanted) {
      if (placed.has(name)) continue;
      const undo = standIn.changes().map(({ kind, key, object }) => {
        const table: Table<unknown> = store.objects[kind];
        return repair.override(table, key, object);
      });
      placed.set(name, { standIn, undo });
      originals.set(standInKey(standIn.of), standIn.of);
    }
    yield;
  }

  const failing = () => new Set(repair.failures().map(idOf));

  /** Finds a subset of `candidates` that ends the failure and has none to spare. It prefers those that come first. */
  function* findCure(failure: Failure, base: readonly StandIn[], candidates: readonly StandIn[]): Settling<StandIn[]> {
    const needed: StandIn[] = [];
    function* cures(count: number): Settling<boolean> {
      yield* use([...base, ...needed, ...candidates.slice(0, count)]);
      return !failing().has(idOf(failure));
    }
    let [tooFew, enough] = [0, Math.min(1, candidates.length)];
    while (!(yield* cures(enough))) {
      if (enough === candidates.length) return [];
      [tooFew, enough] = [enough, Math.min(4 * enough, candidates.length)];
    }
    while (needed.length < maxCulprits) {
      while (enough - tooFew > 1) {
        const middle = (tooFew + enough) >> 1;
        if (yield* cures(middle)) enough = middle;
        else tooFew = middle;
      }
      needed.push(...candidates.slice(enough - 1, enough));
      [tooFew, enough] = [0, enough - 1];
      if (enough <= 0 || (yield* cures(0))) return needed;
    }
    return [...needed, ...candidates.slice(0, enough)];
  }

  /** The object that a failure's key names, such as the route of an entry in a table of routes. */
  function namedBy({ entry, key }: Failure): ObjectName | undefined {
    const words = key.split(/[^\w./-]/);
    const near = objectsAmong(repair.ancestorsOf(entry, "reads").take(maxNearEntries));
    return near.find((name) => words.includes(name.key));
  }

  /** Most failures lie with the object that they name. Trying these all at once keeps a bug that hits thousands cheap. */
  function* cureByName(failures: readonly Failure[], base: readonly StandIn[]): Settling<Diagnosis[]> {
    const cured: Diagnosis[] = [];
    let open = failures.map((failure) => {
      const name = namedBy(failure);
      return { failure, standIns: name === undefined ? [] : allStandInsOf(name) };
    });
    for (let level = 0; level < 2; level++) {
      const trials = open.map(({ failure, standIns }) => ({ failure, standIns: standIns.slice(level, level + 1) }));
      yield* use([...base, ...[...cured, ...trials].flatMap(({ standIns }) => standIns)]);
      const still = failing();
      cured.push(...trials.filter(({ failure, standIns }) => standIns.length > 0 && !still.has(idOf(failure))));
      const done = new Set(cured.map(({ failure }) => failure));
      open = open.filter(({ failure }) => !done.has(failure));
    }
    return cured;
  }

  /**
   * Ends as many failures as stand-ins can, and leaves these in effect. Earlier steps come first, since later ones may
   * only stumble over their results. For a host only routes are tried: closing the host costs less than closing a
   * guard that other hosts have too.
   */
  function* diagnose(isHost: (key: string) => boolean): Settling<readonly OwnedDiagnosis[]> {
    // A cure can remove the entry, so its owners are noted before.
    const owners = new Map<string, readonly ObjectName[]>();
    const found = new Map<string, Diagnosis>();
    const inEffect = () => [...found.values()].flatMap(({ standIns }) => standIns);
    const memoryKey = (failure: Failure) => `${idOf(failure)} ${messageOf(failure.error)}`;
    const triedByName = new Set<string>();
    for (;;) {
      yield* use(inEffect());
      const open = repair.failures().filter((each) => !each.isDeferrable && !found.has(idOf(each)));
      const [failure] = open;
      if (failure === undefined) break;
      const ofStep = open.filter(({ rank }) => rank === failure.rank);
      for (const each of ofStep) if (!owners.has(idOf(each))) owners.set(idOf(each), ownersOf(each.entry));
      if (!triedByName.has(idOf(failure)) && !isHost(failure.key)) {
        for (const each of ofStep) triedByName.add(idOf(each));
        for (const each of yield* cureByName(ofStep, inEffect())) found.set(idOf(each.failure), each);
        continue;
      }
      const suspects = objectsAmong(repair.ancestorsOf(failure.entry, "reads"))
        .filter((name) => isRoute(name) || !isHost(failure.key))
        .flatMap(allStandInsOf)
        .sort(compareStandIns);
      const before = earlier.get(memoryKey(failure));
      const likely = suspects.filter(({ of, level }) =>
        before?.some((each) => nameOf(each.of) === nameOf(of) && each.level >= level),
      );
      let standIns = yield* findCure(failure, inEffect(), likely);
      if (standIns.length === 0 && before?.length !== 0) standIns = yield* findCure(failure, inEffect(), suspects);
      found.set(idOf(failure), { failure, standIns });
    }
    earlier = new Map([...found.values()].map(({ failure, standIns }) => [memoryKey(failure), standIns]));
    return [...found].map(([id, each]) => ({ ...each, owners: owners.get(id) ?? [] }));
  }

  return { diagnose, ownersOf, namedBy, reset: () => use([]) };
}
