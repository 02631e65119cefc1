import type { TLSSocket } from "node:tls";
import { fieldOf } from "../../../core/lib/index.ts";

/** The causes of a failed TLS handshake, each with its words for the log. */
export const handshakeCauses = {
  ClientCertificateExpired: "its certificate has expired by the operator's clock",
  ClientCertificateNotYetValid: "its certificate is not valid yet by the operator's clock",
  ClientCertificateUntrusted: "its certificate is not from a CA that the operator trusts",
  ClientCertificateMissing: "it has sent no certificate",
  ServerCertificateRejected: "it has rejected the operator's certificate; compare their clocks and CAs",
  Other: "it does not use TLS, or its TLS settings are incompatible with the operator's",
} as const;

export type HandshakeFailure = {
  readonly cause: keyof typeof handshakeCauses;
  /** The error code of OpenSSL or Node. */
  readonly code: string;
};

/** Reads Node's `tlsClientError`. Undefined if the client has merely left, as a probe of the port does. */
export function handshakeFailureOf(error: Error, socket: TLSSocket): HandshakeFailure | undefined {
  // For a rejected certificate, the error says only that the socket was closed.
  const rejection: unknown = socket.authorizationError;
  const code = String(rejection ?? fieldOf(error, "code"));
  if (code === "ECONNRESET" || code === "EPIPE") return undefined;
  return { cause: causeOf(code, Boolean(rejection)), code };
}

function causeOf(code: string, isRejected: boolean): HandshakeFailure["cause"] {
  if (code === "CERT_HAS_EXPIRED") return "ClientCertificateExpired";
  if (code === "CERT_NOT_YET_VALID") return "ClientCertificateNotYetValid";
  if (isRejected) return "ClientCertificateUntrusted";
  if (code.endsWith("PEER_DID_NOT_RETURN_A_CERTIFICATE")) return "ClientCertificateMissing";
  return /ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code) ? "ServerCertificateRejected" : "Other";
}
