// Serves `/api/tables`, a debug view of the operator's tables, which cache each step of translation by key.
// README.md says how to use it.
import { type EntryRef, type InspectedTable, nearestName } from "../../core/lib/index.ts";
import { storedKinds } from "../../core/store/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { HttpError } from "./http.ts";
import { toRedactedJson, truncateText } from "./table-values.ts";
import type { Viewer } from "./viewer.ts";

const maxKeys = 1_000;
/** The maximum number of inputs, and of readers, that the response lists for one entry. */
const maxRefs = 100;
/** The lengths of JSON after which the entry's value, and the value of each input, is cut. */
const maxLengths = { value: 256_000, input: 8_000 };

/** Returns all tables, with the keys of `table`, or with its entry at `key`. */
export async function queryTables(
  query: URLSearchParams,
  viewer: Viewer,
  { read, inspectTables }: Pick<Reconciler, "read" | "inspectTables">,
): Promise<object> {
  // Tables mix the objects of all namespaces, and their keys name Secrets.
  const deniedKinds = await viewer.see((mayRead) => Object.keys(storedKinds).filter((kind) => !mayRead(kind, "")));
  if (deniedKinds.length > 0)
    throw new HttpError(
      403,
      `viewing the tables needs permission to list every kind in all namespaces, which ${viewer.user} lacks for ${deniedKinds.join(", ")}`,
    );
  const unknown = query.keys().find((name) => !["table", "key", "contains"].includes(name));
  if (unknown !== undefined)
    throw new HttpError(400, `unknown parameter ${truncateText(unknown)}: use table, key or contains`);
  const [name, key, substring] = [query.get("table"), query.get("key"), query.get("contains")];
  if (key !== null && (name === null || substring !== null))
    throw new HttpError(400, "the parameter key needs the parameter table, and cannot be combined with contains");
  return read(() => {
    const tables = withUniqueNames(inspectTables());
    if (name === null) return listTables(tables, substring ?? "");
    const table = tables.find((each) => each.name === name) ?? throwUnknownTable(name, tables);
    return key === null ? listKeys(table, substring ?? "") : describeEntry(table, key, tables);
  });
}

/** A step that is used twice creates two tables of one name. */
function withUniqueNames(tables: readonly InspectedTable[]): readonly InspectedTable[] {
  const counts = new Map<string, number>();
  return tables.map((table) => {
    const count = (counts.get(table.name) ?? 0) + 1;
    counts.set(table.name, count);
    return count === 1 ? table : { ...table, name: `${table.name} ${count}` };
  });
}

function throwUnknownTable(name: string, tables: readonly InspectedTable[]): never {
  const near = nearestName(
    truncateText(name),
    tables.map((table) => table.name),
  );
  throw new HttpError(
    404,
    `there is no table ${truncateText(name)}${near === undefined ? "" : `; did you mean ${near}?`}`,
  );
}

const listTables = (tables: readonly InspectedTable[], substring: string) => ({
  tables: tables.flatMap(({ name, kind, size }) => (name.includes(substring) ? { name, kind, size: size() } : [])),
});

function listKeys({ name, keys }: InspectedTable, substring: string) {
  const found = [...keys()].filter((key) => key.includes(substring));
  return { table: name, keys: found.slice(0, maxKeys).map(truncateText), total: found.length };
}

/** Also works for a key without a value, since the inputs then say why it has none. */
function describeEntry(table: InspectedTable, key: string, tables: readonly InspectedTable[]) {
  const isKey = (text: string) => tables.some(({ get }) => get(text) !== undefined);
  const nameOf = (ref: EntryRef) => ({ table: tables[ref.rank]?.name, key: truncateText(ref.key) });
  const [inputs, readers] = [table.inputsOf(key), table.readersOf(key)];
  return {
    table: table.name,
    key: truncateText(key),
    value: toRedactedJson(table.get(key), { maxLength: maxLengths.value, isKey }),
    inputs: inputs.slice(0, maxRefs).map((ref) => ({
      ...nameOf(ref),
      value: toRedactedJson(tables[ref.rank]?.get(ref.key), { maxLength: maxLengths.input, isKey }),
    })),
    totalInputs: inputs.length,
    readers: readers.slice(0, maxRefs).map(nameOf),
    totalReaders: readers.length,
  };
}
