import { acknowledgedBy } from "@gatewright/crd-types/internal";
import {
  deepEqual,
  fieldAt,
  fieldOf,
  type Fields,
  fieldsOf,
  isFields,
  parseJson,
  removedFields,
  textOf,
} from "../../core/lib/index.ts";
import { readClusterObject } from "../../cluster/source/kubernetes/index.ts";
import { storedKindOf, storedKinds, unreadFieldsOf } from "../../core/store/index.ts";
import { ruleOfWarning, unknownAcknowledgements } from "../../gatewayapi/index.ts";
import {
  type AdmissionResult,
  type FieldMessage,
  isValidated,
  validateChange,
  type ValidatedKind,
  type ValidationContext,
} from "./validators.ts";

/** The result of an AdmissionReview. */
export type CompletedReview = {
  /** Undefined for kinds that the webhook does not validate. */
  readonly kind?: ValidatedKind;
  readonly outcome: "allowed" | "refused";
  /** The AdmissionReview to send in response. */
  readonly answer: object;
};

const apiVersion = "admission.k8s.io/v1";
/** Bounds the recursion when two objects are compared. Validation rejects deeper objects. */
const maxComparedDepth = 500;

/**
 * Responds to an AdmissionReview. Returns undefined for any other text.
 * https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/#webhook-request-and-response
 */
export function reviewAdmission(text: string, validationContext: ValidationContext): CompletedReview | undefined {
  const request = parseAdmissionRequest(text);
  const uid = request?.["uid"];
  if (request === undefined || typeof uid !== "string") return undefined;
  const kind = kindOf(request);
  const { object, oldObject } = request;
  if (kind === undefined || !isFields(object))
    return { ...(kind && { kind }), outcome: "allowed", answer: toAdmissionReview({ uid, allowed: true }) };
  const { problems, warnings } = isSpecUnchanged(object, oldObject)
    ? { problems: [], warnings: [] }
    : validateObject(kind, { object, isNew: !isFields(oldObject) }, validationContext);
  const acknowledged = acknowledgedBy(object);
  const all = [
    ...warnings.filter(({ reason }) => reason === undefined || !acknowledged.includes(ruleOfWarning({ reason }))),
    ...unknownAcknowledgements(object),
    ...(kind === "MeshConfig" && problems.length === 0 ? removalWarnings(object, oldObject) : []),
  ];
  const messages = all.length > 0 && { warnings: all.map(formatFieldMessage) };
  if (problems.length === 0)
    return { kind, outcome: "allowed", answer: toAdmissionReview({ uid, allowed: true, ...messages }) };
  const status = buildInvalidStatus(kind, object, problems, isFields(oldObject) ? [] : rejectionConsequences(object));
  return { kind, outcome: "refused", answer: toAdmissionReview({ uid, allowed: false, status, ...messages }) };
}

function parseAdmissionRequest(text: string): Fields | undefined {
  const parsed = parseJson(text);
  if (!isFields(parsed) || parsed["apiVersion"] !== apiVersion || parsed["kind"] !== "AdmissionReview")
    return undefined;
  return isFields(parsed["request"]) ? parsed["request"] : undefined;
}

const toAdmissionReview = (response: object) => ({ apiVersion, kind: "AdmissionReview", response });

/**
 * The kind of the object to validate, if any. Only creations and updates are reviewed; subresources such as status are
 * not.
 */
function kindOf({ kind: requestKind, subResource, operation }: Fields): ValidatedKind | undefined {
  if (!isFields(requestKind) || (subResource ?? "") !== "" || (operation !== "CREATE" && operation !== "UPDATE"))
    return undefined;
  const kind = storedKindOf(`${String(requestKind["group"])}/`, String(requestKind["kind"]));
  return kind !== undefined && isValidated(kind) ? kind : undefined;
}

