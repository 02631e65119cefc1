import { hash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fieldsOf, type Logger, messageOf, parseJson } from "../../core/lib/index.ts";
import { type Delivery, readTrialRecord, type TrialRecord } from "../../serve/delivery/index.ts";

/** The file for the records of runs with this identity, such as their paths and version of Envoy. */
export const moduleRecordsFile = (cacheFolder: string, identity: readonly string[]): string =>
  join(cacheFolder, "module-records", `${hash("sha256", JSON.stringify(identity))}.json`);

/**
 * Keeps each extension's last good revisions and its withdrawal in a file, and restores those of the last run. Call it
 * before any module is wanted.
 */
export function keepModuleRecords(
  { trials, onReports }: Pick<Delivery, "trials" | "onReports">,
  file: string,
  logger: Logger,
): void {
  const stored = Object.entries(fieldsOf(parseJson(readText(file))));
  trials.restore(new Map(stored.map(([key, record]) => [key, readTrialRecord(record)])));
  // The file stays as it is until there are records, because the manifests may not have been read yet.
  let saved = "";
  onReports(() => {
    const records = [...trials.records()].map(([key, record]) => [key, lasting(record)]);
    const text = records.length === 0 ? "" : JSON.stringify(Object.fromEntries(records));
    if (text === saved) return;
    saved = text;
    try {
      save(file, text);
    } catch (error) {
      logger.warn({ file, err: messageOf(error) }, "a restart will forget the last good builds of modules");
    }
  });
}

/** The part of a record that outlasts a run. Edits do not, because each run counts the generations of objects anew. */
const lasting = ({ served, withdrawal, verdicts = {} }: TrialRecord): TrialRecord => ({
  served,
  withdrawal: withdrawal && { ...withdrawal, edit: "" },
  verdicts,
});

function readText(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

function save(file: string, text: string): void {
  if (text === "") return rmSync(file, { force: true });
  // Only this user may read the records, because the settings of a module can contain secrets.
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const temporary = `${file}.${process.pid}.tmp`;
  writeFileSync(temporary, text, { mode: 0o600 });
  renameSync(temporary, file);
}
