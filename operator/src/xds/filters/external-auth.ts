import { create } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { HeaderMutationRulesSchema } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import { ApiVersion } from "@gatewright/crd-types/proto/envoy/config/core/v3/config_source_pb";
import { ExtAuthzSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_authz/v3/ext_authz_pb";
import type { ListStringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import { StatusCode } from "@gatewright/crd-types/proto/envoy/type/v3/http_status_pb";
import type { ExternalAuth } from "../../core/ir/index.ts";
import { framingHeaders } from "../../core/lib/index.ts";
import type { Init } from "../init.ts";
import { packAny } from "../proto/index.ts";
import type { NamedFilter } from "./chain.ts";

/** The timeout for the authorization server. */
const timeout = durationFromMs(5_000);

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/ext_authz_filter */
export function buildExternalAuth(auth: ExternalAuth): NamedFilter {
  const { requestHeaders, maxBodyBytes } = auth;
  const typedConfig = packAny(ExtAuthzSchema, {
    services: servicesOf(auth),
    transportApiVersion: ApiVersion.V3,
    // The server did not answer, so the request is refused.
    statusOnError: { code: StatusCode.ServiceUnavailable },
    validateMutations: true,
    decoderHeaderMutationRules: mutationRules,
    ...(requestHeaders.length > 0 && { allowedHeaders: namesOf(requestHeaders) }),
    // The server gets only the start of a longer body; the backend gets all of it.
    ...(maxBodyBytes !== undefined && {
      withRequestBody: { maxRequestBytes: maxBodyBytes, allowPartialMessage: true },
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
      authorizationResponse: {
        allowedUpstreamHeaders: responseHeaders.length > 0 ? namesOf(responseHeaders) : anyName,
      },
    },
  };
}

/**
 * A server may change headers that routes match on, but not the host, which determines who owns the request. Nor may it
 * change framing headers, which describe its own response. Envoy ignores such changes.
 */
const mutationRules = create(HeaderMutationRulesSchema, {
  allowAllRouting: true,
  disallowExpression: { regex: `(?i)(:authority|:scheme|host|${framingHeaders.join("|")})` },
});

type Names = Init<typeof ListStringMatcherSchema>;

const namesOf = (names: readonly string[]): Names => ({
  patterns: names.map((name) => ({ matchPattern: { case: "exact", value: name }, ignoreCase: true })),
});

const anyName: Names = { patterns: [{ matchPattern: { case: "safeRegex", value: { regex: ".*" } } }] };
