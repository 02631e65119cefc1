// How a node gets a certificate that names it.
//
// With one certificate for all nodes, a node could pose as another and get that node's pods and keys. A kubelet gets
// tokens only for its own pods, so we exchange such a token for a certificate. We also read the token's Pod, since its
// claims do not say that it belongs to the mesh. The shared certificate still keeps unauthenticated clients from
// causing TokenReviews. When a stream is no longer authorized, we close its whole
// connection, since only a new connection presents a new certificate.
//
// The alternatives fall short. Pod Certificates need Kubernetes 1.37, and certificate signing requests need access to
// the API server. With a token on each stream, no node could reconnect while the API server is down; our certificates
// survive 16 hours of that. A dedicated ServiceAccount adds nothing, since whoever can create pods in the namespace can
// use it, and it would lack the default account's pull secrets.
import { fieldsOf, parseJson, Sensitive, textOf } from "../../core/lib/index.ts";

/** A gRPC method on the port of xDS. The request is a `CertificateRequest` in JSON, and the response a certificate in PEM. */
export const certificateMethod = "/gatewright.v1.Nodes/Certify";

export type CertificateRequest = {
  /** The token of the node's pod. */
  readonly token: Sensitive;
  /** The node's public key, as SPKI in PEM. */
  readonly publicKey: string;
};

export const formatCertificateRequest = ({ token, publicKey }: CertificateRequest): Buffer =>
  Buffer.from(JSON.stringify({ token: token.reveal(), publicKey }));

const maxRequestBytes = 16 * 1024;

export function parseCertificateRequest(message: Buffer): CertificateRequest | undefined {
  if (message.length > maxRequestBytes) return undefined;
  const fields = fieldsOf(parseJson(message.toString()));
  const [token, publicKey] = [textOf(fields["token"]), textOf(fields["publicKey"])];
  return token === "" || publicKey === "" ? undefined : { token: new Sensitive(token), publicKey };
}

const prefix = "node:";

/**
 * The common name of a node's certificate, with a prefix like that in a kubelet's. The subject alternative name is the
 * same as in the shared certificate, since it names the configuration that the certificate is for.
 */
export const nodeCommonName = (node: string): string => `${prefix}${node}`;

/** The node in a certificate's common name. Undefined for the certificate that all nodes share. */
export const nodeOfCommonName = (commonName: string): string | undefined =>
  commonName.startsWith(prefix) ? commonName.slice(prefix.length) : undefined;
