// An app may change at any time, so its objects are resolved anew at each use. But they stay as they are while they are
// checked or written, and the checks ask for each of them many times.
import type { ApiObject } from "cdk8s";

let known: Map<object, WeakMap<object, unknown>> | undefined;

/** Runs work that changes no construct. */
export function whileUnchanged<Result>(work: () => Result): Result {
  if (known) return work();
  known = new Map();
  try {
    return work();
  } finally {
    known = undefined;
  }
}

/** Within `whileUnchanged`, the returned function computes its result once for each object. Nobody may change that result. */
export const onceWhileUnchanged =
  <Key extends object, Value>(compute: (key: Key) => Value) =>
  (key: Key): Value => {
    const own = known?.get(compute) ?? new WeakMap<object, unknown>();
    known?.set(compute, own);
    if (!own.has(key)) own.set(key, compute(key));
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only `compute` fills this map.
    return own.get(key) as Value;
  };

/** What an object would write now. */
export const manifestOf = onceWhileUnchanged((object: ApiObject) => object.toJson());
