// Keeps the deprecated exports about the supported Envoy HTTP filters working, for programs of earlier releases.
import type { Any } from "@bufbuild/protobuf/wkt";
import {
  BufferPerRouteSchema,
  BufferSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/buffer/v3/buffer_pb";
import { CsrfPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/csrf/v3/csrf_pb";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import type { ExtensionConfig } from "../core/ir/index.ts";
import * as filters from "../filters/index.ts";
import { packAny } from "../core/proto/index.ts";
import { type ReleasedTraits, releasedTraits } from "./traits.ts";

export {
  /** @deprecated */ type ExtensionResult as ExtensionCheck,
  /** @deprecated */ type ExtensionProblem,
  /** @deprecated */ type ExtensionProblemReason,
  /** @deprecated */ type ExtensionSpec,
} from "../core/ir/index.ts";
export {
  /** @deprecated */ type ReleasedTraits as Placement,
} from "./traits.ts";
export {
  /** @deprecated */ type AuthScheme,
  /** @deprecated */ checkExtension,
  /** @deprecated */ defaultFilters,
  /** @deprecated */ deprecatedFields,
  /** @deprecated */ type IdentityHeaders,
  /** @deprecated */ type PreparedFilter as Prepared,
  /** @deprecated */ removeHeaderVariants as removeSpellings,
  /** @deprecated */ headerVariantsPattern as spellingsOf,
  /** @deprecated */ unavailableFilters,
  /** @deprecated */ withoutCredentials,
} from "../xds/extension/index.ts";

/** @deprecated */
export type KnownFilter = Omit<filters.KnownFilter, "traits" | "traitsFor"> & {
  readonly traits: ReleasedTraits;
  traitsFor?(config: ExtensionConfig): ReleasedTraits;
  readonly isInOldChains: boolean;
};

const neutral = new Map([
  ["envoy.filters.http.header_to_metadata", packAny(ConfigSchema, {})],
  ["envoy.filters.http.header_mutation", packAny(HeaderMutationSchema, {})],
  ["envoy.filters.http.rbac", packAny(RBACSchema, {})],
  ["envoy.filters.http.csrf", packAny(CsrfPolicySchema, { filterEnabled: { defaultValue: {} } })],
  ["envoy.filters.http.buffer", packAny(BufferSchema, { maxRequestBytes: 1 })],
  ["envoy.filters.http.fault", packAny(HTTPFaultSchema, {})],
]);

function withReleasedTraits(known: filters.KnownFilter): KnownFilter {
  const { name } = known;
  const traitsFor = (config: ExtensionConfig) =>
    releasedTraits(
      filters.traitsOf({ filter: name, config }),
      name,
      filters.isRefilledByEdits({ filter: name, config }),
    );
  const isInOldChains = neutral.has(name);
  return { ...known, isInOldChains, traits: releasedTraits(known.traits, name), ...(known.traitsFor && { traitsFor }) };
}

/** @deprecated */
export const knownFilters: ReadonlyMap<string, KnownFilter> = new Map(
  [...filters.knownFilters].map(([name, known]) => [name, withReleasedTraits(known)]),
);

const asConfig = (any: Any | undefined) => any && { typeUrl: any.typeUrl, value: any.value };

/** @deprecated A configuration that does nothing, for the six filters of the first release. */
export const neutralConfig = (filter: string): ExtensionConfig | undefined => asConfig(neutral.get(filter));

/** @deprecated Converts a per-route configuration to the filter's own. Use `prepare` of `knownFilters`. */
export const wholeConfig = (filter: string, { value }: ExtensionConfig): ExtensionConfig | undefined =>
  asConfig(knownFilters.get(filter)?.prepare(value).typedConfig);

/** @deprecated The per-route configuration that disables a filter, where `neutralConfig` does not. */
export const offConfig = (filter: string): Any | undefined =>
  filter === "envoy.filters.http.buffer"
    ? packAny(BufferPerRouteSchema, { override: { case: "disabled", value: true } })
    : undefined;
