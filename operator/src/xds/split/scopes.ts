// Builds the SRDS scopes by which Envoy finds the part of a route table that is split by host. Each form of a table has
// a collection of scopes of its own, so a listener waits for exactly its parts, and Envoy drops them with the last
// connection that uses them.
import { ScopedRouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/scoped_route_pb";
import type { Collections } from "../../core/envoy-facts/index.ts";
import { keyOfPart, partKeys, routeTablePartName } from "../../core/ir/index.ts";
import { typeUrl } from "../../core/proto/index.ts";
import { encodeResource } from "../resource.ts";

const scopeNamePrefix = `xdstp://gatewright/${ScopedRouteConfigurationSchema.typeName}/`;

/** A collection is named after its first part. Envoy rewrites some characters in such a name, so the part's is encoded. */
const scopeName = (firstPart: string, key: string): string =>
  `${scopeNamePrefix}${Buffer.from(firstPart).toString("base64url")}/${key}`;

export const scopeCollectionName = (firstPart: string): string => scopeName(firstPart, "*");

/** The module's key always has two letters. Of 16 parts, the first letter selects one. */
function buildScope(firstPart: string, key: string) {
  const name = scopeName(firstPart, key);
  const scope = encodeResource(ScopedRouteConfigurationSchema, {
    name,
    routeConfigurationName: routeTablePartName(firstPart, key.slice(0, keyOfPart(firstPart)?.length)),
    key: { fragments: [{ type: { case: "stringKey", value: key } }] },
  });
  return { name, ...scope };
}

const firstPartOf = (collection: string): string =>
  Buffer.from(collection.slice(scopeNamePrefix.length, -"/*".length), "base64url").toString();

/** The scopes of split route tables. They follow from the name of their collection, and so are not published. */
export const scopeCollections: Collections = {
  typeUrl: typeUrl(ScopedRouteConfigurationSchema),
  firstTableOf: firstPartOf,
  membersOf: (collection) => partKeys[256].map((key) => buildScope(firstPartOf(collection), key)),
};
