// Describes the Envoy deployment (proxy) of each Gateway, and which Secrets and clusters each proxy must get.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import {
  type ClientSettings,
  type Cluster,
  collectorsOf,
  configurationOf,
  ed25519NameSuffix,
  type Listener,
  parseResourceUseKey,
  type Proxy,
  type ProxyPort,
  resourceUseKey,
  type TlsCertificate,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { hasGeoIpDatabases } from "../databases.ts";
import type { TranslationInputs } from "../inputs.ts";
import { asksForAgents } from "../../stored/index.ts";
import type { ClassView, GatewayView } from "../views.ts";
import { requestedAddresses } from "./address-requests.ts";
import type { CertificateView } from "./certificate.ts";
import { canWatchCgroup } from "./cgroup.ts";
import { restrictToHostAccess } from "./host-access.ts";
import { deploymentOf, type GatewayParameters, mergeDeployments } from "./parameters.ts";
import { inFlightBudgetOf } from "../namespace-budget.ts";
import { tlsUseOf } from "../backends/index.ts";

export type ProxySources = {
  readonly own: Table<Gateway>;
  readonly classes: Table<ClassView>;
  readonly parameters: Table<GatewayParameters>;
  readonly clientSettings: Table<ClientSettings>;
  readonly gateways: Table<GatewayView>;
  /** Keyed by Gateway key, those of its ListenerSets included. */
  readonly ports: Table<readonly ProxyPort[]>;
};

export function translateProxies(
  graph: Graph,
  { settings }: TranslationInputs,
  { own: ownGateways, classes, parameters, clientSettings, gateways, ports }: ProxySources,
): Table<Proxy> {
  return graph.map("proxies", {
    from: gateways,
    compute: (view, key): Proxy | undefined => {
      const gateway = ownGateways.get(key);
      if (!view.served || gateway === undefined) return undefined;
      const { infrastructure } = gateway.spec;
      const addresses = requestedAddresses(gateway.spec);
      const gatewayParameters = parameters.get(key);
      const mesh = classes.get(view.className)?.mesh;
      const clients = clientSettings.get(key);
      const deployment = mergeDeployments(
        deploymentOf(mesh),
        gatewayParameters?.kind === "valid" ? gatewayParameters.deployment : undefined,
      );
      return {
        namespace: view.namespace,
        name: view.name,
        uid: gateway.metadata.uid ?? "",
        generation: view.generation,
        className: view.className,
        ports: ports.get(key) ?? [],
        labels: infrastructure?.labels ?? {},
        annotations: infrastructure?.annotations ?? {},
        ...(addresses && { addresses }),
        deployment: restrictToHostAccess(deployment, view.namespace, mesh),
        ...(needsAgent(mesh) && { hasAgent: true }),
        ...((deployment.watchContainerMemory ?? !settings.lacksMemoryCgroup) &&
          canWatchCgroup(deployment, mesh) && { watchesCgroup: true }),
        ...(clients && { clients }),
        ...backendIdleTimeout(mesh),
        ...inFlightBudgetOf(mesh?.spec),
      };
    },
  });
}

/** An agent runs beside Envoy. It delivers modules, and only it can give Envoy a GeoIP database as a file. */
const needsAgent = (mesh: MeshConfig | undefined): boolean => asksForAgents(mesh?.spec) || hasGeoIpDatabases(mesh);

function backendIdleTimeout(mesh: MeshConfig | undefined): Pick<Proxy, "backendIdleTimeoutMs"> {
  const backendIdleTimeoutMs = parseDurationMs(mesh?.spec?.backends?.idleTimeout ?? "");
  return backendIdleTimeoutMs === undefined ? {} : { backendIdleTimeoutMs };
}

export type SecretTables = {
  readonly secrets: Table<TlsCertificate>;
  readonly secretUses: Table<ReadonlySet<string>>;
};

