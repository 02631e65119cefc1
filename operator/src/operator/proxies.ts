// Computes each Gateway's Kubernetes objects (Deployment, Service, bootstrap ConfigMap, client certificate), and hands
// them to the applier, which writes them to the cluster. A proxy is the set of one Gateway's Envoys.
import { type OperatorIdentity, proxyRenewalPeriod, type SecretData } from "../cluster/identity/index.ts";
import {
  addressRequestsByService,
  infraName,
  loadDesiredInfra,
  matchesDeployedPodSpec,
  preserveInternalAddresses,
  type ServiceContext,
  withoutPatchedEnv,
  withServableHttp3Ports,
} from "../cluster/infra/index.ts";
import { configurationOf, type GatewayKey, type Proxy } from "../core/ir/index.ts";
import { deepEqual, isRenewalDue, type Logger, type TimePeriod } from "../core/lib/index.ts";
import type { DesiredObject } from "../core/kubernetes-facts/index.ts";
import { invalidPatchMessage } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import type { Applier } from "../cluster/writer/index.ts";
import type { EnvoyRuntime } from "../serve/delivery/index.ts";
import { runtimeOf } from "./proxy-crashes.ts";
import { type AdsLocation, keyModuleData, proxyFiles } from "./proxy-files.ts";

export type ProxiesOptions = {
  readonly reconciler: Pick<Reconciler, "ir" | "waiting">;
  readonly applier: Pick<Applier, "want" | "compareAll" | "secretData" | "service" | "synced">;
  readonly identity: Pick<OperatorIdentity, "proxySecretData">;
  readonly isLeader: () => boolean;
  readonly crdHasRoutability: () => Promise<boolean>;
  readonly controllerName: string;
  readonly ads: AdsLocation;
  /** Envoy's image, unless a MeshConfig sets one. */
  readonly image?: string;
  readonly agentImage?: string;
  readonly commonLabels?: Readonly<Record<string, string>> | undefined;
  /** Set if the platform gives each pod a user. */
  readonly assignsUsers?: boolean;
  /** Returns the proxy as it may be deployed now. Default: as it was translated. */
  readonly hold?: (key: GatewayKey, proxy: Proxy) => Proxy;
  readonly logger: Logger;
};

export type Proxies = {
  /** Receives the keys of created, changed and deleted proxies. */
  readonly update: (keys: Iterable<GatewayKey>) => void;
  /** Applies everything again: the leader or the proxies' credentials have changed. */
  readonly updateAll: () => void;
  /** Renews the certificates that are due. Call it at each tick. */
  readonly renew: () => void;
  /** Gives a Gateway a new key, since its Secret was deleted. */
  readonly replaceKey: (key: GatewayKey) => void;
  /**
   * The image and environment of a pod's Envoy. Undefined if the pod differs in anything else from what the operator
   * deploys for its Gateway.
   */
  readonly runtimeOf: (key: GatewayKey, spec: unknown) => EnvoyRuntime | undefined;
};

