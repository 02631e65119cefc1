// Saves the last good builds of dynamic modules and wasm plugins in a file, across restarts of standalone mode.
import { hash } from "node:crypto";
import { join } from "node:path";
import { createFileCache, fieldsOf, type Logger, parseJson } from "../../core/lib/index.ts";
import { type Delivery, readTrialRecord, type TrialRecord } from "../../serve/delivery/index.ts";

/**
 * Restores the records of the last run. Call it before any module is wanted. Runs share their records if they have the
 * same `identity`, such as their paths and version of Envoy.
 *
 * Call the result once the manifests are translated. It forgets the records that no extension has taken over, so that
 * the code of a deleted extension cannot come back under its name.
 */
export function keepModuleRecords(
  { trials, onReports }: Pick<Delivery, "trials" | "onReports">,
  cacheFolder: string,
  identity: readonly string[],
  logger: Logger,
): () => void {
  const warning = "the last known good builds of modules cannot be saved, and will be lost at a restart";
  const memory = createFileCache(join(cacheFolder, "module-records"), logger, warning);
  const id = hash("sha256", JSON.stringify(identity));
  let saved = memory.read(id) ?? "";
  const stored = Object.entries(fieldsOf(parseJson(saved)));
  trials.restore(new Map(stored.map(([key, record]) => [key, readTrialRecord(record)])));
  function save(): void {
    const records = [...trials.records()].map(([key, record]) => [key, persistentPart(record)]);
    const text = records.length === 0 ? "" : JSON.stringify(Object.fromEntries(records));
    if (text === saved) return;
    saved = text;
    memory.write(id, text);
  }
  return () => {
    trials.restore(new Map());
    onReports(save);
    save();
  };
}

/** The part of a record that survives a restart. Edits do not, because each run restarts the generations of objects. */
const persistentPart = ({ served, withdrawal, verdicts = {} }: TrialRecord): TrialRecord => ({
  served,
  withdrawal: withdrawal && { ...withdrawal, edit: "" },
  verdicts,
});
