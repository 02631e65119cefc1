// Finds the certificates and CA bundles that Envoy NACKs, and quarantines their objects (leaves them out until they
// change). Each `yield` sends Envoy a dry run, a test resource, and returns its error, or undefined if it is valid.
import { caQuarantineKey, certQuarantineKey, tlsTextOf } from "../../gatewayapi/index.ts";
import {
  type ConfigurationKey,
  type FilterChain,
  type Ir,
  type Listener,
  parseResourceUseKey,
  type TlsCertificate,
} from "../../core/ir/index.ts";
import { parsePem } from "../../core/lib/index.ts";
import { isStoredKind, type Store } from "../../core/store/index.ts";
import { buildDryRunCluster, buildDryRunListener, type SecretMaterial, trustBundleName } from "../../xds/index.ts";
import { type DryRunRequest, type DryRunSearch, findFailingParts } from "./dry-runs.ts";
import type { ReconcilerTables } from "./tables.ts";

/** Returns a function that quarantines the object with this key, unless it has changed since this call. */
type QuarantinerOf = (suspect: string) => (error: string) => void;

export type SearchContext = Pick<ReconcilerTables, "ir" | "xds" | "translation"> & {
  readonly store: Store;
  readonly proxy: ConfigurationKey;
  readonly accuse: QuarantinerOf;
  /** Whether the object is in quarantine already. */
  readonly isHeld: (suspect: string) => boolean;
};

/** The secrets from which Envoy builds one TLS context: that of a filter chain, or of a backend in `namespace`. */
export type TlsContext = { readonly certificates: readonly string[]; readonly bundle: string | undefined } & (
  | { readonly listener: Listener; readonly chain: FilterChain }
  | { readonly namespace: string }
);

export const tlsContextsOfListener = (listener: Listener): readonly TlsContext[] =>
  listener.filterChains.flatMap((chain) =>
    chain.tls
      ? [{ listener, chain, certificates: chain.tls.certificates, bundle: chain.tls.clients?.authorities }]
      : [],
  );

/**
 * The TLS contexts that have one of these secrets. Envoy builds a context when it has all its secrets, and then rejects
 * whichever came last.
 */
export function tlsContextsUsingSecrets(
  ir: Ir,
  proxy: ConfigurationKey,
  secrets: ReadonlySet<string>,
): readonly TlsContext[] {
  const listenerTls = [...ir.listeners.keys()].flatMap((key) => {
    const listener = ir.listeners.get(key);
    return listener?.proxy === proxy ? tlsContextsOfListener(listener) : [];
  });
  const backendTls = [...ir.clusterUses.keys()].map(parseResourceUseKey).flatMap((use): TlsContext[] => {
    const cluster = use.proxy === proxy ? ir.clusters.get(use.name) : undefined;
    if (cluster?.tls === undefined) return [];
    const { clientCertificate = [], authorities } = cluster.tls;
    const bundle = authorities.kind === "bundle" ? authorities.pem : undefined;
    return [{ namespace: cluster.origin.namespace, certificates: [clientCertificate].flat(), bundle }];
  });
  return [...listenerTls, ...backendTls].filter(
    ({ certificates, bundle }) =>
      certificates.some((name) => secrets.has(name)) || (bundle !== undefined && secrets.has(trustBundleName(bundle))),
  );
}

const clusterDryRun = (parts: readonly { readonly material: SecretMaterial }[]): DryRunRequest => ({
  type: "cluster",
  build: (mark) =>
    buildDryRunCluster(
      parts.map(({ material }) => material),
      mark,
    ),
});

/** Tries each certificate, and each object with CAs, on its own. Returns whether Envoy rejects any. */
export function* quarantineBadSecrets(contexts: readonly TlsContext[], context: SearchContext): DryRunSearch<boolean> {
  const { ir, accuse: quarantinerOf } = context;
  const certificatesOf = (tlsContexts: readonly TlsContext[]): ReadonlySet<TlsCertificate> =>
    new Set(tlsContexts.flatMap(({ certificates }) => certificates.flatMap((name) => ir.secrets.get(name) ?? [])));
  // Each quarantiner is made before the first dry run, so that a Secret that is repaired meanwhile is not accused.
  const toCandidate = (material: TlsCertificate) => ({
    material,
    hold: quarantinerOf(certQuarantineKey(material, "any")),
  });
  const backendTls = [...certificatesOf(contexts.filter((each) => "namespace" in each))].map(toCandidate);
  const quicCertificates = certificatesOf(contexts.filter((each) => "listener" in each && each.listener.quic));
  const listenerTls = [...certificatesOf(contexts.filter((each) => "listener" in each))].map((certificate) => ({
    certificate,
    isForQuic: quicCertificates.has(certificate),
    ...toCandidate(certificate),
    holdForListeners: quarantinerOf(certQuarantineKey(certificate, "listener")),
  }));
  const clusterCandidates = [...backendTls, ...caCandidatesOf(contexts, context)];

  const failed = new Map<(typeof listenerTls)[number], string>();
  yield* findFailingParts(
    listenerTls,
    (parts) => ({ type: "listener", build: (mark) => buildDryRunListener(parts, mark) }),
    (candidate, error) => failed.set(candidate, error),
  );
  for (const [candidate, error] of failed) {
    const suitsBackends = (yield clusterDryRun([candidate])) === undefined;
    (suitsBackends ? candidate.holdForListeners : candidate.hold)(error);
  }
  return (
    (yield* findFailingParts(clusterCandidates, clusterDryRun, ({ hold }, error) => hold(error))) || failed.size > 0
  );
}

/** The base64 of a PEM block, however its lines are broken. */
const pemPayloadOf = (block: string) => block.replaceAll(/-----[A-Z\d ]+-----|\s|\\[rn]/g, "");

/** The CA certificates that the contexts' bundles have from each object, with `hold`, which quarantines it. */
function caCandidatesOf(
  contexts: readonly TlsContext[],
  { translation, store, proxy, accuse: quarantinerOf }: SearchContext,
) {
  const byNamespace = Map.groupBy(
    contexts.filter(({ bundle }) => bundle !== undefined),
    (each) => ("namespace" in each ? each.namespace : undefined),
  );
  if (byNamespace.size === 0) return [];
  const objects = [...translation.authorityDates.keys()].flatMap((authority) => {
    const [, kind = "", key = ""] = /(\w+) (.*)/.exec(authority) ?? [];
    const text = isStoredKind(kind) ? tlsTextOf(store.objects[kind].get(key)) : undefined;
    return text === undefined ? [] : [{ kind, key, payloads: parsePem(text).map((block) => pemPayloadOf(block.text)) }];
  });
  return [...byNamespace].flatMap(([namespace, users]) => {
    const blocks = [...new Set(users.map(({ bundle = "" }) => bundle))].flatMap((bundle) => parsePem(bundle));
    const byPayload = new Map(blocks.map(({ text }) => [pemPayloadOf(text), text]));
    return objects.flatMap(({ kind, key, payloads }) => {
      const isReachable = namespace === undefined || !key.includes("/") || key.startsWith(`${namespace}/`);
      const material = isReachable ? payloads.flatMap((each) => byPayload.get(each) ?? []).join("\n") : "";
      if (material === "") return [];
      const suspect = caQuarantineKey(`${kind} ${key}`, namespace === undefined ? { proxy } : { namespace });
      return [{ material, hold: quarantinerOf(suspect) }];
    });
  });
}
