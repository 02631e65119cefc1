import type { X509Certificate } from "node:crypto";

/**
 * Orders a chain as TLS 1.2 demands: the leaf first, and each certificate before its issuer. Those that are no issuers
 * come last, as they were written. https://www.rfc-editor.org/rfc/rfc5246#section-7.4.2
 */
export function orderChain(leaf: X509Certificate, all: readonly X509Certificate[]): readonly X509Certificate[] {
  const others = all.filter((each) => each !== leaf);
  const bySubject = Map.groupBy(others, ({ subject }) => subject);
  const chain = new Set<X509Certificate>();
  for (let next: X509Certificate | undefined = leaf; next !== undefined; next = bySubject.get(next.issuer)?.shift())
    chain.add(next);
  return [...chain.union(new Set(others))];
}
