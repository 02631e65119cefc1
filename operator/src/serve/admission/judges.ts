import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { judgeExtension, judgeFilter, judgeMeshConfig, notAllowedWords } from "../../gatewayapi/index.ts";
import { type Change, isStoredKind, type StoredKind, type StoredKinds, storedKinds } from "../../core/store/index.ts";
import { checkExtension, deprecatedFields } from "../../xds/index.ts";

/** A message about a field, or about the whole object if `field` is missing. */
export type Remark = { readonly field?: string; readonly message: string };

export type Judgement = {
  /** Problems that make the object unusable for every GatewayClass. Any of them rejects the object. */
  readonly problems: readonly Remark[];
  readonly warnings: readonly Remark[];
};

/** The inputs of validation besides the object. */
export type Surroundings = {
  /** The root namespace of this operator. */
  readonly rootNamespace: string;
  /** The root namespaces of other operators in the cluster. */
  readonly otherRoots: readonly string[];
  /** The namespaces that may have dynamic modules. Default: `rootNamespace`. */
  readonly extensionRoots?: readonly string[];
  /** Stored HTTPFilters of scope `chain`, of which a Service can have one. */
  readonly chainFilters: readonly HTTPFilter[];
  /** The filters that some GatewayClass or the mesh allows. Undefined while there is no class. */
  readonly allowedFilters?: readonly string[] | undefined;
};

const nothing: Judgement = { problems: [], warnings: [] };

type Judge = (change: Change, surroundings: Surroundings) => Judgement;

/** Whether a change creates or updates an object of this kind. */
const brings = <Kind extends StoredKind>(
  change: Change,
  kind: Kind,
): change is Change & { readonly object: StoredKinds[Kind] } => change.kind === kind && change.object !== undefined;

const judgeOf =
  <Kind extends StoredKind>(
    kind: Kind,
    judge: (object: StoredKinds[Kind], surroundings: Surroundings) => Judgement,
  ): Judge =>
  (change, surroundings) =>
    brings(change, kind) ? judge(change.object, surroundings) : nothing;

/** The kinds that the webhook validates, each with the function that translation also uses. */
const judges = {
  HTTPFilter: judgeOf("HTTPFilter", judgeHttpFilter),
  MeshConfig: judgeOf("MeshConfig", (mesh, { rootNamespace, otherRoots }) => {
    const { namespace = "" } = mesh.metadata;
    return judgeMeshConfig(mesh, otherRoots.includes(namespace) ? namespace : rootNamespace);
  }),
  TrafficExtension: judgeOf("TrafficExtension", (extension, { rootNamespace, extensionRoots = [rootNamespace] }) =>
    judgeExtension(extension, extensionRoots),
  ),
} as const satisfies Partial<Record<StoredKind, Judge>>;

export type JudgedKind = keyof typeof judges;
export const isJudged = (kind: StoredKind): kind is JudgedKind => Object.hasOwn(judges, kind);
export const judgedKinds: readonly JudgedKind[] = Object.keys(storedKinds).filter(isStoredKind).filter(isJudged);

/** Validates an object before it is stored. */
export const judge = (change: Change, surroundings: Surroundings): Judgement =>
  isJudged(change.kind) ? judges[change.kind](change, surroundings) : nothing;

function judgeHttpFilter(filter: HTTPFilter, { chainFilters, allowedFilters }: Surroundings): Judgement {
  const older = chainFilters.filter((other) => isOlder(other, filter));
  const { problems, warnings, config } = judgeFilter(filter, checkExtension, older);
  const { typedConfig } = filter.spec;
  // The author of a typed form has not chosen Envoy's fields.
  const deprecated = config === undefined || typedConfig === undefined ? [] : deprecatedFields(config, typedConfig);
  const message = "is deprecated in Envoy's API: a later version of Envoy may refuse it";
  const { filter: name } = filter.spec;
  const isNotAllowed = config !== undefined && name !== undefined && allowedFilters?.includes(name) === false;
  const notAllowed = isNotAllowed ? [{ field: "spec.filter", message: notAllowedWords(name) }] : [];
  return {
    problems,
    warnings: [...warnings, ...notAllowed, ...deprecated.map((path) => ({ field: `spec.${path}`, message }))],
  };
}

/** A new object has no creation time yet and sorts last. */
function isOlder({ metadata: left }: HTTPFilter, { metadata: right }: HTTPFilter): boolean {
  if (left.namespace === right.namespace && left.name === right.name) return false;
  return (
    right.creationTimestamp === undefined ||
    Date.parse(left.creationTimestamp ?? "") < Date.parse(right.creationTimestamp)
  );
}
