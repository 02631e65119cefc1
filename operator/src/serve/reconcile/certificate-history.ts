// Chooses the earlier certificates of a Secret that must outlast any number of renewals, which Envoy may all reject.
// An ACK alone cannot tell which one is good: Envoy may answer late, a replica may have no Envoy, and Envoy accepts a
// certificate unchecked while its listener lacks another secret.
import { type LastKnownGood, withEarlierCertificates } from "../../gatewayapi/index.ts";
import { buildSecret } from "../../xds/index.ts";

export type CertificateHistory = {
  /** Adds the earlier certificates to the entry that replaces `before`. */
  readonly renew: (next: LastKnownGood, before: LastKnownGood | undefined) => LastKnownGood;
  /** Notes Envoy's ACK or NACK for a version of the secret that `entry` has. */
  readonly answered: (entry: LastKnownGood, version: string, isAccepted: boolean) => void;
  readonly forget: (key: string) => void;
};

/** Certificates by their chains. */
type Marks = {
  current: string;
  sinceMs: number;
  /** The last two that an Envoy has accepted, newest first. */
  accepted: readonly string[];
  /** The first one since Envoy's last answer. It gets no other until it has answered that. */
  awaited: string | undefined;
  /** The last one that stayed for `lastingMs`, in which the Envoys of other replicas would have rejected it. */
  lasting: string;
};

const lastingMs = 60_000;

export function createCertificateHistory(now: () => number): CertificateHistory {
  const marksByKey = new Map<string, Marks>();

  function marksAfter(key: string, chain: string): Marks {
    // Envoys that had the first one before this replica started do not answer for it.
    const marks = marksByKey.getOrInsert(key, {
      current: chain,
      sinceMs: now(),
      accepted: [chain],
      awaited: undefined,
      lasting: chain,
    });
    if (marks.current === chain) return marks;
    if (now() - marks.sinceMs >= lastingMs) marks.lasting = marks.current;
    marks.awaited ??= chain;
    return Object.assign(marks, { current: chain, sinceMs: now() });
  }

  return {
    renew: (next, before) => {
      if (next.kind !== "Secret") return next;
      const { accepted, awaited, lasting } = marksAfter(next.key, next.certificate.certificate.certificateChain);
      return withEarlierCertificates(next, before, new Set([...accepted, awaited ?? lasting, lasting]));
    },
    answered: (entry, version, isAccepted) => {
      const marks = marksByKey.get(entry.key);
      if (entry.kind !== "Secret" || marks === undefined) return;
      const chain = [entry.certificate, ...(entry.earlier ?? [])].find(
        ({ certificate }) => buildSecret(certificate).encoded?.version === version,
      )?.certificate.certificateChain;
      marks.awaited = chain === marks.current ? undefined : marks.current;
      if (isAccepted && chain !== undefined) marks.accepted = [...new Set([chain, ...marks.accepted])].slice(0, 2);
    },
    forget: (key) => marksByKey.delete(key),
  };
}
