// The gRPC xDS (ADS) server. A proxy is one configuration, and a client is an Envoy that gets it. Adaptations are
// changes of resources for single clients, and a rollout sends an edit to a client in make-before-break order.
import {
  type Adaptation,
  type Collections,
  type ListenerFallback,
  rejectionMessage,
  type TableSubscriptions,
} from "../../core/envoy-facts/index.ts";
import { type Clock, type Logger, systemClock } from "../../core/lib/index.ts";
import { adapt, Adaptations, adaptationsForProxy } from "./adaptations.ts";
import { type ConnectedEnvoy, formatRefusal, refusalOf, RefusedEnvoys } from "./connected-envoys.ts";
import { type AdsConnection, type ClientAdmission, createConnection } from "./connection.ts";
import { type AdsCounters, createCounters, createHandshakeRecorder } from "./counters.ts";
import {
  type CallHandlers,
  createGrpcServer,
  type FindFile,
  type GrpcCall,
  type GrpcPeer,
  grpcStatus,
  type TlsCredentials,
} from "./grpc/index.ts";
import { AdmissionQueue } from "./admission-queue.ts";
import { type AdsLimits, defaultAdsLimits, SendBackpressure } from "./outflow.ts";
import type { PerClientSecrets, SecretsClient } from "./own-secrets.ts";
import type { PolicyStream, StreamPolicy } from "./policy.ts";
import { nameAndVersion, ProxyStreams } from "./proxy.ts";
import type { ResourceRejection } from "./rejections.ts";
import type { Relay, RelayClient } from "./relay.ts";
import type { ClientNode } from "./request-decoding.ts";
import type { ResourceChange, XdsAck } from "./resource.ts";
import { encodeResponse } from "./response-encoding.ts";
import { BisectionCoordinator } from "./searches.ts";
import type { ResourceType } from "./resource-types.ts";
import { adsMethods } from "./request.ts";
import { AdsStream } from "./stream.ts";
import type { ResponseContent } from "./type-session.ts";
import { StreamScheduler } from "./scheduler.ts";
import { removeStaleSocket } from "./unix-socket.ts";

export type AuthorizeRequest = { readonly nodeId: string; readonly nodeCluster: string; readonly peer: GrpcPeer };

export type Authorization =
  | {
      readonly kind: "proxy";
      readonly key: string;
      /** The node name that the client's certificate proves. It replaces the node ID that the client claims. */
      readonly node?: string;
    }
  | { readonly kind: "refused"; readonly message: string };

export type AdsServerOptions = {
  readonly logger: Logger;
  /** Decides which proxy's configuration a client gets. Default: that of its `node.cluster`. */
  readonly authorize?: (request: AuthorizeRequest) => Authorization;
  /**
   * The `node.cluster` of a proxy's Envoys in the current generation. If it is given, clients with another one are
   * refused, and so are Envoys that are older than Gatewright supports. Default: neither are.
   */
  readonly nodeClusterOf?: (proxy: string) => string;
  /** The collections that preferred listeners refer to. Default: none, and clients get no preferred listeners. */
  readonly collections?: Collections;
  /** Finds the files that proxies download over the same connection, by path. Default: none. */
  readonly findFile?: FindFile;
  /** Other gRPC methods on the same port, by path. */
  readonly methods?: Readonly<Record<string, (call: GrpcCall) => CallHandlers>>;
  /** Opens the `Relay` of each admitted client. Default: all clients get responses unchanged. */
  readonly openRelay?: (client: RelayClient) => Relay;
  /** Opens the `StreamPolicy` of each admitted client. Default: only the steps of a rollout order its resources. */
  readonly openPolicy?: (stream: PolicyStream) => StreamPolicy;
  /** Supplies the secrets that are made for one admitted client alone. Default: clients get only published secrets. */
  readonly openSecrets?: (client: SecretsClient) => PerClientSecrets;
  readonly clock?: Clock;
  /** How long a step of a rollout waits for a client; clusters may take a while to warm. Default: 10,000. */
  readonly stepTimeoutMs?: number;
  /** How long a cluster is kept after the last route to it is removed. Default: 5,000. */
  readonly graceMs?: number;
  /** How long the reply to a ping may take before the connection is closed. Default: 30,000. */
  readonly keepaliveMs?: number;
  readonly limits?: Partial<AdsLimits>;
};

export type ConnectionEvent = {
  readonly kind: "connected" | "disconnected";
  readonly proxy: string;
  readonly nodeId: string;
  /** How many streams the proxy has now. */
  readonly streams: number;
};

