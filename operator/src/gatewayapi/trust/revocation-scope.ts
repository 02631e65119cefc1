// Which certificates a revocation list is for, as BoringSSL sees it. Tried with Envoy 1.40.2.
// https://www.rfc-editor.org/rfc/rfc5280#section-5.2
import type { X509Certificate } from "node:crypto";
import { type DerElement, derElements, type X509Extension, x509ExtensionsOf } from "../../core/lib/index.ts";

export type ListScope = {
  readonly only?: "clients" | "authorities";
  /** The list's distribution points. If it has any, it covers only the certificates that name one of them. */
  readonly points: readonly string[];
};

const ids = { keyUsage: "551d0f", delta: "551d1b", scope: "551d1c", points: "551d1f", keyId: "551d23" } as const;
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
export function listScopeOf(ofList: X509Extensions, ofEntries: readonly X509Extensions[]): ListScope | string {
  if (ofList.has(ids.delta)) return "is a delta list, which Envoy ignores: use a complete list";
  const { value } = ofList.get(ids.scope) ?? {};
  const stated = derElements(value?.content);
  const has = (tag: number) => stated.some((each) => each.tag === tag && each.content[0] !== 0);
  if (stated.some(({ tag }) => tag === tags.reasons) || has(tags.indirect))
    return "is indirect, or covers only some revocation reasons: Envoy needs the CA's complete list";
  const unknown = [...ofList].flatMap(([id, each]) => (id === ids.scope || id === ids.keyId ? [] : each));
  if ([...unknown, ...ofEntries.flatMap((each) => [...each.values()])].some(({ isCritical }) => isCritical))
    return "has a critical extension that Envoy does not know";
  const only = has(tags.clients) ? "clients" : has(tags.authorities) ? "authorities" : undefined;
  return { ...(only && { only }), points: namesOfPoint(value) };
}

export const distributionPointsOf = (certificate: X509Certificate): readonly string[] =>
  derElements(x509ExtensionsOf(certificate).get(ids.points)?.value?.content).flatMap(namesOfPoint);

/**
 * Whether a CA's key usage includes `cRLSign`. The bits start in the second byte, since the first counts the unused
 * ones.
 */
export function maySignLists(authority: X509Certificate): boolean {
  const usage = x509ExtensionsOf(authority).get(ids.keyUsage)?.value;
  return usage === undefined || ((usage.content[1] ?? 0) & 0x02) !== 0;
}
