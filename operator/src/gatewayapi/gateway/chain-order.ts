import type { X509Certificate } from "node:crypto";

/**
 * Orders a chain as TLS 1.2 requires: the leaf first, and each certificate before its issuer. Certificates that are not
 * issuers come last, in their written order. https://www.rfc-editor.org/rfc/rfc5246#section-7.4.2
 */
export function orderChain(leaf: X509Certificate, all: readonly X509Certificate[]): readonly X509Certificate[] {
  const others = all.filter((each) => each !== leaf);
  const bySubject = Map.groupBy(others, ({ subject }) => subject);
  const chain = new Set<X509Certificate>();
  for (let next: X509Certificate | undefined = leaf; next !== undefined; next = bySubject.get(next.issuer)?.shift())
    chain.add(next);
  return [...chain.union(new Set(others))];
}

/**
 * The certificate with which a chain expires: the leaf, or an intermediate CA on its path that expires sooner. Of
 * several copies of a CA, the last to expire counts. A root does not count, since peers use their own copy.
 */
export function firstToExpire(leaf: X509Certificate, all: readonly X509Certificate[]): X509Certificate {
  const byEnd = (left: X509Certificate, right: X509Certificate) => Number(left.validToDate) - Number(right.validToDate);
  const intermediates = all.filter((each) => each !== leaf && each.subject !== each.issuer);
  const bySubject = new Map(intermediates.toSorted(byEnd).map((each) => [each.subject, each]));
  const path = new Set([leaf]);
  for (const { issuer } of path) path.add(bySubject.get(issuer) ?? leaf);
  return [...path].toSorted(byEnd)[0] ?? leaf;
}
