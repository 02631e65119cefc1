// Certificates that OpenSSL reads, and that Envoy rejects or only just accepts.
import {
  type Certificate,
  type CertificateOptions,
  extension,
  extensions,
  generateKeys,
  makeCertificate,
  objectIdentifier,
  sequence,
  tagged,
} from "./certificates.ts";

export type OddKind = {
  readonly make: (host: string) => Certificate;
  /** What the status of a listener says about the Secret. */
  readonly says: RegExp;
  /** Set if Envoy presents the certificate to backends. */
  readonly suitsBackends?: true;
};

const making = (options: () => Partial<CertificateOptions>) => (host: string) =>
  makeCertificate({ dnsNames: [host], ...options() });

const attribute = (type: number, text: string) =>
  tagged(0x31, sequence(objectIdentifier(2, 5, 4, type), tagged(0x0c, Buffer.from(text))));
const organization = sequence(attribute(10, "Example"));
const altName = (tag: number, content: Buffer) => extension(17, sequence(tagged(tag, content)), false);
const dnsName = altName(0x82, Buffer.from("odd.example"));
const withoutCommonName = (...names: readonly Buffer[]) =>
  making(() => ({ encoded: { subject: organization, names }, extensions: [extension(19, sequence())] }));

const tlsFeatures = (...features: readonly number[]) =>
  sequence(
    objectIdentifier(1, 3, 6, 1, 5, 5, 7, 1, 24),
    tagged(0x04, sequence(...features.map((each) => tagged(0x02, Buffer.from([each]))))),
  );

const zero = Buffer.from([0]);
let rsaKeys: Certificate["keys"] | undefined;
const rsa = () => (rsaKeys ??= generateKeys({ kind: "rsa", bits: 2048 }));

function withRsaKey(parameters: readonly Buffer[], sign: readonly Buffer[]): Partial<CertificateOptions> {
  const { n = "", e = "" } = rsa().publicKey.export({ format: "jwk" });
  const key = sequence(tagged(0x02, ...sign, Buffer.from(n, "base64url")), tagged(0x02, Buffer.from(e, "base64url")));
  const algorithm = sequence(objectIdentifier(1, 2, 840, 113549, 1, 1, 1), ...parameters);
  return { keys: rsa(), encoded: { publicKey: sequence(algorithm, tagged(0x03, zero, key)) } };
}

/** The first byte of a point in hybrid form is 6, plus the last bit of the point. */
function withHybridPoint(): Partial<CertificateOptions> {
  const keys = generateKeys({ kind: "ec", curve: "P-256" });
  const publicKey = keys.publicKey.export({ type: "spki", format: "der" });
  publicKey[publicKey.length - 65] = 6 + ((publicKey.at(-1) ?? 0) & 1);
  return { keys, encoded: { publicKey } };
}

const nameless = { says: /neither a common name/, suitsBackends: true } as const;
const unloadable = /Envoy rejects the certificate: Failed to load certificate chain/;

/** The kinds that we reject before Envoy gets them. */
export const knownKinds = {
  "no-name": { make: withoutCommonName(), ...nameless },
  "only-email": { make: withoutCommonName(altName(0x81, Buffer.from("ops@example.com"))), ...nameless },
  "empty-common-name": {
    make: making(() => ({ encoded: { subject: sequence(attribute(3, "")) } })),
    says: /an empty common name/,
    suitsBackends: true,
  },
  "must-staple": { make: making(() => ({ extensions: [tlsFeatures(5)] })), says: /Must-Staple/, suitsBackends: true },
  "ecdsa-without-signing": {
    make: making(() => ({ extensions: [extensions.signsOnlyCertificates()] })),
    says: /lacks digitalSignature/,
  },
} as const satisfies Record<string, OddKind>;

/** The kinds that only Envoy rejects. */
export const unknownKinds = {
  "rsa-without-null": { make: making(() => withRsaKey([], [zero])), says: unloadable },
  "negative-modulus": { make: making(() => withRsaKey([tagged(0x05)], [])), says: unloadable },
  "hybrid-point": { make: making(withHybridPoint), says: unloadable },
  "names-twice": {
    make: withoutCommonName(dnsName, dnsName),
    says: /Envoy rejects the certificate: .*neither subject CN nor SAN names/,
    suitsBackends: true,
  },
} as const satisfies Record<string, OddKind>;

export const oddKinds: readonly (readonly [string, OddKind])[] = Object.entries({ ...knownKinds, ...unknownKinds });

/** Near misses of `knownKinds`, which Envoy accepts. */
export const acceptedKinds: Readonly<Record<string, OddKind["make"]>> = {
  "only-common-name": making(() => ({ encoded: { names: [extension(19, sequence())] } })),
  "empty-subject": making(() => ({ encoded: { subject: sequence() } })),
  "only-address": withoutCommonName(altName(0x87, Buffer.from([127, 0, 0, 1]))),
  "only-uri": withoutCommonName(altName(0x86, Buffer.from("spiffe://example/a"))),
  "second-common-name-empty": making(() => ({ encoded: { subject: sequence(attribute(3, "a"), attribute(3, "")) } })),
  "two-tls-features": making(() => ({ extensions: [tlsFeatures(5, 17)] })),
  "rsa-without-signing": making(() => ({ keys: rsa(), extensions: [extensions.signsOnlyCertificates()] })),
  "ed25519-without-signing": making(() => ({
    key: { kind: "ed25519" },
    extensions: [extensions.signsOnlyCertificates()],
  })),
  "ecdsa-with-signing": making(() => ({ extensions: [extension(15, tagged(0x03, Buffer.from([7, 0x80])))] })),
};
