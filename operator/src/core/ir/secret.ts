// The IR of a TLS certificate that Envoy gets by SDS, and the suffixes of its name.
import type { Sensitive } from "../lib/index.ts";

/**
 * The suffix of the name of a certificate with an Ed25519 key. Envoy rejects such a certificate for all listeners if a
 * QUIC chain names it, even a draining one. So a Secret that changes to this kind of key must get another name.
 */
export const ed25519NameSuffix = "+ed25519";

/** The key of a certificate's Secret: its name without the suffixes, which begin with `+`. */
export const secretOfCertificate = (name: string): string => name.replace(/\+.*/, "");

/** A server certificate with its key, named `namespace/name` after its Secret. */
export type TlsCertificate = {
  readonly name: string;
  /** PEM, the leaf first. */
  readonly certificateChain: string;
  readonly privateKey: Sensitive;
};
