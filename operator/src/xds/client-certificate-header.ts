import {
  HttpConnectionManager_ForwardClientCertDetails as Forwarding,
  type HttpConnectionManagerSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { ClientSettings, ClientValidation } from "../core/ir/index.ts";
import type { Init } from "../core/proto/index.ts";

/**
 * The settings for `x-forwarded-client-cert`. Envoy would describe any certificate that a client presents, so a chain
 * that accepts invalid ones sets no header. Either way, Envoy removes the header that the client has sent.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_conn_man/headers#x-forwarded-client-cert
 */
export function clientCertificateHeader(
  { certificateDetails: details }: ClientSettings,
  validation: ClientValidation | undefined,
): Init<typeof HttpConnectionManagerSchema> {
  if (details === undefined || validation === undefined || validation.accept === "any") return {};
  return {
    forwardClientCertDetails: Forwarding.SANITIZE_SET,
    setCurrentClientCertDetails: {
      subject: details.includes("Subject"),
      uri: details.includes("URI"),
      dns: details.includes("DNS"),
      cert: details.includes("Cert"),
      chain: details.includes("Chain"),
    },
  };
}
