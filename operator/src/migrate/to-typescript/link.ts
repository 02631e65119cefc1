// Replaces a manifest's references by the variables of their targets, in the cdk8s app that `to-typescript` writes.
import { type ReferenceShape, resolve, type Shape } from "@gatewright/constructs/internal";
import { Lazy } from "cdk8s";
import { deepEqual, type Fields, isFields, textOf } from "../../core/lib/index.ts";
import { type Code, evaluateCode, isObjectLiteral, mapFields, Variable } from "./code.ts";

export type ReferenceTarget = {
  /** Undefined if the reference states none. */
  readonly group: string | undefined;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
};

export type LinkedTarget = {
  readonly variable: Variable;
  /** Whether references take the construct itself: one of ours, or one whose controller creates the target. */
  readonly isReferable: boolean;
};

export type LinkContext = {
  /** The namespace of the object that has the references. */
  readonly namespace: string | undefined;
  readonly find: (wanted: ReferenceTarget) => LinkedTarget | undefined;
};

/** Links the fields that `shape` describes. The constructs generate it from the Go types. */
export function linkByShape(value: unknown, shape: Shape, linkContext: LinkContext): Code {
  if (Array.isArray(value)) return value.map((item) => linkByShape(item, shape, linkContext));
  if (shape.form === "name" && typeof value === "string") {
    const target = findTarget({ name: value }, shape.kinds[0], linkContext);
    if (target === undefined) return value;
    return target.isReferable && resolvesTo(target.variable, value, shape, linkContext)
      ? target.variable
      : nameExpression(target, value);
  }
  if (!isFields(value)) return value;
  if (shape.form === "reference") return linkReference(value, shape, linkContext);
  if (shape.form === "map") return mapFields(value, (item) => linkByShape(item, shape.values, linkContext));
  if (shape.form !== "struct") return value;
  const linked = mapFields(value, (item, key) => {
    const inner = Object.hasOwn(shape.fields, key) ? shape.fields[key] : undefined;
    return inner === undefined ? item : linkByShape(item, inner, linkContext);
  });
  // A construct can stand for a whole union, such as `{ type: "ExtensionRef", extensionRef: filter }`.
  const member = linked[shape.members?.find(({ type }) => type === value["type"])?.field ?? ""];
  return member instanceof Variable && resolvesTo(member, value, shape, linkContext) ? member : linked;
}

/**
 * Links a reference to the construct, with the fewest extra fields that reproduce the reference exactly. If none do, it
 * uses the construct's name.
 */
function linkReference(value: Fields, shape: ReferenceShape, linkContext: LinkContext): Code {
  const linkedFields = shape.struct === undefined ? value : linkByShape(value, shape.struct, linkContext);
  const target = findTarget(value, shape.defaultKind, linkContext);
  if (target === undefined || !isObjectLiteral(linkedFields)) return linkedFields;
  const { name: _, ...others } = linkedFields;
  let code: Fields = { name: target.variable, ...others };
  if (!target.isReferable || !resolvesTo(code, value, shape, linkContext))
    return { ...linkedFields, name: nameExpression(target, value["name"]) };
  for (const implied of [["group", "kind"], ["namespace"], ["port"]]) {
    const shorter = Object.fromEntries(Object.entries(code).filter(([key]) => !implied.includes(key)));
    if (Object.keys(shorter).length < Object.keys(code).length && resolvesTo(shorter, value, shape, linkContext))
      code = shorter;
  }
  return Object.keys(code).length === 1 ? target.variable : code;
}

/**
 * The target's member `name`, unless the reference needs a different name: a Certificate's Secret can have any name.
 */
function nameExpression(target: LinkedTarget | undefined, name: unknown): Code {
  const member = target?.variable.at("name");
  return member !== undefined && member.value === name ? member : name;
}

/** Whether the constructs turn `code` into exactly `value`, without a warning. */
function resolvesTo(code: Code, value: unknown, shape: Shape, { namespace }: LinkContext): boolean {
  const resolved = resolve(shape, evaluateCode(code), "", { namespace, takesAnyKind: false });
  return resolved.problems.length === 0 && deepEqual(resolveLazyValues(resolved.value), value);
}

function resolveLazyValues(value: unknown): unknown {
  if (value instanceof Lazy) return value.produce();
  if (Array.isArray(value)) return value.map(resolveLazyValues);
  return isFields(value) ? mapFields(value, resolveLazyValues) : value;
}

function findTarget(
  reference: Fields,
  defaultKind: string | undefined,
  linkContext: LinkContext,
): LinkedTarget | undefined {
  const { group, kind = defaultKind, name, namespace } = reference;
  if (typeof kind !== "string" || typeof name !== "string") return undefined;
  const wanted = { kind, name, group: typeof group === "string" ? group : undefined };
  return linkContext.find({ ...wanted, namespace: textOf(namespace) || linkContext.namespace });
}

/** The kinds that fields refer to by Kubernetes' conventions, with `{ name }` or with the bare name. */
const referenceConventions: readonly (readonly [field: RegExp, kind: string, form: "object" | "string"])[] = [
  [/^configMap(?:Ref|KeyRef)?$/, "ConfigMap", "object"],
  [/^(?:secret(?:Ref|KeyRef)?|imagePullSecrets|certificateRefs)$/, "Secret", "object"],
  [/^(?:service|backendRefs?)$/, "Service", "object"],
  [/^parentRefs?$/, "Gateway", "object"],
  [/^issuerRef$/, "Issuer", "object"],
  [/^clusterTrustBundle(?:Ref)?$/, "ClusterTrustBundle", "object"],
  [/^secretName$/, "Secret", "string"],
  [/^(?:serviceName|kubernetes\.io\/service-name)$/, "Service", "string"],
  [/^serviceAccountName$/, "ServiceAccount", "string"],
  [/^claimName$/, "PersistentVolumeClaim", "string"],
  [/^gatewayClassName$/, "GatewayClass", "string"],
];

/** Links an object that has no shape. Its fields take no constructs, so they get the names of the constructs. */
export function linkByConvention(value: unknown, field: string, linkContext: LinkContext): Code {
  if (Array.isArray(value)) return value.map((item) => linkByConvention(item, field, linkContext));
  const kind = referenceConventions.find(([pattern, , form]) => form === typeof value && pattern.test(field))?.[1];
  if (!isFields(value)) return nameExpression(findTarget({ name: value }, kind, linkContext), value);
  const linked = mapFields(value, (item, key) => linkByConvention(item, key, linkContext));
  const target = findTarget(value, kind, linkContext);
  return target === undefined ? linked : { ...linked, name: nameExpression(target, value["name"]) };
}
