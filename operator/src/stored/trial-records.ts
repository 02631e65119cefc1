// Finds the records of modules' trials in the ConfigMaps `gatewright-modules-*`. Each extension has a ConfigMap of its
// own. Release 0.2.0 kept all records in the entries `trials-N` of the ConfigMap with the hashes, and the releases up
// to 0.8.0 copied them there.
import { fieldOf, fieldsOf, parseJson } from "../core/lib/index.ts";
import { type ConfigMapData, joinText } from "./saved-text.ts";

/** The id of the ConfigMap with the hashes of all files. */
export const hashesConfigMapId = "";

type TrialEntries = readonly (readonly [key: string, record: unknown])[];

/** The records in one ConfigMap. */
export function trialEntriesIn(id: string, data: ConfigMapData): TrialEntries {
  const pieces = () => Object.keys(data).map((_, at) => data[`trials-${at}`] ?? "");
  return Object.entries(fieldsOf(parseJson(id === hashesConfigMapId ? pieces().join("") : joinText(data))));
}

/**
 * One record for each extension, from the records of each ConfigMap by its id. An extension's own ConfigMap replaces a
 * copy. But only 0.2.0 wrote no `edit`: that release has led since, so its record is newer.
 */
export function latestTrialRecords<R>(byId: ReadonlyMap<string, readonly (readonly [string, R])[]>): Map<string, R> {
  const copies = byId.get(hashesConfigMapId) ?? [];
  const own = [...byId].flatMap(([id, entries]) => (id === hashesConfigMapId ? [] : entries));
  return new Map([...copies, ...own, ...copies.filter(([, record]) => fieldOf(record, "edit") === undefined)]);
}
