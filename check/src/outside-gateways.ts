// Adds a stub Gateway with HTTP and HTTPS listeners for each parentRef that names none of the checked objects, as when
// another team owns it. Requests to such routes can then be simulated.
import { fieldOf, fieldsOf, type Fields, listOf, textOf } from "../../operator/src/core/lib/index.ts";
import type { NamedObject } from "./api.ts";

const group = "gateway.networking.k8s.io";

/** The name of the Secret of such a Gateway. It is made up, so no report may name it. */
export const madeUpSecret = "certificate-of-an-assumed-gateway";

const namespaceOf = (object: unknown): string => textOf(fieldOf(fieldOf(object, "metadata"), "namespace")) || "default";

/** Guesses from the listener's name or port which of the two listeners a reference means. Undefined: both. */
function guessListenerName({ sectionName, port }: Fields): "http" | "https" | undefined {
  const name = textOf(sectionName);
  if (/https|tls|secure/.test(name) || port === 443 || port === 8443) return "https";
  return /(^|-)http($|-)/.test(name) || port === 80 || port === 8080 ? "http" : undefined;
}

/** Returns the objects with a Gateway for each that their routes lack, and the keys of those Gateways. */
export function withOutsideGateways(objects: readonly NamedObject[], gatewayClassName: string) {
  const known = new Set(
    objects
      .filter(({ object }) => fieldOf(object, "kind") === "Gateway")
      .map(({ object }) => `${namespaceOf(object)}/${textOf(fieldOf(fieldOf(object, "metadata"), "name"))}`),
  );
  const outside = new Set<string>();

  function rewriteParentRefs(route: unknown): readonly Fields[] {
    const parents = listOf(fieldOf(fieldOf(route, "spec"), "parentRefs")).map(fieldsOf);
    const rewritten = parents.flatMap((parent) => {
      const [namespace, name] = [textOf(parent["namespace"]) || namespaceOf(route), textOf(parent["name"])];
      if ((parent["kind"] ?? "Gateway") !== "Gateway" || known.has(`${namespace}/${name}`)) return [parent];
      outside.add(`${namespace}/${name}`);
      const guessed = guessListenerName(parent);
      return (guessed ? [guessed] : ["http", "https"]).map((sectionName) => ({ namespace, name, sectionName }));
    });
    return [...new Map(rewritten.map((parent) => [JSON.stringify(parent), parent])).values()];
  }

  const routed = objects.map(({ name, object }) => {
    if (!["HTTPRoute", "GRPCRoute"].includes(textOf(fieldOf(object, "kind")))) return { name, object };
    return {
      name,
      object: {
        ...fieldsOf(object),
        spec: { ...fieldsOf(fieldOf(object, "spec")), parentRefs: rewriteParentRefs(object) },
      },
    };
  });
  const gateways = [...outside].map((key) => ({ name: "", object: stubGateway(key, gatewayClassName) }));
  return { objects: [...routed, ...gateways], outside };
}

function stubGateway(key: string, gatewayClassName: string): Fields {
  const [namespace, name] = key.split("/");
  const all = { namespaces: { from: "All" } };
  const tls = { certificateRefs: [{ name: madeUpSecret }] };
  const listeners = [
    { name: "http", protocol: "HTTP", port: 80, allowedRoutes: all },
    { name: "https", protocol: "HTTPS", port: 443, allowedRoutes: all, tls },
  ];
  const spec = { gatewayClassName, listeners, allowedListeners: all };
  return { apiVersion: `${group}/v1`, kind: "Gateway", metadata: { namespace, name }, spec };
}
