// Keeps the deprecated exports for translating Gateways working, for programs that use earlier releases' API.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { HttpConnectionManager } from "../core/ir/index.ts";
import * as steps from "../gatewayapi/gateway/index.ts";
import { takingInEffect } from "./in-effect.ts";

export {
  /** @deprecated */ accessLogOf,
  /** @deprecated */ addressOutcome,
  /** @deprecated */ type AddressOutcome,
  /** @deprecated */ addressRequest,
  /** @deprecated */ assumedAddresses,
  /** @deprecated */ caSourceObjectsOf as authorityDataOf,
  /** @deprecated */ type BackendLimits,
  /** @deprecated */ backendLimitsOf,
  /** @deprecated */ restrictBackends as backendsWithin,
  /** @deprecated */ type CertificateTables,
  /** @deprecated */ clientCertificateOf,
  /** @deprecated */ createListenerSetAdmissions as createAdmissions,
  /** @deprecated */ createAttachedFilters,
  /** @deprecated */ createBackendLimits,
  /** @deprecated */ createBackendSecretUses,
  /** @deprecated */ createListenerClaims as createClaims,
  /** @deprecated */ createClientSettings,
  /** @deprecated */ createClusterUses,
  /** @deprecated */ createGatewayTls,
  /** @deprecated */ createHttp3,
  /** @deprecated */ createListenerBackends,
  /** @deprecated */ createListenerClusters,
  /** @deprecated */ createListenerGroups,
  /** @deprecated */ createSecretTables as createListenerNeeds,
  /** @deprecated */ createListeners,
  /** @deprecated */ createListenerSets,
  /** @deprecated */ createOverlaps,
  /** @deprecated */ createGatewayPorts as createPorts,
  /** @deprecated */ createPortsWithHttp3,
  /** @deprecated */ translateProxies as createProxies,
  /** @deprecated */ createDeclaredListeners as createStatedListeners,
  /** @deprecated */ createClasslessGateways as createUnclaimedGateways,
  /** @deprecated */ createWaitingGateways,
  /** @deprecated */ externalNameDenialReason as deniedNames,
  /** @deprecated */ type GatewayParameters,
  /** @deprecated */ type Http3View,
  /** @deprecated */ indexDefaultGateways,
  /** @deprecated */ indexFrontendAuthorities,
  /** @deprecated */ indexListenerAuthorities,
  /** @deprecated */ isDeniedCluster,
  /** @deprecated */ isListenerServing as isServing,
  /** @deprecated */ slashHandlingOf as keptSlashes,
  /** @deprecated */ listenerKeyOf,
  /** @deprecated */ type OverlapsOf,
  /** @deprecated */ withBackendDenial as rulesWithin,
  /** @deprecated */ withHttp3,
} from "../gatewayapi/gateway/index.ts";

/** @deprecated Filter chains no longer depend on their routes. */
export type TableFeatures = { readonly extensions: readonly string[]; readonly cors: boolean };

/**
 * @deprecated `paths` is now translated with a Gateway's client settings, because its own MeshConfig can set it too.
 */
export const managerOf = (routeTable: string, mesh: MeshConfig | undefined): HttpConnectionManager => ({
  routeTable,
  ...steps.slashHandlingOf(mesh?.spec?.paths),
});

/** @deprecated */
export const createCertificates: typeof steps.createCertificates = takingInEffect(steps.createCertificates);

/** @deprecated */
export const createGateways: typeof steps.createGateways = takingInEffect(steps.createGateways);

/** @deprecated */
export const createOwnGateways: typeof steps.createOwnGateways = takingInEffect(steps.createOwnGateways);

/** @deprecated */
export const createParameters: typeof steps.createParameters = takingInEffect(steps.createParameters);
