// Parses and checks revocation lists. Node has no parser for them, and Envoy must not get one that it cannot read.
// https://www.rfc-editor.org/rfc/rfc5280#section-5.1
import { isUtf8 } from "node:buffer";
import type { X509Certificate } from "node:crypto";
import { type DerElement, derElements, extensionsIn, parsePem } from "../../core/lib/index.ts";
import { encodedNamesOf, parseDerTime } from "./encoding.ts";
import { describeMissingPem, normalizePemBlock } from "./pem-forms.ts";
import { type CrlScope, crlScopeOf, maySignCrls } from "./revocation-scope.ts";
import { isSignedBy, publicKeyOf, readSignatureAlgorithm } from "./revocation-signature.ts";

export type RevocationList = {
  readonly pem: string;
  /** The issuer's name, encoded as by `encodedNamesOf`. */
  readonly issuer: string;
  /** The key of the CA that has signed it, if we can tell. */
  readonly signer?: string;
  readonly scope: CrlScope;
  readonly thisUpdateMs: number;
  /** When the list expires. Undefined: never. */
  readonly nextUpdateMs: number | undefined;
};

export const crlEntryName = "ca.crl";

/**
 * Parses the revocation lists in `text`, or says why they cannot be used. `authorities` are the CA certificates of the
 * same object.
 */
export function readRevocationLists(
  text: string,
  authorities: readonly X509Certificate[],
): readonly RevocationList[] | string {
  const blocks = parsePem(text);
  const cut = blocks.findIndex(({ isCut }) => isCut);
  if (cut !== -1) return `${crlEntryName} is truncated: PEM block ${cut + 1} has no end`;
  const lists: RevocationList[] = [];
  for (const [index, block] of blocks.filter(({ label }) => label === "X509 CRL").entries()) {
    const list = parseCrl(normalizePemBlock(block), authorities);
    if (typeof list === "string") return `list ${index + 1} of ${crlEntryName} ${list}`;
    lists.push(list);
  }
  return lists.length > 0 ? lists : `${crlEntryName} ${describeMissingPem(text, "revocation list")}`;
}

const tags = { integer: 0x02, bitString: 0x03, identifier: 0x06, sequence: 0x30, set: 0x31, extensions: 0xa0 } as const;

const childrenOf = (element: DerElement | undefined): readonly DerElement[] =>
  element?.tag === tags.sequence ? derElements(element.content) : [];

function parseCrl(pem: string, authorities: readonly X509Certificate[]): RevocationList | string {
  const base64 = pem.split("\n").slice(1, -1).join("");
  const der = Buffer.from(base64, "base64");
  const [whole, ...beyond] = derElements(der);
  const [toBeSigned, algorithm, signature, ...more] = childrenOf(whole);
  const fields = parseCrlFields(toBeSigned);
  const isFullyParsed = der.toString("base64") === base64 && beyond.length + more.length === 0;
  if (!isFullyParsed || !whole || !toBeSigned || !fields || signature?.tag !== tags.bitString) return "cannot be read";
  const { content } = toBeSigned;
  if (!isWellFormed(whole) || signature.content[0] !== 0 || childrenOf(algorithm)[0]?.tag !== tags.identifier)
    return "cannot be read";
  const signed = whole.content.subarray(0, content.byteOffset - whole.content.byteOffset + content.length);
  const signatureAlgorithm = readSignatureAlgorithm(algorithm);
  if (typeof signatureAlgorithm === "string") return signatureAlgorithm;
  const issuers = authorities.filter((each) => encodedNamesOf(each).subject === fields.issuer);
  const signer = findCrlSigner(issuers, (each) =>
    isSignedBy(each, signatureAlgorithm, signed, signature.content.subarray(1)),
  );
  if (typeof signer === "string") return signer;
  const { scope } = fields;
  return typeof scope === "string" ? scope : { pem: `${pem}\n`, ...fields, scope, ...signer };
}

/**
 * Finds which CA has signed a list, among the `issuers` that have the name which it states. Returns the signer if it
 * is among them, or why none of them can have signed it.
 */
function findCrlSigner(
  issuers: readonly X509Certificate[],
  hasSigned: (authority: X509Certificate) => boolean,
): Pick<RevocationList, "signer"> | string {
  if (issuers.length === 0) return {};
  const signers = issuers.filter(hasSigned);
  if (signers.length === 0)
    return issuers.every((each) => publicKeyOf(each)?.asymmetricKeyType === "rsa-pss")
      ? "is from a CA with an RSA-PSS key, which Envoy cannot use"
      : "is not signed by the CA that it names";
  const signer = signers.find(maySignCrls);
  return signer ? { signer: encodedNamesOf(signer).key } : "is from a CA whose key usage lacks cRLSign";
}

/** Envoy loads a list whose dates have an offset from UTC, but then rejects every client of its CA. */
const isInUtc = (time: DerElement | undefined): boolean => time?.content.toString("latin1").endsWith("Z") === true;

type CrlFields = Omit<RevocationList, "pem" | "scope"> & { readonly scope: CrlScope | string };

