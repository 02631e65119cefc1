// Finds what a program that was written against a release's types can no longer do. The compiler cannot tell: two
// copies of a class with private members never match, and it overlooks the loss of an optional field. The records say
// nothing about behaviour, type parameters or inferred types, which `programs.test.ts` and `narrowing.ts` cover.
import type { Exports } from "./exports.ts";
import type { ObjectShape, Shape, ShapeId, Signature, Slot } from "./shape.ts";

/** A program reads results, and writes arguments. */
type Use = "read" | "write";
/** Messages, by a key that names the released shape and the loss, whatever it is compared with. */
export type Breaks = ReadonlyMap<string, string>;
type Shapes = readonly Shape[];

const none: Breaks = new Map();
const opposite = (use: Use): Use => (use === "read" ? "write" : "read");
const broken = (id: ShapeId, loss: string): Breaks => new Map([[`${id}${loss}`, loss]]);
const at = (step: string, breaks: Breaks): Breaks =>
  breaks.size === 0 ? none : new Map([...breaks].map(([key, message]) => [key, step + message]));
const all = (parts: readonly Breaks[]): Breaks => new Map(parts.toReversed().flatMap((part) => [...part]));
const nowLacking = " may now be undefined";
const countGrave = (breaks: Breaks) => [...breaks.values()].filter((message) => !message.endsWith(nowLacking)).length;
/** The closest match. One whose fields have only become optional is closer than one that has lost a field or a case. */
const fewest = (parts: readonly Breaks[]) =>
  parts.toSorted((one, other) => countGrave(one) - countGrave(other) || one.size - other.size)[0];

const shapeIn = (shapes: Shapes, id: ShapeId): Shape => shapes[id] ?? { kind: "open" };
const isUndefined = (shape: Shape) => shape.kind === "primitive" && shape.name === "undefined";
function casesOf(shapes: Shapes, id: ShapeId): readonly ShapeId[] {
  const shape = shapeIn(shapes, id);
  return shape.kind === "union" ? shape.members.flatMap((member) => casesOf(shapes, member)) : [id];
}
const mayLack = (shapes: Shapes, id: ShapeId) => casesOf(shapes, id).some((each) => isUndefined(shapeIn(shapes, each)));
const isOpen = (shapes: Shapes, id: ShapeId) => casesOf(shapes, id).some((each) => shapes[each]?.kind === "open");

function describe(shapes: Shapes, shape: Shape): string {
  if (shape.kind === "primitive") return shape.only ?? shape.name;
  if (shape.kind === "foreign") return shape.name;
  if (shape.kind !== "object") return `a ${shape.kind}`;
  const tag = shape.members["kind"] && shapeIn(shapes, shape.members["kind"].shape);
  return tag?.kind === "primitive" && tag.only
    ? `{kind: ${tag.only}}`
    : `{${Object.keys(shape.members).slice(0, 4).join()}}`;
}

/** These are assignable to what has the other name, where they have the same type arguments. */
const wider: Readonly<Record<string, readonly string[]>> = {
  Map: ["ReadonlyMap"],
  Set: ["ReadonlySet", "Iterable"],
  ReadonlySet: ["Iterable"],
  Buffer: ["Uint8Array"],
  list: ["Iterable"],
};
const collectionOf = (shape: Shape) =>
  shape.kind === "list" ? { name: "list", parameters: [shape.item] } : shape.kind === "foreign" ? shape : undefined;

/**
 * Returns a function that compares a released shape with a later one. `isMadeByUs` names the shapes that programs get from
 * the package and only pass on: those may gain required members.
 */
