import { createPublicKey, type KeyObject } from "node:crypto";
import { type Identity, isProxy } from "../../../cluster/identity/index.ts";
import type { ApiServer } from "../../../cluster/kubernetes/index.ts";
import { nodesConfiguration } from "../../../core/ir/index.ts";
import { type Logger, messageOf } from "../../../core/lib/index.ts";
import { type Call, type CallHandlers, frameMessage, status } from "../../../serve/ads/index.ts";
import { certificateMethod, commonNameOf, parseRequest } from "../protocol.ts";
import { reviewToken } from "./review-token.ts";

export type CertificateServiceOptions = {
  readonly api: Pick<ApiServer, "request">;
  readonly identity: Pick<Identity, "certifyProxy">;
  /** The namespace of the mesh's DaemonSet. */
  readonly namespace: string;
  readonly logger: Logger;
};

const certificateMs = 86_400_000;
/**
 * How many requests one address may have pending. Each costs two calls to the API server. The limit is for each
 * address, so that no node can hold up the others.
 */
const maxPending = 4;

/**
 * The gRPC method that exchanges the token of a node's pod for a certificate that names the node. It goes into the
 * `methods` of the xDS server.
 */
export function certificateMethods({ api, identity, namespace, logger }: CertificateServiceOptions) {
  const pending = new Map<string, number>();

  async function answer(call: Call, message: Buffer): Promise<void> {
    const { address: peer, certificate } = call.peer();
    const refuse: Call["end"] = (code, reason) => {
      logger.warn({ peer, reason }, "refused a node's request for a certificate");
      call.end(code, reason);
    };
    if (!isProxy(nodesConfiguration, certificate?.subjectaltname))
      return refuse(status.permissionDenied, "its certificate was not issued for nodes");
    const request = parseRequest(message);
    const publicKey = request && parseKey(request.publicKey);
    if (request === undefined || publicKey === undefined)
      return refuse(status.invalidArgument, "the request needs a token and a public key of the curve P-256");
    const host = peer.replace(/:\d+$/, "");
    if ((pending.get(host) ?? 0) >= maxPending)
      return call.end(status.resourceExhausted, "too many tokens from this address are being checked");
    count(host, 1);
    try {
      const owner = await reviewToken(api, namespace, request.token);
      if (owner.kind === "refused") return refuse(status.permissionDenied, owner.message);
      const subject = { configuration: nodesConfiguration, commonName: commonNameOf(owner.name), publicKey };
      const issued = await identity.certifyProxy(subject, certificateMs);
      logger.info({ node: owner.name, peer }, "issued a node's certificate");
      call.send(frameMessage(Buffer.from(issued)), () => undefined);
      call.end(status.ok, "");
    } catch (error) {
      refuse(status.internal, messageOf(error));
    } finally {
      count(host, -1);
    }
  }

  function count(host: string, change: number): void {
    const sum = (pending.get(host) ?? 0) + change;
    if (sum === 0) pending.delete(host);
    else pending.set(host, sum);
  }

  return {
    [certificateMethod]: (call: Call): CallHandlers => {
      let isAsked = false;
      return {
        onMessage: (message) => {
          if (!isAsked) void answer(call, message);
          isAsked = true;
        },
        onEnd: () => undefined,
        answersLater: () => isAsked,
      };
    },
  };
}

function parseKey(pem: string): KeyObject | undefined {
  try {
    const key = createPublicKey(pem);
    return key.asymmetricKeyDetails?.namedCurve === "prime256v1" ? key : undefined;
  } catch {
    return undefined;
  }
}
