import { messageOf } from "../../core/lib/index.ts";
import { ApiUnreachableError } from "./api-server.ts";

const explanations: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "connection reset",
  EPIPE: "connection reset",
  ENOTFOUND: "no such host (DNS)",
  EAI_AGAIN: "its name cannot be resolved at the moment (DNS)",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "no route to host",
  ETIMEDOUT: "timeout while connecting",
  EPROTO: "TLS error: is it an https address?",
  HPE_INVALID_CONSTANT: "not an HTTP response: is it an https address?",
  CERT_HAS_EXPIRED: "its certificate has expired",
  CERT_NOT_YET_VALID: "its certificate is not valid yet: is the clock right?",
  ERR_TLS_CERT_ALTNAME_INVALID: "its certificate is for other hostnames",
  DEPTH_ZERO_SELF_SIGNED_CERT: "the given certificate authority (CA) did not sign its certificate",
  SELF_SIGNED_CERT_IN_CHAIN: "the given certificate authority (CA) did not sign its certificate",
  UNABLE_TO_GET_ISSUER_CERT: "the given certificate authority (CA) did not sign its certificate",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "the given certificate authority (CA) did not sign its certificate",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "the given certificate authority (CA) did not sign its certificate",
  CERT_SIGNATURE_FAILURE: "the given certificate authority (CA) did not sign its certificate",
};

/** Explains a connection error by its likely cause. */
export function unreachable(address: string, error: unknown): ApiUnreachableError {
  if (error instanceof ApiUnreachableError) return error;
  const code = codeOf(error);
  const explanation = code === undefined ? undefined : explanations[code];
  const said = explanation === undefined ? messageOf(error) : `${explanation} (${detail(code, error)})`;
  return new ApiUnreachableError(`the API server at ${address} cannot be reached: ${said}`, { cause: error });
}

const codeOf = (error: unknown): string | undefined =>
  error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : undefined;

/**
 * The detail to add to our explanation: the error's code. For a certificate with other names it is Node's message,
 * which lists those names. Node's other messages would only repeat our explanation.
 */
const detail = (code: string | undefined, error: unknown): string =>
  code === "ERR_TLS_CERT_ALTNAME_INVALID" ? messageOf(error) : (code ?? "");
