import { parseQuantity } from "../../../../core/kubernetes-facts/index.ts";

/**
 * Returns the paths at which an object lacks a desired value or has another one. Additional fields are ignored. List
 * items are matched by name if they have one, otherwise by index.
 */
export function driftedPaths(desired: unknown, observed: unknown, path = ""): readonly string[] {
  if (Array.isArray(desired)) return driftedPathsInList(desired, observed, path);
  if (typeof desired === "object" && desired !== null) {
    if (typeof observed !== "object" || observed === null) return [path];
    return Object.entries(desired).flatMap(([name, value]) =>
      driftedPaths(value, Reflect.get(observed, name), path === "" ? name : `${path}.${name}`),
    );
  }
  return desired === undefined || Object.is(desired, observed) || isSameQuantity(desired, observed, path) ? [] : [path];
}

/** Whether two values are the same resource quantity. The API server normalizes quantities: `0.5` becomes `500m`. */
function isSameQuantity(desired: unknown, observed: unknown, path: string): boolean {
  if (typeof desired !== "string" || typeof observed !== "string" || !/\.(requests|limits)\.[^.]+$/.test(path))
    return false;
  const amount = parseQuantity(desired);
  return amount !== undefined && amount === parseQuantity(observed);
}

function driftedPathsInList(desired: readonly unknown[], observed: unknown, path: string): readonly string[] {
  if (!Array.isArray(observed)) return [path];
  const list: readonly unknown[] = observed;
  // Platforms add tolerations and spread constraints of their own. We accept those, since removing them would restart
  // the pods each time.
  if (/\.(tolerations|topologySpreadConstraints)$/.test(path))
    return desired.every((value) => list.some((item) => driftedPaths(value, item).length === 0)) ? [] : [path];
  if (!desired.every((value) => mergeKeyOf(value) !== undefined))
    return list.length === desired.length
      ? desired.flatMap((value, index) => driftedPaths(value, list[index], `${path}[${index}]`))
      : [path];
  return desired.flatMap((value) => {
    const name = mergeKeyOf(value);
    return driftedPaths(
      value,
      list.find((candidate) => mergeKeyOf(candidate) === name),
      `${path}[${name}]`,
    );
  });
}

/** The name of a container, port, volume or variable, or the uid of an owner. */
function mergeKeyOf(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const name: unknown = Reflect.get(value, "uid") ?? Reflect.get(value, "name");
  return typeof name === "string" ? name : undefined;
}
