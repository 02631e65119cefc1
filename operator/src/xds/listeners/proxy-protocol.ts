import type { ListenerFilterSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import { ProxyProtocolSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/listener/proxy_protocol/v3/proxy_protocol_pb";
import type { ClientSettings } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { typedFilter } from "../typed-config.ts";

/** The listener filter that reads a header of the PROXY protocol. */
export const proxyProtocol = (mode: ClientSettings["proxyProtocol"]): readonly Init<typeof ListenerFilterSchema>[] =>
  mode === undefined
    ? []
    : [
        typedFilter(
          "envoy.filters.listener.proxy_protocol",
          packAny(ProxyProtocolSchema, { allowRequestsWithoutProxyProtocol: mode === "optional" }),
        ),
      ];
