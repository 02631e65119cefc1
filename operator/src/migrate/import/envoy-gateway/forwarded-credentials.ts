// Envoy Gateway sends a checked password or API key to every backend. Our filters keep it in their own namespace,
// unless they say otherwise.
import { fieldAt, type Fields, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import type { EnvoyGatewayConversion } from "./conversion.ts";

/** Whether a route that the filter may guard has a backend, a mirror or filters outside of `namespace`. */
function mayLeaveNamespace({ all }: EnvoyGatewayConversion, spec: Fields, namespace: string): boolean {
  const targets = [...listOf(spec["targetRefs"]), ...listOf(spec["targetSelectors"])];
  const isOfParent = targets.some((target) => !textOf(fieldAt(target, "kind")).endsWith("Route"));
  const isElsewhere = (ref: unknown) => (textOf(fieldAt(ref, "namespace")) || namespace) !== namespace;
  const refsOf = (rule: unknown) => [
    ...listOf(fieldAt(rule, "backendRefs")),
    ...listOf(fieldAt(rule, "filters")).map((each) => fieldAt(each, "requestMirror", "backendRef")),
  ];
  return [...all("HTTPRoute"), ...all("GRPCRoute")].some((route) =>
    route.namespace === namespace
      ? listOf(fieldAt(route.value, "spec", "rules"))
          .flatMap(refsOf)
          .some(isElsewhere)
      : isOfParent,
  );
}

/** A typed filter has a field, which `text` shows. An opaque one acknowledges `names`. */
type Declaration = {
  readonly spec?: Fields;
  readonly text?: string;
  readonly names?: readonly ["forwarded-credential"];
};

/** What keeps a filter forwarding its credential as it did. Undefined if it needs nothing. */
export function forwardingDeclarationOf(
  conversion: EnvoyGatewayConversion,
  spec: Fields,
  namespace: string,
): Declaration | undefined {
  const declaration = declarationFor(spec);
  return declaration && mayLeaveNamespace(conversion, spec, namespace) ? declaration : undefined;
}

function declarationFor({ basicAuth, apiKeyAuth, filter, typedConfig }: Fields): Declaration | undefined {
  if (basicAuth)
    return { spec: { basicAuth: { ...fieldsOf(basicAuth), forwardPassword: true } }, text: "forwardPassword: true" };
  if (apiKeyAuth && fieldAt(apiKeyAuth, "forwardClientHeader") === undefined)
    return { spec: { apiKeyAuth: { ...fieldsOf(apiKeyAuth), forwardKey: true } }, text: "forwardKey: true" };
  return filter === "envoy.filters.http.api_key_auth" && !fieldAt(typedConfig, "forwarding", "hideCredentials")
    ? { names: ["forwarded-credential"] }
    : undefined;
}
