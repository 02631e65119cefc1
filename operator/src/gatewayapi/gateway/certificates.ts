// Builds the tables of the TLS Secrets in use, with expiry warnings. If a Secret becomes invalid or Envoy NACKs it, its
// last good certificate stays in effect.
import type { Gateway, ListenerSet } from "@gatewright/crd-types/gateway/v1";
import { secretOfCertificate } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { indexTlsRefs } from "../backends/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { lastGoodCertificates, lastKnownGood, type UsableCertificate } from "../last-known-good.ts";
import { formatTime } from "../messages.ts";
import { type CertificateUse, certQuarantineKey, describeRejection } from "../rejections.ts";
import { warningTimeOf } from "../trust/index.ts";
import type { ListenerSetAdmission } from "./admissions.ts";
import { type CertificateView, parseTlsSecret } from "./certificate.ts";
import { secretKeysOf } from "./secret-refs.ts";

export type CertificateTables = {
  /** The Secrets that Gateways, ListenerSets and backends refer to, by Secret key. Each version is parsed once. */
  readonly certificates: Table<CertificateView>;
  /** Warnings about a certificate's validity period, by Secret key. */
  readonly ages: Table<string>;
  /** The keys of the Secrets whose certificate is not valid now. */
  readonly lapsed?: Table<true>;
  /** When each of these warnings next begins or ends, in milliseconds. */
  readonly deadlines?: Table<number>;
};

/**
 * A second key in `certificates`, which has an entry while listeners and backends share a Secret whose certificate only
 * backends can get. Envoy then needs two secrets.
 */
export const backendSecretKeyOf = (secret: string): string => `${secret}+backend`;

export function createCertificates(
  graph: Graph,
  inputs: TranslationInputs,
  gateways: Table<Gateway>,
  admissions: Table<ListenerSetAdmission>,
): Required<CertificateTables> {
  const { store, clock, quarantine } = inputs;
  const { Secret, ListenerSet } = store.objects;
  const gatewayCertificateRefs = graph.index("certificateRefs", gateways, ({ metadata, spec }) =>
    secretKeysOf(
      metadata.namespace ?? "",
      spec.listeners.flatMap(({ tls }) => tls?.certificateRefs ?? []),
    ),
  );
  // Skip the certificates of ListenerSets that no Gateway admits.
  const sets = graph.map("takenListenerSets", {
    from: admissions,
    compute: (admission, key): ListenerSet | undefined =>
      admission.refusal === undefined ? ListenerSet.get(key) : undefined,
    equal: Object.is,
  });
  const listenerSetCertificateRefs = graph.index("certificateRefsOfSets", sets, ({ metadata, spec }) =>
    secretKeysOf(
      metadata.namespace ?? "",
      spec.listeners.flatMap(({ tls }) => tls?.certificateRefs ?? []),
    ),
  );
  const backendRefs = [
    graph.index("clientCertificateRefs", gateways, ({ metadata, spec }) =>
      secretKeysOf(metadata.namespace ?? "", [spec.tls?.backend?.clientCertificateRef ?? []].flat()),
    ),
    ...indexTlsRefs(graph, store, "certificateRefs", (refs, namespace) => secretKeysOf(namespace, refs.certificates)),
  ];
  const backendCopies = backendRefs.map((table) =>
    graph.index(`${table.name} apart`, table, (_, key) => [backendSecretKeyOf(key)]),
  );
  const isOfListener = (key: string) =>
    (gatewayCertificateRefs.get(key) ?? listenerSetCertificateRefs.get(key)) !== undefined;

  const rejectionOf = ({ certificate }: UsableCertificate, use: CertificateUse) =>
    describeRejection(quarantine, certQuarantineKey(certificate, use), "the certificate");
  const listenerFaultOf = (view: UsableCertificate) => view.listenerFault ?? rejectionOf(view, "listener");

  /** The certificate of the Secret `key`, or else the last one without a fault of those that `entry` remembers. */
  function currentOrLastGood(key: string, entry: string, isForListeners: () => boolean): CertificateView | undefined {
    const secret = Secret.get(key);
    if (secret === undefined) return undefined;
    const faultOf = (view: UsableCertificate) => {
      const ofListeners = listenerFaultOf(view);
      return rejectionOf(view, "any") ?? (ofListeners !== undefined && isForListeners() ? ofListeners : undefined);
    };
    const view = parseTlsSecret(secret);
    const fault = view.kind === "unusable" ? view.message : faultOf(view);
    if (fault === undefined) return view;
    // A Secret that is written in two steps, or wrongly, must not take its hosts down. A recreated Secret does not
    // inherit its predecessor's certificate, since deleting a Secret is how its owner ends the use of a key.
    const lastGood = lastGoodCertificates(lastKnownGood(inputs, "Secret", entry), secret.metadata.uid);
    const last = lastGood.find((each) => faultOf(each) === undefined);
    return last === undefined ? { kind: "unusable", message: fault } : { ...last, fault };
  }

  const certificates = graph.join<CertificateView>("certificates", {
    keysOf: [gatewayCertificateRefs, listenerSetCertificateRefs, ...backendRefs, ...backendCopies],
    compute: (entry) => {
      const key = secretOfCertificate(entry);
      if (entry === key) return currentOrLastGood(key, entry, () => isOfListener(key));
      const view = isOfListener(key) ? currentOrLastGood(key, entry, () => false) : undefined;
      if (view?.kind !== "usable" || listenerFaultOf(view) === undefined) return undefined;
      return { ...view, certificate: { ...view.certificate, name: entry } };
    },
  });
  // Only these tables read the time, so that the passing of time recomputes a referrer only if a result changes.
  const mapWithClock = <T>(name: string, compute: (view: UsableCertificate, nowMs: number) => T | undefined) =>
    graph.map(name, {
      from: certificates,
      compute: (view) => {
        const nowMs = clock?.get("now");
        return view.kind === "usable" && nowMs !== undefined ? compute(view, nowMs) : undefined;
      },
    });
  return {
    certificates,
    ages: mapWithClock("certificateAges", expiryWarning),
    lapsed: mapWithClock(
      "lapsedCertificates",
      (view, nowMs) => nowMs < view.notBeforeMs || nowMs > view.notAfterMs || undefined,
    ),
    deadlines: mapWithClock("certificateDeadlines", (view, nowMs) =>
      [view.notBeforeMs, warningTimeOf(view), view.notAfterMs + 1].find((ms) => ms > nowMs),
    ),
  };
}

function expiryWarning(view: UsableCertificate, nowMs: number): string | undefined {
  const { notBeforeMs, notAfterMs, endingIssuer } = view;
  const what = endingIssuer === undefined ? "the certificate" : `the intermediate CA ${endingIssuer} in its chain`;
  if (nowMs > notAfterMs) return `${what} expired at ${formatTime(notAfterMs)}`;
  if (nowMs < notBeforeMs) return `the certificate is not valid before ${formatTime(notBeforeMs)}`;
  return nowMs >= warningTimeOf(view) ? `${what} expires at ${formatTime(notAfterMs)}` : undefined;
}
