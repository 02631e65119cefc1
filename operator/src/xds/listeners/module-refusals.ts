// Envoy 1.40 gives every local reply of a dynamic module the gRPC status OK, so a client would take a refused call for
// a success: https://github.com/envoyproxy/envoy/pull/48565. This mapper sets the status that Envoy derives for other
// filters. It is in every filter chain, because a first module must not drain connections, and only local replies pay.
import { HeaderValueOption_HeaderAppendAction as Append } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { ResponseMapperSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { Init } from "../../core/proto/index.ts";
import { allLogFilters, celLogFilter, headerLogFilter } from "../observability/log-filter.ts";

/** https://github.com/grpc/grpc/blob/master/doc/http-grpc-status-mapping.md, and OK for a module's 200. */
const grpcStatuses = { 200: 0, 400: 13, 401: 16, 403: 7, 404: 12, 429: 14, 502: 14, 503: 14, 504: 14 };
const unknownStatus = 2;

const statusCel = [
  ...Object.entries(grpcStatuses).map(([http, grpc]) => `response.code == ${http} ? '${grpc}'`),
  `'${unknownStatus}'`,
].join(" : ");

const senderKey = "'envoy.filters.network.http_connection_manager.local_reply_owner'";

/**
 * Other filters may state a status of their own, which a mapper cannot see. A module can choose any details, but only
 * a module's filter has a `buildSuffix` in its name.
 */
const isOfModuleCel = `response.code_details == 'dynamic_module' || string(filter_state[${senderKey}]).contains('@')`;

export const moduleRefusalMapper: Init<typeof ResponseMapperSchema> = {
  filter: allLogFilters([
    headerLogFilter("content-type", "prefix", "application/grpc"),
    celLogFilter(isOfModuleCel, { enableStringConversion: true }),
  ]),
  headersToAdd: [{ header: { key: "grpc-status", value: `%CEL(${statusCel})%` }, appendAction: Append.ADD_IF_ABSENT }],
};
