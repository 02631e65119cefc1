// The forms in which cosign stores a signature, each read as a Sigstore bundle.
// https://github.com/sigstore/cosign/blob/v3.0.4/specs/SIGNATURE_SPEC.md and BUNDLE_SPEC.md beside it
import { isUtf8 } from "node:buffer";
import { hash, X509Certificate } from "node:crypto";
import { fieldOf, type Fields, fieldsOf, listOf, parseJson, textOf } from "../../core/lib/index.ts";
import { type Bundle, BUNDLE_V01_MEDIA_TYPE, bundleFromJSON } from "./sigstore.ts";

export type Signature = {
  readonly bundle: Bundle;
  /** The signed bytes, for a bundle that has no envelope to hold them. */
  readonly message: Buffer;
  /** The digests that the signed bytes approve, such as `sha256:…`. */
  readonly subjects: readonly string[];
};

/** An entry of a signature store: a signature, or the reason why it is not one. */
export type SignatureOrProblem = Signature | { readonly problem: string };

export const statementType = "application/vnd.in-toto+json";
/**
 * The in-toto predicate type by which cosign marks a signature. Statements of other types, such as an SBOM or a scan,
 * describe a module but do not approve it.
 */
export const signaturePredicate = "https://sigstore.dev/cosign/sign/v1";

const unreadable = { problem: "a signature cannot be read" } as const;

function tryRead(read: () => SignatureOrProblem): SignatureOrProblem {
  try {
    return read();
  } catch {
    return unreadable;
  }
}

/** Reads a Sigstore bundle, which signs either an image or the given `file`. */
export const readBundle = (json: unknown, file?: Buffer): SignatureOrProblem =>
  tryRead(() => {
    const bundle = bundleFromJSON(json);
    if (bundle.content.$case === "messageSignature") {
      if (file === undefined) return unreadable;
      return { bundle, message: file, subjects: [`sha256:${hash("sha256", file)}`] };
    }
    const { payload, payloadType } = bundle.content.dsseEnvelope;
    const { predicateType, subject } = fieldsOf(parseJson(payload.toString()));
    if (payloadType !== statementType || predicateType !== signaturePredicate)
      return { problem: "an attestation does not count as a signature" };
    const subjects = listOf(subject).map((each) => `sha256:${textOf(fieldOf(fieldOf(each, "digest"), "sha256"))}`);
    return { bundle, message: Buffer.of(), subjects };
  });

/**
 * Reads a signature in cosign's older format, a layer whose payload names the image and whose annotations hold the
 * signature.
 */
export const readSignedLayer = (payload: Buffer, annotations: Readonly<Record<string, string>>): SignatureOrProblem =>
  tryRead(() => {
    const { type, image } = fieldsOf(fieldOf(parseJson(payload.toString()), "critical"));
    if (type !== "cosign container image signature") return unreadable;
    const bundle = toBundle(payload, {
      signature: annotations["dev.cosignproject.cosign/signature"] ?? "",
      certificate: annotations["dev.sigstore.cosign/certificate"] ?? "",
      logEntry: parseJson(annotations["dev.sigstore.cosign/bundle"] ?? ""),
      timestamp: parseJson(annotations["dev.sigstore.cosign/rfc3161timestamp"] ?? ""),
    });
    return { bundle, message: payload, subjects: [textOf(fieldOf(image, "docker-manifest-digest"))] };
  });

/** What `cosign sign-blob` writes for a file: a bundle, the bundle of cosign 2, or the bare signature, in base64 or as bytes. */
export function readDetachedSignature(bytes: Buffer, file: Buffer): SignatureOrProblem {
  const text = bytes.toString(isUtf8(bytes) ? "utf8" : "base64");
  const json = parseJson(text);
  if (fieldOf(json, "mediaType") !== undefined) return readBundle(json, file);
  const { base64Signature = text.trim(), cert, rekorBundle: logEntry } = fieldsOf(json);
  const signature = textOf(base64Signature);
  if (!/^[\w+/=\s]+$/.test(signature)) return unreadable;
  const pem = Buffer.from(textOf(cert), "base64").toString();
  const certificate = pem.includes("BEGIN CERTIFICATE") ? pem : "";
  return tryRead(() => ({
    bundle: toBundle(file, { signature, certificate, logEntry }),
    message: file,
    subjects: [`sha256:${hash("sha256", file)}`],
  }));
}

type SignatureParts = {
  /** The signature, in base64. */
  readonly signature: string;
  /** The signer's certificate, in PEM; empty for a signature by a key. */
  readonly certificate: string;
  readonly logEntry: unknown;
  readonly timestamp?: unknown;
};

function toBundle(message: Buffer, { signature, certificate, logEntry, timestamp }: SignatureParts): Bundle {
  const signedTimestamp = fieldOf(timestamp, "SignedRFC3161Timestamp");
  const keyless = certificate !== "" && {
    x509CertificateChain: { certificates: [{ rawBytes: new X509Certificate(certificate).raw.toString("base64") }] },
    tlogEntries: fieldOf(logEntry, "Payload") === undefined ? [] : [toLogEntry(fieldsOf(logEntry))],
    timestampVerificationData: { rfc3161Timestamps: signedTimestamp === undefined ? [] : [{ signedTimestamp }] },
  };
  return bundleFromJSON({
    mediaType: BUNDLE_V01_MEDIA_TYPE,
    verificationMaterial: keyless || { publicKey: {} },
    messageSignature: {
      signature,
      messageDigest: { algorithm: "SHA2_256", digest: hash("sha256", message, "base64") },
    },
  });
}

function toLogEntry({ Payload, SignedEntryTimestamp: signedEntryTimestamp }: Fields): object {
  const { body, integratedTime, logIndex, logID } = fieldsOf(Payload);
  const { kind, apiVersion: version } = fieldsOf(parseJson(Buffer.from(textOf(body), "base64").toString()));
  return {
    logIndex,
    integratedTime,
    logId: { keyId: Buffer.from(textOf(logID), "hex").toString("base64") },
    kindVersion: { kind, version },
    inclusionPromise: { signedEntryTimestamp },
    canonicalizedBody: body,
  };
}
