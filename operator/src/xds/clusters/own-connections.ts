// NTLM and Negotiate authenticate a connection, which Envoy would then use for other clients. So a request with either
// goes into a pool of backend connections that only its client uses: docs/reference/service-policy.md#ntlm-and-negotiate
import { FilterStateValue_SharedWithUpstream } from "@gatewright/crd-types/proto/envoy/extensions/filters/common/set_filter_state/v3/value_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_filter_state/v3/set_filter_state_pb";
import { type Route, routeBackendsOf } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { allPredicates, type ConditionalFilter, headerHas, headerMatches } from "../filters/index.ts";
import { textFormat } from "../../filters/index.ts";

export const ownConnectionFilterName = "gatewright.own-connection";

/** A trusted proxy may send several clients over one connection, so the address counts too. */
const poolKey = "%CONNECTION_ID% %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%";

/** Envoy keeps one pool for each hash of the filter state that is shared with the backend's connection. */
const typedConfig = packAny(ConfigSchema, {
  onRequestHeaders: [
    {
      key: { case: "objectKey", value: ownConnectionFilterName },
      factoryKey: "envoy.hashable_string",
      sharedWithUpstream: FilterStateValue_SharedWithUpstream.ONCE,
      value: { case: "formatString", value: { format: textFormat(poolKey) } },
    },
  ],
});

const filter = { name: ownConnectionFilterName, typedConfig };

export const ownConnection: ConditionalFilter = {
  when: allPredicates([
    // This test spares Basic and Bearer the regex.
    headerHas("authorization", "prefix", "n", { ignoreCase: true }),
    headerMatches("authorization", "(?i:ntlm|negotiate).*"),
  ]),
  filter,
};

/** With `connectionPerClient`, the requests after the handshake lack the header, and must get the same pool. */
export const ownConnectionFilters = (route: Route) =>
  routeBackendsOf(route).some(({ isPerClient }) => isPerClient) ? [filter] : [];
