import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  DeltaDiscoveryRequestSchema,
  DeltaDiscoveryResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { type ClientDuplexStream, Client, credentials, type StatusObject } from "@grpc/grpc-js";
import assert from "node:assert/strict";
import { adsMethodPath, type DeltaRequest } from "../request.ts";
import { resourceTypeOfUrl, typeTraits } from "../resource-types.ts";
import type { FakeEnvoy, WireResponse } from "./fake-envoy.ts";

export type WireNode = {
  readonly id: string;
  readonly cluster: string;
  readonly version?: { readonly majorNumber: number; readonly minorNumber: number; readonly patch: number };
};

const asIs = (bytes: Buffer): Buffer => bytes;

/** A gRPC connection to a discovery server that sends and receives raw bytes. */
export class Wire {
  readonly #client: Client;
  readonly call: ClientDuplexStream<Buffer, Buffer>;
  readonly ended: Promise<StatusObject>;

  constructor(
    address: string,
    onData: (bytes: Buffer) => void,
    security = credentials.createInsecure(),
    method = adsMethodPath,
  ) {
    // Envoy accepts messages of any size.
    this.#client = new Client(address, security, { "grpc.max_receive_message_length": -1 });
    this.call = this.#client.makeBidiStreamRequest(method, asIs, asIs);
    this.call.on("data", onData);
    this.call.on("error", () => undefined);
    this.ended = new Promise((done) => this.call.on("status", done));
  }

  /** Cancels the call and closes the connection. */
  close(): void {
    this.call.cancel();
    this.#client.close();
  }
}

/** Connects a fake Envoy to a server over gRPC. */
export function connectEnvoy(address: string, envoy: FakeEnvoy, node: WireNode): Wire {
  const wire = new Wire(address, (bytes) => envoy.receive(decodeWireResponse(bytes)));
  let first = true;
  envoy.connect((request) => {
    wire.call.write(encodeRequest(request, first ? node : undefined));
    first = false;
  });
  return wire;
}

/** Subscribes to clusters over mTLS, with the data of a proxy's Secret. */
export function askForClusters(address: string, secret: Readonly<Record<string, string>>, node: WireNode): Wire {
  const [ca, key, chain] = ["ca.crt", "tls.key", "tls.crt"].map((name) => Buffer.from(secret[name] ?? "", "base64"));
  const security = credentials.createSsl(ca, key, chain, { checkServerIdentity: () => undefined });
  const wire = new Wire(address, () => undefined, security);
  const request = { subscribe: [], unsubscribe: [], initialVersions: new Map(), nonce: "", error: undefined };
  wire.call.write(encodeRequest({ ...request, typeUrl: typeTraits.cluster.typeUrl }, node));
  return wire;
}

export function encodeRequest(request: DeltaRequest, node: WireNode | undefined): Buffer {
  const agent = node?.version && {
    userAgentVersionType: { case: "userAgentBuildVersion", value: { version: node.version } } as const,
  };
  const fields = {
    ...(node === undefined ? {} : { node: { id: node.id, cluster: node.cluster, ...agent } }),
    typeUrl: request.typeUrl,
    responseNonce: request.nonce,
    ...(request.error === undefined ? {} : { errorDetail: { code: 13, message: request.error } }),
    resourceNamesSubscribe: [...request.subscribe],
    resourceNamesUnsubscribe: [...request.unsubscribe],
    initialResourceVersions: Object.fromEntries(request.initialVersions),
  };
  return Buffer.from(toBinary(DeltaDiscoveryRequestSchema, create(DeltaDiscoveryRequestSchema, fields)));
}

/** Decodes a response and asserts that all type URLs match. */
export function decodeWireResponse(bytes: Uint8Array): WireResponse {
  const { typeUrl, nonce, resources, removedResources } = fromBinary(DeltaDiscoveryResponseSchema, bytes);
  for (const { resource } of resources) assert.equal(resource?.typeUrl, typeUrl);
  return {
    type: typeOf(typeUrl),
    nonce,
    resources: resources.map(({ name, version, resource }) => ({
      name,
      version,
      body: resource?.value ?? Buffer.of(),
    })),
    removed: removedResources,
  };
}

function typeOf(typeUrl: string) {
  const type = resourceTypeOfUrl(typeUrl);
  assert.ok(type !== undefined, `${typeUrl} is not a supported type`);
  return type;
}
