// Saves the results of test loads of dynamic modules and wasm plugins in a file, so that standalone mode still knows
// each extension's last good build after a restart.
import { hash } from "node:crypto";
import { join } from "node:path";
import { createFileCache, fieldsOf, type Logger, parseJson } from "../core/lib/index.ts";
import { type Delivery, readTrialRecord, type TrialRecord } from "../serve/delivery/index.ts";

/**
 * Restores the records of the last run. Call it before any module is requested. Runs share their records if they have
 * the same `identity`, such as their paths and version of Envoy.
 * Call the returned function once the manifests are translated. It starts saving, and forgets the restored records that
 * no extension uses, so that the code of a deleted extension cannot come back under its name.
 */
export function persistTrialRecords(
  { trials, onReports }: Pick<Delivery, "trials" | "onReports">,
  cacheFolder: string,
  identity: readonly string[],
  logger: Logger,
): () => void {
  const warning = "the last known good builds of modules cannot be saved, and will be lost at a restart";
  const fileCache = createFileCache(join(cacheFolder, "module-records"), logger, warning);
  const id = hash("sha256", JSON.stringify(identity));
  let savedText = fileCache.read(id) ?? "";
  const stored = Object.entries(fieldsOf(parseJson(savedText)));
  trials.restore(new Map(stored.map(([key, record]) => [key, readTrialRecord(record)])));
  function save(): void {
    const records = [...trials.records()].map(([key, record]) => [key, persistentPart(record)]);
    const text = records.length === 0 ? "" : JSON.stringify(Object.fromEntries(records));
    if (text === savedText) return;
    savedText = text;
    fileCache.write(id, text);
  }
  return () => {
    trials.restore(new Map());
    onReports(save);
    save();
  };
}

/**
 * The part of a record that survives a restart: the builds that were served, the rollback (`withdrawal`) and the
 * results of test loads (`verdicts`). The rollback's `edit` is cleared, because it depends on an object's generation,
 * and each run counts generations anew.
 */
const persistentPart = ({ served, withdrawal, verdicts = {} }: TrialRecord): TrialRecord => ({
  served,
  withdrawal: withdrawal && { ...withdrawal, edit: "" },
  verdicts,
});
