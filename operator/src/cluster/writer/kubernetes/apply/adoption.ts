// Adopts the objects of a Gateway that a restore from a backup has left without an owner.
//
// Backup tools drop owner references, because the Gateway gets a new uid. Asking users to exclude these objects would
// not work: they would find out only during the restore, and recreating the objects would lose the Service's address.
// `--cascade=orphan` also leaves ownerless objects, so we first check whether the Gateway is being deleted. The
// restoring tool becomes the manager of every field, so apply would never remove one; we therefore rewrite
// `managedFields` once. An ownerless object that seems unneeded stays: its Gateway may not be restored yet, or it may
// be a user's copy.
import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import type { DesiredObject } from "../../../../core/kubernetes-facts/index.ts";
import { fieldOf, fieldsOf } from "../../../../core/lib/index.ts";
import { fieldManager, gatewayLabel, isAppliedByUs, managedBy, type ManagedObject } from "./object.ts";

/**
 * Whether an object has no owner, but has the labels that we would give it for the same Gateway, as after a restore
 * from a backup.
 */
export function isOrphanOf(desired: DesiredObject, { metadata }: ManagedObject): boolean {
  const { labels = {}, ownerReferences = [] } = metadata;
  const { labels: desiredLabels = {} }: ObjectMeta = desired.metadata;
  return (
    ownerReferences.length === 0 &&
    [managedBy.name, gatewayLabel].every((name) => labels[name] !== undefined && labels[name] === desiredLabels[name])
  );
}

/**
 * The merge patch that makes us the only manager of our fields; undefined if the object still has its original
 * managers. The tool that restored an object manages all of its fields, so without the patch a port would stay when its
 * listener is removed. https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management
 */
export function managedFieldsPatch(desired: DesiredObject, orphan: ManagedObject): object | undefined {
  if (isAppliedByUs(orphan)) return undefined;
  const { managedFields = [], resourceVersion } = orphan.metadata;
  const [mainEntries, subresourceEntries] = [
    managedFields.filter(({ subresource = "" }) => subresource === ""),
    managedFields.filter(({ subresource = "" }) => subresource !== ""),
  ];
  const all = mainEntries.map(({ fieldsV1 }) => fieldsOf(fieldsV1)).reduce(mergeFieldSets, {});
  // The next apply request removes each field that we claim but do not set. So we claim only what we set, since others
  // may have set more, such as a load balancer's class.
  const spec = Object.entries(fieldsOf(all["f:spec"])).filter(
    ([name]) => fieldOf(fieldOf(desired, "spec"), name.slice("f:".length)) !== undefined,
  );
  const fieldsV1 = {
    "f:metadata": { "f:labels": { [`f:${managedBy.name}`]: {} } },
    ...(spec.length > 0 && { "f:spec": Object.fromEntries(spec) }),
    ...("f:data" in all && { "f:data": all["f:data"] }),
  };
  const { apiVersion } = desired;
  const ourEntry = { manager: fieldManager, operation: "Apply", apiVersion, fieldsType: "FieldsV1", fieldsV1 };
  return { metadata: { resourceVersion, managedFields: [ourEntry, ...subresourceEntries] } };
}

type FieldSet = Readonly<Record<string, unknown>>;

const mergeFieldSets = (left: FieldSet, right: FieldSet): FieldSet =>
  Object.fromEntries(
    Object.keys({ ...left, ...right }).map((name) => [
      name,
      mergeFieldSets(fieldsOf(left[name]), fieldsOf(right[name])),
    ]),
  );
