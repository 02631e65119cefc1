// A guard must not rely on claims that another team has chosen: gatewayapi/order/claims.ts
import { backendsOf, checksOf, type RequestFilter, type Route } from "../../../core/ir/index.ts";
import { claimsNamespace, decidesByClaims, isEnvoyFilter, traitsOf } from "../../../filters/index.ts";
import { foreignTo, titleOf } from "../additions.ts";

const needsClaims = (filter: RequestFilter): boolean => decidesByClaims(traitsOf(filter));

function mayWriteClaims(filter: RequestFilter): boolean {
  const { provides, runsCode, writesMetadata } = traitsOf(filter);
  if (provides === "claims" || runsCode) return true;
  return writesMetadata === true && isEnvoyFilter(filter) && Buffer.from(filter.config.value).includes(claimsNamespace);
}

/**
 * Describes the guards that would rely on claims which another team has chosen. The filters `ofSet` belong to a
 * ListenerSet in another namespace than its Gateway, and run before the guards of Services. A Service's guards may rely
 * on their claims only if the Service's owner has written the route.
 */
export function foreignClaimsOf(ofSet: readonly RequestFilter[], route: Route): readonly string[] {
  const guards = backendsOf(route).flatMap(checksOf).filter(needsClaims);
  return foreignTo(route.origin.namespace, guards).flatMap((guard) =>
    foreignTo(guard.origin?.namespace, ofSet)
      .filter(mayWriteClaims)
      .map((filter) => `${titleOf(filter)} could overwrite the claims that ${titleOf(guard)} checks`),
  );
}
