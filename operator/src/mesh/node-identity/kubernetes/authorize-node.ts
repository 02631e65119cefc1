// Authorizes the xDS streams of the mesh's Envoys, and decides by the client certificate to which node each belongs.
import { authorizeProxy } from "../../../cluster/identity/index.ts";
import { nodesConfiguration } from "../../../core/ir/index.ts";
import type { Authorization, AuthorizeRequest } from "../../../serve/ads/index.ts";
import { nodeOfCommonName } from "../protocol.ts";

/**
 * Like `authorizeProxy`, but an Envoy of the mesh needs a certificate that names its node. Every node can read the
 * shared certificate, so with that one a node could pose as another.
 */
export function authorizeNode(request: AuthorizeRequest, nowMs = Date.now()): Authorization {
  const authorization = authorizeProxy(request);
  if (authorization.kind === "refused" || authorization.key !== nodesConfiguration) return authorization;
  const { subject, valid_to: validTo = "" } = request.peer.certificate ?? {};
  const node = nodeOfCommonName(String(subject?.CN));
  if (node === undefined)
    return {
      kind: "refused",
      message: "this node needs a certificate of its own, but presented the certificate that all nodes share",
    };
  return nowMs <= Date.parse(validTo)
    ? { ...authorization, node }
    : { kind: "refused", message: "its certificate has expired" };
}
