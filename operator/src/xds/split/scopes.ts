// Builds the SRDS scopes by which Envoy finds the part of a route table that is split by host. Each table has a
// collection of scopes of its own, so a listener waits for exactly its parts, and Envoy drops them with the last
// connection that uses them.
import { ScopedRouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/scoped_route_pb";
import { allHostsPartKey, parsePartName, partKeys, routeTablePartName } from "../../core/ir/index.ts";
import type { CollectionLayout, Collections } from "../../core/envoy-facts/index.ts";
import { typeUrl } from "../../core/proto/index.ts";
import { encodeResource } from "../resource.ts";

const scopeNamePrefix = `xdstp://gatewright/${ScopedRouteConfigurationSchema.typeName}/`;

/** Envoy rewrites some characters in the names of collections, so the table's key is encoded. */
const scopeName = (table: string, key: string): string =>
  `${scopeNamePrefix}${Buffer.from(table).toString("base64url")}/${key}`;

export const scopeCollectionName = (table: string): string => scopeName(table, "*");

function buildScope(table: string, key: string, part: string) {
  const name = scopeName(table, key);
  const scope = encodeResource(ScopedRouteConfigurationSchema, {
    name,
    routeConfigurationName: routeTablePartName(table, part),
    key: { fragments: [{ type: { case: "stringKey", value: key } }] },
  });
  return { name, ...scope };
}

const layoutOf = (table: string, parts: readonly string[], partFor: (key: string) => string): CollectionLayout => ({
  tables: parts.map((part) => routeTablePartName(table, part)),
  members: () => partKeys.map((key) => buildScope(table, key, partFor(key))),
  loaders: () => parts.map((part) => buildScope(table, `next-${part}`, part)),
});

/** The scopes of split route tables. They follow from the parts that are published, and so are not published themselves. */
export const scopeCollections: Collections = {
  typeUrl: typeUrl(ScopedRouteConfigurationSchema),
  layoutsOf: (collection) => {
    const table = Buffer.from(collection.slice(scopeNamePrefix.length, -"/*".length), "base64url").toString();
    if (collection !== scopeCollectionName(table)) return [];
    return [layoutOf(table, partKeys, (key) => key), layoutOf(table, [allHostsPartKey], () => allHostsPartKey)];
  },
  collectionWith: (name) => {
    const part = parsePartName(name);
    return part && scopeCollectionName(part.table);
  },
};
