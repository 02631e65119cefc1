// Envoy finds the part for a key in a scope (SRDS). Each table has a collection of scopes of its own, so a listener waits for
// exactly its parts, and Envoy drops them with the last connection that uses them.
import { create } from "@bufbuild/protobuf";
import { ScopedRouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/scoped_route_pb";
import { partKeys, partName } from "../../core/ir/index.ts";
import type { Collections } from "../../core/lib/index.ts";
import { typeUrl } from "../../core/proto/index.ts";
import { encodeResource } from "../resource.ts";

const root = `xdstp://gatewright/${ScopedRouteConfigurationSchema.typeName}/`;

/** Envoy rewrites some characters in the names of collections, so the table's key is encoded. */
const scopeName = (table: string, key: string): string => `${root}${Buffer.from(table).toString("base64url")}/${key}`;

export const collectionOf = (table: string): string => scopeName(table, "*");

function buildScope(table: string, key: string) {
  const name = scopeName(table, key);
  const scope = create(ScopedRouteConfigurationSchema, {
    name,
    routeConfigurationName: partName(table, key),
    key: { fragments: [{ type: { case: "stringKey", value: key } }] },
  });
  return { name, ...encodeResource(ScopedRouteConfigurationSchema, scope) };
}

/** The scopes of split route tables. They follow from the name of their collection, and so are never published. */
export const scopeCollections: Collections = {
  typeUrl: typeUrl(ScopedRouteConfigurationSchema),
  membersOf: (collection, hasTable) => {
    const table = Buffer.from(collection.slice(root.length, -"/*".length), "base64url").toString();
    const exists = collection === collectionOf(table) && partKeys.every((key) => hasTable(partName(table, key)));
    return exists ? partKeys.map((key) => buildScope(table, key)) : [];
  },
};
