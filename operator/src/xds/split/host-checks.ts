// Protects the requests whose route Envoy selects again in a split route table (SRDS). A request has only the filters
// that its first host has switched on, so it must stay at that host, and at that version of it. The chain ends with two
// checks for that, which are off unless the first host switches them on.
//
// - Envoy reads the scope key again. If a filter has changed it, the request reaches a part that lacks its host, and a
//   wildcard host would take it without having run its auth filters. So the host check denies everything, and a host
//   that switches it on exempts its own routes.
// - Envoy reads the newest parts, and not those with which the request began. So the edit check returns 503, under a
//   name with the hash of the host. Only this very version of the host switches that filter off.
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import {
  RBACPerRouteSchema,
  RBACSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { isInEveryPart, type RequestFilter, type VirtualHost } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { exceptionGateName, mayReroute, traitsOf } from "../../filters/index.ts";
import {
  buildRespond,
  filterChainConfigOf,
  type FilterConfigs,
  needsBuffer,
  packFilterList,
} from "../filters/index.ts";
import { needsPin } from "../route/index.ts";
import { checkAuthority } from "../traffic-extension/index.ts";
import { typedFilter } from "../typed-config.ts";

const [hostCheckName, editCheckName] = ["gatewright.host-check", "gatewright.edit-check"];

export const checkEntries = () =>
  [
    typedFilter(hostCheckName, packAny(RBACSchema, { rules: {}, rulesStatPrefix: "host_check" })),
    typedFilter(editCheckName, filterChainConfigOf([])),
  ].map((entry) => ({ ...entry, disabled: true }));

/** A gate selects the route again before CORS, and a filter with a buffer leaves a temporary route. */
const clearsRouteCache = (filter: RequestFilter): boolean =>
  traitsOf(filter).reselectsRoute === true || filter.filter === exceptionGateName || needsBuffer(filter);

const maySelectAgain = (host: VirtualHost): boolean =>
  host.rerouting !== undefined ||
  mayReroute(host) ||
  host.routes.some(needsPin) ||
  (host.filters ?? []).some(clearsRouteCache);

/** What a host needs for the checks. Undefined if its requests keep their routes. */
export function checksOf(host: VirtualHost, version: string): FilterConfigs | undefined {
  if (!maySelectAgain(host)) return undefined;
  const name = `${editCheckName}/${version}`;
  // The requests of a wildcard host find the same host in every part, and would stay there if an extension gave them
  // the name of another part's host. Only draining connections have both parts and extensions.
  const isWildcard = isInEveryPart(host.host);
  const ofExtensions = isWildcard && host.rerouting ? checkAuthority() : [];
  return {
    ...(!isWildcard && { [hostCheckName]: packAny(RBACPerRouteSchema, {}) }),
    [editCheckName]: packFilterList([...ofExtensions, { ...buildRespond({ status: 503 }), name }]),
    [name]: packAny(HTTPFaultSchema, {}),
  };
}