/** An update that keeps the spec is always allowed, so that labels and finalizers of invalid objects can change. */
const isSpecUnchanged = (object: Fields, oldObject: unknown): boolean =>
  isFields(oldObject) && !isTooDeep(oldObject["spec"]) && deepEqual(object["spec"], oldObject["spec"]);

/** Warns of the settings that an update removes, as applying an example over a class's MeshConfig does. */
function removalWarnings({ spec = {} }: Fields, oldObject: unknown): readonly FieldMessage[] {
  const before = fieldOf(oldObject, "spec");
  if (isTooDeep(before)) return [];
  const message = "this update removes the setting; if you only meant to add other settings, include this one too";
  // A setting that is removed as a whole gets a single warning.
  const removedRoots = removedFields(before, spec).map((path) => {
    const depth = path.findIndex((_, at) => fieldAt(spec, ...path.slice(0, at + 1)) === undefined);
    return path.slice(0, Math.max(2, depth + 1)).join(".");
  });
  return [...new Set(removedRoots)].map((path) => ({ field: `spec.${path}`, message }));
}

function isTooDeep(root: unknown): boolean {
  let level: readonly unknown[] = [root];
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > maxComparedDepth) return true;
    level = level.flatMap((value) => (typeof value === "object" && value !== null ? Object.values(value) : []));
  }
  return false;
}

type Proposal = {
  readonly object: Fields;
  /** The operation is CREATE. */
  readonly isNew: boolean;
};

function validateObject(
  kind: ValidatedKind,
  { object, isNew }: Proposal,
  validationContext: ValidationContext,
): AdmissionResult {
  const { name, namespace, creationTimestamp, ...metadata } = fieldsOf(object["metadata"]);
  const parsed = readClusterObject(kind, {
    ...object,
    metadata: {
      ...metadata,
      ...(!isNew && { creationTimestamp }),
      name: textOf(name),
      namespace: textOf(namespace),
      // A new object has no version yet.
      resourceVersion: "",
    },
  });
  if (parsed.kind === "problems") return { problems: parsed.problems.map((message) => ({ message })), warnings: [] };
  // The API server has checked the object against its CRDs, so fields that we cannot read are of another release.
  const unread = parsed.change.object === undefined ? [] : unreadFieldsOf(parsed.change.object);
  if (unread.length === 0) return validateChange(parsed.change, validationContext);
  // Unknown fields only get a warning, since a newer replica or another controller may know them.
  return unread.every(({ reason }) => reason === "UnknownField")
    ? { problems: [], warnings: unread }
    : { problems: unread, warnings: [] };
}

const formatFieldMessage = ({ field, message }: FieldMessage): string =>
  field === undefined ? message : `${field}: ${message}`;

/**
 * What the rejection of a new filter adds to its message: a GitOps tool still applies its targets, which then lack the
 * filter.
 */
const rejectionConsequences = ({ kind, spec }: Fields): readonly string[] =>
  kind === "HTTPFilter" && (fieldOf(spec, "targetRefs") ?? fieldOf(spec, "targetSelectors")) !== undefined
    ? ["until the filter is stored, its targets lack it and may be open"]
    : [];

/**
 * Builds the Status that the API server returns for an invalid object: programs find each field in the causes, people read the message.
 * https://github.com/kubernetes/apimachinery/blob/v0.37.2/pkg/api/errors/errors.go
 */
function buildInvalidStatus(
  kind: ValidatedKind,
  object: Fields,
  problems: readonly FieldMessage[],
  notes: readonly string[],
) {
  const { name, generateName } = fieldsOf(object["metadata"]);
  return {
    status: "Failure",
    code: 422,
    reason: "Invalid",
    message: [...problems.map(formatFieldMessage), ...notes].join("; "),
    details: {
      group: storedKinds[kind].group,
      kind,
      name: textOf(name) || textOf(generateName),
      causes: problems.map(({ field, message }) => ({
        reason: "FieldValueInvalid",
        message,
        ...(field !== undefined && { field }),
      })),
    },
  };
}
