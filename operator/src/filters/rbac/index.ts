// Defines Envoy's `rbac` as an HTTPFilter. A policy that tests the country or ASN gets a GeoIP lookup before it.
import {
  RBACPerRouteSchema,
  RBACSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { packAny } from "../../core/proto/index.ts";
import { buildGeoIpHeaderRemoval, buildGeoIpLookup, envoyFilter, geoIpDatabasesFor } from "../kit/index.ts";
import { buildUnverifiedCertDenial, certificateCheck, mtlsPrincipalTypeName } from "./certificates.ts";
import { rbacChecks } from "./checks.ts";
import { claimKeysIn, claimTraitsOf } from "./claims.ts";
import { widenDenials } from "./denials.ts";
import { foreignCaWarning } from "./distrust.ts";
import { form } from "./form.ts";
import { denyOtherSpellings } from "./matcher-spellings.ts";
import { hardenRbacPaths } from "./paths.ts";
import { geoIpHeadersReadBy } from "./geo-ip.ts";
import { replayRbac } from "./replay.ts";
import { rbacInputTraitsOf } from "./subjects.ts";
import { rbacWarningsOf } from "./warnings.ts";

const traits = { isInstant: true, isGuard: true } as const;
const traitsWithoutGeoIp = { ...traits, keepsHeaders: true } as const;
/** The traits of `rbac` with a GeoIP lookup, which pauses the request and puts its results into headers. */
const traitsWithGeoIp = { keepsPath: true, isGuard: true } as const;

const databasesOf = ({ value }: { readonly value: Uint8Array }) => geoIpDatabasesFor(geoIpHeadersReadBy(value));

export const rbac = envoyFilter({
  name: "envoy.filters.http.rbac",
  refusals: /^rbac_access_denied/,
  does: "allows or denies requests by client, path, header, address and more",
  reason: "can only refuse requests",
  byDefault: true,
  traits,
  traitsFor: (config) => ({
    ...(databasesOf(config).length > 0 ? traitsWithGeoIp : traitsWithoutGeoIp),
    ...claimTraitsOf(config.value),
    ...(config.typeUrl.endsWith(RBACPerRouteSchema.typeName) && rbacInputTraitsOf(config.value)),
  }),
  databasesOf,
  claimKeysOf: ({ value }) => claimKeysIn(value),
  perRoute: RBACPerRouteSchema,
  complete: widenDenials,
  prepare: ({ rbac: config }) => {
    if (config !== undefined) hardenRbacPaths(config);
    if (config?.matcher) denyOtherSpellings(config.matcher);
    const typedConfig = packAny(RBACSchema, config ?? {});
    const headers = geoIpHeadersReadBy(typedConfig.value);
    const preparedRbac = {
      typedConfig,
      ...(config?.matcher && { leaders: buildUnverifiedCertDenial(typedConfig.value) }),
    };
    if (geoIpDatabasesFor(headers).length === 0) return preparedRbac;
    // Audited rules refuse nothing, even if the database is missing.
    const before = buildGeoIpLookup({ headers, isRequired: (config?.rules ?? config?.matcher) !== undefined });
    return { ...preparedRbac, before, beforeWaits: true, after: [buildGeoIpHeaderRemoval(headers)] };
  },
  checks: [...rbacChecks, certificateCheck],
  nested: [
    "envoy.config.rbac.v3.Action",
    "envoy.type.matcher.v3.HttpRequestHeaderMatchInput",
    "envoy.extensions.matching.common_inputs.network.v3.DestinationPortInput",
    "envoy.extensions.matching.common_inputs.network.v3.DirectSourceIPInput",
    "envoy.extensions.matching.common_inputs.network.v3.ServerNameInput",
    "envoy.extensions.matching.common_inputs.network.v3.SourceIPInput",
    "envoy.extensions.matching.common_inputs.ssl.v3.DnsSanInput",
    "envoy.extensions.matching.common_inputs.ssl.v3.SubjectInput",
    "envoy.extensions.matching.common_inputs.ssl.v3.UriSanInput",
    mtlsPrincipalTypeName,
  ],
  form,
  opaqueWarningsOf: rbacWarningsOf,
  remarkOn: foreignCaWarning,
  replay: replayRbac,
});
