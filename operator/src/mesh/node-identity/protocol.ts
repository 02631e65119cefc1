// How a node gets a certificate that names it.
//
// With one certificate for all, a node could claim to be another and get its pods and keys. A kubelet gets tokens only
// for its own pods, so we exchange a token, and read its Pod, since the claims do not say that it is the mesh's. The
// shared certificate still keeps strangers from causing TokenReviews, and serves pods of earlier releases. A stream
// that is no longer permitted loses its whole connection, since only a new one presents a new certificate.
//
// Pod Certificates need Kubernetes 1.37, and signing requests need access to the API server. With the token on each
// stream, no node could reconnect while that is down; now certificates outlast 16 hours of it. An own ServiceAccount
// adds nothing, since whoever creates pods there can use it, and would lose the default one's pull secrets.
import { fieldsOf, parseJson, Sensitive, textOf } from "../../core/lib/index.ts";

/** A gRPC method on the port of xDS. The request is a `CertificateRequest` in JSON, and the response a certificate in PEM. */
export const certificateMethod = "/gatewright.v1.Nodes/Certify";

export type CertificateRequest = {
  /** The token of the node's pod. */
  readonly token: Sensitive;
  /** The node's public key, as SPKI in PEM. */
  readonly publicKey: string;
};

export const formatRequest = ({ token, publicKey }: CertificateRequest): Buffer =>
  Buffer.from(JSON.stringify({ token: token.reveal(), publicKey }));

const maxRequestBytes = 16 * 1024;

export function parseRequest(message: Buffer): CertificateRequest | undefined {
  if (message.length > maxRequestBytes) return undefined;
  const fields = fieldsOf(parseJson(message.toString()));
  const [token, publicKey] = [textOf(fields["token"]), textOf(fields["publicKey"])];
  return token === "" || publicKey === "" ? undefined : { token: new Sensitive(token), publicKey };
}

const prefix = "node:";

/**
 * The common name of a node's certificate, with a prefix like that in a kubelet's. The subject alternative name is the
 * same as in the shared certificate, so that an operator of an earlier release accepts the certificate after a
 * rollback.
 */
export const commonNameOf = (node: string): string => `${prefix}${node}`;

/** The node in a certificate's common name. Undefined for the certificate that all nodes share. */
export const nodeOfCommonName = (commonName: string): string | undefined =>
  commonName.startsWith(prefix) ? commonName.slice(prefix.length) : undefined;
