// Envoy's principal `authenticated` matches every TLS connection, and trusts the names in a certificate that the
// listener has accepted without verifying it. So we combine it with the principal that requires verification.
import { create } from "@bufbuild/protobuf";
import {
  type Principal,
  Principal_SetSchema,
  RBAC_Action,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/rbac/principals/mtls_authenticated/v3/mtls_authenticated_pb";
import { SubjectAltNameMatcher_SanType } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/common_pb";
import { packAny } from "../../core/proto/index.ts";
import { checkEach, type MessageCheck, type NamedFilter, regexStringMatcher } from "../kit/index.ts";

export const mtlsPrincipalTypeName = ConfigSchema.typeName;

function verifiedCertPrincipal() {
  const typedConfig = packAny(ConfigSchema, { anyValidatedClientCertificate: true });
  const value = { name: "envoy.rbac.principals.mtls_authenticated", typedConfig };
  return { identifier: { case: "custom", value } } as const;
}

/** Changes a principal that admits clients by their certificates, so that it matches only verified ones. */
export function requireVerification(principal: Principal): void {
  const { identifier } = principal;
  if (identifier.case !== "authenticated") return;
  principal.identifier = {
    case: "andIds",
    value: create(Principal_SetSchema, { ids: [verifiedCertPrincipal(), { identifier }] }),
  };
}

export const readsCertificates = (encoded: Uint8Array): boolean =>
  Buffer.from(encoded).includes("envoy.extensions.matching.common_inputs.ssl.");

/** A `matcher` cannot require verification. If it reads certificates, a filter before it refuses unverified ones. */
export function buildUnverifiedCertDenial(encoded: Uint8Array): readonly NamedFilter[] {
  if (!readsCertificates(encoded)) return [];
  const ids = [
    { identifier: { case: "authenticated", value: { principalName: regexStringMatcher("(?s).+") } } } as const,
    { identifier: { case: "notId", value: verifiedCertPrincipal() } } as const,
  ];
  const unverified = {
    permissions: [{ rule: { case: "any", value: true } } as const],
    principals: [{ identifier: { case: "andIds", value: { ids } } } as const],
  };
  const rules = { action: RBAC_Action.DENY, policies: { unverified } };
  return [{ name: "envoy.filters.http.rbac", typedConfig: packAny(RBACSchema, { rules }) }];
}

export const certificateCheck: MessageCheck = checkEach(
  ConfigSchema,
  ({ sanMatcher, anyValidatedClientCertificate }, report) => {
    if (sanMatcher === undefined && !anyValidatedClientCertificate)
      report([], "needs sanMatcher, or anyValidatedClientCertificate: true");
    if (
      sanMatcher?.sanType === SubjectAltNameMatcher_SanType.OTHER_NAME &&
      !/^(?:[01]\.[1-3]?\d|2\.[1-9]\d{0,8})(?:\.(?:0|[1-9]\d{0,17}))*$/.test(sanMatcher.oid)
    )
      report(["san_matcher", "oid"], "must be an object identifier, such as 1.3.6.1.4.1.311.20.2.3");
  },
);
