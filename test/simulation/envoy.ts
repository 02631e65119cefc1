// An Envoy as a client of delta xDS: it subscribes to what its resources refer to, and accepts everything.
import type { PeerCertificate } from "node:tls";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import {
  type VirtualHost,
  VirtualHostSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { DeltaDiscoveryRequestSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { isFields } from "../../operator/src/core/lib/index.ts";
import { messageToJson } from "../../operator/src/core/proto/index.ts";
import { byResourceType, type ResourceType, typeTraits } from "../../operator/src/serve/ads/resource-types.ts";
import { adsMethodPath } from "../../operator/src/serve/ads/request.ts";
import { decodeWireResponse } from "../../operator/src/serve/ads/testing/wire.ts";
import { envoyVersion } from "../../operator/src/serve/envoy/envoy-pin.ts";
import type { Network } from "./network.ts";
import { call, type Replica } from "./ports.ts";
import { after, type Host, now, on } from "./time.ts";

export type EnvoyOptions = {
  readonly host: Host;
  readonly node: { readonly id: string; readonly cluster: string };
  readonly certificate: PeerCertificate;
  readonly network: Network;
  readonly choose: () => Replica | undefined;
  /** Called when another replica than before has answered. */
  readonly onConnection: (replica: Replica) => void;
  /** Called after the Envoy has applied virtual hosts. */
  readonly onHosts: (hosts: readonly VirtualHost[]) => void;
};

type Reference = readonly [ResourceType, string];
type Held = { readonly version: string; readonly references: readonly Reference[]; readonly hosts: VirtualHost[] };

const [majorNumber = 0, minorNumber = 0, patch = 0] = envoyVersion.split(".").map(Number);
const build = { case: "userAgentBuildVersion", value: { version: { majorNumber, minorNumber, patch } } } as const;
const asked = ["cluster", "endpoint", "secret", "extension", "listener", "route", "virtualHost"] as const;

export class SimulatedEnvoy {
  readonly host: Host;
  /** How often in a row it has been sent to a replica that is cut off from it. */
  misses = 0;
  #replica: Replica | undefined;
  readonly #options: EnvoyOptions;
  readonly #held = byResourceType(() => new Map<string, Held>());
  /** The subscriptions of the current connection. */
  #subscribed = new Map<ResourceType, ReadonlySet<string>>();
  #send: (message: Buffer) => void = () => undefined;

  constructor(options: EnvoyOptions) {
    this.host = options.host;
    this.#options = options;
    on(this.host, () => this.#connect());
  }

  /** The name and version of each resource. */
  resources = (): string[] =>
    asked
      .flatMap((type) => [...this.#held[type]].map(([name, { version }]) => `${type} ${name} ${version}`))
      .toSorted();

  isReady = (): boolean => this.#held.virtualHost.size > 0;

  domains = (): Set<string> =>
    new Set(
      [...this.#held.route.values(), ...this.#held.virtualHost.values()].flatMap(({ hosts }) =>
        hosts.flatMap(({ domains }) => domains),
      ),
    );

  #connect(): void {
    const { network, certificate, choose } = this.#options;
    // The pause and the patience are those of the real bootstrap.
    const onEnd = () => void after(2_000 * Math.random(), () => this.#connect());
    const replica = choose();
    if (replica === undefined) return onEnd();
    this.misses = network.cutUntilMs(this.host, replica) > now() ? this.misses + 1 : 0;
    const onMessage = (message: Buffer) => {
      if (this.#replica !== replica) this.#options.onConnection(replica);
      this.#replica = replica;
      this.#receive(message);
    };
    const caller = { host: this.host, certificate, patienceMs: 35_000, onMessage, onEnd };
    this.#send = call(network, caller, replica, adsMethodPath);
    this.#subscribed = new Map();
    this.#subscribe();
  }

  #receive(message: Buffer): void {
    const { type, nonce, resources, removed } = decodeWireResponse(message);
    const { wildcard, typeUrl } = typeTraits[type];
    // Envoy keeps a resource of another type until nothing refers to it.
    if (wildcard) for (const name of removed) this.#held[type].delete(name);
    for (const { name, version, body } of resources) {
      if (!wildcard && this.#subscribed.get(type)?.has(name) !== true) continue;
      const held = read(type, version, body);
      this.#held[type].set(name, held);
      this.#options.onHosts(held.hosts);
    }
    this.#subscribe();
    this.#request({ typeUrl, responseNonce: nonce });
  }

  #subscribe(): void {
    const references = [...this.#held.cluster.values(), ...this.#held.listener.values()].flatMap(
      (each) => each.references,
    );
    for (const type of asked) {
      const { wildcard, typeUrl } = typeTraits[type];
      if (type === "virtualHost" && this.#held.route.size === 0) continue;
      const wanted = new Set(references.flatMap(([of, name]) => (of === type ? [name] : [])));
      const before = this.#subscribed.get(type);
      const [added, dropped] = [
        wanted.difference(before ?? new Set()),
        before?.difference(wanted) ?? new Set<string>(),
      ];
      if (added.size + dropped.size === 0 && (before !== undefined || !wildcard)) continue;
      if (!wildcard) for (const name of this.#held[type].keys()) if (!wanted.has(name)) this.#held[type].delete(name);
      const versions = before ? [] : [...this.#held[type]].map(([name, { version }]) => [name, version]);
      this.#request({
        ...(this.#subscribed.size === 0 && { node: { ...this.#options.node, userAgentVersionType: build } }),
        typeUrl,
        resourceNamesSubscribe: [...added],
        resourceNamesUnsubscribe: [...dropped],
        initialResourceVersions: Object.fromEntries(versions),
      });
      this.#subscribed.set(type, wanted);
    }
  }

  #request(fields: Parameters<typeof create<typeof DeltaDiscoveryRequestSchema>>[1]): void {
    this.#send(Buffer.from(toBinary(DeltaDiscoveryRequestSchema, create(DeltaDiscoveryRequestSchema, fields))));
  }
}

/** A version is a hash of the content, so all Envoys and runs can share what was decoded. */
const decoded = new Map<string, Held>();

function read(type: ResourceType, version: string, body: Uint8Array): Held {
  const held = decoded.get(version) ?? { version, ...decode(type, body) };
  if (decoded.size > 5_000) decoded.clear();
  decoded.set(version, held);
  return held;
}

function decode(type: ResourceType, body: Uint8Array): Omit<Held, "version"> {
  if (type === "route") return { references: [], hosts: fromBinary(RouteConfigurationSchema, body).virtualHosts };
  if (type === "virtualHost") return { references: [], hosts: [fromBinary(VirtualHostSchema, body)] };
  const schema = type === "cluster" ? ClusterSchema : type === "listener" ? ListenerSchema : undefined;
  return { references: schema ? referencesIn(messageToJson(schema, fromBinary(schema, body))) : [], hosts: [] };
}

/** The fields by which a message says that it waits for another resource of its own name. */
const sources = { eds_cluster_config: "endpoint", sds_config: "secret", config_discovery: "extension" } as const;

function referencesIn(value: unknown): Reference[] {
  if (Array.isArray(value)) return value.flatMap(referencesIn);
  if (!isFields(value)) return [];
  const { name, route_config_name: table } = value;
  if (typeof table === "string") return [["route", table]];
  const own = Object.entries(sources).flatMap(([field, type]): Reference[] =>
    field in value ? [[type, String(Object(value[field]).service_name ?? name)]] : [],
  );
  return [...own, ...Object.values(value).flatMap(referencesIn)];
}
