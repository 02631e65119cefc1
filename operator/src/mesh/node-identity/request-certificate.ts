import { Client, credentials, status } from "@grpc/grpc-js";
import { trustAnchorsOf } from "../../core/lib/index.ts";
import { certificateMethod, type CertificateRequest, formatCertificateRequest } from "./protocol.ts";

export type OperatorAddress = {
  readonly host: string;
  readonly port: number;
  /** The name in the operator's certificate. */
  readonly serverName: string;
};

/** The content of the Secret that all nodes mount. */
export type SharedFiles = { readonly authorities: string; readonly certificate: string; readonly key: string };

export type CertificateReply =
  | { readonly kind: "issued"; readonly certificate: string }
  | { readonly kind: "refused" | "unreachable"; readonly message: string };

const timeoutMs = 10_000;

/**
 * Asks the operator for a node's certificate. Each call has a connection of its own, so that it may reach another
 * replica.
 */
export async function requestNodeCertificate(
  { host, port, serverName }: OperatorAddress,
  { authorities, certificate, key }: SharedFiles,
  request: CertificateRequest,
): Promise<CertificateReply> {
  const client = new Client(
    `${host.includes(":") ? `[${host}]` : host}:${port}`,
    credentials.createSsl(trustAnchorsOf(authorities), Buffer.from(key), Buffer.from(certificate)),
    {
      "grpc.ssl_target_name_override": serverName,
      "grpc.enable_retries": 0,
      "grpc.use_local_subchannel_pool": 1,
      "grpc.service_config_disable_resolution": 1,
      "grpc.enable_http_proxy": 0,
      "grpc.enable_channelz": 0,
    },
  );
  const { promise, resolve } = Promise.withResolvers<CertificateReply>();
  const deadline = Date.now() + timeoutMs;
  client.makeUnaryRequest(
    certificateMethod,
    formatCertificateRequest,
    String,
    request,
    { deadline },
    (error, issued = "") => resolve(error ? failureOf(error) : { kind: "issued", certificate: issued }),
  );
  return await promise.finally(() => client.close());
}

function failureOf({ code, details }: { readonly code: status; readonly details: string }): CertificateReply {
  const isRefusal = code === status.PERMISSION_DENIED || code === status.INVALID_ARGUMENT || code === status.INTERNAL;
  return { kind: isRefusal ? "refused" : "unreachable", message: details };
}
