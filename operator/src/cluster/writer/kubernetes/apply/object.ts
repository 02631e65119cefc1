// Identifies the Kubernetes objects that the operator creates for Gateways, and builds their server-side apply bodies.
import { createHash } from "node:crypto";
import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { resourcePath } from "../../../kubernetes/index.ts";
import { compareText, fieldOf } from "../../../../core/lib/index.ts";
import { controllerAnnotation, type DesiredObject } from "../../../../core/kubernetes-facts/index.ts";

/** A kind of object that we create. */
export type ManagedObjectKind = {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly plural: string;
};

/** An object that we create, as the cluster has it. */
export type ManagedObject = {
  readonly [field: string]: unknown;
  readonly metadata: ObjectMeta & {
    readonly namespace: string;
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
  };
};

export const fieldManager = "gatewright";

/** The label by which our objects are selected. */
export const managedBy = { name: "app.kubernetes.io/managed-by", value: "gatewright" } as const;

/** The label with the Gateway's name, which may be shortened there. */
export const gatewayLabel = "gateway.networking.k8s.io/gateway-name";

const classLabel = "gateway.networking.k8s.io/gateway-class-name";

/** The annotation with the hash of the applied content, so that a new process knows whether anything has changed. */
const contentAnnotation = "gatewright.dev/content";

export const managedRef = (kind: string, namespace: string, name: string): string => `${kind} ${namespace}/${name}`;

export const managedPath = (
  { group, version, plural }: ManagedObjectKind,
  { namespace, name }: DesiredObject["metadata"],
): string => resourcePath({ group, version, plural, namespace, name });

export function isManagedObject(value: unknown): value is ManagedObject {
  if (typeof value !== "object" || value === null || !("metadata" in value)) return false;
  const { metadata } = value;
  if (typeof metadata !== "object" || metadata === null) return false;
  return ["namespace", "name", "uid", "resourceVersion"].every(
    (field) => typeof Reflect.get(metadata, field) === "string",
  );
}

const ownerGroup = "gateway.networking.k8s.io";

/**
 * Returns the Gateway that owns an object, as `namespace/name`. The uid is ignored, so a new Gateway takes over from an
 * earlier one of the same name.
 */
export function owningGateway({ metadata }: ManagedObject): string | undefined {
  const owner = metadata.ownerReferences?.find(
    ({ apiVersion, kind }) => kind === "Gateway" && apiVersion.startsWith(`${ownerGroup}/`),
  );
  return owner && `${metadata.namespace}/${owner.name}`;
}

/**
 * Whether we created an object for this Gateway. The owner alone does not tell: other controllers may also create
 * objects that a Gateway owns, even with the same name.
 */
export function isCreatedFor(object: ManagedObject, gateway: string): boolean {
  const isManagedByUs = object.metadata.labels?.[managedBy.name] === managedBy.value || isAppliedByUs(object);
  return isManagedByUs && owningGateway(object) === gateway;
}

export const isAppliedByUs = ({ metadata: { managedFields = [] } }: ManagedObject): boolean =>
  managedFields.some(({ manager, operation }) => manager === fieldManager && operation === "Apply");

/** The controller that created an object; undefined if it has no annotation. */
export const creatingController = ({ metadata }: ManagedObject): string | undefined =>
  metadata.annotations?.[controllerAnnotation];

/** The class of the object's Gateway, as a label value. */
export const classLabelOf = ({ metadata }: ManagedObject): string | undefined => metadata.labels?.[classLabel];

/** A hash of the desired content. */
export const contentHash = (desired: DesiredObject): string =>
  createHash("sha256").update(JSON.stringify(desired, sortKeysReplacer)).digest("hex").slice(0, 16);

const sortKeysReplacer = (_: string, value: unknown): unknown =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([left], [right]) => compareText(left, right)))
    : value;

/**
 * The body of an apply request: the desired object, annotated with the hash of its content. If the object exists, the
 * body has its uid, so that the request fails if another object has taken its name.
 */
export function toApplyBody(desired: DesiredObject, current: ManagedObject | undefined): DesiredObject {
  const { annotations = {} }: ObjectMeta = desired.metadata;
  return {
    ...withCarriedReplicas(desired, current),
    metadata: {
      ...desired.metadata,
      ...(current && { uid: current.metadata.uid }),
      annotations: { ...annotations, [contentAnnotation]: contentHash(desired) },
    },
  } as DesiredObject;
}

export const appliedContentHash = ({ metadata }: ManagedObject): string | undefined =>
  metadata.annotations?.[contentAnnotation];

/**
 * When a Deployment gets an autoscaler, we keep applying the current `replicas` until the autoscaler owns that field.
 * Omitting the field earlier would reset it to 1.
 * https://kubernetes.io/docs/reference/using-api/server-side-apply/#transferring-ownership
 */
function withCarriedReplicas(desired: DesiredObject, current: ManagedObject | undefined): DesiredObject {
  const desiredSpec = fieldOf(desired, "spec");
  const replicas = fieldOf(fieldOf(current, "spec"), "replicas");
  if (desired.kind !== "Deployment" || fieldOf(desiredSpec, "replicas") !== undefined || typeof replicas !== "number")
    return desired;
  const ownsReplicasField = current?.metadata.managedFields?.some(
    ({ manager, fieldsV1 }) =>
      manager === fieldManager && fieldOf(fieldOf(fieldsV1, "f:spec"), "f:replicas") !== undefined,
  );
  return ownsReplicasField
    ? Object.assign({}, desired, { spec: Object.assign({}, desiredSpec, { replicas }) })
    : desired;
}
