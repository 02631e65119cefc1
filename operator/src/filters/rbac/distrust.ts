// Makes the client certificate principals of an `rbac` match nobody where another team's ListenerSet configures the CA,
// since that CA can sign any name.
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  type Principal,
  PrincipalSchema,
  RBAC_Action,
  RBACSchema,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import type { ExtensionConfig, RequestFilter } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import type { FilterWarning } from "../kit/index.ts";
import { readsCertificates } from "./certificates.ts";

/** The tests within a principal that help a client to pass if they hold. */
export function admittingPrincipals(principal: Principal, denies: boolean): readonly Principal[] {
  const { identifier: id } = principal;
  if (id.case === "notId") return admittingPrincipals(id.value, !denies);
  if (id.case === "andIds" || id.case === "orIds")
    return id.value.ids.flatMap((each) => admittingPrincipals(each, denies));
  return denies ? [] : [principal];
}

/** The parts of a principal that admit a client because of its certificate. */
const certPrincipals = (principal: Principal, denies: boolean): readonly Principal[] =>
  admittingPrincipals(principal, denies).filter(
    ({ identifier: id }) => id.case === "authenticated" || id.case === "custom",
  );

const withoutCertificates = memoize((config: ExtensionConfig): ExtensionConfig => {
  const message = fromBinary(RBACPerRouteSchema, config.value);
  const { rbac } = message;
  if (rbac?.matcher && readsCertificates(config.value)) {
    // We cannot tell which tests of a matcher admit clients, so we remove it, and it admits nobody.
    delete rbac.matcher;
    rbac.rules = create(RBACSchema);
  } else {
    const { action, policies = {} } = rbac?.rules ?? {};
    const found = Object.values(policies).flatMap(({ principals }) =>
      principals.flatMap((each) => certPrincipals(each, action === RBAC_Action.DENY)),
    );
    if (found.length === 0 || action === RBAC_Action.LOG) return config;
    for (const each of found)
      each.identifier = { case: "notId", value: create(PrincipalSchema, { identifier: { case: "any", value: true } }) };
  }
  return { ...config, value: toBinary(RBACPerRouteSchema, message) };
});

/** A copy of the filter that admits nobody because of a certificate. Undefined if the filter never did. */
export function withoutCertificateTrust(filter: RequestFilter<ExtensionConfig>): RequestFilter | undefined {
  const config = filter.config.typeUrl.endsWith(RBACPerRouteSchema.typeName)
    ? withoutCertificates(filter.config)
    : filter.config;
  return config === filter.config ? undefined : { ...filter, config };
}

export function foreignCaWarning({ distrusts }: RequestFilter): FilterWarning | undefined {
  const authority = distrusts?.find((each) => each.kind === "foreign-authority");
  if (authority === undefined) return undefined;
  const message = `this filter accepts no client certificate where a ListenerSet of namespace ${authority.namespace} configures the CA; configure the CA in the Gateway instead`;
  return [authority.kind, message];
}
