// What etcd does for the API server: objects with one rising revision, a log of all writes, and a restore.
import { applyMergePatch, type JsonObject } from "../../operator/src/cluster/kubernetes/testing/merge-patch.ts";
import { deepEqual } from "../../operator/src/core/lib/index.ts";
import { now } from "./time.ts";

export type Given = JsonObject & {
  readonly metadata: JsonObject & {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
  };
};

export type Stored = Given & {
  readonly metadata: { readonly uid: string; readonly resourceVersion: string; readonly generation: number };
};

export type Write = {
  readonly revision: number;
  readonly atMs: number;
  readonly plural: string;
  readonly key: string;
  readonly before: Stored | undefined;
  readonly after: Stored | undefined;
};

export const keyOf = ({ namespace, name }: { readonly namespace?: string | undefined; readonly name: string }) =>
  namespace === undefined ? name : `${namespace}/${name}`;

export class Storage {
  readonly log: Write[] = [];
  readonly listeners = new Set<(write: Write) => void>();
  readonly #collections = new Map<string, Map<string, Stored>>();
  revision = 1_000;
  #created = 0;

  /** The objects of a kind, by key. */
  all(plural: string): Map<string, Stored> {
    const found = this.#collections.get(plural) ?? new Map<string, Stored>();
    this.#collections.set(plural, found);
    return found;
  }

  /** The objects of a kind as they were at an earlier revision. */
  allAt(plural: string, revision: number): Map<string, Stored> {
    const objects = new Map(this.all(plural));
    for (const write of this.since(revision).toReversed())
      if (write.plural === plural) setOrDelete(objects, write.key, write.before);
    return objects;
  }

  revisionAt = (timeMs: number): number | undefined => this.log.findLast(({ atMs }) => atMs <= timeMs)?.revision;

  since = (revision: number): Write[] =>
    this.log.slice(this.log.findLastIndex((each) => each.revision <= revision) + 1);

  put(plural: string, object: Given): Stored {
    const key = keyOf(object.metadata);
    const before = this.all(plural).get(key);
    const content = (each: Given) => ({ ...each, metadata: undefined, status: undefined });
    const metadata = {
      ...object.metadata,
      uid: before?.metadata.uid ?? `00000000-0000-4000-8000-${String(++this.#created).padStart(12, "0")}`,
      creationTimestamp: before?.metadata["creationTimestamp"] ?? new Date().toISOString().replace(/\.\d+/, ""),
      generation: (before?.metadata.generation ?? 0) + (before && deepEqual(content(before), content(object)) ? 0 : 1),
      resourceVersion: before?.metadata.resourceVersion ?? "",
    };
    if (before !== undefined && deepEqual(before, { ...object, metadata })) return before;
    const after = { ...object, metadata: { ...metadata, resourceVersion: String(this.revision + 1) } };
    this.#write(plural, key, after);
    return after;
  }

  /** Does nothing if the object is missing. */
  patch(plural: string, key: string, patch: JsonObject): void {
    const object = this.all(plural).get(key);
    if (object !== undefined) this.put(plural, applyMergePatch(object, patch) as Given);
  }

  delete(plural: string, key: string): void {
    if (this.all(plural).has(key)) this.#write(plural, key, undefined);
  }

  /** Goes back to a snapshot, as a restore without a bump of the revision does. Later writes use its revisions again. */
  restore(revision: number): void {
    const undone = this.since(revision);
    this.log.length -= undone.length;
    for (const { plural, key, before } of undone.toReversed()) setOrDelete(this.all(plural), key, before);
    this.revision = revision;
  }

  #write(plural: string, key: string, after: Stored | undefined): void {
    const write = { revision: ++this.revision, atMs: now(), plural, key, before: this.all(plural).get(key), after };
    setOrDelete(this.all(plural), key, after);
    this.log.push(write);
    for (const listener of this.listeners) listener(write);
  }
}

function setOrDelete(objects: Map<string, Stored>, key: string, object: Stored | undefined): void {
  if (object === undefined) objects.delete(key);
  else objects.set(key, object);
}
