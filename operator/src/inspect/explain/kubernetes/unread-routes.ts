// Finds the kinds of routes that RBAC hides from the user of `explain`, and that could match the request first.
import type { AllowedRoutes } from "@gatewright/crd-types/gateway/v1";
import { matchesSelector } from "../../../gatewayapi/index.ts";
import { namespaceOf } from "../context.ts";
import type { RequestExplanation } from "../explanation.ts";
import type { RequestQuestion } from "../question.ts";
import type { ClusterSnapshot } from "./snapshot.ts";

type NamespaceRule = {
  readonly from?: string;
  readonly selector?: NonNullable<AllowedRoutes["namespaces"]>["selector"];
};

const routeKinds: Readonly<Record<string, string>> = { "tls:": "TLSRoute", "tcp:": "TCPRoute", "udp:": "UDPRoute" };

/** The kinds that the user may not list in a namespace which the request's listener admits. */
export function unreadCompetingKinds(
  { changes, isUnread }: ClusterSnapshot,
  question: RequestQuestion,
  explanation: RequestExplanation,
): readonly string[] {
  if (question.fromNamespace !== undefined) return [];

  /**
   * Returns `kind` if the user may not list it in a namespace that the rule admits. Returns Namespace if the admitted
   * namespaces cannot be determined.
   */
  function unreadKindsIn(
    kind: string,
    { from = "Same", selector = {} }: NamespaceRule,
    ownerKey: string,
  ): readonly string[] {
    if (from === "None") return [];
    if (from === "Same") return isUnread(kind, namespaceOf(ownerKey)) ? [kind] : [];
    if (isUnread("Namespace", "")) return isUnread(kind, "") ? [kind] : from === "All" ? [] : ["Namespace"];
    const admitted = changes.filter(
      (each) =>
        each.kind === "Namespace" && (from === "All" || matchesSelector(selector, each.object?.metadata.labels ?? {})),
    );
    return admitted.some(({ key }) => isUnread(kind, key)) ? [kind] : [];
  }

  const isTargetGateway = (gateway: string) => gateway === (explanation.gateway ?? question.gateway ?? gateway);
  const isGrpc = question.headers.some((header) => /^content-type: *application\/grpc/i.test(header));
  const kinds = [routeKinds[URL.parse(question.url)?.protocol ?? ""] ?? "HTTPRoute", ...(isGrpc ? ["GRPCRoute"] : [])];
  const unreadKindsOfListeners = (
    listeners: readonly { name: string; allowedRoutes?: AllowedRoutes }[],
    ownerKey: string,
  ) =>
    listeners
      .filter(({ name }) => name === (explanation.listener ?? name))
      .flatMap(({ allowedRoutes }) =>
        kinds.flatMap((kind) => unreadKindsIn(kind, allowedRoutes?.namespaces ?? {}, ownerKey)),
      );

  const unread = changes.flatMap(({ kind, key, object }) => {
    if (kind === "Gateway" && object !== undefined && isTargetGateway(key)) {
      const admitted = { from: "None", ...object.spec.allowedListeners?.namespaces };
      return [...unreadKindsOfListeners(object.spec.listeners, key), ...unreadKindsIn("ListenerSet", admitted, key)];
    }
    if (kind !== "ListenerSet" || object === undefined) return [];
    const { namespace = namespaceOf(key), name } = object.spec.parentRef;
    return isTargetGateway(`${namespace}/${name}`) ? unreadKindsOfListeners(object.spec.listeners, key) : [];
  });
  return [...new Set(unread)];
}
