// The metrics for the expiry of certificates, CAs and revocation lists, which the alerts use.
import { X509Certificate } from "node:crypto";
import { secretOfCertificate, type TlsCertificate } from "../core/ir/index.ts";
import { splitCertificates } from "../core/lib/index.ts";
import type { MetricDefinition, MetricSample } from "../core/telemetry/index.ts";
import { firstToExpire, subjectTitleOf, warningTimeOf } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";

type ExpirySources = Pick<Reconciler, "ir"> & {
  readonly translation: Pick<Reconciler["translation"], "authorityDates" | "listDates">;
};

/** The bundles of the operator's own CAs, by the key of their Secret. Each begins with the CA that signs. */
export type OperatorCaBundles = () => ReadonlyMap<string, string>;

export const expiryMetrics = (tables: ExpirySources, operatorCas: OperatorCaBundles): readonly MetricDefinition[] => [
  {
    name: "gatewright_certificate_expiry_timestamp_seconds",
    help: "When the certificate of a Secret that Envoys present expires, or an intermediate CA in its chain.",
    kind: "gauge",
    labels: ["secret"],
    read: () => certificateSamples(tables, "expiryMs"),
  },
  {
    name: "gatewright_certificate_overdue_timestamp_seconds",
    help: "When the renewal of such a certificate becomes overdue, and statuses start to warn of it.",
    kind: "gauge",
    labels: ["secret"],
    read: () => certificateSamples(tables, "warningMs"),
  },
  {
    name: "gatewright_ca_expiry_timestamp_seconds",
    help: "When a CA that Envoys trust, or that the operator signs with, expires. Of certificates with the same subject, the latest counts.",
    kind: "gauge",
    labels: ["object", "subject"],
    read: () => [...caExpiries(tables), ...operatorCaExpiries(operatorCas)],
  },
  {
    name: "gatewright_revocation_list_expiry_timestamp_seconds",
    help: "When the first CA of an object is left without a valid revocation list.",
    kind: "gauge",
    labels: ["object"],
    read: () => revocationListSamples(tables, "expiryMs"),
  },
  {
    name: "gatewright_revocation_list_overdue_timestamp_seconds",
    help: "When a revocation list of an object becomes overdue, and statuses start to warn of it.",
    kind: "gauge",
    labels: ["object"],
    read: () => revocationListSamples(tables, "warningMs"),
  },
];

type ExpiryTimes = { readonly expiryMs: number; readonly warningMs: number };

const parsedTimes = new WeakMap<TlsCertificate, ExpiryTimes>();

function expiryTimesOf({ certificateChain }: TlsCertificate): ExpiryTimes {
  const issuers = splitCertificates(certificateChain)
    .slice(1)
    .map((pem) => new X509Certificate(pem));
  const leaf = new X509Certificate(certificateChain);
  const earliestExpiring = firstToExpire(leaf, issuers);
  const validity = {
    notBeforeMs: leaf.validFromDate.getTime(),
    notAfterMs: earliestExpiring.validToDate.getTime(),
    ...(earliestExpiring !== leaf && { endingIssuer: subjectTitleOf(earliestExpiring) }),
  };
  return { expiryMs: validity.notAfterMs, warningMs: warningTimeOf(validity) };
}

const certificateSamples = ({ ir: { secrets } }: ExpirySources, time: keyof ExpiryTimes): readonly MetricSample[] =>
  [...secrets.keys()].flatMap((name) => {
    const secret = secrets.get(name);
    if (secret === undefined) return [];
    const times = parsedTimes.get(secret) ?? expiryTimesOf(secret);
    parsedTimes.set(secret, times);
    return [{ labels: { secret: secretOfCertificate(name) }, value: times[time] / 1000 }];
  });

const caExpiries = ({ translation: { authorityDates } }: ExpirySources): readonly MetricSample[] =>
  [...authorityDates.keys()].flatMap((object) =>
    [...Map.groupBy(authorityDates.get(object) ?? [], ({ title }) => title)].map(([subject, copies]) => ({
      labels: { object, subject },
      value: Math.max(...copies.map(({ notAfterMs }) => notAfterMs)) / 1000,
    })),
  );

const operatorCaExpiries = (operatorCas: OperatorCaBundles): readonly MetricSample[] =>
  [...operatorCas()].map(([secret, pem]) => {
    const authority = new X509Certificate(pem);
    const labels = { object: `Secret ${secret}`, subject: subjectTitleOf(authority) };
    return { labels, value: authority.validToDate.getTime() / 1000 };
  });

const revocationListSamples = (
  { translation: { listDates } }: ExpirySources,
  time: keyof ExpiryTimes,
): readonly MetricSample[] =>
  [...listDates.keys()].flatMap((object) => {
    const dates = listDates.get(object);
    return dates === undefined ? [] : [{ labels: { object }, value: dates[time] / 1000 }];
  });