export type AdsClient = {
  readonly proxy: string;
  readonly nodeId: string;
  /** The client's address, as in `GrpcPeer`. */
  readonly address: string;
  /** Whether the client has acknowledged every response, and no change waits to be sent to it. */
  readonly isCurrent: boolean;
  /** The resources that this client does not get, because a client of its proxy has rejected them. */
  readonly rejected: readonly ResourceRejection[];
};

export type AdsServer = {
  /** Publishes changes of a proxy's resources. Each client gets them when its rollout allows. */
  readonly publish: (proxy: string, changes: readonly ResourceChange[]) => void;
  /** Replaces the adaptations that `owner` has set for one client, and sends it the variants that change. */
  readonly adapt: (nodeId: string, owner: string, adaptations: readonly Adaptation[]) => void;
  /** Asks `authorize` again for each client of a proxy, and disconnects those that it refuses now. */
  readonly reauthorize: (proxy: string) => void;
  /**
   * Closes the connections of all clients, and of each new one, so that they reconnect to another server behind the
   * same address. Pass undefined to accept clients again.
   */
  readonly turnAway: (reason: string | undefined) => void;
  /** Removes a deleted proxy and disconnects its clients. */
  readonly remove: (proxy: string) => void;
  /** Sends a rejected resource again, if the cause was outside of it, such as a port in use. */
  readonly retry: (proxy: string, type: ResourceType, name: string) => void;
  /** Calls `listener` asynchronously with every ACK and NACK of a client. Returns a function that unsubscribes. */
  readonly onVerdict: (listener: (ack: XdsAck) => void) => () => void;
  /** Calls `listener` asynchronously when a client falls back from preferred listeners, and when it recovers or leaves. */
  readonly onFallback: (listener: (fallback: ListenerFallback) => void) => () => void;
  /** Returns a test for whether the proxy's clients have ACKed everything that was published before this call. */
  readonly barrier: (proxy: string) => () => boolean;
  readonly tableSubscriptions: TableSubscriptions;
  readonly onConnection: (listener: (event: ConnectionEvent) => void) => () => void;
  /**
   * Listens on `unix:/path` or `host:port`, with mTLS if there are `credentials`, else in plain text. Resolves to the
   * port, or to 0 for a Unix socket.
   */
  readonly listen: (address: string, credentials?: TlsCredentials) => Promise<number>;
  /** Ends all streams. Resolves when all connections are closed; those still open after `graceMs` are destroyed. */
  readonly close: (graceMs: number) => Promise<void>;
  readonly counters: AdsCounters;
  readonly clients: () => readonly AdsClient[];
  /** What is kept in memory, for tests against leaks. */
  readonly held: () => {
    readonly proxies: number;
    readonly streams: number;
    /** Clients that have stopped reading. */
    readonly slow: number;
  };
};

export type EnvoyListing = { readonly attendees: () => readonly ConnectedEnvoy[] };

/**
 * The largest request that we accept. Envoy lists everything that it has when it reconnects: 640 kB for 10,000
 * clusters. gRPC's usual limit is 4 MiB.
 */
const maxReceiveBytes = 64 * 1024 * 1024;

