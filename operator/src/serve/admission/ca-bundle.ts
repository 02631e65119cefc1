import { ageOf, certificatesIn } from "../../cluster/identity/index.ts";

/** How long the previous CAs stay trusted: ample time for all replicas to present certificates from the new CA. */
const overlapMs = 3_600_000;

/**
 * Returns a function that builds the webhook's CA bundle from the `wanted` CAs and the registered (`standing`) bundle.
 * Previous CAs stay in it for an hour, so that requests succeed while replicas switch to a new CA.
 */
export function createCaBundle(now: () => number): (wanted: string, standing: string) => string {
  /** When each CA was first found to be outdated. */
  const outdated = new Map<string, number>();
  return (wanted, standing) => {
    const authorities = new Set(certificatesIn(wanted));
    for (const pem of authorities) outdated.delete(pem);
    const kept = certificatesIn(standing).filter((pem) => {
      if (authorities.has(pem) || !isReadable(pem)) return false;
      const since = outdated.get(pem) ?? now();
      outdated.set(pem, since);
      return now() < since + overlapMs && ageOf(pem, now()) < 1;
    });
    return [...authorities, ...kept].join("");
  };
}

function isReadable(pem: string): boolean {
  try {
    return Number.isFinite(ageOf(pem, 0));
  } catch {
    return false;
  }
}
