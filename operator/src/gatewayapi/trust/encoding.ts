import type { X509Certificate } from "node:crypto";
import { type DerElement, derElements } from "../../core/lib/index.ts";

// Envoy parses certificates with BoringSSL, which is stricter than Node's OpenSSL. One unreadable certificate makes
// Envoy reject the whole resource, and whatever depends on that resource never finishes warming. Tried with Envoy
// 1.40.2. https://www.rfc-editor.org/rfc/rfc5280#section-4.1

/** Why Envoy would reject a certificate that Node accepts, or undefined. */
export function derEncodingProblem({ raw }: X509Certificate): string | undefined {
  const [certificate] = derElements(raw);
  const [toBeSigned] = derElements(certificate?.content);
  const fields = derElements(toBeSigned?.content);
  if (fields.length <= validityIndex) return "is not DER-encoded";
  const version = versionOf(fields);
  if (version > 3) return "has an unknown version";
  if (version < 3 && fields.some(({ tag }) => tag === extensionsTag))
    return `is of version ${version} and has extensions`;
  const validity = fields[(fields[0]?.tag === versionTag ? 1 : 0) + validityIndex];
  return derElements(validity?.content).every((each) => parseDerTime(each) !== undefined)
    ? undefined
    : "has an invalid date";
}

const versionTag = 0xa0;
const extensionsTag = 0xa3;
/** The position of the validity in a certificate: after the serial number, the algorithm and the issuer. */
const validityIndex = 3;

/** The one-based X.509 version. */
function versionOf([first]: readonly DerElement[]): number {
  if (first?.tag !== versionTag) return 1;
  const [number] = derElements(first.content);
  return number?.content.length === 1 ? number.content.readUInt8(0) + 1 : Number.POSITIVE_INFINITY;
}

const utcTimeTag = 0x17;
const utcTime = /^(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(Z|[+-]\d{4})$/;
const generalizedTime = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/;
const timePatterns = new Map([
  [utcTimeTag, utcTime],
  [0x18, generalizedTime],
]);

/**
 * Reads a UTCTime or GeneralizedTime, in milliseconds. Returns undefined if it is malformed. A UTCTime may have an
 * offset from UTC, which is ignored.
 */
export function parseDerTime(element: DerElement | undefined): number | undefined {
  if (element === undefined) return undefined;
  const { tag, content } = element;
  const parts = timePatterns.get(tag)?.exec(content.toString("latin1"));
  if (!parts) return undefined;
  const [year = 0, month = 0, day = 0, hours = 0, minutes = 0, seconds = 0] = parts.slice(1, 7).map(Number);
  const century = tag === utcTimeTag ? (year < 50 ? 2000 : 1900) : 0;
  const date = new Date(Date.UTC(century + year, month - 1, day, hours, minutes, seconds));
  const isDay = date.getUTCMonth() === month - 1 && date.getUTCDate() === day;
  return isDay && hours < 24 && minutes < 60 && seconds < 60 ? date.getTime() : undefined;
}

/**
 * A certificate's issuer, subject and public key as they are encoded, in base64. The key tells apart CAs of the same
 * name.
 */
export function encodedNamesOf({ raw }: X509Certificate): Readonly<Record<"issuer" | "subject" | "key", string>> {
  const [toBeSigned] = derElements(derElements(raw)[0]?.content);
  const fields = derElements(toBeSigned?.content).filter(({ tag }) => tag !== versionTag);
  const nameAt = (index: number) => fields[index]?.content.toString("base64") ?? "";
  return { issuer: nameAt(validityIndex - 1), subject: nameAt(validityIndex + 1), key: nameAt(validityIndex + 2) };
}
