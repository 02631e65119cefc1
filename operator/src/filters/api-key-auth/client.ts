// Copies the client name of a verified API key into dynamic metadata, where rate limits read it. Envoy names the client
// only in a header, which later filters can change.
import { create } from "@bufbuild/protobuf";
import {
  type ApiKeyAuth,
  ForwardingSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/api_key_auth/v3/api_key_auth_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { packAny } from "../../core/proto/index.ts";
import { apiKeyClient, type NamedFilter } from "../kit/index.ts";

/** The header that carries the client's name if the name is not forwarded to the backend. */
export const internalApiClientHeader = "x-gatewright-client";

/**
 * Changes `config` so that Envoy puts the client's name into a header, and returns the filter that copies it to
 * metadata.
 */
export function recordClientInMetadata(config: ApiKeyAuth): NamedFilter {
  config.forwarding ??= create(ForwardingSchema);
  const header = (config.forwarding.header ||= internalApiClientHeader);
  const onHeaderPresent = { metadataNamespace: apiKeyClient.namespace, key: apiKeyClient.key };
  const requestRules = [{ header, onHeaderPresent, remove: header === internalApiClientHeader }];
  return { name: apiKeyClient.namespace, typedConfig: packAny(ConfigSchema, { requestRules }) };
}
