// Every kind of backend, one row each.
import type { Service } from "@gatewright/crd-types/core/v1";
import { type BackendKind, backendKinds, type Store, type StoredKinds } from "../../../core/store/index.ts";
import { parseBackendName, type ReportedBackendKind } from "../../backend-objects.ts";
import type { PolicyTargets } from "../../policies/index.ts";
import type { BackendDefinition } from "./definition.ts";
import { inferencePool } from "./inference-pool/index.ts";
import { serviceBackend } from "./service/index.ts";
import { serviceImport } from "./service-import/index.ts";
import { xbackend } from "./xbackend/index.ts";

const definitions = {
  Service: serviceBackend,
  ServiceImport: serviceImport,
  XBackend: xbackend,
  InferencePool: inferencePool,
} as const satisfies { readonly [Kind in BackendKind]: BackendDefinition<StoredKinds[Kind]> };

/**
 * The definition of a kind. The type does not ensure that its methods get only objects of that kind, so callers must.
 */
export const backendDefinitionOf = (kind: BackendKind): BackendDefinition<StoredKinds[BackendKind]> =>
  definitions[kind];

/** A backend in the form of a Service, by its name. */
export function backendAsService({ objects }: Pick<Store, "objects">, name: string): Service | undefined {
  const { kind, key } = parseBackendName(name);
  const object = objects[kind].get(key);
  return object && backendDefinitionOf(kind).asService(object);
}

export const policyTargetsIn = (store: Pick<Store, "objects">): PolicyTargets => ({
  serviceOf: (name) => backendAsService(store, name),
  refusalOf: (name, policy) => backendDefinitionOf(parseBackendName(name).kind).refusedPolicies[policy],
});

/** The labels by which an EndpointSlice names its backend. */
export const sliceLabelsByKind = backendKinds.flatMap((kind) => {
  const { sliceLabel } = backendDefinitionOf(kind);
  return sliceLabel === undefined ? [] : [[kind, sliceLabel] as const];
});

/** The kinds whose status we write. */
export const reportedBackendKinds = backendKinds.filter(
  (kind): kind is ReportedBackendKind => backendDefinitionOf(kind).statusList !== undefined,
);