function parseCrlFields(toBeSigned: DerElement | undefined): CrlFields | undefined {
  const rest = [...childrenOf(toBeSigned)];
  const take = (tag: number) => (rest[0]?.tag === tag ? rest.shift() : undefined);
  const takeTime = () =>
    parseDerTime(rest[0]) !== undefined && isInUtc(rest[0]) ? parseDerTime(rest.shift()) : undefined;
  const [version, algorithm, issuer] = [take(tags.integer), take(tags.sequence), take(tags.sequence)];
  const [thisUpdateMs, nextUpdateMs] = [takeTime(), takeTime()];
  const [revoked, extensions] = [take(tags.sequence), take(tags.extensions)];
  const entries = childrenOf(revoked).map(childrenOf);
  const isSecondVersion = version?.content.toString("hex") === "01";
  const isEntry = ([serial, date, ...more]: readonly DerElement[]) =>
    serial?.tag === tags.integer &&
    parseDerTime(date) !== undefined &&
    more.length <= Number(isSecondVersion) &&
    more.every(areValidExtensions);
  const hasEntries = (entries.length > 0 || !revoked?.content.length) && entries.every(isEntry);
  const isOfVersion = isSecondVersion || (version ?? extensions) === undefined;
  const [crlExtensions, ...surplus] = derElements(extensions?.content);
  if ((extensions && !areValidExtensions(crlExtensions)) || surplus.length > 0 || !isValidX509Name(issuer))
    return undefined;
  const scope = crlScopeOf(
    extensionsIn(crlExtensions),
    entries.map(([, , own]) => extensionsIn(own)),
  );
  return childrenOf(algorithm)[0]?.tag === tags.identifier &&
    issuer &&
    thisUpdateMs !== undefined &&
    hasEntries &&
    isOfVersion &&
    rest.length === 0
    ? { issuer: issuer.content.toString("base64"), scope, thisUpdateMs, nextUpdateMs }
    : undefined;
}

const maxDepth = 16;

/**
 * Whether BoringSSL, Envoy's TLS library, accepts this encoding. It also rejects empty or padded integers and
 * identifiers.
 */
function isWellFormed({ tag, content }: DerElement, depth = 0): boolean {
  const [first, second = 0x80] = content;
  if (tag === tags.integer)
    return first !== undefined && !(first === 0 && second < 0x80) && !(first === 0xff && (content[1] ?? 0) >= 0x80);
  if (tag === tags.identifier) return first !== 0x80 && (content.at(-1) ?? 0x80) < 0x80;
  if ((tag & 0x20) === 0 || content.length === 0) return true;
  const parts = derElements(content);
  return depth < maxDepth && parts.length > 0 && parts.every((part) => isWellFormed(part, depth + 1));
}

/** The bytes of a character in a BMPString and in a UniversalString, by their tags. */
const characterBytes = new Map([
  [0x1e, 2],
  [0x1c, 4],
]);

/** Whether an element is a valid string, in one of the types that a name may have. */
function isValidNameString({ tag, content }: DerElement): boolean {
  const size = characterBytes.get(tag);
  // These are NumericString, PrintableString, TeletexString and IA5String, whose bytes BoringSSL does not check.
  if (size === undefined) return tag === 0x0c ? isUtf8(content) : [0x12, 0x13, 0x14, 0x16].includes(tag);
  if (content.length % size !== 0) return false;
  return Array.from({ length: content.length / size }, (_, at) => content.readUIntBE(at * size, size)).every(
    (code) => code <= 0x10_ff_ff && !/[\p{Cs}\p{Noncharacter_Code_Point}]/u.test(String.fromCodePoint(code)),
  );
}

function isValidX509Name(name: DerElement | undefined): boolean {
  const sets = childrenOf(name);
  const attributes = sets.flatMap(({ content }) => derElements(content)).map(childrenOf);
  return (
    sets.every(({ tag }) => tag === tags.set) &&
    attributes.every(
      ([type, value, more]) =>
        type?.tag === tags.identifier && value !== undefined && isValidNameString(value) && !more,
    )
  );
}

/**
 * The tag that each extension's value must have, for those that BoringSSL parses when it loads a list: the list's
 * number, the reason, the distribution point, and the key's identifier.
 */
const valueTags = new Map([
  ["551d14", tags.integer],
  ["551d15", 0x0a],
  ["551d1c", tags.sequence],
  ["551d23", tags.sequence],
]);

function areValidExtensions(list: DerElement | undefined): boolean {
  const all = childrenOf(list).map(childrenOf);
  const names = all.map(([name]) => name?.content.toString("hex") ?? "");
  const isExtension = (parts: readonly DerElement[], index: number): boolean => {
    const [value, more] = derElements(parts.at(-1)?.content);
    const expectedTag = valueTags.get(names[index] ?? "");
    const isValue = expectedTag === undefined || (value?.tag === expectedTag && isWellFormed(value) && !more);
    // An extension consists of an identifier, optionally whether it is critical, and the value.
    return isValue && ["6,4", "6,1,4"].includes(parts.map(({ tag }) => tag).join());
  };
  return all.length > 0 && new Set(names).size === names.length && all.every(isExtension);
}
