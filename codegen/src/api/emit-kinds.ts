import { importAliasOf, importModule } from "./emit-module.ts";
import type { ApiKind } from "./model.ts";
import { constant, interfaceOf, multilineLiteral, property, type SourceStatement, typeAlias } from "./source.ts";
import { literal } from "./text.ts";

const preamble = `/** A kind and its names. */
export type KindInfo = {
  /** Identifies the kind in tables and stores; unique across all groups. */
  readonly id: string;
  /** Empty for the core group. */
  readonly group: string;
  /** The newest stable version, in which objects are stored in memory. */
  readonly version: string;
  /** \`group/version\`, or \`version\` alone for the core group. */
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly singular: string;
  readonly listKind: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly scope: "Namespaced" | "Cluster";
  /** Whether status is a subresource. */
  readonly hasStatus: boolean;
  /** Who defines the kind: the Gateway API's CRDs, our own CRDs, Istio's, the API server itself, the Multi-Cluster Services API, or the Inference Extension. */
  readonly source: "gateway" | "gatewright" | "istio" | "kubernetes" | "multicluster" | "inference";
  /** The lowest release channel of the Gateway API that carries the kind. */
  readonly channel?: "standard" | "experimental";
  /** All known versions, newest first. */
  readonly versions: readonly KindVersion[];
};

export type KindVersion = {
  readonly name: string;
  /** For the Gateway API, whether the experimental channel serves it. The standard channel serves no alpha versions. */
  readonly served: boolean;
  /** Whether the API server stores objects in this version. */
  readonly storage: boolean;
  readonly deprecated: boolean;
};`;

/** The module `kinds`: a table of all kinds, and the interface of each by its id. */
export const emitKinds = (kinds: readonly ApiKind[]): readonly SourceStatement[] => {
  const modules = [...new Set(kinds.map((kind) => kind.module))].toSorted();
  const entries = kinds.map((kind) => `${kind.kind}: ${kindInfoSource(kind)}`);
  const interfaces = kinds.map(({ kind, module }) => property(kind, `${importAliasOf(module)}.${kind}`));
  const table = multilineLiteral("{", entries, "} as const satisfies { readonly [id: string]: KindInfo }");
  return [
    ...modules.map((module) => importModule("kinds", module)),
    preamble,
    constant("kinds", table, "All kinds by their id."),
    interfaceOf("KindMap", interfaces, "The interface of the objects of each kind."),
    typeAlias("KindName", "keyof KindMap", "The id of a kind."),
    typeAlias("AnyKind", "KindMap[KindName]", "An object of any kind."),
  ];
};

const kindInfoSource = (kind: ApiKind): string => {
  const info = {
    id: kind.kind,
    group: kind.group,
    version: kind.version,
    apiVersion: kind.group === "" ? kind.version : `${kind.group}/${kind.version}`,
    kind: kind.kind,
    plural: kind.plural,
    singular: kind.singular,
    listKind: kind.listKind,
    shortNames: kind.shortNames,
    categories: kind.categories,
    scope: kind.namespaced ? "Namespaced" : "Cluster",
    hasStatus: kind.hasStatus,
    source: kind.source,
    ...(kind.channel === undefined ? {} : { channel: kind.channel }),
    versions: kind.versions.map(({ name, served, storage, deprecated }) => ({ name, served, storage, deprecated })),
  };
  return toSourceText(info);
};

/** Formats plain data as TypeScript. */
const toSourceText = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(toSourceText).join(", ")}]`;
  if (typeof value === "object" && value !== null) {
    return `{ ${Object.entries(value)
      .map(([key, item]) => `${key}: ${toSourceText(item)}`)
      .join(", ")} }`;
  }
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return literal(value);
  throw new TypeError(`${typeof value} cannot be written as TypeScript`);
};
