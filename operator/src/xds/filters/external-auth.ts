import { create } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { HeaderMutationRulesSchema } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import { ApiVersion } from "@gatewright/crd-types/proto/envoy/config/core/v3/config_source_pb";
import { BodySizeLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/body_size_limit/v3/body_size_limit_pb";
import { ExtAuthzSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_authz/v3/ext_authz_pb";
import type { ListStringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import { StatusCode } from "@gatewright/crd-types/proto/envoy/type/v3/http_status_pb";
import type { ExternalAuth } from "../../core/ir/index.ts";
import { controlHeaders } from "../../core/lib/index.ts";
import type { Init } from "../init.ts";
import { packAny } from "../proto/index.ts";
import type { NamedFilter } from "./chain.ts";
import { buildScript } from "./script.ts";

/** The timeout for the authorization server. */
const timeout = durationFromMs(5_000);

export const buildExternalAuth = (auth: ExternalAuth): readonly NamedFilter[] => [
  ...askServer(auth),
  ...afterExternalAuth(auth),
];

export const askServer = (auth: ExternalAuth): readonly NamedFilter[] => [...limitBody(auth), buildExtAuthz(auth)];

/** `ext_authz` does not refuse a larger body that has arrived while an earlier filter waited: it sends the server only its start. */
function limitBody({ maxBodyBytes }: ExternalAuth): readonly NamedFilter[] {
  if (maxBodyBytes === undefined) return [];
  const typedConfig = packAny(BodySizeLimitSchema, { maxRequestBytes: BigInt(maxBodyBytes) });
  return [{ name: "envoy.filters.http.body_size_limit", typedConfig }];
}

/** The filters that run when the server has answered. `ext_authz` copies a header even if the server's `Connection` names it. */
export const afterExternalAuth = ({ responseHeaders }: ExternalAuth): readonly NamedFilter[] =>
  responseHeaders.length === 0 ? [] : [buildScript("hop_headers", hopSource, { copied: [...responseHeaders] })];

const hopSource = `
local namespace = "envoy.filters.http.ext_authz"

function envoy_on_request(handle)
  local metadata = handle:streamInfo():dynamicMetadata()
  local connection = (metadata:get(namespace) or {}).connection
  if type(connection) ~= "string" then return end
  metadata:set(namespace, "connection", false)
  for named in connection:lower():gmatch("[^,%s]+") do
    for _, name in ipairs(handle:filterContext():get("copied")) do
      if name == named then handle:headers():remove(name) end
    end
  end
end
`;

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/ext_authz_filter */
function buildExtAuthz(auth: ExternalAuth): NamedFilter {
  const { requestHeaders, maxBodyBytes } = auth;
  const typedConfig = packAny(ExtAuthzSchema, {
    services: servicesOf(auth),
    transportApiVersion: ApiVersion.V3,
    // The server did not answer, so the request is refused.
    statusOnError: { code: StatusCode.ServiceUnavailable },
    validateMutations: true,
    decoderHeaderMutationRules: mutationRules,
    ...(requestHeaders.length > 0 && { allowedHeaders: namesOf(requestHeaders) }),
    ...(maxBodyBytes !== undefined && {
      // If an earlier filter has filled the buffer, Envoy reads on only while it is at most half full. `limitBody` has the limit.
      withRequestBody: { maxRequestBytes: 2 * maxBodyBytes },
    }),
    // The server may base its decision on the client certificate.
    ...(auth.protocol === "grpc" && { includePeerCertificate: true, includeTlsSession: true }),
  });
  return { name: "envoy.filters.http.ext_authz", typedConfig };
}

function servicesOf(auth: ExternalAuth): NonNullable<Init<typeof ExtAuthzSchema>["services"]> {
  const { cluster, authority, pathPrefix, responseHeaders } = auth;
  if (auth.protocol === "grpc")
    return {
      case: "grpcService",
      value: { targetSpecifier: { case: "envoyGrpc", value: { clusterName: cluster, authority } }, timeout },
    };
  return {
    case: "httpService",
    value: {
      // The cluster determines the destination, but Envoy requires a URI.
      serverUri: { uri: `http://${authority}`, httpUpstreamType: { case: "cluster", value: cluster }, timeout },
      ...(pathPrefix !== undefined && { pathPrefix }),
      ...(responseHeaders.length > 0 && {
        authorizationResponse: {
          allowedUpstreamHeaders: namesOf(responseHeaders),
          dynamicMetadataFromHeaders: namesOf(["connection"]),
        },
      }),
    },
  };
}

/**
 * A server may change headers that routes match on, but not the host, which determines who owns the request. Nor may it
 * change other control headers. Envoy ignores such changes.
 */
const mutationRules = create(HeaderMutationRulesSchema, {
  allowAllRouting: true,
  disallowExpression: { regex: `(?i)(:scheme|${controlHeaders.join("|")})` },
});

type Names = Init<typeof ListStringMatcherSchema>;

const namesOf = (names: readonly string[]): Names => ({
  patterns: names.map((name) => ({ matchPattern: { case: "exact", value: name }, ignoreCase: true })),
});
