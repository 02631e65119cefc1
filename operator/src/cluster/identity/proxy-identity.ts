// Issues and renews the SPIFFE client certificates with which Envoys authenticate to the xDS server. All Envoys of one
// configuration, that of a Gateway or of the mesh's nodes, have the same ID.
import { type KeyObject, X509Certificate } from "node:crypto";
import { type ConfigurationKey, gatewayOf, nodesConfiguration } from "../../core/ir/index.ts";
import { isRenewalDue, type TimePeriod } from "../../core/lib/index.ts";
import { issueCertificate, renewalPeriodOf, signCertificate, validityFrom } from "./authority.ts";
import { type CaTrust, fromBase64, isTrusted, readKeyPair, type SecretData, toBase64 } from "./trust.ts";

const proxyCertificateMs = 30 * 86_400_000;

const renewalFraction = 2 / 3;

export const proxyUri = (configuration: ConfigurationKey): string =>
  configuration === nodesConfiguration
    ? "spiffe://gatewright.dev/nodes"
    : `spiffe://gatewright.dev/gateway/${gatewayOf(configuration)}`;

/** Whether a certificate was issued for this configuration's proxies. `subjectAltName` is in the format of node:tls. */
export const isProxyCertificate = (configuration: ConfigurationKey, subjectAltName: string | undefined): boolean =>
  subjectAltName === `URI:${proxyUri(configuration)}`;

/** `data` for a proxy's Secret. It keeps the certificate in `existing` while that is valid and not due. */
export async function proxySecretData(
  key: ConfigurationKey,
  trust: CaTrust,
  existing: SecretData | undefined,
  now: number,
  durationMs = proxyCertificateMs,
): Promise<SecretData> {
  const trusted = { "ca.crt": toBase64(trust.bundle) };
  const { "tls.crt": certificate, "tls.key": privateKey } = existing ?? {};
  if (existing && certificate && privateKey && isStillValid(key, trust, existing, now))
    return { ...trusted, "tls.crt": certificate, "tls.key": privateKey };
  const pair = await issueCertificate(
    trust.authority,
    { commonName: key, uris: [proxyUri(key)], use: "client" },
    validityFrom(now, durationMs),
  );
  return { ...trusted, "tls.crt": toBase64(pair.certificate), "tls.key": toBase64(pair.privateKey.reveal()) };
}

/**
 * The period during which the result of `proxySecretData` needs no renewal. The first of its CAs is the one that signs.
 */
export const proxyRenewalPeriod = (data: SecretData): TimePeriod =>
  renewalPeriodOf(fromBase64(data["tls.crt"] ?? ""), renewalFraction, fromBase64(data["ca.crt"] ?? ""));

/** A single Envoy that asks for a certificate. It sends only its public key. */
export type ProxySubject = {
  readonly configuration: ConfigurationKey;
  readonly commonName: string;
  /** A key on the curve P-256. */
  readonly publicKey: KeyObject;
};

export const certifyProxy = (
  { configuration, commonName, publicKey }: ProxySubject,
  trust: CaTrust,
  now: number,
  durationMs: number,
): Promise<string> =>
  signCertificate(
    trust.authority,
    { commonName, uris: [proxyUri(configuration)], use: "client" },
    validityFrom(now, durationMs),
    publicKey,
  );

function isStillValid(key: ConfigurationKey, trust: CaTrust, existing: SecretData, now: number): boolean {
  const pair = readKeyPair(existing, "tls");
  if (typeof pair === "string") return false;
  if (isRenewalDue(renewalPeriodOf(pair.certificate, renewalFraction, trust.authority.certificate), now)) return false;
  const { subjectAltName } = new X509Certificate(pair.certificate);
  return isProxyCertificate(key, subjectAltName) && isTrusted(pair.certificate, trust, now);
}
