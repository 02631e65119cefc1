import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { findKindInGroup, kinds, versionOf } from "@gatewright/crd-types";
import type { Schema } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { allKinds, type CustomKind, type KindSchemas, parseText } from "../../cluster/source/index.ts";
import { isStoredKind, type StoredKind, storedKinds } from "../../core/store/index.ts";
import { isFields, textOf } from "../../core/lib/index.ts";
import { parseCrd } from "./crds.ts";

/** Release channels of the Gateway API. */
export const channels = ["standard", "experimental"] as const;
export type Channel = (typeof channels)[number];

/** The range of Kubernetes releases that `check` knows, as minor versions: 30 stands for 1.30. */
const kubernetesMinors = { oldest: 30, newest: 38 } as const;

/** The kinds that a cluster serves, given its release and the channel of its CRDs. */
export type ClusterKinds = KindSchemas & {
  /** Looks up a kind that has a schema but is not translated. Undefined if it is unknown; it has no versions if it is not served. */
  readonly otherKind: (group: string, kind: string) => KnownKind | undefined;
  /** Stored kinds that this cluster lacks. */
  readonly absent: readonly StoredKind[];
  /** Whether the CRDs have the field of our overlay (codegen/overlay.md). */
  readonly hasOverlay?: boolean;
};

export type KnownKind = { readonly versions: ReadonlyMap<string, CustomKind> };

/** Says which versions of each kind a cluster serves. `minor` is the minor version of Kubernetes. */
export function createClusterKinds(channel: Channel, minor: number = kubernetesMinors.newest): ClusterKinds {
  const versionsOf = (kind: StoredKind): readonly string[] => {
    const servedSince = builtinServedSince[kind];
    if (servedSince !== undefined)
      return allKinds.versionsOf(kind).filter((version) => (servedSince[version] ?? 0) <= minor);
    const isBuiltIn = channel === "experimental" || !isOfGatewayApi(kind);
    return isBuiltIn ? allKinds.versionsOf(kind) : [...servedCrdVersions(channel, kind).keys()];
  };
  return {
    schemaOf: (kind, object) => {
      const objectVersion = versionOf(isFields(object) ? textOf(object["apiVersion"]) : "");
      // We have the schema of the experimental channel's main version compiled in. For other versions, and for the
      // standard channel, it is read from the CRD's file.
      const isBuiltIn = !isOfGatewayApi(kind) || (channel === "experimental" && objectVersion === kinds[kind].version);
      const custom = isBuiltIn ? undefined : servedCrdVersions(channel, kind).get(objectVersion);
      return custom?.schema ?? allKinds.schemaOf(kind, object);
    },
    versionsOf,
    otherKind: (group, kind) => otherKind(group, kind, channel),
    absent: Object.keys(storedKinds)
      .filter(isStoredKind)
      .filter((kind) => versionsOf(kind).length === 0),
  };
}

const lenientSchemaCache = new WeakMap<Schema, Schema>();

/**
 * What a cluster with either channel accepts. Only the experimental CRDs have a pattern for header values, which
 * translation validates itself.
 */
export function createAnyChannelKinds(): ClusterKinds {
  const served = createClusterKinds("experimental");
  const withoutPattern = (key: string, value: unknown) =>
    key === "pattern" && textOf(value).startsWith("^[!-~]+(") ? undefined : value;
  return {
    ...served,
    schemaOf(kind, object) {
      const schema = served.schemaOf(kind, object);
      if (!isOfGatewayApi(kind)) return schema;
      const lenient: Schema = lenientSchemaCache.get(schema) ?? JSON.parse(JSON.stringify(schema, withoutPattern));
      lenientSchemaCache.set(schema, lenient);
      return lenient;
    },
  };
}

/**
 * The minor release since which a version of a built-in kind is served; unlisted ones are always served.
 * https://kubernetes.io/docs/reference/using-api/deprecation-guide/
 */
const builtinServedSince: Readonly<Partial<Record<StoredKind, Readonly<Record<string, number>>>>> = {
  ClusterTrustBundle: { v1beta1: 33, v1: 37 },
};

const isOfGatewayApi = (kind: StoredKind): boolean => storedKinds[kind].group.startsWith("gateway.networking.");

const crdVersionCache = new Map<string, ReadonlyMap<string, CustomKind>>();

/** The served versions in the CRD of a kind. Read on demand. */
function servedCrdVersions(channel: Channel, kind: StoredKind): ReadonlyMap<string, CustomKind> {
  const name = `${channel} ${kind}`;
  const versions = crdVersionCache.get(name) ?? readVersions(channel, kind);
  crdVersionCache.set(name, versions);
  return versions;
}

function readVersions(channel: Channel, kind: StoredKind): ReadonlyMap<string, CustomKind> {
  const { group, plural } = kinds[kind];
  const file = fileURLToPath(import.meta.resolve(`@gatewright/crd-types/crds/${channel}/${group}_${plural}.yaml`));
  if (!existsSync(file)) return new Map();
  const parsed = parseText(readFileSync(file, "utf8"));
  const definition = parsed.kind === "value" ? parseCrd(parsed.value) : undefined;
  if (definition?.kind !== "definition") throw new Error(`${file} cannot be read`);
  return definition.versions;
}

function otherKind(group: string, kind: string, channel: Channel): KnownKind | undefined {
  const info = findKindInGroup(group, kind);
  const schema = info === undefined ? undefined : Object.entries(schemas).find(([id]) => id === info.id)?.[1];
  if (info === undefined || schema === undefined) return undefined;
  if (channel === "standard" && info.channel === "experimental") return { versions: new Map() };
  const custom = { schema, isNamespaced: info.scope === "Namespaced" };
  const served = info.versions.filter((version) => version.served);
  return { versions: new Map(served.map(({ name }) => [name, custom])) };
}
