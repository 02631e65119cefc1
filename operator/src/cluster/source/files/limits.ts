// Limits on files. docs/reference/commands/limits.md documents them.
import { getHeapStatistics } from "node:v8";
import { fieldsOf, listOf } from "../../../core/lib/index.ts";
import type { Change } from "../../../core/store/index.ts";
import { limitAliases } from "../../../core/text/index.ts";

const MiB = 1024 * 1024;

/** Larger files are not read. */
export const maxFileBytes = 64 * MiB;

const maxObjects = 200_000;

/**
 * The longest text of an object. It is more than the API server accepts, so the limit rejects nothing that could be
 * applied.
 */
const maxObjectLength = 4 * MiB;

export const objectSizeProblem = (text: string): string | undefined =>
  text.length > maxObjectLength ? `the object is larger than ${maxObjectLength / MiB} MiB` : undefined;

/** The limit also holds for the text with its aliases written out. */
export const limitAliasesOfObject = (text: string): ReturnType<typeof limitAliases> =>
  limitAliases(maxObjectLength - text.length, `its aliases expand to more than ${maxObjectLength / MiB} MiB`);

export const objectCountProblem = (count: number): string | undefined =>
  count > maxObjects ? `the file has ${count} objects, more than the limit of ${maxObjects}: split it` : undefined;

/** Measured memory for translating a route with one rule, and for each further rule. */
const bytesPerObject = 13_000;
const bytesPerRule = 2_000;
/** The share of the heap that objects may take. The rest is needed for parsing and garbage. */
const usableShare = 0.75;

/** Reports objects that are too many to translate in this process's memory, instead of running out of it halfway. */
export function memoryProblem(changes: readonly Change[]): string | undefined {
  const rules = changes.reduce(
    (sum, { object }) => sum + listOf(fieldsOf(fieldsOf(object)["spec"])["rules"]).length,
    0,
  );
  const needed = changes.length * bytesPerObject + rules * bytesPerRule;
  const { heap_size_limit: limit } = getHeapStatistics();
  if (needed < limit * usableShare) return undefined;
  const advice = `NODE_OPTIONS=--max-old-space-size=${Math.ceil(needed / usableShare / MiB / 1024) * 1024}`;
  return `${changes.length} objects take about ${Math.ceil(needed / MiB)} MiB of memory to translate, too much for the ${Math.floor(limit / MiB)} MiB of this process: pass fewer objects at once, or raise the memory limit with ${advice}`;
}