/** The certificates that listeners and backend clusters refer to by name, and the configurations that need each. */
export function createSecretTables(
  graph: Graph,
  listeners: Table<Listener>,
  certificates: Table<CertificateView>,
  clientCertificates: Table<string>,
  /** The table from `createBackendSecretUses`. */
  ofBackends: Table<string> = graph.source("noBackendSecretUses"),
): SecretTables {
  const certificatesOf = ({ filterChains }: Listener) => filterChains.flatMap(({ tls }) => tls?.certificates ?? []);
  const needed = graph.index("neededSecrets", listeners, certificatesOf);
  const clientSecrets = graph.index("shownSecrets", clientCertificates, (name) => [name]);
  const usesOfListeners = graph.index("listenerSecretUses", listeners, (listener) =>
    certificatesOf(listener).map((name) => resourceUseKey(listener.proxy, name)),
  );
  const usesOfGateways = graph.index("gatewaySecretUses", clientCertificates, (name, gateway) => [
    resourceUseKey(configurationOf(gateway), name),
  ]);
  const backendSecrets = graph.index("backendSecrets", ofBackends, (use) => [parseResourceUseKey(use).name]);
  const usesOfBackends = graph.index("backendSecretUses", ofBackends, (use) => [use]);
  return {
    secrets: graph.join<TlsCertificate>("secrets", {
      keysOf: [needed, clientSecrets, backendSecrets],
      compute: (name) => {
        const view = certificates.get(name.replace(ed25519NameSuffix, ""));
        return view?.kind === "usable" ? view.certificate : undefined;
      },
    }),
    secretUses: graph.join<ReadonlySet<string>>("secretUses", {
      keysOf: [usesOfListeners, usesOfGateways, usesOfBackends],
      compute: (key) => usesOfListeners.get(key) ?? usesOfGateways.get(key) ?? usesOfBackends.get(key),
      equal: Object.is,
    }),
  };
}

/**
 * Records which proxies use a cluster that has a client certificate of its own. Only these proxies get that
 * certificate's key.
 */
export const createBackendSecretUses = (graph: Graph, uses: Table<unknown>, clusters: Table<Cluster>): Table<string> =>
  graph.join<string>("secretsOfClusterUses", {
    keysOf: [
      graph.index("mutualClusterUses", uses, (_, use) =>
        tlsUseOf(parseResourceUseKey(use).name) === "mutual" ? [use] : [],
      ),
    ],
    compute: (use) => {
      const { proxy, name } = parseResourceUseKey(use);
      const certificate = clusters.get(name)?.tls?.clientCertificate;
      return certificate === undefined ? undefined : resourceUseKey(proxy, certificate);
    },
  });

/**
 * Which proxies need which cluster, by `resourceUseKey`: for virtual hosts (`byHosts`), or for listeners' TCP and UDP
 * proxies, collectors and extensions. Uses that `isDenied` are left out.
 */
export function createClusterUses(
  graph: Graph,
  byHosts: Table<ReadonlySet<string>>,
  listeners: Table<Listener>,
  isDenied: (use: string) => boolean = () => false,
): Table<ReadonlySet<string>> {
  const byListeners = graph.index(
    "listenerClusterUses",
    listeners,
    ({ proxy, filterChains, udp, accessLog, extensions = [] }) => [
      ...[{ ...(accessLog && { accessLog }) }, ...filterChains.flatMap(({ http }) => http ?? [])]
        .flatMap(collectorsOf)
        .map((cluster) => resourceUseKey(proxy, cluster)),
      ...extensions.flatMap(({ callouts }) => callouts.map((cluster) => resourceUseKey(proxy, cluster))),
      ...filterChains
        .flatMap(({ tcp }) => tcp?.backends ?? [])
        .flatMap(({ cluster, members = [] }) => [cluster, ...members].map((name) => resourceUseKey(proxy, name))),
      ...(udp?.cluster === undefined ? [] : [resourceUseKey(proxy, udp.cluster)]),
    ],
  );
  return graph.join<ReadonlySet<string>>("clusterUses", {
    keysOf: [byHosts, byListeners],
    compute: (key) => {
      if (isDenied(key)) return undefined;
      const [hosts, users] = [byHosts.get(key), byListeners.get(key)];
      return hosts && users ? hosts.union(users) : (hosts ?? users);
    },
    equal: Object.is,
  });
}
