import { fromBinary } from "@bufbuild/protobuf";
import type { Node as EnvoyNode } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { DeltaDiscoveryRequestSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { messageOf } from "../../core/lib/index.ts";
import type { DeltaRequest } from "./request.ts";

/** The identity that Envoy sends in the first request of a stream. */
export type ClientNode = Pick<EnvoyNode, "id" | "cluster" | "userAgentVersionType" | "clientFeatures" | "metadata">;

export type DecodedRequest =
  | { readonly kind: "request"; readonly request: DeltaRequest; readonly node: ClientNode | undefined }
  | { readonly kind: "malformed"; readonly message: string };

export function decodeRequest(bytes: Uint8Array): DecodedRequest {
  try {
    return decodeFields(bytes);
  } catch (error) {
    const reason = messageOf(error);
    return { kind: "malformed", message: `the request cannot be decoded: ${reason}` };
  }
}

function decodeFields(bytes: Uint8Array): DecodedRequest {
  const message = fromBinary(DeltaDiscoveryRequestSchema, bytes);
  if (message.typeUrl === "") return { kind: "malformed", message: "the request has no resource type" };
  return {
    kind: "request",
    node: message.node,
    request: {
      typeUrl: message.typeUrl,
      subscribe: message.resourceNamesSubscribe,
      unsubscribe: message.resourceNamesUnsubscribe,
      initialVersions: new Map(Object.entries(message.initialResourceVersions)),
      nonce: message.responseNonce,
      error: message.errorDetail?.message,
    },
  };
}
