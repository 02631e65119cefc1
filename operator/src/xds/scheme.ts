import type { HttpConnectionManagerSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { ClientSettings } from "../core/ir/index.ts";
import type { Init } from "../core/proto/index.ts";

/**
 * Some HTTP/2 servers, such as Kestrel, reject a `:scheme` that is not their connection's. `x-forwarded-proto` has the
 * client's.
 */
const usual = { schemeHeaderTransformation: { matchUpstream: true } };

/** How Envoy finds the scheme that a client has used. `plainPort` is the listener's port, unless Envoy terminates TLS. */
export function schemeSettings(
  { httpsPorts, proxyProtocol }: ClientSettings,
  plainPort: number | undefined,
): Init<typeof HttpConnectionManagerSchema> {
  if (httpsPorts === undefined || plainPort === undefined) return usual;
  if (proxyProtocol) return { ...usual, forwardProtoConfig: { httpsDestinationPorts: [...httpsPorts] } };
  // This sets `x-forwarded-proto` too. Envoy cannot combine it with `matchUpstream`.
  return httpsPorts.includes(plainPort)
    ? { schemeHeaderTransformation: { transformation: { case: "schemeToOverwrite", value: "https" } } }
    : usual;
}
