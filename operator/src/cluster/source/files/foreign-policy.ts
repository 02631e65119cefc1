// Finds the targets of the policies of Envoy Gateway, Istio or Traefik among manifests. Gatewright ignores these
// policies, so it must report them: their authors may rely on them for authentication or authorization.
import { groupOf } from "@gatewright/crd-types";
import { type Fields, fieldsOf, isFields, textOf } from "../../../core/lib/index.ts";
import { isStoredKind, storedKinds } from "../../../core/store/index.ts";
import { type Substitute, substitutesFor } from "./substitutes.ts";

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

export type ForeignPolicy = {
  readonly kind: string;
  /** In the form `namespace/name`. */
  readonly key?: string;
  /** Its `creationTimestamp`, if it has one. */
  readonly createdAt?: string;
  readonly targets: readonly PolicyTarget[];
  readonly substitutes?: readonly Substitute[];
  /** Set if it has no targets, because rules refer to it. */
  readonly isNamedByRules?: boolean;
  /** Set if it applies to other pods too, so that it matters only if it reaches a Gateway. */
  readonly isForAllPods?: boolean;
};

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

/** The Gateways to which a policy applies without naming them. */
function impliedTargets(group: string, { kind, metadata, spec }: Fields, namespace: string): readonly PolicyTarget[] {
  const allGateways = { kind: "Gateway", selector: {} };
  if (group === "traefik.io")
    return kind === "TLSOption" && fieldsOf(metadata)["name"] === "default" ? [allGateways] : [];
  const { selector, targetRef, targetRefs } = fieldsOf(spec);
  const isOfIstio =
    group.endsWith(".istio.io") && /^(AuthorizationPolicy|RequestAuthentication|WasmPlugin)$/.test(textOf(kind));
  if (!isOfIstio || targetRef || targetRefs) return [];
  // Istio selects a Gateway by the labels of its pods. A policy in its root namespace applies to all namespaces.
  const labels = fieldsOf(fieldsOf(selector)["matchLabels"]);
  const name = textOf(labels[`${gatewayApi}/gateway-name`] ?? labels["istio.io/gateway-name"]);
  const scope = namespace === "istio-system" ? {} : { namespace };
  if (name !== "") return [{ kind: "Gateway", ...scope, name }];
  return Object.keys(labels).length === 0 ? [{ ...allGateways, ...scope }] : [];
}

/** Reads the targets of another implementation's policy. Returns undefined if it targets nothing of the Gateway API. */
export function readForeignPolicy(object: Fields): ForeignPolicy | undefined {
  const { apiVersion, metadata, spec } = object;
  const kind = textOf(object["kind"]);
  const group = groupOf(textOf(apiVersion)).replace("traefik.containo.us", "traefik.io");
  const ownNamespace = textOf(fieldsOf(metadata)["namespace"]) || "default";
  const gatewayApiRefsIn = (...fields: string[]) =>
    fields
      .flatMap((field) => fieldsOf(spec)[field])
      .filter(isFields)
      .filter(isOfGatewayApi);
  const named = gatewayApiRefsIn("targetRef", "targetRefs").map((ref) => ({
    kind: textOf(ref["kind"]),
    namespace: textOf(ref["namespace"]) || ownNamespace,
    name: textOf(ref["name"]),
    sectionName: textOf(ref["sectionName"]),
  }));
  const selected = gatewayApiRefsIn("targetSelector", "targetSelectors").map((selector) => ({
    kind: textOf(selector["kind"]),
    ...((textOf(fieldsOf(selector["namespaces"])["from"]) || "Same") === "Same" && { namespace: ownNamespace }),
    sectionName: textOf(selector["sectionName"]),
    selector,
  }));
  const implied = impliedTargets(group, object, ownNamespace);
  const targets = [...named, ...selected, ...implied];
  const isNamedByRules = group === "traefik.io" && kind === "Middleware";
  if (targets.length === 0 && !isNamedByRules) return undefined;
  const key = `${ownNamespace}/${textOf(fieldsOf(metadata)["name"])}`;
  const isForAllPods = group === "security.istio.io" && implied.some(({ selector }) => selector !== undefined);
  const createdAt = textOf(fieldsOf(metadata)["creationTimestamp"]);
  const substitutes = substitutesFor(group, kind, spec);
  return { kind, key, ...(createdAt && { createdAt }), targets, substitutes, isNamedByRules, isForAllPods };
}