export function createProxies(options: ProxiesOptions): Proxies {
  const { reconciler, applier, identity, isLeader, ads, logger } = options;
  const { proxies } = reconciler.ir;
  /** A sequence number for each Gateway. Issuing certificates is asynchronous, and only the latest update may apply. */
  const updateSerials = new Map<GatewayKey, number>();
  /** Issued certificates that may not be stored yet. */
  const issuedCertificates = new Map<GatewayKey, { readonly data: SecretData; period?: TimePeriod }>();

  function update(key: GatewayKey): void {
    if (proxies.get(key) === undefined) {
      updateSerials.delete(key);
      issuedCertificates.delete(key);
      // A `waiting` Gateway lacks valid parameters. Its objects are kept, and the applier still reports their
      // addresses.
      return applier.want(key, reconciler.waiting.get(key) ? { kind: "keep" } : undefined);
    }
    // Computing the objects includes issuing a certificate, which only the leader does.
    if (!isLeader()) return applier.want(key, { kind: "keep" });
    const serial = (updateSerials.get(key) ?? 0) + 1;
    updateSerials.set(key, serial);
    applyObjects(key, () => updateSerials.get(key) === serial).catch((error: unknown) =>
      logger.error({ gateway: key, err: error }, "a bug: computing the objects of a Gateway failed"),
    );
  }

  function agentOf({ hasAgent }: Proxy) {
    const image = hasAgent ? options.agentImage : undefined;
    const host = ads.host !== undefined && { adsHost: ads.host };
    return image === undefined ? {} : { agent: { image, adsName: ads.name, ...host, adsPort: ads.port } };
  }

  async function applyObjects(key: GatewayKey, isLatestUpdate: () => boolean): Promise<void> {
    // Register the Gateway at once, so that its addresses are reported while its objects are computed.
    applier.want(key, { kind: "keep" });
    const [{ desiredInfra }] = await Promise.all([loadDesiredInfra(), applier.synced]);
    const data = await identity.proxySecretData(
      configurationOf(key),
      applier.secretData(key) ?? issuedCertificates.get(key)?.data,
    );
    const translated = proxies.get(key);
    if (translated === undefined || !isLatestUpdate()) return;
    issuedCertificates.set(key, { data });
    const serviceOf = (name: string) => applier.service(`${translated.namespace}/${name}`);
    const main = serviceOf(infraName(translated));
    const proxy = withServableHttp3Ports(
      await preserveInternalAddresses(translated, main, options.crdHasRoutability),
      main,
    );
    if (!isLatestUpdate()) return;
    if (!deepEqual(proxy.addresses, translated.addresses))
      logger.warn(
        { gateway: key },
        "the Gateway's CRD has dropped routability, so the Gateway stays internal: install the experimental channel and apply the Gateway again, or remove spec.addresses to expose it",
      );
    const services: ServiceContext = {
      standing: (name) => serviceOf(name)?.spec,
      clusterFamily: ads.prefersIPv6 === true ? "IPv6" : "IPv4",
    };
    const image = proxy.hasAgent && options.agentImage;
    if (proxy.hasAgent && image === undefined)
      logger.warn(
        { gateway: key },
        "module delivery Agent and geoIP need --agent-image; the proxies use the mirror instead, and get no database",
      );
    const objects = desiredInfra(withValidPatches(options.hold?.(key, proxy) ?? proxy), {
      commonLabels: options.commonLabels,
      controllerName: options.controllerName,
      files: proxyFiles(proxy, ads, image !== undefined),
      // The kubelet takes minutes to deliver a file, so the module is there before a table needs it.
      ...(proxy.deployment.splitRouteTables?.enabled !== false && { binaryFiles: keyModuleData() }),
      ...agentOf(proxy),
      services,
      identity: data,
      assignsUsers: options.assignsUsers === true,
      ...(options.image !== undefined && { image: options.image }),
    });
    applier.want(key, {
      kind: "objects",
      objects,
      addressServices: addressRequestsByService(proxy, services),
      heldKinds: kindsWithInvalidPatch(proxy, objects),
    });
  }

  return {
    update: (keys) => {
      for (const key of keys) update(key);
    },
    updateAll: () => {
      for (const key of proxies.keys()) update(key);
      applier.compareAll();
    },
    renew: () => {
      if (!isLeader()) return;
      for (const [key, each] of issuedCertificates)
        if (isRenewalDue((each.period ??= proxyRenewalPeriod(each.data)), Date.now())) update(key);
    },
    replaceKey: (key) => {
      if (issuedCertificates.delete(key)) update(key);
    },
    runtimeOf: (key, spec) => {
      const proxy = proxies.get(key);
      return proxy && matchesDeployedPodSpec(spec, proxy, agentOf(proxy))
        ? runtimeOf(withoutPatchedEnv(spec, proxy))
        : undefined;
    },
  };
}

/**
 * Leaves out the patches of `kindsWithInvalidPatch`. Objects of these kinds are not written, but must keep their names,
 * or they would be deleted.
 */
function withValidPatches(proxy: Proxy): Proxy {
  const patches = proxy.deployment.patches?.filter(({ kind }, _, all) => invalidPatchMessage(all, kind) === undefined);
  return patches ? { ...proxy, deployment: { ...proxy.deployment, patches } } : proxy;
}

/**
 * The kinds of objects that have an invalid patch. They stay as the cluster has them, so nothing needs to be remembered
 * for a restart. If the pods are held, so is their ConfigMap, while the Secret still gets new certificates.
 */
function kindsWithInvalidPatch({ deployment }: Proxy, objects: readonly DesiredObject[]): ReadonlyMap<string, string> {
  return new Map(
    objects.flatMap(({ kind }) => {
      const cause = kind === "ConfigMap" ? (deployment.kind ?? "Deployment") : kind;
      const refusal = invalidPatchMessage(deployment.patches, cause);
      return refusal === undefined ? [] : [[kind, `the ${cause} is not written, because ${refusal}`]];
    }),
  );
}
