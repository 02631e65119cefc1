// The agent (Envoy's sidecar) proxies an xDS stream to the operator. A second stream brings assignments, the Wasm and
// dynamic modules to fetch, and the relay rewrites responses to name their local files.
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { DeltaDiscoveryRequestSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import {
  adsMethodPath,
  type CallHandlers,
  type ClientNode,
  frameMessage,
  type GrpcCall,
  grpcStatus,
  type Relayed,
} from "../ads/index.ts";
import {
  agentFeature,
  assignmentsMethod,
  encodeAgentReport,
  envoyVersionOf,
  type LocalDatabases,
  type OperatorAccess,
  parseAssignments,
} from "../delivery/index.ts";
import { type Logger, messageOf, systemClock } from "../../core/lib/index.ts";
import { type ConversionCounters, openEnvoyRelay, type AssignmentFailure } from "../relay/index.ts";
import type { AgentModules } from "./agent-modules.ts";
import { type ByteStream, connectToOperator, type OperatorClient } from "./operator-client.ts";

export type SessionOptions = {
  /** Called for each connection, since certificates are renewed. */
  readonly access: () => OperatorAccess;
  readonly modules: AgentModules;
  readonly conversions: ConversionCounters;
  readonly logger: Logger;
  readonly databases: LocalDatabases;
  /** Called with the `node` of the first request. */
  readonly onNode: (node: ClientNode) => void;
};

/** When either side ends the stream, Envoy reconnects. */
export function openAgentSession(
  call: GrpcCall,
  { access, modules, conversions, logger, databases, onNode }: SessionOptions,
): CallHandlers {
  const reconnect = (reason: string) => call.end(grpcStatus.unavailable, reason);
  const send = (framed: Buffer) => call.send(framed, () => undefined);
  const relay = openEnvoyRelay(
    { reconnect, send },
    { supply: modules, databases, conversions, clock: systemClock, report: (failures) => reportFailures?.(failures) },
  );
  let reportFailures: ((failures: readonly AssignmentFailure[]) => void) | undefined;
  let operator: OperatorClient | undefined;
  let xds: ByteStream | undefined;
  let unsubscribe: (() => void) | undefined;
  let isOver = false;

  /** A message that cannot be handled ends the stream, not the process. */
  const fail = (error: unknown) => call.end(grpcStatus.internal, messageOf(error));
  const withErrorHandling =
    <T>(handle: (message: T) => void) =>
    (message: T) => {
      try {
        if (!isOver) handle(message);
      } catch (error) {
        fail(error);
      }
    };

  function connect(firstRequest: Buffer): void {
    const request = fromBinary(DeltaDiscoveryRequestSchema, firstRequest);
    if (request.node === undefined) return call.end(grpcStatus.invalidArgument, "the first request has no node");
    const isFreshEnvoy = Object.keys(request.initialResourceVersions).length === 0;
    if (isFreshEnvoy) modules.reset();
    onNode(request.node);
    request.node.clientFeatures.push(agentFeature);
    request.node.metadata = { ...request.node.metadata, architecture: modules.architecture };
    operator = connectToOperator(access(), reconnect);
    followAssignments(operator, request.node);
    xds = operator.open(adsMethodPath, withErrorHandling(onResponse));
    xds.once("metadata", () => logger.info({}, "connected Envoy to the operator"));
    xds.write(Buffer.from(toBinary(DeltaDiscoveryRequestSchema, request)));
  }

  function followAssignments(client: OperatorClient, node: ClientNode): void {
    const identity = {
      nodeId: node.id,
      nodeCluster: node.cluster,
      envoyVersion: envoyVersionOf(node),
      architecture: modules.architecture,
    };
    let isFirst = true;
    const onAssignments = (message: Buffer): void => {
      const assignments = parseAssignments(message);
      if (assignments === undefined) throw new Error("the operator's list of modules cannot be decoded");
      modules.assign(assignments);
      if (isFirst) relay.start();
      isFirst = false;
      relay.refresh();
    };
    const stream = client.open(assignmentsMethod, withErrorHandling(onAssignments));
    reportFailures = (failures) => void stream.write(encodeAgentReport({ ...identity, failures }));
    unsubscribe = modules.onChange(relay.refresh);
    relay.refresh();
  }

  // The operator sends one response of a type at a time, so nothing piles up here if Envoy is slow.
  const onResponse = (message: Buffer): void => dispatch(relay.pass(frameMessage(message)));

  function dispatch(relayed: Relayed | Promise<Relayed>): void {
    if (relayed instanceof Promise) return void relayed.then(withErrorHandling(dispatch), fail);
    if (relayed.kind === "forward") send(relayed.framed);
    if (relayed.kind === "reject") xds?.write(relayed.request);
  }

  return {
    onMessage: withErrorHandling((request) => {
      relay.observe(request);
      if (xds === undefined) connect(request);
      else xds.write(request);
    }),
    onEnd: (reason) => {
      isOver = true;
      unsubscribe?.();
      relay.close();
      operator?.close();
      logger.info({ reason }, "the xDS stream has ended; Envoy keeps its configuration");
    },
  };
}
