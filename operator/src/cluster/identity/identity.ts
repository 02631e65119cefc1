// The operator's PKI for mTLS on xDS: its CA, and the certificates of the xDS server, the Envoys and the replicas.
import type { ConfigurationKey } from "../../core/ir/index.ts";
import { isRenewalDue, type TimePeriod, validityPeriodOf } from "../../core/lib/index.ts";
import { issueCertificate, type KeyPair, renewalPeriodOf, validityFrom } from "./authority.ts";
import { certifyProxy, proxySecretData, type ProxySubject } from "./proxy-identity.ts";
import { createReloadableCredentials, type ServerCredentials } from "./server-credentials.ts";
import { type CaMaintenance, openStoredTrust, type StoredTrustOptions } from "./stored-trust.ts";
import { type CaTrust, isTrusted, type SecretData } from "./trust.ts";

export type OperatorIdentityOptions = StoredTrustOptions & {
  /** DNS names by which proxies connect to this operator. */
  readonly serverNames: readonly string[];
};

export type OperatorIdentity = CaMaintenance & {
  /** Credentials of the xDS server, which requires client certificates. */
  readonly credentials: ServerCredentials;
  /** The trusted CAs, in PEM. */
  readonly bundle: () => string;
  /** Returns `data` for the Secret of a configuration's proxies, given its current `data`. */
  readonly proxySecretData: (configuration: ConfigurationKey, existing: SecretData | undefined) => Promise<SecretData>;
  /** Issues a client certificate, in PEM, for the public key of a single Envoy. */
  readonly certifyProxy: (subject: ProxySubject, durationMs: number) => Promise<string>;
  /** The client certificate with which this replica calls the others. */
  readonly replicaCertificate: () => Promise<KeyPair>;
  /**
   * Calls the listener when the CA has changed, so that the Secrets of proxies must be updated. Returns a function that
   * unsubscribes.
   */
  readonly onChange: (listener: () => void) => () => void;
};

const serverCertificateMs = 7 * 86_400_000;
const renewalFraction = 2 / 3;

/** All replicas share the CA through a Secret. Throws if that cannot be read, created or used. */
export async function createIdentity(options: OperatorIdentityOptions): Promise<OperatorIdentity> {
  const { serverNames, now = Date.now } = options;
  const listeners = new Set<() => void>();
  const reloadable = createReloadableCredentials();
  let serverRenewalPeriod: TimePeriod;
  let replicaPair: KeyPair | undefined;
  const { current, ...upkeep } = await openStoredTrust(options, {
    purpose: "operator and proxies",
    onChange: async () => {
      await issueServerCertificate();
      for (const listener of listeners) listener();
    },
  });

  async function issueServerCertificate(): Promise<void> {
    const trust = current();
    const subject = { commonName: serverNames[0] ?? "gatewright", dnsNames: serverNames, use: "server" } as const;
    const pair = await issueCertificate(trust.authority, subject, validityFrom(now(), serverCertificateMs));
    serverRenewalPeriod = renewalPeriodOf(pair.certificate, renewalFraction, trust.authority.certificate);
    reloadable.reload(pair, trust.bundle);
  }

  await issueServerCertificate();

  return {
    ...upkeep,
    credentials: reloadable.credentials,
    bundle: () => current().bundle,
    proxySecretData: (key, existing) => proxySecretData(key, current(), existing, now()),
    certifyProxy: (subject, durationMs) => certifyProxy(subject, current(), now(), durationMs),
    replicaCertificate: async () => (replicaPair = await replicaCertificate(current(), replicaPair, now())),
    renew: async (mayWrite) => {
      // This comes first, because it needs no API server.
      if (isRenewalDue(serverRenewalPeriod, now())) await issueServerCertificate();
      await upkeep.renew(mayWrite);
    },
    onChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

const replicaUri = "spiffe://gatewright.dev/operator";
const replicaCertificateMs = 86_400_000;

/** Whether a certificate was issued for a replica of the operator. `subjectAltName` is in the format of node:tls. */
export const isReplicaCertificate = (subjectAltName: string | undefined): boolean =>
  subjectAltName === `URI:${replicaUri}`;

/** Keeps `existing` if a trusted CA has issued it and less than half of its lifetime is over. */
async function replicaCertificate(trust: CaTrust, existing: KeyPair | undefined, now: number): Promise<KeyPair> {
  if (
    existing &&
    !isRenewalDue(validityPeriodOf(existing.certificate, 1 / 2), now) &&
    isTrusted(existing.certificate, trust, now)
  )
    return existing;
  const subject = { commonName: "gatewright", uris: [replicaUri], use: "client" } as const;
  return issueCertificate(trust.authority, subject, validityFrom(now, replicaCertificateMs));
}
