// Keeps the released import path `gatewayapi` working for existing programs. The operator does not use it.
import type { VirtualHost } from "../core/ir/index.ts";
import type { Graph } from "../core/lib/index.ts";
import { createTranslation as translate, type TranslationInputs } from "../gatewayapi/index.ts";
import { convertHost, convertIr, withKind } from "./filter-shapes.ts";
import { takingInEffect } from "./in-effect.ts";
import { translatedHosts } from "./running-order.ts";

export {
  /** @deprecated */ addressRequest,
  /** @deprecated */ filtersAllowedAnywhere as allowedAnywhere,
  /** @deprecated */ anyHost,
  /** @deprecated */ backendAsService as asService,
  /** @deprecated */ assumedAddresses,
  /** @deprecated */ type AttachmentView,
  /** @deprecated */ caSourceObjectsOf as authorityDataOf,
  /** @deprecated */ backendOfCluster,
  /** @deprecated */ backendsOfSlice,
  /** @deprecated */ comparePrecedence,
  /** @deprecated */ compareSpecificity,
  /** @deprecated */ objectVersionOf as contentOf,
  /** @deprecated */ coversHostname as covers,
  /** @deprecated */ databaseField,
  /** @deprecated */ databaseSecretProblems,
  /** @deprecated */ geoIpDatabasesOf as databasesNamedBy,
  /** @deprecated */ dataRefsOf,
  /** @deprecated */ decidingCriterion,
  /** @deprecated */ type DeclaredModule,
  /** @deprecated */ declaredModules,
  /** @deprecated */ defaultRateLimitService,
  /** @deprecated */ backendDefinitionOf as definitionOf,
  /** @deprecated */ describeBackend,
  /** @deprecated */ describeProblem,
  /** @deprecated */ type DesiredCondition,
  /** @deprecated */ type DesiredStatus,
  /** @deprecated */ disallowedFilterProblems as disallowancesOf,
  /** @deprecated */ type EnrolledPort,
  /** @deprecated */ type Enrolment,
  /** @deprecated */ entryText,
  /** @deprecated */ type ExtensionCheck,
  /** @deprecated */ extensionVersionId as extensionContent,
  /** @deprecated */ type ExtensionPlans,
  /** @deprecated */ type ExtensionProblem,
  /** @deprecated */ type ExtensionSpec,
  /** @deprecated */ type FilterView,
  /** @deprecated */ formatBackendName,
  /** @deprecated */ type GatewayListener,
  /** @deprecated */ type GatewayView,
  /** @deprecated */ hasChainScope,
  /** @deprecated */ sliceHasServicePort as hasPortOf,
  /** @deprecated */ findShadowedHostnames as hostsOwnedByOthers,
  /** @deprecated */ type InEffect,
  /** @deprecated */ type TranslationInputs as Inputs,
  /** @deprecated */ type InspectedTranslation as Inspected,
  /** @deprecated */ isBackendKind,
  /** @deprecated */ isSameDestination,
  /** @deprecated */ formatList as listed,
  /** @deprecated */ listenersOfGateway,
  /** @deprecated */ type ListenerView,
  /** @deprecated */ matchesSelector,
  /** @deprecated */ type MeshNodes,
  /** @deprecated */ meshSettingsOf,
  /** @deprecated */ misdirectedRoute as misdirected,
  /** @deprecated */ notAllowedMessage as notAllowedWords,
  /** @deprecated */ ownerQuarantineKey as ownerOf,
  /** @deprecated */ listenerServingHost as ownerOfHost,
  /** @deprecated */ parentKey,
  /** @deprecated */ type ParentView,
  /** @deprecated */ parseBackendName,
  /** @deprecated */ parseParentKey,
  /** @deprecated */ parseQuarantineKey,
  /** @deprecated */ parseRouteKey,
  /** @deprecated */ type PlacedAddress,
  /** @deprecated */ type Placement,
  /** @deprecated */ type Problem,
  /** @deprecated */ problemsOfConditions as problemsIn,
  /** @deprecated */ providersOf,
  /** @deprecated */ proxyKeyOf,
  /** @deprecated */ type ProxyState,
  /** @deprecated */ type PublicUdp,
  /** @deprecated */ quarantineKey,
  /** @deprecated */ quarantineKeyIn,
  /** @deprecated */ type RankedRoute,
  /** @deprecated */ type RejectedConfig as Rejection,
  /** @deprecated */ ruleAffectingFiltersOf as remarkableFiltersOf,
  /** @deprecated */ warningsAtParent as remarksAt,
  /** @deprecated */ reportedBackendKinds,
  /** @deprecated */ routeKey,
  /** @deprecated */ type RouteKindName,
  /** @deprecated */ type RulesView,
  /** @deprecated */ type TranslationSettings as Settings,
  /** @deprecated */ parseWorkloadAndPort as siteOf,
  /** @deprecated */ sliceLabelsByKind as sliceOwners,
  /** @deprecated */ type PrecedenceKey as Standing,
  /** @deprecated */ statusKey,
  /** @deprecated */ type CauseSubject as Subject,
  /** @deprecated */ targetedBackend,
  /** @deprecated */ tlsUseOf,
  /** @deprecated */ type Unavailability,
  /** @deprecated */ missingRequirementsOf as unmetNeeds,
  /** @deprecated */ type UnservedRule,
  /** @deprecated */ unsupportedPatches,
  /** @deprecated */ validateExtension,
  /** @deprecated */ validateFilter,
  /** @deprecated */ validateMeshConfig,
  /** @deprecated */ widerHostnames,
  /** @deprecated */ rewordMissingAsInvalid as withInvalidObjects,
  /** @deprecated */ stripClientCertSuffix as withoutCertificate,
} from "../gatewayapi/index.ts";
export {
  /** @deprecated */ parseBackendKey,
} from "./gatewayapi-backends.ts";
export {
  /** @deprecated Use `Rejection`. */
  type RejectedConfig as Refusal,
  /** @deprecated Use `validateExtension`. */
  validateExtension as judgeExtension,
  /** @deprecated Use `validateFilter`. */
  validateFilter as judgeFilter,
  /** @deprecated Use `validateMeshConfig`. */
  validateMeshConfig as judgeMeshConfig,
} from "../gatewayapi/index.ts";

/**
 * Creates a translation as earlier releases did, with the filters of its virtual hosts in their earlier shape.
 * @deprecated
 */
export function createTranslation(graph: Graph, inputs: TranslationInputs) {
  const translation = takingInEffect(translate)(graph, inputs);
  return { ...translation, ir: convertIr(graph, translation.ir, withKinds) };
}

function withKinds(host: VirtualHost) {
  const converted = convertHost(host, withKind);
  translatedHosts.add(converted);
  return converted;
}

/** @deprecated */
export type Translation = ReturnType<typeof createTranslation>;
export {
  /** @deprecated */ ownerLabels,
} from "./gatewayapi-backends.ts";
export {
  /** @deprecated */ routeWhere,
} from "./filter-order.ts";
