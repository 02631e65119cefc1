// Describes the types of Kubernetes' `meta/v1` by hand, for `gatewright-codegen from-crds`, since CRDs lack them.
import type { ApiModule, StructMember, TypeRef } from "../api/model.ts";

const stringType: TypeRef = { kind: "string" };
const stringMapType: TypeRef = { kind: "map", elem: stringType };
const metaRef = (name: string): TypeRef => ({ kind: "named", module: "meta/v1", name });
const listOf = (elem: TypeRef): TypeRef => ({ kind: "array", elem });
const field = (name: string, doc: string, type: TypeRef, optional = true): StructMember => ({
  name,
  doc,
  type,
  optional,
});
const timeDoc = "A point in time as RFC 3339, for example `2026-01-31T12:00:00Z`.";

/** https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/object-meta/ */
export const metaModule: ApiModule = {
  name: "meta/v1",
  package: "meta/v1",
  constants: [],
  types: [
    { name: "FieldsV1", doc: "A set of fields as a trie of their paths.", alias: { kind: "object" } },
    {
      name: "ListMeta",
      doc: "The metadata of a list.",
      struct: {
        extends: [],
        fields: [
          field("selfLink", "Deprecated: no longer set.", stringType),
          field("resourceVersion", "The version of the cluster's state in the list.", stringType),
          field("continue", "The token for the next page.", stringType),
          field("remainingItemCount", "How many items follow on further pages, if known.", {
            kind: "number",
          }),
          field("shardInfo", "The shard that the list contains.", metaRef("ShardInfo")),
        ],
      },
    },
    {
      name: "ManagedFieldsEntry",
      doc: "The fields that a client manages.",
      struct: {
        extends: [],
        fields: [
          field("manager", "The name of the client.", stringType),
          field("operation", "The operation: Apply or Update.", stringType),
          field("apiVersion", "The API version of the write.", stringType),
          field("time", "When fields were last added or changed.", metaRef("Time")),
          field("fieldsType", "The format of the fields; always FieldsV1.", stringType),
          field("fieldsV1", "The fields.", metaRef("FieldsV1")),
          field("subresource", "The subresource that was written.", stringType),
        ],
      },
    },
    {
      name: "ObjectMeta",
      doc: "The metadata of an object.",
      struct: {
        extends: [],
        fields: [
          field("name", "The name; unique for its kind in its namespace.", stringType),
          field("generateName", "The prefix for a name that the server generates.", stringType),
          field("namespace", "The namespace of a namespaced object.", stringType),
          field("selfLink", "Deprecated: no longer set.", stringType),
          field("uid", "Unique in time and space; set by the server.", stringType),
          field("resourceVersion", "Changes with every change of the object; set by the server.", stringType),
          field("generation", "Increases with every change of the spec; set by the server.", { kind: "number" }),
          field("creationTimestamp", "When the object was created; set by the server.", metaRef("Time")),
          field("deletionTimestamp", "When the object will be deleted, if that was requested.", metaRef("Time")),
          field("deletionGracePeriodSeconds", "The grace period of the deletion, in seconds.", { kind: "number" }),
          field("labels", "Labels, by which selectors find the object.", stringMapType),
          field("annotations", "Annotations for tools.", stringMapType),
          field("ownerReferences", "The owners with which the object is deleted.", listOf(metaRef("OwnerReference"))),
          field("finalizers", "What must be finished before the object is deleted.", listOf(stringType)),
          field("managedFields", "Which client manages which fields.", listOf(metaRef("ManagedFieldsEntry"))),
        ],
      },
    },
    {
      name: "OwnerReference",
      doc: "A reference to an owner.",
      struct: {
        extends: [],
        fields: [
          field("apiVersion", "", stringType, false),
          field("kind", "", stringType, false),
          field("name", "", stringType, false),
          field("uid", "", stringType, false),
          field("controller", "Whether the owner is the object's controller.", { kind: "boolean" }),
          field("blockOwnerDeletion", "Whether foreground deletion of the owner waits for this object.", {
            kind: "boolean",
          }),
        ],
      },
    },
    {
      name: "ShardInfo",
      doc: "The shard that a list contains.",
      struct: { extends: [], fields: [field("selector", "The selector of the shard.", stringType, false)] },
    },
    { name: "Time", doc: timeDoc, alias: stringType },
  ],
};
