// Builds Envoy's `ext_authz` for the Gateway API's filter `ExternalAuth`.
import { create } from "@bufbuild/protobuf";
import { HeaderMutationRulesSchema } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import { ApiVersion } from "@gatewright/crd-types/proto/envoy/config/core/v3/config_source_pb";
import { ExtAuthzSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_authz/v3/ext_authz_pb";
import { StatusCode } from "@gatewright/crd-types/proto/envoy/type/v3/http_status_pb";
import type { FilterServer } from "../../core/ir/index.ts";
import { controlHeaders } from "../../core/envoy-facts/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { replayNoEffect } from "../../core/replay/index.ts";
import {
  authorizationNamespace,
  buildBodySizeLimit,
  canonicalHeaderName,
  type FilterDefinition,
  firstServerOf,
  type NamedFilter,
  removeForgedHeaders,
} from "../kit/index.ts";
import { replayExternalAuth, replayUnverifiedRemoval } from "./replay.ts";
import {
  authTimeout,
  buildHeaderVariantCleanup,
  buildUnverifiedHeaderRemoval,
  exactHeaderNameMatchers,
} from "./shared.ts";

export { extAuthz } from "./opaque.ts";

/** An external server authorizes each request and can add headers. If it does not respond, the client gets 503. */
export type ExternalAuth = {
  readonly protocol: "http" | "grpc";
  /** With the protocol `http`, this is prepended to the request's path. It starts with `/`. */
  readonly pathPrefix?: string;
  /** Lowercase names of the headers to send. For `http`, besides the standard ones. For `grpc`, empty means all. */
  readonly requestHeaders: readonly string[];
  /** For `http`: lowercase names of the headers to copy from the server's response to the request. */
  readonly responseHeaders: readonly string[];
  /** If set, the server also gets the body, up to this size, which is above 0. Larger requests get 413. */
  readonly maxBodyBytes?: number;
};

/** The Gateway API's filter `ExternalAuth`: https://gateway-api.sigs.k8s.io/geps/gep-1494/ */
export const externalAuth: FilterDefinition<ExternalAuth> = {
  name: "externalAuth",
  refusals: /^ext_authz_/,
  traits: { isGuard: true, authenticates: true },
  traitsFor: ({ maxBodyBytes }) => ({ ...externalAuth.traits, ...(maxBodyBytes !== undefined && { readsBody: true }) }),
  setsMetadata: (_, { namespace }) => namespace === authorizationNamespace,
  build: (filter) => {
    const auth = { ...filter.config, ...firstServerOf(filter) };
    const { maxBodyBytes, ...withoutBody } = auth;
    return {
      before: removeForgedHeaders({ sets: auth.responseHeaders, reads: auth.requestHeaders }),
      filters: buildAuthFilters(auth),
      ...(maxBodyBytes !== undefined && { forUpgrades: buildAuthFilters(withoutBody) }),
      after:
        auth.protocol === "grpc"
          ? [buildHeaderVariantCleanup()]
          : buildUnverifiedHeaderRemoval(auth.responseHeaders, forgeableHeaders(auth)),
    };
  },
  headersOf: ({ protocol, requestHeaders, responseHeaders }) => ({
    writes: responseHeaders,
    reads: (header) =>
      (protocol === "grpc" && requestHeaders.length === 0) || [...requestHeaders, "authorization"].includes(header),
  }),
  replays: { ext_authz: replayExternalAuth, hop_headers: replayUnverifiedRemoval, other_spellings: replayNoEffect },
};

/**
 * The headers that the server is meant to set, but also receives from the client, under any variant of their names.
 * Credentials are excluded, since no backend trusts them unchecked.
 */
const forgeableHeaders = ({ requestHeaders, responseHeaders }: ExternalAuth): readonly string[] =>
  requestHeaders.filter(
    (name) =>
      !["authorization", "cookie"].includes(name) &&
      responseHeaders.map(canonicalHeaderName).includes(canonicalHeaderName(name)),
  );

/**
 * Builds `ext_authz`, preceded by a limit on the body's size if the server gets the body. Without that limit, a larger
 * body that has arrived while an earlier filter waited would not be refused: the server would get only its start.
 */
const buildAuthFilters = (auth: ExternalAuth & FilterServer): readonly NamedFilter[] => [
  ...(auth.maxBodyBytes === undefined ? [] : [buildBodySizeLimit(auth.maxBodyBytes)]),
  buildExtAuthz(auth),
];

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/ext_authz_filter */
function buildExtAuthz(auth: ExternalAuth & FilterServer): NamedFilter {
  const { requestHeaders, maxBodyBytes } = auth;
  const typedConfig = packAny(ExtAuthzSchema, {
    services: buildAuthService(auth),
    transportApiVersion: ApiVersion.V3,
    statusOnError: { code: StatusCode.ServiceUnavailable },
    validateMutations: true,
    decoderHeaderMutationRules: mutationRules,
    ...(requestHeaders.length > 0 && { allowedHeaders: exactHeaderNameMatchers(requestHeaders) }),
    ...(maxBodyBytes !== undefined && {
      // The buffer is twice the limit, because after an earlier filter has paused the request, Envoy resumes reading
      // only while the buffer is at most half full. `buildBodySizeLimit` enforces the limit itself.
      withRequestBody: { maxRequestBytes: 2 * maxBodyBytes },
    }),
    // The server may base its decision on the client certificate.
    ...(auth.protocol === "grpc" && { includePeerCertificate: true, includeTlsSession: true }),
  });
  return { name: "envoy.filters.http.ext_authz", typedConfig };
}

function buildAuthService(auth: ExternalAuth & FilterServer): NonNullable<Init<typeof ExtAuthzSchema>["services"]> {
  const { cluster, authority, pathPrefix, responseHeaders } = auth;
  if (auth.protocol === "grpc")
    return {
      case: "grpcService",
      value: {
        targetSpecifier: { case: "envoyGrpc", value: { clusterName: cluster, authority } },
        timeout: authTimeout,
      },
    };
  return {
    case: "httpService",
    value: {
      // The cluster determines the destination, but Envoy requires a URI.
      serverUri: {
        uri: `http://${authority}`,
        httpUpstreamType: { case: "cluster", value: cluster },
        timeout: authTimeout,
      },
      ...(pathPrefix !== undefined && { pathPrefix }),
      ...(responseHeaders.length > 0 && {
        authorizationResponse: {
          allowedUpstreamHeaders: exactHeaderNameMatchers(responseHeaders),
          dynamicMetadataFromHeaders: exactHeaderNameMatchers([
            "connection",
            ...forgeableHeaders(auth).filter((name) => responseHeaders.includes(name)),
          ]),
        },
      }),
    },
  };
}

/**
 * Which headers the authorization server may change. It may change those that routes match on, but not the host, which
 * determines who owns the request, nor other control headers. Envoy ignores forbidden changes.
 */
const mutationRules = create(HeaderMutationRulesSchema, {
  allowAllRouting: true,
  disallowExpression: { regex: `(?i)(:scheme|${controlHeaders.join("|")})` },
});