export function createAdsServer(options: AdsServerOptions): AdsServer & EnvoyListing {
  const { logger, clock = systemClock, stepTimeoutMs = 10_000 } = options;
  const authorize = options.authorize ?? (({ nodeCluster }): Authorization => ({ kind: "proxy", key: nodeCluster }));
  const proxies = new Map<string, ProxyStreams>();
  const adaptations = new Adaptations();
  const connections = new Map<AdsStream, AdsConnection>();
  /** By node ID, the streams with the keys of their proxies. */
  const streamsOfNodes = new Map<string, Map<AdsStream, string>>();
  const identities = new WeakMap<AdsStream, Pick<AdsClient, "nodeId" | "address">>();
  const calls = new WeakMap<AdsStream, GrpcCall>();
  const refusedEnvoys = new RefusedEnvoys(clock);
  const authorizedRequests = new WeakMap<AdsStream, AuthorizeRequest>();
  const counters = createCounters();
  const ackListeners = new Set<(ack: XdsAck) => void>();
  const fallbackListeners = new Set<(fallback: ListenerFallback) => void>();
  const tableListeners = new Set<Parameters<TableSubscriptions["onUnknown"]>[0]>();
  const connectionListeners = new Set<(event: ConnectionEvent) => void>();
  const limits = { ...defaultAdsLimits, ...options.limits };
  const outflow = new SendBackpressure({
    clock,
    ...limits,
    maxBytes: limits.maxBytesUnderWay,
    onRoom: () => scheduler.resume(),
  });
  const scheduler = new StreamScheduler<AdsConnection>(
    (connection) => connection.serve(),
    () => outflow.hasRoom,
  );
  const admissionQueue = new AdmissionQueue(clock);
  let serial = 0;
  let turnAwayReason: string | undefined;

  function scheduleStreams(proxy: Pick<ProxyStreams, "streams">): void {
    scheduler.take([...proxy.streams].flatMap((stream) => connections.get(stream) ?? []));
  }

  function getOrCreateProxy(key: string): ProxyStreams {
    const known = proxies.get(key);
    if (known !== undefined) return known;
    const proxy = new ProxyStreams(
      key,
      () => ++serial,
      (own) => new BisectionCoordinator(clock, stepTimeoutMs, () => queueMicrotask(() => scheduleStreams(own))),
    );
    proxies.set(key, proxy);
    return proxy;
  }

  /** Notifies listeners asynchronously, because they may publish, which must not happen while a stream is working. */
  function notify<T>(listeners: ReadonlySet<(event: T) => void>, event: T): void {
    if (listeners.size === 0) return;
    queueMicrotask(() => {
      for (const listener of listeners) {
        try {
          listener(event);
        } catch (error) {
          logger.error({ err: error }, "an xDS listener callback failed");
        }
      }
    });
  }

  function openStream(
    proxy: ProxyStreams,
    node: ClientNode,
    connection: AdsConnection,
    own: Logger,
    provenNode: string | undefined,
  ): AdsStream {
    const clientAdaptations = () => adaptationsForProxy(proxy.key, adaptations.of(node.id));
    let lastSerial = 0;
    const deliver = (content: ResponseContent): string => {
      const applicable = clientAdaptations().filter(({ type }) => type === content.type);
      const resources =
        applicable.length > 0
          ? content.resources.map((each) => adapt(applicable, content.type, each))
          : content.resources;
      const encoded = proxy.fanout.encode({ ...content, resources }, lastSerial);
      lastSerial = encoded.serial;
      const count = counters.types[content.type];
      count.responses++;
      count.bytes += encoded.framed.length;
      count.resources += content.resources.length;
      count.removals += content.removed.length;
      connection.send(encoded.framed);
      return encoded.nonce;
    };
    const onChange = (name: string) => {
      stream.resend("secret", name);
      scheduler.take([connection]);
    };
    const { collections } = options;
    const stream: AdsStream = new AdsStream({
      snapshot: proxy.snapshot,
      rejections: proxy.rejections,
      searches: proxy.searches,
      publications: proxy.publications.open(),
      clock,
      logger: own,
      stepTimeoutMs,
      graceMs: options.graceMs ?? 5_000,
      deliver,
      collections: collections && {
        ...collections,
        deliver: (resources) =>
          connection.send(encodeResponse(collections.typeUrl, { resources, removed: [] }, (++serial).toString(36))),
      },
      openPolicy: options.openPolicy,
      adaptations: clientAdaptations,
      ownSecrets: options.openSecrets?.({ proxy: proxy.key, node: provenNode, onChange }),
      onAccepted: (type, resources, newlyAccepted) => {
        counters.types[type].acks++;
        // Report only the first ACK of each version: a thousand clients may accept it, and each report costs as much as
        // a translation.
        const reported = new Set([...newlyAccepted, ...proxy.accept(type, resources)]);
        if (reported.size === 0) return;
        notify(ackListeners, {
          kind: "accepted",
          proxy: proxy.key,
          type,
          resources: [...reported].map(nameAndVersion),
          message: "",
        });
      },
      onUnknownTable: (name) => notify(tableListeners, { proxy: proxy.key, name }),
      onFallback: () => notifyFallback(proxy.key),
      onNack: (type, envoyError, sent) => {
        const message = rejectionMessage(envoyError);
        counters.types[type].nacks++;
        own.debug({ type, envoy: message }, "Envoy rejected a response");
        // Envoy accepts a repeat of a rejected secret unchecked, so sending parts of the response may find none of them.
        if (type !== "secret" || sent.length < 2) return;
        notify(ackListeners, {
          kind: "refused",
          proxy: proxy.key,
          type,
          resources: sent.map(nameAndVersion),
          message,
        });
      },
      onRejected: (type, resource, envoyError) => {
        const message = rejectionMessage(envoyError);
        const ack = proxy.reject(type, resource, message);
        if (ack === undefined) return;
        counters.types[type].refused++;
        own.warn(
          { type, resource: resource.name, version: resource.version, envoy: message },
          "Envoy rejected a resource; it is not sent again until it changes",
        );
        notify(ackListeners, ack);
        // Other clients of the proxy may be waiting for this result.
        queueMicrotask(() => scheduleStreams(proxy));
      },
    });
    return stream;
  }

  function acceptCall(call: GrpcCall): CallHandlers {
    let node: ClientNode | undefined;
    let proxy: ProxyStreams | undefined;

    function admit(claimed: ClientNode, peer: GrpcPeer): ClientAdmission {
      admissionQueue.leave(call);
      if (turnAwayReason !== undefined) return { kind: "elsewhere", message: turnAwayReason };
      const request = { nodeId: claimed.id, nodeCluster: claimed.cluster, peer };
      const authorization = authorize(request);
      if (authorization.kind === "refused") {
        counters.streams.refused++;
        logger.warn({ node: claimed.id, peer: peer.address, reason: authorization.message }, "rejected an xDS client");
        return authorization;
      }
      const client = { ...claimed, id: authorization.node ?? claimed.id };
      const refusal = options.nodeClusterOf && refusalOf(client, options.nodeClusterOf(authorization.key));
      if (refusal !== undefined) {
        const message = formatRefusal(refusal);
        counters.streams.refused++;
        if (refusedEnvoys.add(authorization.key, client.id, refusal))
          logger.warn({ proxy: authorization.key, node: client.id, reason: message }, "rejected an xDS client");
        return { kind: "refused", message };
      }
      node = client;
      proxy = getOrCreateProxy(authorization.key);
      const own = logger.child({ proxy: proxy.key, node: client.id });
      const stream = openStream(proxy, client, connection, own, authorization.node);
      proxy.streams.add(stream);
      connections.set(stream, connection);
      streamsOfNodes.getOrInsertComputed(client.id, () => new Map<AdsStream, string>()).set(stream, proxy.key);
      identities.set(stream, { nodeId: client.id, address: peer.address });
      authorizedRequests.set(stream, request);
      calls.set(stream, call);
      counters.streams.open++;
      counters.streams.total++;
      own.info({ peer: peer.address }, "Envoy connected");
      notifyConnection("connected", proxy, client);
      const reconnect = (reason: string) => connection.end(grpcStatus.unavailable, reason);
      const send = connection.write;
      const relay = options.openRelay?.({ proxy: proxy.key, node: client, reconnect, send });
      return { kind: "admitted", stream, logger: own, relay };
    }

    function onEnd(stream: AdsStream | undefined, reason: string): void {
      admissionQueue.leave(call);
      scheduler.drop(connection);
      if (stream === undefined) return;
      connections.delete(stream);
      counters.streams.open--;
      if (proxy === undefined || node === undefined) return;
      proxy.streams.delete(stream);
      const nodeStreams = streamsOfNodes.get(node.id);
      if (nodeStreams?.delete(stream) && nodeStreams.size === 0) streamsOfNodes.delete(node.id);
      if (stream.fallbackError !== undefined) notifyFallback(proxy.key);
      // A proxy for which nothing was published exists only because of its clients, so drop it with the last one.
      if (proxy.streams.size === 0 && !proxy.snapshot.published) dropProxy(proxy);
      logger.info({ proxy: proxy.key, node: node.id, reason }, "Envoy disconnected");
      notifyConnection("disconnected", proxy, node);
    }

    function onStuck(unreadBytes: number): void {
      counters.streams.stuck++;
      logger.warn({ proxy: proxy?.key, node: node?.id, unreadBytes }, "disconnecting Envoy: it has stopped reading");
      connection.cut("it has stopped reading");
    }

    function onRequest(isNew: boolean): void {
      if (!isNew) return scheduler.take([connection]);
      admissionQueue.heard(call);
      scheduler.takeNewcomer(connection);
    }

    admissionQueue.enter(call);
    const connection: AdsConnection = createConnection(
      { call, logger, admit, onEnd, onRequest },
      outflow.open(onStuck),
    );
    return connection.handlers;
  }

  function notifyConnection(kind: ConnectionEvent["kind"], proxy: ProxyStreams, node: ClientNode): void {
    notify(connectionListeners, { kind, proxy: proxy.key, nodeId: node.id, streams: proxy.streams.size });
  }

  function notifyFallback(key: string): void {
    const errors = [...(proxies.get(key)?.streams ?? [])].flatMap(({ fallbackError }) => fallbackError ?? []);
    notify(fallbackListeners, { proxy: key, error: errors.toSorted()[0] });
  }

  function dropProxy(proxy: ProxyStreams): void {
    if (proxies.get(proxy.key) === proxy) proxies.delete(proxy.key);
  }

  const server = createGrpcServer({
    methods: { ...options.methods, ...adsMethods(acceptCall) },
    maxReceiveBytes,
    ...(options.findFile && { findFile: options.findFile }),
    keepaliveMs: options.keepaliveMs ?? 30_000,
    onHandshakeFailure: createHandshakeRecorder(counters.failedHandshakes, logger, clock),
  });

  return {
    publish: (key, changes) => {
      const proxy = getOrCreateProxy(key);
      const known = proxy.apply(changes);
      if (known === undefined) return logger.debug({ proxy: key }, "sending nothing: the publication has no changes");
      scheduleStreams(proxy);
      for (const ack of known) notify(ackListeners, ack);
    },
    adapt: (nodeId, owner, nextAdaptations) => {
      const before = adaptations.set(nodeId, owner, nextAdaptations);
      const streams = streamsOfNodes.get(nodeId);
      if (streams === undefined) return;
      for (const [stream, key] of streams)
        stream.resendVariants(adaptationsForProxy(key, before), adaptationsForProxy(key, nextAdaptations));
      scheduleStreams({ streams: new Set(streams.keys()) });
    },
    reauthorize: (key) => {
      for (const stream of proxies.get(key)?.streams ?? []) {
        const request = authorizedRequests.get(stream);
        const authorization = request && authorize(request);
        if (authorization?.kind === "refused") connections.get(stream)?.refuse(authorization.message);
      }
    },
    turnAway: (reason) => {
      turnAwayReason = reason;
      if (reason === undefined) return;
      for (const connection of connections.values())
        connection.end(grpcStatus.unavailable, reason, { closesConnection: true });
    },
    remove: (key) => {
      const proxy = proxies.get(key);
      if (proxy === undefined) return;
      proxies.delete(key);
      for (const stream of proxy.streams)
        connections.get(stream)?.end(grpcStatus.unavailable, "this proxy is no longer served");
    },
    retry: (key, type, name) => {
      const proxy = proxies.get(key);
      if (proxy === undefined) return;
      proxy.retry(type, name);
      scheduleStreams(proxy);
    },
    onVerdict: (listener) => subscribe(ackListeners, listener),
    onFallback: (listener) => subscribe(fallbackListeners, listener),
    barrier: (key) => {
      const barriers = [...(proxies.get(key)?.streams ?? [])].map((stream) => stream.barrier());
      return () => barriers.every((isPassed) => isPassed());
    },
    tableSubscriptions: {
      has: (key, name) => [...(proxies.get(key)?.streams ?? [])].some((stream) => stream.usesTable(name)),
      onUnknown: (listener) => subscribe(tableListeners, listener),
    },
    onConnection: (listener) => subscribe(connectionListeners, listener),
    listen: async (address, credentials) => {
      if (address.startsWith("unix:")) await removeStaleSocket(address.slice("unix:".length));
      return server.listen(address, credentials);
    },
    close: async (graceMs) => {
      for (const connection of connections.values())
        connection.end(grpcStatus.unavailable, "the server is shutting down");
      await server.close(graceMs);
      refusedEnvoys.close();
    },
    counters,
    clients: () =>
      [...proxies.values()].flatMap((proxy) => {
        const rejected = proxy.rejected();
        return [...proxy.streams].flatMap((stream) => {
          const identity = identities.get(stream);
          return identity ? [{ ...identity, proxy: proxy.key, isCurrent: stream.isCurrent, rejected }] : [];
        });
      }),
    attendees: () => [
      ...[...streamsOfNodes].flatMap(([nodeId, streams]) =>
        [...streams].map(([stream, proxy]) => {
          const waitingMs = Math.max(stream.waitingMs, calls.get(stream)?.silentMs?.() ?? 0);
          return { proxy, nodeId, waitingMs, isSynced: stream.isSynced() };
        }),
      ),
      ...refusedEnvoys.attendees(),
    ],
    held: () => ({ proxies: proxies.size, streams: connections.size, slow: outflow.slow }),
  };
}

function subscribe<T>(listeners: Set<T>, listener: T): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
