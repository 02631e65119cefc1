// The policies that other implementations attach to Gateways and routes. Their authors may rely on them as guards.
import { type Fields, fieldsOf, isFields, textOf } from "../../../core/lib/index.ts";
import { isStoredKind, storedKinds } from "../../../core/store/index.ts";

/** Objects of one kind: the one with the name, or else all that the selector matches. */
export type PolicyTarget = {
  readonly kind: string;
  /** The target's namespace. If undefined, the target may be in any. */
  readonly namespace?: string;
  readonly name?: string;
  /** The name of a listener, if the target has listeners. */
  readonly sectionName?: string;
  readonly selector?: Fields;
};

export type ForeignPolicy = { readonly kind: string; readonly targets: readonly PolicyTarget[] };

const gatewayApi = storedKinds.Gateway.group;

/**
 * Whether a policy's target is a kind of the Gateway API. The group may be missing, since some implementations have a
 * default for it.
 */
function isOfGatewayApi({ group, kind }: Fields): boolean {
  const name = textOf(kind);
  const known = isStoredKind(name) ? storedKinds[name].group : "";
  return (textOf(group) || known) === gatewayApi;
}

/** Reads the targets of another implementation's policy. Returns undefined if it targets nothing of the Gateway API. */
export function readForeignPolicy({ kind, metadata, spec }: Fields): ForeignPolicy | undefined {
  const own = textOf(fieldsOf(metadata)["namespace"]) || "default";
  const stated = (...fields: string[]) =>
    fields
      .flatMap((field) => fieldsOf(spec)[field])
      .filter(isFields)
      .filter(isOfGatewayApi);
  const named = stated("targetRef", "targetRefs").map((ref) => ({
    kind: textOf(ref["kind"]),
    namespace: textOf(ref["namespace"]) || own,
    name: textOf(ref["name"]),
    sectionName: textOf(ref["sectionName"]),
  }));
  const selected = stated("targetSelector", "targetSelectors").map((selector) => ({
    kind: textOf(selector["kind"]),
    ...((textOf(fieldsOf(selector["namespaces"])["from"]) || "Same") === "Same" && { namespace: own }),
    sectionName: textOf(selector["sectionName"]),
    selector,
  }));
  const targets = [...named, ...selected];
  return targets.length === 0 ? undefined : { kind: textOf(kind), targets };
}
