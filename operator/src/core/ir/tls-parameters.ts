/** The versions of TLS in ascending order, which is also their order as strings. */
export const tlsVersions = ["1.0", "1.1", "1.2", "1.3"] as const;
type TlsVersion = (typeof tlsVersions)[number];

export type TlsParameters = {
  readonly minVersion?: TlsVersion;
  readonly maxVersion?: TlsVersion;
  /** A non-empty subset of `tlsCiphers`. */
  readonly ciphers?: readonly string[];
  readonly sessionResumption?: "Enabled" | "Disabled";
  /** Replace the ALPN protocols of the listener. Never empty. */
  readonly alpnProtocols?: readonly string[];
};

/** The cipher suites that Envoy has for TLS 1.2 and older. It rejects a listener with any other. */
export const tlsCiphers: readonly string[] = [
  "ECDHE-ECDSA-AES128-GCM-SHA256",
  "ECDHE-RSA-AES128-GCM-SHA256",
  "ECDHE-ECDSA-AES256-GCM-SHA384",
  "ECDHE-RSA-AES256-GCM-SHA384",
  "ECDHE-ECDSA-CHACHA20-POLY1305",
  "ECDHE-RSA-CHACHA20-POLY1305",
  "ECDHE-ECDSA-AES128-SHA",
  "ECDHE-RSA-AES128-SHA",
  "ECDHE-ECDSA-AES256-SHA",
  "ECDHE-RSA-AES256-SHA",
  "AES128-GCM-SHA256",
  "AES256-GCM-SHA384",
  "AES128-SHA",
  "AES256-SHA",
];
