// A cluster with two replicas of the real operator, and one Gateway with two Envoys. It also plays the kubelets and the
// controllers of Kubernetes.
import assert from "node:assert/strict";
import type { VirtualHost } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { runOperator } from "../../operator/src/operator/index.ts";
import { nodeClusterOf } from "../../operator/src/core/ir/index.ts";
import { type Logger, messageOf, silentLogger } from "../../operator/src/core/lib/index.ts";
import { healthOf } from "../../operator/src/core/telemetry/health.ts";
import { manifest } from "../support/manifest.ts";
import { SimulatedApiServer } from "./api-server.ts";
import { SimulatedEnvoy } from "./envoy.ts";
import { Network } from "./network.ts";
import { controllerName, type Entry, gatewayKey, installation, systemNamespace } from "./objects.ts";
import { readCertificate, type Replica } from "./ports.ts";
import { type Given, keyOf, Storage, type Stored } from "./storage.ts";
import { after, type Host, now, on, pass } from "./time.ts";

export type Observer = {
  /** Gets a line of the history. */
  readonly note: (line: string) => void;
  readonly onHosts: (envoy: Host, hosts: readonly VirtualHost[]) => void;
  /** The operator has logged an error, or has ended. */
  readonly onBug: (message: string) => void;
  /** Gets what a replica logs at the levels info and warn. */
  readonly onLog?: (replica: Host, message: string) => void;
  readonly showsLogs: boolean;
};

/** The key of the objects that run the Envoys. */
export const workload = "edge/web-gatewright";
const operatorLabels = { "app.kubernetes.io/name": "gatewright", "app.kubernetes.io/component": "operator" };

export class Cluster {
  readonly storage = new Storage();
  readonly network = new Network(() => Math.random());
  readonly api = new SimulatedApiServer(this.storage, this.network);
  readonly replicas: Replica[] = [];
  readonly envoys: SimulatedEnvoy[] = [];
  readonly #observer: Observer;
  readonly #options: { readonly meshNamespace?: string };
  /** The replicas behind the operator's Service. */
  #ready: readonly Replica[] = [];
  #pods = 0;

  constructor(observer: Observer, options: { readonly meshNamespace?: string } = {}) {
    this.#observer = observer;
    this.#options = options;
  }

  async start(extra: readonly Entry[] = []): Promise<void> {
    for (const [plural, object] of [...installation(), ...extra]) this.storage.put(plural, object);
    this.replicas.push(this.startReplica(), this.startReplica());
    await pass(5_000);
    this.#runControllers();
    this.envoys.push(this.startEnvoy(), this.startEnvoy());
    await pass(5_000);
  }

  choose = (): Replica | undefined => this.#ready[Math.floor(Math.random() * this.#ready.length)];

  isReady = (replica: Replica): boolean => this.#ready.includes(replica);

  leader(): Replica | undefined {
    const { holderIdentity = "" } = Object(this.storage.all("leases").get(`${systemNamespace}/gatewright`)?.["spec"]);
    return this.replicas.find(({ name }) => holderIdentity.startsWith(`${name}_`));
  }

