import { existsSync } from "node:fs";
import { dirname } from "node:path";
import tls from "node:tls";

/** The file of CAs in Envoy's images, and on Debian. */
export const defaultCaFile = "/etc/ssl/certs/ca-certificates.crt";

let bundle: string | undefined;

/**
 * The CAs that this process trusts, in PEM: Node's own, `NODE_EXTRA_CA_CERTS`, and those of the system, which are in the
 * keychain of macOS, or where OpenSSL looks for them.
 */
export function systemCaBundle(): string {
  bundle ??= [
    ...new Set([...tls.getCACertificates(), ...tls.getCACertificates("system")].map((pem) => `${pem.trim()}\n`)),
  ]
    .toSorted()
    .join("");
  return bundle;
}

/** A context that verifies servers as Envoy does: a chain may end at any of these CAs, also at an intermediate one. */
export const secureContextWith = (authorities: readonly string[]): tls.SecureContext =>
  tls.createSecureContext({ ca: [...authorities], allowPartialTrustChain: true });

/** Whether this machine has its CAs in `defaultCaFile`, and the environment names no others. */
export const usesDefaultCaFile = (env = process.env): boolean =>
  existsSync(defaultCaFile) &&
  [env["NODE_EXTRA_CA_CERTS"], env["SSL_CERT_FILE"], env["SSL_CERT_DIR"]].every(
    (path) => !path || path === defaultCaFile || path === dirname(defaultCaFile),
  );
