// Saves in ConfigMaps what the operator knows about dynamic modules and wasm plugins: their verified hashes, and the
// results of their trials (test loads in a separate Envoy).
import { hash } from "node:crypto";
import { type Delivery, type ModuleRecord, readTrialRecord, type TrialRecord } from "../../serve/delivery/index.ts";
import { fieldsOf, parseJson, textOf } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { type ConfigMapData, createSavedData, joinText, type SavedDataOptions, splitText } from "./saved-data.ts";

export type ModuleRecordsOptions = SavedDataOptions & {
  readonly modules: Pick<Delivery, "records" | "restore"> & {
    readonly trials: Pick<Delivery["trials"], "records" | "restore">;
  };
  readonly isServing: () => boolean;
};

export type ModuleRecords = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the modules or the leader may have changed. */
  readonly update: () => void;
  readonly close: () => void;
};

/** The id of the ConfigMap with the hashes of all files. */
const hashesConfigMapId = "";
/** The most that we put into one ConfigMap, safely below its limit of 1 MiB. */
const maxBytes = 900_000;

const configMapIdOf = (key: string): string => `-${hash("sha256", key).slice(0, 16)}`;

/**
 * With the hashes, a replica that cannot download a module still publishes the resources that Envoys run. Each
 * extension has its own ConfigMap with its last good revisions, which the other replicas follow.
 */
export function createModuleRecords(options: ModuleRecordsOptions): ModuleRecords {
  const { modules, isLeader, isServing } = options;
  const { stored, due, flush, observe, close } = createSavedData("modules", options, update);
  /** The parsed records of each ConfigMap. */
  const parsed = new Map<string, readonly (readonly [string, TrialRecord])[]>();

  function update(): void {
    if (!isLeader()) return;
    const records = [...modules.trials.records()];
    const perExtension = new Map(records.flatMap(([key, record]) => formatTestLoadRecord(key, record)));
    const data = Object.fromEntries([
      ...[...modules.records()].map(([id, record]) => [id, JSON.stringify(record)] as const),
      ...formatLegacyCopies(records),
    ]);
    for (const id of [...stored.keys(), ...due.keys()]) due.set(id, undefined);
    for (const [id, each] of perExtension) due.set(id, each);
    if (Object.keys(data).length > 0) due.set(hashesConfigMapId, data);
    flush();
  }

  return {
    update,
    close,
    observe: (changes) => {
      const ids = observe(changes);
      if (ids.length === 0) return;
      for (const id of ids) {
        const data = stored.get(id);
        if (data === undefined) parsed.delete(id);
        else parsed.set(id, parseTestLoadRecords(id === hashesConfigMapId ? joinLegacyCopies(data) : joinText(data)));
      }
      if (!isServing())
        modules.restore(new Map(Object.entries(stored.get(hashesConfigMapId) ?? {}).flatMap(parseHashRecord)));
      const legacyCopies = parsed.get(hashesConfigMapId) ?? [];
      const perExtension = [...parsed].flatMap(([id, records]) => (id === hashesConfigMapId ? [] : records));
      // Later entries win, so an extension's own ConfigMap replaces its copy in the ConfigMap of hashes. The exception
      // is a copy without `edit`: only an earlier release writes those, so it was the last leader, and its copy is
      // newer.
      modules.trials.restore(
        new Map([...legacyCopies, ...perExtension, ...legacyCopies.filter(([, { edit }]) => edit === undefined)]),
      );
      update();
    },
  };
}

/**
 * Formats an extension's record for its ConfigMap, leaving out the oldest revisions if they do not fit. If nothing
 * fits, there is no record, and each replica tries the module by itself.
 */
function formatTestLoadRecord(key: string, record: TrialRecord): readonly (readonly [string, ConfigMapData])[] {
  const text = JSON.stringify({ [key]: record });
  if (Buffer.byteLength(text) <= maxBytes) return [[configMapIdOf(key), splitText(text)]];
  return record.served.length > 1 ? formatTestLoadRecord(key, { ...record, served: record.served.slice(0, -1) }) : [];
}

/**
 * Copies as many records as fit into the ConfigMap with the hashes. Earlier releases read them there, so a rollback
 * needs them.
 */
function formatLegacyCopies(
  records: readonly (readonly [string, TrialRecord])[],
): readonly (readonly [string, string])[] {
  const legacyCopies: Record<string, TrialRecord> = {};
  let freeBytes = maxBytes;
  for (const [key, { isTrying: _, ...record }] of records) {
    const bytes = Buffer.byteLength(JSON.stringify({ [key]: record }));
    if (bytes > freeBytes) continue;
    freeBytes -= bytes;
    legacyCopies[key] = record;
  }
  const pieces = freeBytes === maxBytes ? {} : splitText(JSON.stringify(legacyCopies));
  return Object.entries(pieces).map(([at, piece]) => [`trials-${at}`, piece]);
}

const joinLegacyCopies = (data: ConfigMapData): string =>
  Object.keys(data)
    .map((_, at) => data[`trials-${at}`] ?? "")
    .join("");

const parseTestLoadRecords = (text: string) =>
  Object.entries(fieldsOf(parseJson(text))).map(([key, record]) => [key, readTrialRecord(record)] as const);

function parseHashRecord([id, text]: readonly [string, string]): readonly [string, ModuleRecord][] {
  const { sha256, acceptsRouteConfig, startsThreads, verifiedUnder } = fieldsOf(parseJson(text));
  const record = {
    sha256: textOf(sha256),
    acceptsRouteConfig: acceptsRouteConfig === true,
    ...(startsThreads === true && { startsThreads }),
    ...(typeof verifiedUnder === "string" && { verifiedUnder }),
  };
  return /^[a-f0-9]{64}$/.test(record.sha256) ? [[id, record]] : [];
}
