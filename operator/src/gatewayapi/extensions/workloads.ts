// Lists the workloads, also called sites, at which TrafficExtensions can run: Gateways, and Services of the mesh.
import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import {
  configurationTraits,
  type ConfigurationKey,
  configurationOf,
  type GatewayKey,
  nodesConfiguration,
  type Proxy,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { ModulePolicy, WantedModule } from "../../modules/index.ts";
import type { TranslationInputs, TranslationSettings } from "../inputs.ts";
import { meshSettingsOf, type MeshView } from "../mesh/index.ts";
import { modulePolicyOf } from "../module-policy.ts";
import type { AttachmentView, ClassView } from "../views.ts";
import type { ServiceExtensions } from "./of-services.ts";
import type { ServiceUse } from "./service-uses.ts";

/** Keyed by `Gateway namespace/name` or `Service namespace/name`. */
export type ExtensionWorkload = {
  readonly kind: "Gateway" | "Service";
  readonly proxy: ConfigurationKey;
  readonly namespace: string;
  readonly name: string;
  /** The labels of the Gateway's pods, or the Service's selector. */
  readonly labels: Readonly<Record<string, string>>;
  /** The ports that have a TCP listener. */
  readonly ports: readonly number[];
  readonly policy: ExtensionPolicy;
  /** For a Gateway: the Services whose extensions it runs. Never empty. */
  readonly services?: readonly ServiceAtGateway[];
};

/** A Service as extensions and EnvoyFilters see it at one Gateway. */
export type ServiceAtGateway = Pick<ExtensionWorkload, "kind" | "namespace" | "name" | "labels" | "policy"> & {
  /** The Service's TrafficExtensions by their keys, each with the ports of the listeners that need it. */
  readonly extensions: readonly { readonly key: string; readonly ports: readonly number[] }[];
};

/** What the MeshConfig of a class says about extensions. */
export type ExtensionPolicy = Pick<MeshConfigSpec, "modules" | "trafficExtensions"> & {
  readonly className: string;
  readonly rootNamespace: string;
  readonly delivery: ModulePolicy;
  readonly envoy?: WantedModule["envoy"];
};

export function extensionPolicyOf(
  className: string,
  config: ClassView["mesh"],
  settings: TranslationSettings,
): ExtensionPolicy {
  const { rootNamespace = settings.rootNamespace, modules = {}, trafficExtensions = {} } = config?.spec ?? {};
  const { image, imagePullSecrets = [], env = {}, scheduling: { tolerations = [] } = {} } = config?.spec?.proxy ?? {};
  const patches = config?.spec?.proxy?.patches?.some(({ kind }) => kind === "TrialPod") && config.spec.proxy.patches;
  const envoy = {
    ...(image !== undefined && { image }),
    imagePullSecrets,
    env,
    tolerations,
    ...(patches && { patches }),
  };
  return { className, rootNamespace, modules, trafficExtensions, delivery: modulePolicyOf(config), envoy };
}

export type WorkloadSources = {
  readonly classes: Table<ClassView>;
  readonly proxies: Table<Proxy, GatewayKey>;
  readonly mesh: Table<MeshView>;
  readonly attachments: Table<AttachmentView>;
  readonly serviceExtensions: ServiceExtensions;
  readonly serviceUses: Table<readonly ServiceUse[]>;
};

export function createWorkloads(
  graph: Graph,
  { store, settings }: TranslationInputs,
  { classes, proxies, mesh, attachments, serviceExtensions, serviceUses: uses }: WorkloadSources,
): Table<ExtensionWorkload> {
  const servicesOf = graph.index("extendedServicesOfGateways", uses, (all) => [
    ...new Set(all.map(({ gateway }) => gateway)),
  ]);

  function servicesAt(gateway: string, policy: ExtensionPolicy): readonly ServiceAtGateway[] {
    return [...(servicesOf.get(gateway) ?? [])].toSorted().flatMap((service) => {
      const own = (uses.get(service) ?? []).filter((use) => use.gateway === gateway && use.hasRequests);
      const extensions = (serviceExtensions.atGateways.get(service) ?? [])
        .filter(({ isStated }) => isStated || policy.trafficExtensions?.atGateways)
        .map(({ key, ports }) => {
          const matched = own.filter((use) => ports.some(({ port }) => port === use.port));
          return { key, ports: tcpPorts(matched.map(({ listenerPort: port }) => ({ port }))) };
        })
        .filter(({ ports }) => ports.length > 0);
      if (extensions.length === 0) return [];
      const [namespace = "", name = ""] = service.split("/");
      const labels = store.objects.Service.get(service)?.spec?.selector ?? {};
      return { kind: "Service", namespace, name, labels, policy, extensions } as const;
    });
  }

  function gatewayWorkload(key: string): ExtensionWorkload | undefined {
    const proxy = proxies.get(key);
    if (proxy === undefined) return undefined;
    const { namespace, name, className } = proxy;
    // The labels that `infra/metadata.ts` gives the Gateway's pods.
    const labels = {
      ...proxy.labels,
      "app.kubernetes.io/name": "gatewright-proxy",
      "app.kubernetes.io/component": "proxy",
      "app.kubernetes.io/managed-by": "gatewright",
      "gateway.networking.k8s.io/gateway-name": name,
      "gateway.networking.k8s.io/gateway-class-name": className,
    };
    const policy = extensionPolicyOf(className, classes.get(className)?.mesh, settings);
    const services = servicesAt(key, policy);
    return {
      kind: "Gateway",
      proxy: configurationOf(key),
      namespace,
      name,
      labels,
      ports: tcpPorts(proxy.ports),
      policy,
      ...(services.length > 0 && { services }),
    };
  }

  const routesOf = graph.index("serviceSites", attachments, ({ parents }) =>
    parents.flatMap(({ parent, listeners }) =>
      listeners[0] && configurationTraits(listeners[0].proxy).parentKind === "Service" ? [parent] : [],
    ),
  );

  function serviceWorkload(key: string): ExtensionWorkload | undefined {
    const view = meshSettingsOf(mesh);
    const service = store.objects.Service.get(key);
    if (view === undefined || service === undefined) return undefined;
    const { namespace = "", name = "" } = service.metadata;
    const labels = service.spec?.selector ?? {};
    const ports = [...(routesOf.get(`Service ${key}`) ?? [])]
      .flatMap((route) => attachments.get(route)?.parents ?? [])
      .flatMap(({ parent, listeners }) => (parent === `Service ${key}` ? listeners : []));
    const policy = extensionPolicyOf(view.className, view.config, settings);
    return { kind: "Service", proxy: nodesConfiguration, namespace, name, labels, ports: tcpPorts(ports), policy };
  }

  const inUse = graph.join("extensionsInUse", {
    keysOf: [
      graph.index("anyExtension", store.objects.TrafficExtension, () => ["any"]),
      graph.index("anyEnvoyFilter", store.objects.EnvoyFilter, () => ["any"]),
    ],
    compute: () => true,
  });

  return graph.join<ExtensionWorkload>("extensionSites", {
    keysOf: [graph.index("gatewaySites", proxies, (_, key) => [`Gateway ${key}`]), routesOf],
    compute: (site) => {
      // Without any extension or EnvoyFilter, edits of Gateways and Services must cost nothing here.
      if (inUse.get("any") === undefined) return undefined;
      const [kind, key = ""] = site.split(" ");
      return kind === "Gateway" ? gatewayWorkload(key) : serviceWorkload(key);
    },
  });
}

const tcpPorts = (ports: readonly { readonly port: number; readonly protocol?: string }[]): readonly number[] =>
  [...new Set(ports.filter(({ protocol = "TCP" }) => protocol === "TCP").map(({ port }) => port))].toSorted(
    (a, b) => a - b,
  );

/** The workload and port in the key of a listener or a route table. */
export function parseWorkloadAndPort(key: string): { readonly site: string; readonly port: number } {
  const [proxy = "", port, service] = key.split(/[|@]/);
  const { parentKind } = configurationTraits(proxy);
  return { site: `${parentKind} ${parentKind === "Service" ? service : proxy}`, port: Number(port) };
}
