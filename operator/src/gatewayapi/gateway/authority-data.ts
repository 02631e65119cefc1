import { type Change, isBackend, objectKey } from "../../core/store/index.ts";
import { policyCaRefs } from "../policies/index.ts";
import type { AuthorityRef } from "../trust/index.ts";
import { frontendAuthorityRefs } from "./frontend.ts";
import { listenerAuthorityRefs } from "./listener-tls.ts";
import { backendDefinitionOf } from "../backends/index.ts";

/** The Secrets and ConfigMaps from which an object takes CA certificates. */
export const caSourceObjectsOf = (
  change: Change,
): readonly { readonly kind: "Secret" | "ConfigMap"; readonly key: string }[] =>
  refsOf(change).flatMap(({ kind, namespace, name }) =>
    kind === "Secret" || kind === "ConfigMap" ? [{ kind, key: objectKey(namespace, name) }] : [],
  );

function refsOf({ object }: Change): readonly AuthorityRef[] {
  if (object?.kind === "Gateway") return [...frontendAuthorityRefs(object), ...listenerAuthorityRefs(object)];
  if (object?.kind === "ListenerSet") return listenerAuthorityRefs(object);
  if (isBackend(object)) return backendDefinitionOf(object.kind).tlsRefsOf(object).authorities;
  return object?.kind === "BackendTLSPolicy" ? policyCaRefs(object) : [];
}
