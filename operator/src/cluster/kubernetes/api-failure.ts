import { STATUS_CODES } from "node:http";
import type { ApiResponse } from "./api-server.ts";

/** The length at which a message is truncated, since it can list every error of an object. */
const maxLength = 2_000;

export const isSuccess = ({ status }: ApiResponse): boolean => status >= 200 && status < 300;

/**
 * Whether an object cannot be created because its namespace is being deleted.
 * https://github.com/kubernetes/kubernetes/blob/v1.37.2/plugin/pkg/admission/namespace/lifecycle/admission.go
 */
export function isNamespaceTerminating({ status, body }: ApiResponse): boolean {
  type Cause = { readonly reason?: unknown };
  type Refusal = { readonly details?: { readonly causes?: readonly Cause[] } | null } | null | undefined;
  if (status !== 403 || typeof body !== "object") return false;
  return (body as Refusal)?.details?.causes?.some(({ reason }) => reason === "NamespaceTerminating") === true;
}

/**
 * The error of a failed request, as `409 Conflict: Operation cannot be fulfilled on …`: reason and message of
 * Kubernetes' Status, or the text of whatever else responded, such as a proxy.
 */
export function apiFailure({ status, body }: ApiResponse): string {
  const { reason, message } = parseStatusBody(body);
  const name = reason ?? STATUS_CODES[status];
  const head = name === undefined ? `${status}` : `${status} ${name}`;
  return message === "" ? head : `${head}: ${message.length > maxLength ? `${message.slice(0, maxLength)}…` : message}`;
}

function parseStatusBody(body: unknown): { readonly reason?: string; readonly message: string } {
  if (typeof body === "string") return { message: body.trim().replaceAll(/\s+/g, " ").slice(0, 200) };
  if (typeof body !== "object" || body === null) return { message: "" };
  const { reason, message } = body as { readonly reason?: unknown; readonly message?: unknown };
  return {
    ...(typeof reason === "string" && reason !== "" && { reason }),
    message: typeof message === "string" ? message : "",
  };
}
