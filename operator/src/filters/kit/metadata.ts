// Finds which dynamic metadata and filter state a filter's config reads or writes, so that filters can be ordered.
import { type DescMessage, fromBinary, isMessage, type MessageShape } from "@bufbuild/protobuf";
import { FilterStateMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/filter_state_pb";
import { MetadataMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/metadata_pb";
import { MetadataKeySchema } from "@gatewright/crd-types/proto/envoy/type/metadata/v3/metadata_pb";
import type { ExtensionConfig } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import type { MetadataEntry } from "./filter.ts";
import { claimsNamespace } from "./prepared.ts";

export const describeMetadataEntry = ({ namespace, key }: MetadataEntry): string =>
  namespace === undefined ? `filter state ${key}` : `metadata ${namespace}:${key}`;

/** The namespace in which Envoy leaves what an authorization server has returned. */
export const authorizationNamespace = "envoy.filters.http.ext_authz";

/**
 * The entries that an Envoy configuration checks. Three kinds are excluded: those of audited rules, which enforce
 * nothing; claims, which are handled separately; and those in Gatewright's namespaces, which the filter's own scripts
 * write.
 */
export const metadataReadByConfig = (config: object): readonly MetadataEntry[] =>
  findMetadataReads(config).filter(
    ({ namespace = "" }) => namespace !== claimsNamespace && !/^gatewright\b/.test(namespace),
  );

function findMetadataReads(message: unknown): readonly MetadataEntry[] {
  if (typeof message !== "object" || message === null || message instanceof Uint8Array) return [];
  if (isMessage(message, FilterStateMatcherSchema)) return [{ key: message.key }];
  if (isMessage(message, MetadataMatcherSchema) || isMessage(message, MetadataKeySchema))
    return [
      {
        namespace: "filter" in message ? message.filter : message.key,
        key: String(message.path[0]?.segment.value ?? ""),
      },
    ];
  return Object.entries(message).flatMap(([field, value]) => (field === "shadowRules" ? [] : findMetadataReads(value)));
}

/** The entries that the commands of a format string read. */
export const metadataReadByFormat = (format: string): readonly MetadataEntry[] =>
  [...format.matchAll(/%(DYNAMIC_METADATA|FILTER_STATE)\(([^:)]*):?([^:)]*)/g)].map(
    ([, command, first = "", key = ""]) => (command === "FILTER_STATE" ? { key: first } : { namespace: first, key }),
  );

type MetadataPair = { readonly metadataNamespace: string; readonly key: string };

/** Whether one of the `pairs` of a filter such as `header_to_metadata` is this entry. The default namespace is the filter's name. */
export const includesMetadataEntry = (
  filter: string,
  pairs: readonly (MetadataPair | undefined)[],
  entry: MetadataEntry,
): boolean => pairs.some((pair) => pair?.key === entry.key && (pair.metadataNamespace || filter) === entry.namespace);

/** Makes a `setsMetadata` for encoded configurations. */
export function withDecodedConfig<Desc extends DescMessage>(
  schema: Desc,
  sets: (config: MessageShape<Desc>, entry: MetadataEntry) => boolean,
): (config: ExtensionConfig, entry: MetadataEntry) => boolean {
  const decoded = memoize((bytes: Uint8Array) => fromBinary(schema, bytes));
  return ({ value }, entry) => sets(decoded(value), entry);
}
