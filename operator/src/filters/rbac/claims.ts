// Finds which JWT claims an `rbac` config reads, and whether it fails open if no filter has provided them.
import { fromBinary, isMessage } from "@bufbuild/protobuf";
import { RBAC_Action } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { MetadataMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/metadata_pb";
import { memoize } from "../../core/lib/index.ts";
import { claimsNamespace, type FilterTraits } from "../kit/index.ts";

const textOf = (message: unknown): string =>
  JSON.stringify(message, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));

export const claimTraitsOf = memoize((bytes: Uint8Array): FilterTraits => {
  if (!Buffer.from(bytes).includes(claimsNamespace)) return {};
  const { action, policies = {} } = fromBinary(RBACPerRouteSchema, bytes).rbac?.rules ?? {};
  const byClaims = Object.values(policies)
    .map(textOf)
    .filter((text) => text.includes(`"filter":"${claimsNamespace}"`));
  const isNegated = byClaims.some((text) => /"case":"not(Id|Rule)"|"invert":true/.test(text));
  const failsOpen = action === RBAC_Action.DENY ? byClaims.length > 0 : action === RBAC_Action.ALLOW && isNegated;
  return { needs: ["claims"], ...(failsOpen && { opensWithoutClaims: true }) };
});

/** The metadata keys in which a configuration looks for claims: the first key of each matcher that reads them. */
export const claimKeysIn = (bytes: Uint8Array): readonly string[] => keysIn(fromBinary(RBACPerRouteSchema, bytes));

function keysIn(message: unknown): readonly string[] {
  if (typeof message !== "object" || message === null) return [];
  if (!isMessage(message, MetadataMatcherSchema)) return Object.values(message).flatMap(keysIn);
  return message.filter === claimsNamespace ? [message.path[0]?.segment.value ?? ""] : [];
}
