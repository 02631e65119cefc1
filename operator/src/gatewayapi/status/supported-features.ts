import type { FeatureName } from "@gatewright/crd-types/gateway/features";
import { backendKinds, type OptionalField, type StoredKind } from "../../core/store/index.ts";
import { backendDefinitionOf } from "../backends/index.ts";

/**
 * The features of the Gateway API that work here: a name is added when the tests of its feature pass. In ascending
 * order of the names, which the API requires.
 */
export const supportedFeatures: readonly FeatureName[] = [
  "BackendTLSPolicy",
  "BackendTLSPolicySANValidation",
  "ClusterTrustBundle",
  "GRPCRoute",
  "GRPCRouteNamedRouteRule",
  "GRPCRouteRequestHeaderModifier",
  "Gateway",
  "GatewayAddressEmpty",
  "GatewayAddressRoutability",
  "GatewayAddressRoutabilityCluster",
  "GatewayBackendClientCertificate",
  "GatewayFrontendClientCertificateValidation",
  "GatewayFrontendClientCertificateValidationInsecureFallback",
  "GatewayHTTPListenerIsolation",
  "GatewayHTTPSListenerDetectMisdirectedRequests",
  "GatewayInfrastructure",
  "GatewayListenerFilters",
  "GatewayPort8080",
  "GatewayRouteHostnameIntersectionPrecedence",
  "GatewayStaticAddresses",
  "HTTPRoute",
  "HTTPRoute303RedirectStatusCode",
  "HTTPRoute307RedirectStatusCode",
  "HTTPRoute308RedirectStatusCode",
  "HTTPRouteBackendProtocolH2C",
  "HTTPRouteBackendProtocolWebSocket",
  "HTTPRouteBackendRequestHeaderModification",
  "HTTPRouteBackendTimeout",
  "HTTPRouteBackendURLRewrite",
  "HTTPRouteCORS",
  "HTTPRouteDestinationPortMatching",
  "HTTPRouteExternalAuth",
  "HTTPRouteExternalAuthForwardBody",
  "HTTPRouteExternalAuthHTTP",
  "HTTPRouteHostRewrite",
  "HTTPRouteMethodMatching",
  "HTTPRouteNamedRouteRule",
  "HTTPRouteParentRefPort",
  "HTTPRoutePathRedirect",
  "HTTPRoutePathRewrite",
  "HTTPRoutePortRedirect",
  "HTTPRouteQueryParamMatching",
  "HTTPRouteRequestMirror",
  "HTTPRouteRequestMultipleMirrors",
  "HTTPRouteRequestPercentageMirror",
  "HTTPRouteRequestTimeout",
  "HTTPRouteResponseHeaderModification",
  "HTTPRouteRetryCodes",
  "HTTPRouteRetryConnectionError",
  "HTTPRouteSchemeRedirect",
  "ListenerSet",
  "ReferenceGrant",
  "TCPRoute",
  "TLSRoute",
  "TLSRouteModeMixed",
  "TLSRouteModeTerminate",
  "UDPRoute",
];

/** Features that depend on an optional kind or field. */
const featureRequirements: Readonly<Partial<Record<FeatureName, StoredKind | OptionalField>>> = {
  BackendTLSPolicy: "BackendTLSPolicy",
  BackendTLSPolicySANValidation: "BackendTLSPolicy",
  ClusterTrustBundle: "ClusterTrustBundle",
  GatewayListenerFilters: "Gateway.spec.listeners.filters",
  GatewayAddressRoutability: "Gateway.status.addresses.routability",
  GatewayAddressRoutabilityCluster: "Gateway.status.addresses.routability",
  GatewayBackendClientCertificate: "Gateway.spec.tls",
  GatewayFrontendClientCertificateValidation: "Gateway.spec.tls",
  GatewayFrontendClientCertificateValidationInsecureFallback: "Gateway.spec.tls",
  // HTTPRoute's field stands for GRPCRoute's too, since both got it in the same release.
  GRPCRouteNamedRouteRule: "HTTPRoute.spec.rules.name",
  HTTPRouteNamedRouteRule: "HTTPRoute.spec.rules.name",
  HTTPRoute303RedirectStatusCode: "HTTPRoute.spec.rules.filters.requestRedirect.statusCode=308",
  HTTPRoute307RedirectStatusCode: "HTTPRoute.spec.rules.filters.requestRedirect.statusCode=308",
  HTTPRoute308RedirectStatusCode: "HTTPRoute.spec.rules.filters.requestRedirect.statusCode=308",
  HTTPRouteCORS: "HTTPRoute.spec.rules.filters.cors",
  HTTPRouteRetryCodes: "HTTPRoute.spec.rules.retry",
  HTTPRouteRetryConnectionError: "HTTPRoute.spec.rules.retry",
  ListenerSet: "ListenerSet",
  TCPRoute: "TCPRoute",
  TLSRoute: "TLSRoute",
  TLSRouteModeMixed: "TLSRoute",
  TLSRouteModeTerminate: "TLSRoute",
  UDPRoute: "UDPRoute",
  HTTPRouteExternalAuth: "HTTPRoute.spec.rules.filters.externalAuth",
  HTTPRouteExternalAuthForwardBody: "HTTPRoute.spec.rules.filters.externalAuth",
  HTTPRouteExternalAuthHTTP: "HTTPRoute.spec.rules.filters.externalAuth",
};

/** The features that work in a cluster without some kinds and fields. */
export const availableFeatures = (isAbsent: (what: StoredKind | OptionalField) => boolean): readonly FeatureName[] =>
  supportedFeatures.filter((feature) => {
    const what = featureRequirements[feature];
    return what === undefined || !isAbsent(what);
  });

/** The features that other APIs define for their kinds of backends, if the cluster has that kind. */
export const availableBackendFeatures = (isAbsent: (kind: StoredKind) => boolean): readonly string[] =>
  backendKinds.flatMap((kind) => (isAbsent(kind) ? [] : backendDefinitionOf(kind).features));

/** The features that an XMesh reports, in ascending order. */
export const meshFeatures: readonly FeatureName[] = [
  "Mesh",
  "MeshClusterIPMatching",
  "MeshConsumerRoute",
  "MeshHTTPRouteBackendRequestHeaderModification",
  "MeshHTTPRouteNamedRouteRule",
  "MeshHTTPRouteQueryParamMatching",
  "MeshHTTPRouteRedirectPath",
  "MeshHTTPRouteRedirectPort",
  "MeshHTTPRouteRewritePath",
  "MeshHTTPRouteSchemeRedirect",
];
