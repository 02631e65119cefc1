// Decides how the revocation lists that are stored with the CAs for clients apply, and warns of gaps in them.
//
// The lists are stored with their CA, as in ingress-nginx: in a separate object they could change at another time, and
// `tls.frontend` has no field for one. If Envoy checks a whole chain, it rejects each certificate whose issuer has no
// list. We can tell from the bundle whether that works, so there is no setting, whose wrong value would lock all
// clients out or ignore a list. An unusable list makes its CAs unusable too, since Envoy would otherwise admit revoked
// certificates. We parse lists ourselves, so that `@gatewright/check` need not include `@peculiar/x509`.
import type { ClientValidation } from "../../core/ir/index.ts";
import { formatList, formatTime } from "../messages.ts";
import { crlEntryName, type RevocationList } from "./revocation-lists.ts";

export type NamedAuthority = {
  /** The CA's subject, for messages. The other names are encoded as by `encodedNamesOf`. */
  readonly title: string;
  readonly subject: string;
  readonly issuer: string;
  readonly key: string;
  /** The distribution points that the CA's certificate names: where the lists that cover it come from. */
  readonly points: readonly string[];
};

export type Revocation = {
  readonly scope: NonNullable<ClientValidation["revocation"]>;
  readonly warnings: readonly string[];
};

/**
 * Decides whether Envoy checks a client's whole chain for revocation, or only the client's own certificate. Envoy
 * rejects any checked certificate that no list covers, even a root. So we let it check the whole chain only if there
 * are lists that cover the CAs too.
 */
export function decideRevocationScope(
  authorities: readonly NamedAuthority[],
  lists: readonly RevocationList[],
): Revocation {
  const byIssuer = Map.groupBy(lists, ({ issuer }) => issuer);
  const hasListOfClients = ({ subject, key }: NamedAuthority) =>
    byIssuer.get(subject)?.some(({ signer = key, scope }) => signer === key && scope.only !== "authorities");
  const subjects = new Set(authorities.map(({ subject }) => subject));
  const isCovered = ({ issuer, points }: NamedAuthority) =>
    subjects.has(issuer) &&
    byIssuer
      .get(issuer)
      ?.some(
        ({ scope }) =>
          scope.only !== "clients" && (scope.points.length === 0 || scope.points.some((each) => points.includes(each))),
      );
  const withList = authorities.filter(({ subject }) => byIssuer.has(subject));
  const uncovered = withList.filter((each) => !isCovered(each));
  const parents = new Set(authorities.flatMap(({ subject, issuer }) => (subject === issuer ? [] : issuer)));
  const withoutList = authorities.filter((each) => !hasListOfClients(each) && !parents.has(each.subject));
  const titles = (some: readonly NamedAuthority[]) => formatList(some.map(({ title }) => JSON.stringify(title)));
  const roots = new Set(withList.flatMap(({ subject, issuer }) => (subject === issuer ? subject : [])));
  // Whether a list could revoke an intermediate CA: one in `ca.crt`, or one that only clients present.
  const couldRevokeAuthority =
    lists.some(({ issuer }) => parents.has(issuer)) || (roots.size > 0 && byIssuer.size > roots.size);
  return {
    scope: withList.length > 0 && uncovered.length === 0 ? "chain" : "leaf",
    warnings: [
      withoutList.length > 0 &&
        `no ${crlEntryName} has a revocation list from ${titles(withoutList)}, so client certificates from that CA are rejected`,
      couldRevokeAuthority &&
        uncovered.length > 0 &&
        `revoked intermediate CAs are still accepted: the issuer of ${titles(uncovered)} is missing, or has no list whose scope includes that certificate`,
    ].filter((warning) => warning !== false),
  };
}

const weekMs = 7 * 86_400_000;

/**
 * When to warn that a list will expire: in the last quarter of its life, but at most a week before its end. A CA that
 * renews its list in time has done so by then.
 */
const warningTimeOf = ({ thisUpdateMs, nextUpdateMs = Infinity }: RevocationList): number =>
  nextUpdateMs - Math.min(weekMs, Math.floor((nextUpdateMs - thisUpdateMs) / 4));

/** The times at which `crlValidityWarning` changes. */
export const crlDeadlines = (lists: readonly RevocationList[]): readonly number[] =>
  lists.flatMap((list) => [list.thisUpdateMs, warningTimeOf(list), list.nextUpdateMs ?? Infinity]);

const expiryOf = ({ nextUpdateMs = Infinity }: RevocationList): number => nextUpdateMs;

/** The lists of each CA and scope. */
const groupByCaAndScope = (lists: readonly RevocationList[]): readonly (readonly RevocationList[])[] => [
  ...Map.groupBy(lists, ({ issuer, signer, scope }) => JSON.stringify([issuer, signer, scope])).values(),
];

export type CrlExpiryDates = { readonly warningMs: number; readonly expiryMs: number };

/**
 * The earliest time at which a CA is left without a valid list, and when statuses begin to warn of that. Undefined if
 * no list expires.
 */
export function crlExpiryDatesOf(lists: readonly RevocationList[]): CrlExpiryDates | undefined {
  const newest = groupByCaAndScope(lists).map((group) =>
    group.reduce((last, each) => (expiryOf(each) > expiryOf(last) ? each : last)),
  );
  const expiryMs = Math.min(...newest.map(expiryOf));
  return expiryMs === Infinity ? undefined : { warningMs: Math.min(...newest.map(warningTimeOf)), expiryMs };
}

export function crlValidityWarning(lists: readonly RevocationList[], nowMs: number): string | undefined {
  const superseded = supersededCrls(lists, nowMs);
  const ages = lists.flatMap((list, index) => {
    const age = superseded.has(list) ? undefined : describeCrlValidity(list, nowMs);
    return age === undefined ? [] : `list ${index + 1} of ${crlEntryName} ${age}`;
  });
  return ages.length === 0 ? undefined : formatList(ages, "; ");
}

/**
 * The lists whose age does not matter. Of the lists of one CA and scope, Envoy needs only one that is valid, so the one
 * that lasts longest makes the others superfluous.
 */
function supersededCrls(lists: readonly RevocationList[], nowMs: number): ReadonlySet<RevocationList> {
  return new Set(
    groupByCaAndScope(lists).flatMap((group) => {
      const valid = group.filter((list) => list.thisUpdateMs <= nowMs && nowMs < expiryOf(list));
      const lastEnd = Math.max(...valid.map(expiryOf));
      const last = valid.find((list) => expiryOf(list) === lastEnd);
      return last === undefined ? [] : group.filter((list) => list !== last);
    }),
  );
}

function describeCrlValidity(list: RevocationList, nowMs: number): string | undefined {
  const { thisUpdateMs, nextUpdateMs = Infinity } = list;
  const rejected = "all clients of its CA are rejected";
  if (nowMs < thisUpdateMs) return `is not valid before ${formatTime(thisUpdateMs)}, and until then ${rejected}`;
  if (nowMs >= nextUpdateMs) return `expired at ${formatTime(nextUpdateMs)}, so ${rejected}`;
  return nowMs >= warningTimeOf(list) ? `expires at ${formatTime(nextUpdateMs)}, and then ${rejected}` : undefined;
}
