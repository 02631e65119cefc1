// Requests a Gateway's xDS configuration with the given credentials, and prints the received resources and any rejection as JSON.
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  DeltaDiscoveryRequestSchema,
  DeltaDiscoveryResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { Client, credentials } from "@grpc/grpc-js";
import { nodeClusterOf } from "../../../operator/src/core/ir/index.ts";
import { adsMethodPath } from "../../../operator/src/serve/ads/request.ts";

export type StrangerOptions = {
  /** `host:port` */
  readonly target: string;
  readonly serverName: string;
  /** The Gateway that the client claims to serve: `namespace/name`. */
  readonly cluster: string;
  /** PEM. Without it the server is not verified; without a certificate too, the client uses no TLS. */
  readonly authority?: string;
  readonly certificate?: string;
  readonly privateKey?: string;
};

export type StrangerReport = {
  /** The names of the received resources. */
  readonly resources: readonly string[];
  /** Undefined if the server did not reject the client. */
  readonly refusal?: string;
};

const types = [
  "envoy.config.listener.v3.Listener",
  "envoy.config.cluster.v3.Cluster",
  "envoy.extensions.transport_sockets.tls.v3.Secret",
];
/** An authorized client gets a response well within this time. */
const patienceMs = 10_000;

function main({ target, serverName, cluster, authority, certificate, privateKey }: StrangerOptions): void {
  const pem = (text: string | undefined) => (text === undefined ? null : Buffer.from(text));
  const isPlain = authority === undefined && certificate === undefined;
  const client = new Client(
    target,
    isPlain ? credentials.createInsecure() : credentials.createSsl(pem(authority), pem(privateKey), pem(certificate)),
    { "grpc.ssl_target_name_override": serverName, "grpc.enable_retries": 0 },
  );
  const asIs = (bytes: Buffer): Buffer => bytes;
  const resources: string[] = [];
  const end = (refusal?: string) => {
    process.stdout.write(JSON.stringify({ resources, ...(refusal !== undefined && { refusal }) }));
    process.exit(0);
  };
  const call = client.makeBidiStreamRequest(adsMethodPath, asIs, asIs);
  const answered = new Set<string>();
  call.on("data", (bytes: Buffer) => {
    const response = fromBinary(DeltaDiscoveryResponseSchema, bytes);
    resources.push(...response.resources.map(({ name }) => `${response.typeUrl.split(".").at(-1)} ${name}`));
    answered.add(response.typeUrl);
    if (answered.size >= 2) end();
  });
  call.on("error", (error) => end(error.message));
  call.on("end", () => end("it was ended"));
  for (const [index, type] of types.entries()) {
    const node = index === 0 ? { node: { id: "stranger", cluster: nodeClusterOf(cluster) } } : {};
    const request = create(DeltaDiscoveryRequestSchema, {
      ...node,
      typeUrl: `type.googleapis.com/${type}`,
      resourceNamesSubscribe: ["*"],
    });
    call.write(Buffer.from(toBinary(DeltaDiscoveryRequestSchema, request)));
  }
  setTimeout(() => end("nothing came"), patienceMs);
}

main(JSON.parse(process.argv[2] ?? "{}") as StrangerOptions);
