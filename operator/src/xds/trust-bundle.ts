// A CA bundle is an SDS resource that is named after its content. A change therefore changes each cluster and filter
// chain that trusts it, and Envoy drains their connections. Under a fixed name, a connection that a removed CA has
// authenticated would stay open for as long as it is used. Inline, each listener and cluster would carry a copy. For
// the same reason, TLS sessions are not resumed where clients need a certificate: a resumed session skips the check.
import { hash } from "node:crypto";
import type { CertificateValidationContextSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/common_pb";
import type { CommonTlsContextSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/tls_pb";
import { type Cluster, type Ir, type Listener, parseResourceUseKey, resourceUseKey } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import { adsConfigSource, type Init } from "../core/proto/index.ts";
import { inlineSource } from "../filters/index.ts";
import type { ResourceBuild } from "./resource.ts";
import { secretOf } from "./secret.ts";

const bundleNamePrefix = "trust|";
const bundleNameCache = new Map<string, string>();
const maxCachedNames = 256;

/**
 * The resource name of a CA bundle, shared by all its users. It depends on the content, so new CAs change the filter
 * chain or cluster, and Envoy drains the connections that the old CAs admitted. No Secret's name contains `|`.
 */
export function trustBundleName(pem: string): string {
  if (bundleNameCache.size >= maxCachedNames && !bundleNameCache.has(pem)) bundleNameCache.clear();
  return bundleNameCache.getOrInsertComputed(pem, () => bundleNamePrefix + hash("sha256", pem, "base64url"));
}

export const buildTrustBundle = (name: string, pem: string): ResourceBuild =>
  secretOf(name, { case: "validationContext", value: { trustedCa: inlineSource(pem) } });

/** The peer's certificate must be issued by these CAs and satisfy `rules`. */
export const validationContextFor = (
  pem: string,
  rules: Init<typeof CertificateValidationContextSchema>,
): NonNullable<Init<typeof CommonTlsContextSchema>["validationContextType"]> => ({
  case: "combinedValidationContext",
  value: {
    defaultValidationContext: rules,
    validationContextSdsSecretConfig: { name: trustBundleName(pem), sdsConfig: adsConfigSource() },
  },
});

type TrustBundles = {
  /** CA certificates in PEM, by `trustBundleName`. */
  readonly bundles: Table<string>;
  /** Keyed by `resourceUseKey(proxy, name)`. */
  readonly uses: readonly Table<unknown>[];
};

/** What listeners and clusters trust, each bundle once. */
export function createTrustBundles(graph: Graph, { listeners, clusters, clusterUses }: Ir): TrustBundles {
  const namesOf = (bundles: readonly string[]) => bundles.map(trustBundleName);
  const ofListeners = graph.index("xds listener trust", listeners, (listener) =>
    namesOf(caBundlesOfListener(listener)),
  );
  const ofClusters = graph.index("xds cluster trust", clusters, (cluster) => namesOf(caBundlesOfCluster(cluster)));

  const bundles = graph.join<string>("xds trust bundles", {
    keysOf: [ofListeners, ofClusters],
    compute: (name) => {
      const candidateBundles = [
        ...valuesOfKeys(ofListeners.get(name), listeners).flatMap(caBundlesOfListener),
        ...valuesOfKeys(ofClusters.get(name), clusters).flatMap(caBundlesOfCluster),
      ];
      return candidateBundles.find((pem) => trustBundleName(pem) === name);
    },
  });

  const clusterTrust = graph.join<string>("xds cluster trust of proxies", {
    keysOf: [clusterUses],
    compute: (key) => {
      const { proxy, name } = parseResourceUseKey(key);
      const cluster = clusters.get(name);
      const [pem] = cluster === undefined ? [] : caBundlesOfCluster(cluster);
      return pem === undefined ? undefined : resourceUseKey(proxy, trustBundleName(pem));
    },
  });
  return {
    bundles,
    uses: [
      graph.index("xds listener trust uses", listeners, (listener) =>
        namesOf(caBundlesOfListener(listener)).map((name) => resourceUseKey(listener.proxy, name)),
      ),
      graph.index("xds cluster trust uses", clusterTrust, (use) => [use]),
    ],
  };
}

const caBundlesOfListener = ({ filterChains }: Listener): readonly string[] =>
  filterChains.flatMap(({ tls, mtls }) => tls?.clients?.authorities ?? mtls?.roots ?? []);

const caBundlesOfCluster = ({ tls, mtls }: Cluster): readonly string[] =>
  tls?.authorities.kind === "bundle" ? [tls.authorities.pem] : [mtls?.roots ?? []].flat();

const valuesOfKeys = <V>(keys: ReadonlySet<string> | undefined, table: Table<V>): readonly V[] =>
  [...(keys ?? [])].flatMap((key) => table.get(key) ?? []);
