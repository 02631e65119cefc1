// Saves in ConfigMaps what the operator knows about dynamic modules and wasm plugins: their verified hashes, and the
// results of their trials (test loads in a separate Envoy).
import { hash } from "node:crypto";
import { type Delivery, type ModuleRecord, readTrialRecord, type TrialRecord } from "../serve/delivery/index.ts";
import { fieldsOf, parseJson, textOf } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import {
  type ConfigMapData,
  hashesConfigMapId,
  latestTrialRecords,
  splitText,
  trialEntriesIn,
} from "../stored/index.ts";
import { createSavedData, type SavedDataOptions } from "./saved-data.ts";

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
    const hashes = [...modules.records()].map(([id, record]) => [id, JSON.stringify(record)] as const);
    for (const id of [...stored.keys(), ...due.keys()]) due.set(id, undefined);
    for (const [id, each] of perExtension) due.set(id, each);
    // This ConfigMap is written last, since it may hold the only copy of a record until that has its own.
    due.delete(hashesConfigMapId);
    due.set(hashesConfigMapId, hashes.length > 0 ? Object.fromEntries(hashes) : undefined);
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
        else
          parsed.set(
            id,
            trialEntriesIn(id, data).map(([key, record]) => [key, readTrialRecord(record)]),
          );
      }
      if (!isServing())
        modules.restore(new Map(Object.entries(stored.get(hashesConfigMapId) ?? {}).flatMap(parseHashRecord)));
      modules.trials.restore(latestTrialRecords(parsed));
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
