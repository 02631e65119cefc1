// The operator's gRPC service that issues a mesh node's certificate, after a TokenReview of its pod's token.
import { createPublicKey, type KeyObject } from "node:crypto";
import { isMeshProxy } from "../../../cluster/discovery/index.ts";
import { isProxyCertificate, type OperatorIdentity } from "../../../cluster/identity/index.ts";
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../../cluster/kubernetes/index.ts";
import { nodesConfiguration } from "../../../core/ir/index.ts";
import { fieldOf, fieldsOf, listOf, type Logger, messageOf, type Sensitive, textOf } from "../../../core/lib/index.ts";
import { type CallHandlers, frameMessage, type GrpcCall, grpcStatus } from "../../../serve/ads/index.ts";
import { certificateMethod, nodeCommonName, parseCertificateRequest } from "../protocol.ts";

export type CertificateServiceOptions = {
  readonly api: Pick<ApiServer, "request">;
  readonly identity: Pick<OperatorIdentity, "certifyProxy">;
  /** The namespace of the mesh's DaemonSet. */
  readonly namespace: string;
  readonly logger: Logger;
};

const certificateLifetimeMs = 86_400_000;
/** How many requests one address may have pending. Each costs two calls to the API server. */
const maxPending = 4;

/** The result goes into the `methods` of the xDS server. */
export function certificateMethods({ api, identity, namespace, logger }: CertificateServiceOptions) {
  const pending = new Map<string, number>();

  async function respond(call: GrpcCall, message: Buffer): Promise<void> {
    const { address: peer, certificate } = call.peer();
    const refuse: GrpcCall["end"] = (code, reason) => {
      logger.warn({ peer, reason }, "refused a node's request for a certificate");
      call.end(code, reason);
    };
    if (!isProxyCertificate(nodesConfiguration, certificate?.subjectaltname))
      return refuse(grpcStatus.permissionDenied, "its certificate was not issued for nodes");
    const request = parseCertificateRequest(message);
    const publicKey = request && parseP256PublicKey(request.publicKey);
    if (request === undefined || publicKey === undefined)
      return refuse(grpcStatus.invalidArgument, "the request needs a token and a public key of the curve P-256");
    const host = peer.replace(/:\d+$/, "");
    if ((pending.get(host) ?? 0) >= maxPending)
      return call.end(grpcStatus.resourceExhausted, "too many tokens from this address are being checked");
    adjustPending(host, 1);
    try {
      const owner = await reviewToken(api, namespace, request.token);
      if (owner.kind === "refused") return refuse(grpcStatus.permissionDenied, owner.message);
      const subject = { configuration: nodesConfiguration, commonName: nodeCommonName(owner.name), publicKey };
      const issued = await identity.certifyProxy(subject, certificateLifetimeMs);
      logger.info({ node: owner.name, peer }, "issued a node's certificate");
      call.send(frameMessage(Buffer.from(issued)), () => undefined);
      call.end(grpcStatus.ok, "");
    } catch (error) {
      refuse(grpcStatus.internal, messageOf(error));
    } finally {
      adjustPending(host, -1);
    }
  }

  function adjustPending(host: string, change: number): void {
    const sum = (pending.get(host) ?? 0) + change;
    if (sum === 0) pending.delete(host);
    else pending.set(host, sum);
  }

  return {
    [certificateMethod]: (call: GrpcCall): CallHandlers => {
      let hasRequest = false;
      return {
        onMessage: (message) => {
          if (!hasRequest) void respond(call, message);
          hasRequest = true;
        },
        onEnd: () => undefined,
        answersLater: () => hasRequest,
      };
    },
  };
}

function parseP256PublicKey(pem: string): KeyObject | undefined {
  try {
    const key = createPublicKey(pem);
    return key.asymmetricKeyDetails?.namedCurve === "prime256v1" ? key : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The audience of the token that the charts give the mesh's pods. The API server does not accept such a token, and we
 * accept none that is meant for the API server.
 */
const audience = "gatewright.dev/node";
const timeoutMs = 4_000;

type TokenOwner =
  { readonly kind: "node"; readonly name: string } | { readonly kind: "refused"; readonly message: string };

const refused = (message: string): TokenOwner => ({ kind: "refused", message });

/**
 * The node of the pod that a token is bound to, if that is a proxy of the mesh in `namespace`. A kubelet gets tokens
 * only for its own pods. Throws if the API server gives no verdict.
 * https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#bound-service-account-tokens
 */
async function reviewToken(api: Pick<ApiServer, "request">, namespace: string, token: Sensitive): Promise<TokenOwner> {
  const spec = { token: token.reveal(), audiences: [audience] };
  const review = await api.request({
    method: "POST",
    path: "/apis/authentication.k8s.io/v1/tokenreviews",
    body: { apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", spec },
    timeoutMs,
  });
  if (!isSuccess(review)) throw new Error(`the operator cannot create a TokenReview: ${apiFailure(review)}`);
  const { authenticated, audiences, user, error } = fieldsOf(fieldOf(review.body, "status"));
  if (authenticated !== true || !listOf(audiences).includes(audience))
    return refused(`the token is not valid for the audience ${audience}${error ? `: ${textOf(error)}` : ""}`);

  const username = textOf(fieldOf(user, "username"));
  if (!username.startsWith(`system:serviceaccount:${namespace}:`))
    return refused(`the token is that of ${username}, not of a ServiceAccount in the namespace ${namespace}`);
  const claim = (key: string) =>
    textOf(listOf(fieldOf(fieldOf(user, "extra"), `authentication.kubernetes.io/${key}`))[0]);
  const name = claim("pod-name");
  if (name === "") return refused("the token is not bound to a pod");

  // The token also names the node, but only the pod says whether it runs the mesh.
  const path = resourcePath({ group: "", version: "v1", plural: "pods", namespace, name });
  const found = await api.request({ method: "GET", path, timeoutMs });
  if (!isSuccess(found) && found.status !== 404)
    throw new Error(`the operator cannot read Pod ${namespace}/${name}: ${apiFailure(found)}`);
  const metadata = fieldOf(found.body, "metadata");
  if (fieldOf(metadata, "uid") !== claim("pod-uid")) return refused(`the token's Pod ${namespace}/${name} is gone`);
  const node = textOf(fieldOf(fieldOf(found.body, "spec"), "nodeName"));
  return node !== "" && isMeshProxy(fieldsOf(fieldOf(metadata, "labels")))
    ? { kind: "node", name: node }
    : refused(`the token's Pod ${namespace}/${name} does not run the mesh on a node`);
}
