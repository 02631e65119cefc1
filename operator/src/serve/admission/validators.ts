// Validates HTTPFilters, MeshConfigs and TrafficExtensions for the admission webhook.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { notAllowedMessage, validateExtension, validateFilter, validateMeshConfig } from "../../gatewayapi/index.ts";
import { type Change, isStoredKind, type StoredKind, type StoredKinds, storedKinds } from "../../core/store/index.ts";
import { checkExtension, deprecatedFields } from "../../xds/index.ts";

/** A message about a field, or about the whole object if `field` is missing. */
export type FieldMessage = {
  readonly field?: string;
  readonly message: string;
  /** Set if a status has the same warning. Only such a warning has a rule, by which it can be acknowledged. */
  readonly reason?: string;
};

export type AdmissionResult = {
  /** Problems that make the object unusable for every GatewayClass. Any of them rejects the object. */
  readonly problems: readonly FieldMessage[];
  readonly warnings: readonly FieldMessage[];
};

/** The inputs of validation besides the object. */
export type ValidationContext = {
  /** This operator's own namespace. */
  readonly rootNamespace: string;
  /** The namespaces of the other operators in the cluster. */
  readonly otherRoots: readonly string[];
  /** The namespaces whose TrafficExtensions may use dynamic modules. Default: `rootNamespace`. */
  readonly extensionRoots?: readonly string[];
  /** The stored HTTPFilters of scope `chain`. A Service can have only one, so a new one is checked against these. */
  readonly chainFilters: readonly HTTPFilter[];
  /** The filters that some GatewayClass or the mesh allows. Undefined while there is no class. */
  readonly allowedFilters?: readonly string[] | undefined;
};

const emptyResult: AdmissionResult = { problems: [], warnings: [] };

type KindValidator = (change: Change, context: ValidationContext) => AdmissionResult;

/** Whether a change creates or updates an object of this kind. */
const isUpsertOf = <Kind extends StoredKind>(
  change: Change,
  kind: Kind,
): change is Change & { readonly object: StoredKinds[Kind] } => change.kind === kind && change.object !== undefined;

const validatorOf =
  <Kind extends StoredKind>(
    kind: Kind,
    validateChange: (object: StoredKinds[Kind], context: ValidationContext) => AdmissionResult,
  ): KindValidator =>
  (change, context) =>
    isUpsertOf(change, kind) ? validateChange(change.object, context) : emptyResult;

/** The kinds that the webhook validates, each with the function that translation also uses. */
const validators = {
  HTTPFilter: validatorOf("HTTPFilter", validateHttpFilter),
  MeshConfig: validatorOf("MeshConfig", (mesh, { rootNamespace, otherRoots }) => {
    const { namespace = "" } = mesh.metadata;
    return validateMeshConfig(mesh, otherRoots.includes(namespace) ? namespace : rootNamespace);
  }),
  TrafficExtension: validatorOf("TrafficExtension", (extension, { rootNamespace, extensionRoots = [rootNamespace] }) =>
    validateExtension(extension, extensionRoots),
  ),
} as const satisfies Partial<Record<StoredKind, KindValidator>>;

export type ValidatedKind = keyof typeof validators;
export const isValidated = (kind: StoredKind): kind is ValidatedKind => Object.hasOwn(validators, kind);
export const validatedKinds: readonly ValidatedKind[] = Object.keys(storedKinds)
  .filter(isStoredKind)
  .filter(isValidated);

export const validateChange = (change: Change, context: ValidationContext): AdmissionResult =>
  isValidated(change.kind) ? validators[change.kind](change, context) : emptyResult;

function validateHttpFilter(filter: HTTPFilter, { chainFilters, allowedFilters }: ValidationContext): AdmissionResult {
  const older = chainFilters.filter((other) => isOlder(other, filter));
  const { problems, warnings, config } = validateFilter(filter, checkExtension, older);
  const { typedConfig } = filter.spec;
  // Warn only for `typedConfig`, where the user has written Envoy's fields. For a typed form we choose them.
  const deprecated = config === undefined || typedConfig === undefined ? [] : deprecatedFields(config, typedConfig);
  const message = "is deprecated in Envoy's API: a later version of Envoy may refuse it";
  const { filter: name } = filter.spec;
  const isNotAllowed = config !== undefined && name !== undefined && allowedFilters?.includes(name) === false;
  const notAllowed = isNotAllowed ? [{ field: "spec.filter", message: notAllowedMessage(name) }] : [];
  return {
    problems,
    warnings: [...warnings, ...notAllowed, ...deprecated.map((path) => ({ field: `spec.${path}`, message }))],
  };
}

/** Whether one HTTPFilter is older than another. A new object has no creation time yet and sorts last. */
function isOlder({ metadata: left }: HTTPFilter, { metadata: right }: HTTPFilter): boolean {
  if (left.namespace === right.namespace && left.name === right.name) return false;
  return (
    right.creationTimestamp === undefined ||
    Date.parse(left.creationTimestamp ?? "") < Date.parse(right.creationTimestamp)
  );
}