function createComparison(was: Shapes, is: Shapes, isMadeByUs: (id: ShapeId) => boolean) {
  const known = new Map<string, Breaks>();

  function compare(old: ShapeId, now: ShapeId, use: Use): Breaks {
    const key = `${old} ${now} ${use}`;
    if (!known.has(key)) {
      known.set(key, none);
      known.set(key, compareCases(old, now, use));
    }
    return known.get(key) ?? none;
  }

  /** A union may gain cases, except that a result may not gain `undefined`. */
  function compareCases(old: ShapeId, now: ShapeId, use: Use): Breaks {
    if (isOpen(was, old) || isOpen(is, now)) return none;
    const cases = casesOf(was, old).filter((id) => use === "write" || !isUndefined(shapeIn(was, id)));
    // The value of a constant may change.
    const isConstant = use === "read" && cases.length === 1;
    const found = cases.map((id) => {
      const matches = casesOf(is, now).flatMap((other) => compareCase(id, other, use, isConstant) ?? []);
      const verb = use === "read" ? "is no longer" : "no longer takes";
      return fewest(matches) ?? broken(old, ` ${verb} ${describe(was, shapeIn(was, id))}`);
    });
    const isNowLacking = use === "read" && mayLack(is, now) && !mayLack(was, old);
    return all([...found, isNowLacking ? broken(old, nowLacking) : none]);
  }

  /** Returns undefined if the two are different things. */
  function compareCase(id: ShapeId, other: ShapeId, use: Use, isConstant: boolean): Breaks | undefined {
    const [old, now] = [shapeIn(was, id), shapeIn(is, other)];
    if (old.kind === "primitive" && now.kind === "primitive") {
      const fits = isConstant || old.only === now.only || (use === "read" ? old : now).only === undefined;
      return old.name === now.name && fits ? none : undefined;
    }
    if (old.kind === "object" && now.kind === "object")
      return isConstant || haveSameTags(old, now) ? compareObjects(id, old, now, use) : undefined;
    const [from, to] = [collectionOf(old), collectionOf(now)];
    if (!from || !to) return undefined;
    const [given, needed] = use === "read" ? [to, from] : [from, to];
    if (given.name !== needed.name && !wider[given.name]?.includes(needed.name)) return undefined;
    return all(from.parameters.map((each, index) => at("[]", compare(each, to.parameters[index] ?? 0, use))));
  }

  const haveSameTags = (old: ObjectShape, now: ObjectShape) =>
    Object.entries(old.members).every(([name, { shape }]) => {
      const [tag, other] = [shapeIn(was, shape), shapeIn(is, memberOf(now, name)?.shape ?? 0)];
      return (
        tag.kind !== "primitive" || other.kind !== "primitive" || !tag.only || !other.only || tag.only === other.only
      );
    });

  function compareObjects(id: ShapeId, old: ObjectShape, now: ObjectShape, use: Use): Breaks {
    const kept = Object.entries(old.members).map(([name, slot]) => {
      const member = memberOf(now, name)?.shape ?? now.index;
      if (member !== undefined) return at(`.${name}`, compare(slot.shape, member, use));
      // A function may need less of what the package itself makes.
      return use === "write" && isMadeByUs(id) ? none : broken(id, `.${name} is gone`);
    });
    const required = Object.entries(use === "write" && !isMadeByUs(id) ? now.members : {})
      .filter(([name, { optional }]) => !optional && (memberOf(old, name) ?? { optional: true }).optional)
      .map(([name]) => broken(id, `.${name} is now required`));
    const index =
      old.index === undefined || now.index === undefined ? none : at("[]", compare(old.index, now.index, use));
    const signatures = (["calls", "constructors"] as const).flatMap((kind) =>
      (old[kind] ?? []).map(
        (signature) =>
          fewest((now[kind] ?? []).map((other) => compareSignatures(id, signature, other, use))) ??
          broken(id, " can no longer be called"),
      ),
    );
    return all([...kept, ...required, index, ...signatures]);
  }

  function compareSignatures(id: ShapeId, old: Signature, now: Signature, use: Use): Breaks {
    const [before, after] = [parametersOf(was, old), parametersOf(is, now)];
    const count = Math.max(before.length, after.length);
    const parameters = Array.from({ length: count }, (_, index) => {
      const [from, to, step] = [before[index], after[index], `(argument ${index + 1})`];
      if (use === "read" && to && !to.optional && (!from || from.optional))
        return broken(id, `${step} is now required`);
      if (!from) return none;
      return to ? at(step, compare(from.shape, to.shape, opposite(use))) : broken(id, `${step} is gone`);
    });
    return all([...parameters, at("()", compare(old.result, now.result, use))]);
  }

  return compare;
}

/** `...rest: [A, B]` is the same as two parameters. */
const parametersOf = (shapes: Shapes, { parameters }: Signature): readonly Slot[] =>
  parameters.flatMap((slot) => {
    const shape = shapeIn(shapes, slot.shape);
    return slot.optional && shape.kind === "object" && "0" in shape.members ? Object.values(shape.members) : [slot];
  });

const memberOf = ({ members }: ObjectShape, name: string): Slot | undefined =>
  Object.hasOwn(members, name) ? members[name] : undefined;

/** The shapes that the values and the results of functions lead to. */
function resultsOf(shapes: Shapes, values: readonly ShapeId[]): ReadonlySet<ShapeId> {
  const reached = new Set(values);
  for (const id of reached) {
    const shape = shapeIn(shapes, id);
    const parts =
      shape.kind === "object"
        ? [
            ...Object.values(shape.members).map((member) => member.shape),
            ...[...(shape.calls ?? []), ...(shape.constructors ?? [])].map(({ result }) => result),
            shape.index ?? 0,
          ]
        : (collectionOf(shape)?.parameters ?? casesOf(shapes, id));
    for (const part of parts) reached.add(part);
  }
  return reached;
}

/** Compares the names that both have. `passesOn` tells the import paths whose functions take each other's results. */
export function typeBreaks(released: Exports, later: Exports, passesOn: (importPath: string) => boolean): Breaks {
  const paths = Object.entries(released.paths);
  const values = paths.flatMap(([path, names]) => (passesOn(path) ? Object.values(names) : []));
  const results = resultsOf(
    released.shapes,
    values.map(({ value }) => value ?? 0),
  );
  const lenient = createComparison(released.shapes, later.shapes, (id) => results.has(id));
  const strict = createComparison(released.shapes, later.shapes, () => false);
  return all(
    paths.flatMap(([path, names]) =>
      Object.entries(names).flatMap(([name, old]) => {
        const now = later.paths[path]?.[name];
        const compare = passesOn(path) ? lenient : strict;
        return [
          compare(old.value ?? 0, now?.value ?? 0, "read"),
          compare(old.type ?? 0, now?.type ?? 0, "read"),
          // A program may build a value of any type of data that it can name.
          passesOn(path) || old.value !== undefined ? none : compare(old.type ?? 0, now?.type ?? 0, "write"),
        ].map((breaks) => at(`${path}: ${name}`, breaks));
      }),
    ),
  );
}
