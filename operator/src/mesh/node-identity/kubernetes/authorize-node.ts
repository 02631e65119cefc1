// Authorizes the xDS streams of the mesh's Envoys, and decides by the client certificate to which node each belongs.
import type { Pod } from "@gatewright/crd-types/core/v1";
import { meshCertificateKind, meshPodOf } from "../../../cluster/discovery/index.ts";
import { authorizeProxy } from "../../../cluster/identity/index.ts";
import type { ObjectEvent, RawObject } from "../../../cluster/kubernetes/index.ts";
import { nodesConfiguration } from "../../../core/ir/index.ts";
import type { Authorization, AuthorizeRequest } from "../../../serve/ads/index.ts";
import { nodeOfCommonName } from "../protocol.ts";

export type NodeAuthorizer = {
  /** Like `authorizeProxy`, but also decides to which node an Envoy of the mesh belongs. */
  readonly authorize: (request: AuthorizeRequest) => Authorization;
  /** Takes the changes of the mesh's pods. */
  readonly observe: (events: readonly ObjectEvent[]) => void;
};

/**
 * Every node can read the shared certificate, so that one is accepted only for a node whose mesh pod is not set up to
 * get its own, or while no mesh pod is.
 */
export function createNodeAuthorizer(now: () => number = Date.now): NodeAuthorizer {
  const podsWithOwnCertificate = new Set<string>();
  const nodeBySharedCertPod = new Map<string, string>();
  /** The nodes that have only the shared certificate. It is cached until a pod changes. */
  let sharingNodes: ReadonlySet<string> | undefined;

  function mayUseSharedCertificate(node: string): boolean {
    sharingNodes ??= new Set(nodeBySharedCertPod.values());
    return podsWithOwnCertificate.size === 0 || sharingNodes.has(node);
  }

  return {
    authorize: (request) => {
      const authorization = authorizeProxy(request);
      if (authorization.kind === "refused" || authorization.key !== nodesConfiguration) return authorization;
      const { subject, valid_to: validTo = "" } = request.peer.certificate ?? {};
      const node = nodeOfCommonName(String(subject?.CN));
      if (node === undefined)
        return mayUseSharedCertificate(request.nodeId)
          ? authorization
          : {
              kind: "refused",
              message: "this node needs a certificate of its own, but presented the certificate that all nodes share",
            };
      return now() <= Date.parse(validTo)
        ? { ...authorization, node }
        : { kind: "refused", message: "its certificate has expired" };
    },
    observe: (events) => {
      for (const event of events) {
        podsWithOwnCertificate.delete(event.key);
        nodeBySharedCertPod.delete(event.key);
        if (event.kind === "gone" || !isPod(event.object)) continue;
        const certificate = meshCertificateKind(event.object);
        if (certificate === "own") podsWithOwnCertificate.add(event.key);
        if (certificate === "shared") nodeBySharedCertPod.set(event.key, meshPodOf(event.object).node);
      }
      sharingNodes = undefined;
    },
  };
}

const isPod = (object: RawObject): object is RawObject & Pod => "spec" in object;
