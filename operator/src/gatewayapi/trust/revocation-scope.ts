// Which certificates a revocation list is for, as BoringSSL sees it. Tried with Envoy 1.40.2.
// https://www.rfc-editor.org/rfc/rfc5280#section-5.2
import type { X509Certificate } from "node:crypto";
import { type DerElement, derElements, type X509Extension, x509ExtensionsOf } from "../../core/lib/index.ts";

export type CrlScope = {
  readonly only?: "clients" | "authorities";
  /** The list's distribution points. If it has any, it covers only the certificates that name one of them. */
  readonly points: readonly string[];
};

const extensionOids = {
  keyUsage: "551d0f",
  delta: "551d1b",
  scope: "551d1c",
  points: "551d1f",
  keyId: "551d23",
} as const;
const tags = {
  point: 0xa0,
  clients: 0x81,
  authorities: 0x82,
  reasons: 0x83,
  indirect: 0x84,
} as const;

/** The full names of a distribution point, in base64. */
const namesOfPoint = (point: DerElement | undefined): readonly string[] =>
  derElements(point?.content)
    .filter(({ tag }) => tag === tags.point)
    .flatMap(({ content }) => derElements(derElements(content)[0]?.content))
    .map(({ content }) => content.toString("base64"));

type X509Extensions = ReadonlyMap<string, X509Extension>;

/** The scope of a list with these extensions, or why Envoy would ignore it or reject all clients. */
export function crlScopeOf(
  crlExtensions: X509Extensions,
  entryExtensions: readonly X509Extensions[],
): CrlScope | string {
  if (crlExtensions.has(extensionOids.delta)) return "is a delta list, which Envoy ignores: use a complete list";
  const { value } = crlExtensions.get(extensionOids.scope) ?? {};
  const scopeFields = derElements(value?.content);
  const has = (tag: number) => scopeFields.some((each) => each.tag === tag && each.content[0] !== 0);
  if (scopeFields.some(({ tag }) => tag === tags.reasons) || has(tags.indirect))
    return "is indirect, or covers only some revocation reasons: Envoy needs the CA's complete list";
  const unknown = [...crlExtensions].flatMap(([id, each]) =>
    id === extensionOids.scope || id === extensionOids.keyId ? [] : each,
  );
  if ([...unknown, ...entryExtensions.flatMap((each) => [...each.values()])].some(({ isCritical }) => isCritical))
    return "has a critical extension that Envoy does not know";
  const only = has(tags.clients) ? "clients" : has(tags.authorities) ? "authorities" : undefined;
  return { ...(only && { only }), points: namesOfPoint(value) };
}

export const distributionPointsOf = (certificate: X509Certificate): readonly string[] =>
  derElements(x509ExtensionsOf(certificate).get(extensionOids.points)?.value?.content).flatMap(namesOfPoint);

/**
 * Whether a CA's key usage includes `cRLSign`. The bits start in the second byte, since the first counts the unused
 * ones.
 */
export function maySignCrls(authority: X509Certificate): boolean {
  const usage = x509ExtensionsOf(authority).get(extensionOids.keyUsage)?.value;
  return usage === undefined || ((usage.content[1] ?? 0) & 0x02) !== 0;
}
