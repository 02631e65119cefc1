// Removes OAuth2 credential injection from static configurations. Envoy 1.40 crashes if a cluster of its bootstrap gets
// OAuth tokens. So such a credential is empty, and its requests get 503.
import { create } from "@bufbuild/protobuf";
import { type Any, anyIs, anyUnpack } from "@bufbuild/protobuf/wkt";
import type { Cluster } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { CredentialInjectorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/credential_injector/v3/credential_injector_pb";
import { GenericSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/injected_credentials/generic/v3/generic_pb";
import { OAuth2Schema } from "@gatewright/crd-types/proto/envoy/extensions/http/injected_credentials/oauth2/v3/oauth2_pb";
import {
  type Secret,
  SecretSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/secret_pb";
import { HttpProtocolOptionsSchema } from "@gatewright/crd-types/proto/envoy/extensions/upstreams/http/v3/http_protocol_options_pb";
import { packAny } from "../core/proto/index.ts";

const emptySecretName = "no-token";

export const buildEmptyTokenSecret = (): Secret =>
  create(SecretSchema, { name: emptySecretName, type: { case: "genericSecret", value: {} } });

/** A credential filter without its source of tokens. Undefined if the filter fetches no tokens. */
function withEmptyCredential(filter: Any): Any | undefined {
  const source = anyUnpack(filter, CredentialInjectorSchema)?.credential?.typedConfig;
  if (source === undefined || !anyIs(source, OAuth2Schema)) return undefined;
  const credential = {
    name: emptySecretName,
    typedConfig: packAny(GenericSchema, { credential: { name: emptySecretName } }),
  };
  return packAny(CredentialInjectorSchema, { overwrite: true, credential, allowRequestWithoutCredential: true });
}

/**
 * Removes the sources of tokens from a cluster, in place. Returns whether the cluster then needs the secret
 * `buildEmptyTokenSecret`.
 */
export function removeTokenSources({ typedExtensionProtocolOptions: optionsByType }: Cluster): boolean {
  const packed = optionsByType[HttpProtocolOptionsSchema.typeName];
  const options = packed && anyUnpack(packed, HttpProtocolOptionsSchema);
  let isEdited = false;
  for (const filter of options?.httpFilters ?? []) {
    const value = filter.configType.case === "typedConfig" ? withEmptyCredential(filter.configType.value) : undefined;
    if (value === undefined) continue;
    filter.configType = { case: "typedConfig", value };
    isEdited = true;
  }
  if (options && isEdited)
    optionsByType[HttpProtocolOptionsSchema.typeName] = packAny(HttpProtocolOptionsSchema, options);
  return isEdited;
}
