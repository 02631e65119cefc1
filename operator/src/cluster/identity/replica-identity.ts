import { isDue, termOf } from "../../core/lib/index.ts";
import { issueCertificate, type KeyPair, lifetimeFrom } from "./authority.ts";
import { isTrusted, type Trust } from "./trust.ts";

const replicaUri = "spiffe://gatewright.dev/operator";
const certificateMs = 86_400_000;

/** Whether a certificate was issued for a replica of the operator. `subjectAltName` is in the format of node:tls. */
export const isReplica = (subjectAltName: string | undefined): boolean => subjectAltName === `URI:${replicaUri}`;

/**
 * The client certificate of a replica: `existing` if a trusted CA has issued it and less than half of its lifetime is
 * over, otherwise a new one.
 */
export async function replicaCertificate(trust: Trust, existing: KeyPair | undefined, now: number): Promise<KeyPair> {
  if (existing && !isDue(termOf(existing.certificate, 1 / 2), now) && isTrusted(existing.certificate, trust, now))
    return existing;
  const subject = { commonName: "gatewright", uris: [replicaUri], use: "client" } as const;
  return issueCertificate(trust.authority, subject, lifetimeFrom(now, certificateMs));
}
