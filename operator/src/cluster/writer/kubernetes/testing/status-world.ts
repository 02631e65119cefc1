import { kinds } from "@gatewright/crd-types";
import type { DesiredStatus } from "../../../../gatewayapi/index.ts";
import {
  createFakeApiServer,
  createManualTime,
  type FakeApiServer,
  type FakeObject,
  type JsonObject,
  type ManualTime,
} from "../../../kubernetes/testing/index.ts";
import { createGraph, deepEqual, type Logger, type SourceTable } from "../../../../core/lib/index.ts";
import { type Change, createStore, type Store } from "../../../../core/store/index.ts";
import type { StoredStatus } from "../../merge.ts";
import {
  createStatusWriter,
  type StatusWrite,
  type StatusWriter,
  type StatusWriterOptions,
} from "../status/status-writer.ts";

export const ours = "gatewright.dev/gateway-controller";
export const theirs = "example.com/other";

type StatusKind = DesiredStatus["kind"];
/** Computes the status of an object, or undefined for none. */
type Translate = (object: FakeObject) => StoredStatus | undefined;

export type LogLine = { readonly level: string; readonly fields: object; readonly message: string };

/** An API server with a watch, a translation and a status writer in one process, with a manual clock. */
export type StatusWorld = {
  readonly api: FakeApiServer;
  readonly time: ManualTime;
  readonly store: Store;
  readonly writer: StatusWriter;
  readonly log: LogLine[];
  readonly writes: StatusWrite[];
  /** Stores an object as another client would. */
  readonly put: (kind: StatusKind, key: string, object?: JsonObject) => FakeObject;
  /** The object in the cluster, with its status. */
  readonly get: (kind: StatusKind, key: string) => FakeObject | undefined;
  readonly path: (kind: StatusKind, key: string) => string;
  /** Sets how the status of an object is computed from the next round on. */
  readonly want: (kind: StatusKind, key: string, translate: Translate | undefined) => void;
  /** A round of the loop: stores and translates what the watch has reported, and updates the writer. */
  readonly round: () => void;
  /** A round in which the watch has reported nothing. */
  readonly translate: () => void;
  /** Whether each change in the cluster is reported and processed at once. Default: true. */
  readonly showChanges: (show: boolean) => void;
  readonly lead: (leads: boolean) => void;
  /** Waits until everything has settled, without letting time pass. */
  readonly rest: () => Promise<void>;
  /** The requests since the last call, as `GET` or `PATCH` with the object's name. */
  readonly takeRequests: () => readonly string[];
  readonly close: () => Promise<void>;
};

export function createStatusWorld(
  options: Partial<StatusWriterOptions> & { readonly leads?: boolean } = {},
): StatusWorld {
  const api = createFakeApiServer();
  const time = createManualTime();
  const graph = createGraph();
  const store = createStore(graph);
  const statuses: SourceTable<DesiredStatus> = graph.source<DesiredStatus>("statuses", deepEqual);
  const changedStatuses = statuses.watch();
  const translations = new Map<string, { kind: StatusKind; key: string; translate: Translate | undefined }>();
  const log: LogLine[] = [];
  const writes: StatusWrite[] = [];
  /** Changes that the watch has not reported yet, and those that it has. */
  const pending = new Map<string, WatchedObject>();
  const shown = new Map<string, WatchedObject>();
  let leads = options.leads ?? true;
  let shows = true;
  let isDue = false;

  const path = (kind: StatusKind, key: string) => {
    const { group, version, plural } = kinds[kind];
    const [namespace, name] = key.includes("/") ? key.split("/") : [undefined, key];
    const within = namespace === undefined ? "" : `namespaces/${namespace}/`;
    return `/apis/${group}/${version}/${within}${plural}/${name}`;
  };
  const identity = new Map<string, { readonly kind: StatusKind; readonly key: string }>();

  function round(): void {
    store.apply([...pending.values()].map(changeOf));
    for (const [key, change] of pending) shown.set(key, change);
    pending.clear();
    translateAll();
  }

  function translateAll(): void {
    for (const { kind, key, translate } of translations.values()) {
      const object = shown.get(`${kind} ${key}`)?.object;
      const status = object && translate?.(object);
      const generation = object?.metadata.generation ?? 0;
      statuses.set(`${kind} ${key}`, status && { kind, key, generation, status });
    }
    writer.update(changedStatuses.take());
  }

  function soon(): void {
    if (isDue) return;
    isDue = true;
    setImmediate(() => {
      isDue = false;
      if (shows) round();
    });
  }

  api.onChange((at, object) => {
    const known = identity.get(at);
    if (known === undefined) return;
    pending.set(`${known.kind} ${known.key}`, { ...known, object });
    if (shows) soon();
  });

  const logger = createRecordingLogger(log);
  const writer = createStatusWriter({
    api,
    statuses,
    store,
    versionOf: (kind) => kinds[kind].version,
    controllerName: ours,
    isLeader: () => leads,
    logger,
    clock: time,
    now: () => new Date(Date.UTC(2026, 0, 1) + time.now()),
    monotonicMs: time.now,
    random: () => 0.5,
    onWritten: (write) => writes.push(write),
    ...options,
  });
  let taken = 0;

  return {
    api,
    time,
    store,
    writer,
    log,
    writes,
    path,
    put: (kind, key, object = {}) => {
      const at = path(kind, key);
      identity.set(at, { kind, key });
      const [namespace, name] = key.includes("/") ? key.split("/") : [undefined, key];
      return api.put(at, {
        apiVersion: kinds[kind].apiVersion,
        kind,
        metadata: { name, ...(namespace !== undefined && { namespace }) },
        spec: {},
        ...object,
      });
    },
    get: (kind, key) => api.get(path(kind, key)),
    want: (kind, key, translate) => translations.set(`${kind} ${key}`, { kind, key, translate }),
    round,
    translate: translateAll,
    showChanges: (show) => {
      shows = show;
      if (show) soon();
    },
    lead: (now) => {
      leads = now;
      if (now) writer.compareAll();
    },
    rest: async () => {
      for (let turn = 0; turn < 3; turn++) {
        await time.settle();
        await writer.settled();
      }
    },
    takeRequests: () => {
      const requests = api.requests.slice(taken).map(({ method, path: at }) => {
        const parts = at.replace(/\/status$/, "").split("/");
        return `${method} ${parts.at(-1)}`;
      });
      taken = api.requests.length;
      return requests;
    },
    close: writer.close,
  };
}

type WatchedObject = { readonly kind: StatusKind; readonly key: string; readonly object: FakeObject | undefined };

/** A watch reports objects as JSON. */
const changeOf = (shown: WatchedObject): Change => JSON.parse(JSON.stringify(shown));

export function createRecordingLogger(log: LogLine[]): Logger {
  const level = (name: string) => (fields: object, message: string) => {
    log.push({ level: name, fields, message });
  };
  return {
    debug: () => undefined,
    info: level("info"),
    warn: level("warn"),
    error: level("error"),
    child: () => createRecordingLogger(log),
  };
}