  startReplica(clockAheadMs = 0): Replica {
    const replica: Replica = { ...this.#host("replica"), clockAheadMs, cluster: this };
    const pod = this.storage.put("pods", podOf(replica, systemNamespace, operatorLabels, {}, false));
    const end = (how: unknown) => this.#observer.onBug(`${replica.name} has ended: ${JSON.stringify(how)}`);
    on(replica, () =>
      runOperator({
        ...this.#options,
        version: "0.0.0",
        defaultNamespace: systemNamespace,
        controllerName,
        adsPort: 18_000,
        healthPort: 8_081,
        metricsPort: 9_090,
        leaderElection: true,
        identitySecret: "gatewright-ca",
        discoveryIntervalMs: 30_000,
        clusterTrustBundles: false,
        logger: this.#loggerOf(replica),
        env: { POD_NAME: replica.name, POD_UID: pod.metadata.uid, POD_IP: replica.address },
        onEndRequest: () => () => undefined,
      }),
    ).then(end, (error) => end(messageOf(error)));
    return replica;
  }

  startEnvoy(choose = this.choose): SimulatedEnvoy {
    const { data } = this.storage.all("secrets").get(workload) ?? assert.fail("the Gateway has no certificate");
    const host = this.#host("envoy");
    return new SimulatedEnvoy({
      host,
      node: { id: `edge/${host.name}`, cluster: nodeClusterOf(gatewayKey) },
      certificate: readCertificate(atob(Object(data)["tls.crt"])),
      network: this.network,
      choose,
      onConnection: (replica) => this.#observer.note(`${host.name} is served by ${replica.name}`),
      onHosts: (hosts) => this.#observer.onHosts(host, hosts),
    });
  }

  #host = (kind: string): Host => ({
    name: `${kind}-${++this.#pods}`,
    address: `198.18.1.${this.#pods}`,
    startedMs: now(),
  });

  #loggerOf(replica: Host): Logger {
    const { note, onBug, onLog, showsLogs } = this.#observer;
    const line = (fields: object, message: string) =>
      `${replica.name}: ${message} ${JSON.stringify(fields, (_, value) => (value instanceof Error ? value.stack : value))}`;
    const show = (fields: object, message: string) => {
      if (showsLogs) note(line(fields, message));
      onLog?.(replica, message);
    };
    const logger: Logger = {
      ...silentLogger,
      info: show,
      warn: show,
      error: (fields, message) => (message.includes("bug") ? onBug : note)(line(fields, message)),
      child: () => logger,
    };
    return logger;
  }

  /** Every five seconds, as the probes of the installation. They change nothing while the API server is down. */
  #runControllers(): void {
    after(5_000, () => this.#runControllers());
    if (!this.api.isUp) return;
    const { storage } = this;
    this.#ready = this.replicas.filter((each) => !each.isDead && each.checks && healthOf(each.checks).healthy);
    const deployment = storage.all("deployments").get(workload);
    const service = storage.all("services").get(workload);
    if (!deployment || !service) return this.#observer.onBug("the Gateway has lost its Deployment or its Service");
    const { template } = Object(deployment["spec"]);
    const pods = [
      ...this.replicas
        .filter(({ isDead }) => !isDead)
        .map((each) => podOf(each, systemNamespace, operatorLabels, {}, this.#ready.includes(each))),
      ...this.envoys.map((each) => podOf(each.host, "edge", template.metadata.labels, template.spec, each.isReady())),
    ];
    for (const [key, { metadata }] of storage.all("pods"))
      if (!pods.some((pod) => keyOf(pod.metadata) === key)) this.#deletePod(key, metadata.uid);
    for (const pod of pods) storage.put("pods", pod);
    storage.put("endpointslices", {
      metadata: {
        name: "gatewright",
        namespace: systemNamespace,
        labels: { "kubernetes.io/service-name": "gatewright" },
      },
      addressType: "IPv4",
      ports: [{ name: "xds", port: 18_000, protocol: "TCP" }],
      endpoints: this.#ready.map(({ name, address }) => ({
        addresses: [address],
        conditions: { ready: true },
        targetRef: { kind: "Pod", namespace: systemNamespace, name },
      })),
    });
    const ready = this.envoys.filter((each) => each.isReady()).length;
    const counts = { replicas: 2, updatedReplicas: 2, readyReplicas: ready, availableReplicas: ready };
    storage.put("deployments", {
      ...deployment,
      status: { observedGeneration: deployment.metadata.generation, ...counts },
    });
    storage.put("services", { ...service, status: { loadBalancer: { ingress: [{ ip: "198.19.128.1" }] } } });
  }

  #deletePod(key: string, uid: string): void {
    this.storage.delete("pods", key);
    const isOwned = ({ metadata }: Stored) => JSON.stringify(metadata["ownerReferences"] ?? []).includes(uid);
    for (const plural of ["configmaps", "leases"])
      for (const [owned, object] of this.storage.all(plural)) if (isOwned(object)) this.storage.delete(plural, owned);
  }
}

const podOf = (host: Host, namespace: string, labels: Record<string, string>, spec: object, isReady: boolean): Given =>
  manifest(
    "Pod",
    { name: host.name, namespace, labels },
    {
      spec: { containers: [], ...spec, nodeName: "node" },
      status: {
        phase: "Running",
        podIP: host.address,
        podIPs: [{ ip: host.address }],
        conditions: [{ type: "Ready", status: isReady ? "True" : "False" }],
      },
    },
  );
