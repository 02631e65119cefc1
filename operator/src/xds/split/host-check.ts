// Protects route tables that are split by host into parts (SRDS). Envoy reads the scope key again whenever it selects a
// route again. If a filter has changed the key, the request reaches a part that lacks its host, and a wildcard host
// would take it without having run its auth filters. So the chain ends with a filter that denies everything. The filter
// is off, except for requests that start at a host where the route can change, and that host exempts its own routes.
import { create } from "@bufbuild/protobuf";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  RBACPerRouteSchema,
  RBACSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { isInEveryPart, type VirtualHost } from "../../core/ir/index.ts";
import { encode, packAny } from "../../core/proto/index.ts";
import { needsPin } from "../route/index.ts";
import { typedFilter } from "../typed-config.ts";

const hostCheckFilterName = "gatewright.host-check";

export const hostCheckEntry = () => ({
  ...typedFilter(hostCheckFilterName, packAny(RBACSchema, { rules: {}, rulesStatPrefix: "host_check" })),
  disabled: true,
});

/** Whether a host's requests need the check. Those of a wildcard host find the same host in every part. */
export const needsHostCheck = ({ host, filters, rerouting, routes }: VirtualHost): boolean =>
  !isInEveryPart(host) && (filters !== undefined || rerouting !== undefined || routes.some(needsPin));

/** Turns the check on for the requests that start in a host or table, and exempts the routes in it. */
export const hostCheckConfig = () => ({ [hostCheckFilterName]: packAny(RBACPerRouteSchema, {}) });

let encodedCheck: Uint8Array | undefined;

/** The check as fields of a virtual host, to be appended to the encoded one. */
export const encodeHostCheck = (): Uint8Array =>
  (encodedCheck ??= encode(VirtualHostSchema, create(VirtualHostSchema, { typedPerFilterConfig: hostCheckConfig() })));
