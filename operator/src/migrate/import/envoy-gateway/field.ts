// Reads the spec of an unvalidated Envoy Gateway object, and remembers each value's path for the import's report.
import type { Path } from "@gatewright/crd-types/schema";
import { type Fields, fieldOf, isFields, listOf } from "../../../core/lib/index.ts";
import type { SourceObject } from "../input/objects.ts";
import type { NoteSubject } from "../report/notes.ts";

/** Reading a missing field never fails. */
export class SpecField {
  readonly source: SourceObject;
  /** The path below `spec`. */
  readonly path: Path;
  readonly value: unknown;
  /** For a merged value: the fields that it is merged from. The last one takes precedence. */
  private readonly layers: readonly SpecField[];

  constructor(source: SourceObject, path: Path, value: unknown, layers: readonly SpecField[] = []) {
    this.layers = layers;
    this.source = source;
    this.path = path;
    // The API server drops nulls.
    this.value = value ?? undefined;
  }

  /** A field below this one, such as `provider.issuer`. */
  at(names: string): SpecField {
    return names.split(".").reduce((parent: SpecField, name) => parent.member(name), this);
  }

  member(name: string): SpecField {
    const layers = this.layers.map((layer) => layer.member(name)).filter(({ isSet }) => isSet);
    return new SpecField(this.source, [...this.path, name], fieldOf(this.value, name), layers);
  }

  /** The object that sets the value. A reference is resolved in its namespace, even if another policy inherits it. */
  get owner(): SourceObject {
    return this.layers.at(-1)?.source ?? this.source;
  }

  get items(): readonly SpecField[] {
    const { source, owner, path } = this;
    return listOf(this.value).map((item, index) => {
      const layers = owner === source ? [] : [new SpecField(owner, [...path, index], item)];
      return new SpecField(source, [...path, index], item, layers);
    });
  }

  /**
   * The items of a list that a strategic merge joins by a key. Each item is attributed to the last policy that has its
   * key.
   */
  itemsBy(key: string): readonly SpecField[] {
    const all = this.layers.length > 0 ? this.layers.flatMap(({ items }) => items) : this.items;
    return [...new Map(all.map((item) => [item.at(key).text, item])).values()];
  }

  get isSet(): boolean {
    return this.value !== undefined;
  }

  get isTrue(): boolean {
    return this.value === true;
  }

  get text(): string | undefined {
    const { value } = this;
    return typeof value === "string" || typeof value === "number" || typeof value === "boolean"
      ? String(value)
      : undefined;
  }

  get texts(): readonly string[] {
    return this.items.flatMap(({ text }) => text ?? []);
  }

  /** The path without its indexes, as in `jwt.providers[].issuer`. Other characters of a name become `_`. */
  get topic(): string {
    const steps = this.path.map((step) => (typeof step === "number" ? "[]" : `.${step.replaceAll(/\W/g, "_")}`));
    return steps.join("").slice(1) || "spec";
  }

  /** The first name of the path. A feature is converted or refused as a whole. */
  get feature(): string {
    return String(this.path[0] ?? "");
  }

  get subject(): NoteSubject {
    return { source: this.source, topic: this.topic, path: ["spec", ...this.path] };
  }
}

export const specFieldOf = (source: SourceObject): SpecField => new SpecField(source, [], source.value["spec"]);

/** Merges objects field by field. Any other value of `patch` replaces that of `base`. */
export function deepMerge(base: unknown, patch: unknown): unknown {
  if (!isFields(base) || !isFields(patch)) return patch ?? base;
  const names = new Set([...Object.keys(base), ...Object.keys(patch)]);
  return Object.fromEntries([...names].map((name) => [name, deepMerge(base[name], patch[name])]));
}

/** An object that has only this value, at this path. */
export const nestUnder = (names: readonly string[], value: unknown): unknown =>
  names.reduceRight((inner: unknown, name) => ({ [name]: inner }), value);

/** A copy without the fields that are undefined. */
export const withoutUndefined = (value: object): Fields => JSON.parse(JSON.stringify(value));

export const undefinedIfEmpty = <T>(items: readonly T[]): readonly T[] | undefined =>
  items.length > 0 ? items : undefined;
