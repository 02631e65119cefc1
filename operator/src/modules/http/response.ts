import { fieldOf, fieldsOf, listOf, messageOf, parseJson, readUpTo, textOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import type { HttpResponse } from "./transport.ts";

/** Discards the body and throws unless the status is the expected one. `what` names the requested resource. */
export async function expectOk(response: HttpResponse, what: string, expected = 200): Promise<HttpResponse> {
  const { status } = response;
  if (status === expected) return response;
  const detail = await readError(response);
  if (status === 401 || status === 403)
    throw new ModuleFault("Unauthorized", `${what}: the server does not allow it (HTTP ${status})${detail}`);
  if (status === 404) throw new ModuleFault("NotFound", `${what}: the server does not have it${detail}`);
  // The statuses 501, 505 and 511 are permanent, unlike other server errors.
  const isTransient = status === 408 || status === 429 || (status >= 500 && ![501, 505, 511].includes(status));
  throw new ModuleFault("FetchFailed", `${what}: the server answers HTTP ${status}${detail}`, {
    isPassing: isTransient,
    retryAfterMs: retryAfterMs(response),
  });
}

/** The wait by `Retry-After`. A 429 without that header gets 30 s, because a rate limit is rarely over sooner. */
function retryAfterMs({ status, headers: { "retry-after": after = "", date = "" } }: HttpResponse): number {
  const delayMs = /^\d+$/.test(after) ? Number(after) * 1_000 : Date.parse(after) - Date.parse(date);
  if (!Number.isNaN(delayMs)) return delayMs;
  return status === 429 ? 30_000 : 0;
}

/**
 * Reads the error message in a response, for the extension's status. Returns nothing unless the body has the form of a
 * registry's errors:
 * https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md#error-codes
 */
async function readError(response: HttpResponse): Promise<string> {
  const body = await readLimitedBody(response, 16 * 1024, "the error").catch(() => "");
  const { code, message } = fieldsOf(listOf(fieldOf(parseJson(body.toString()), "errors"))[0]);
  if (!/^(DENIED|UNAUTHORIZED|UNSUPPORTED|TOOMANYREQUESTS|[A-Z_]+_(UNKNOWN|INVALID))$/.test(textOf(code))) return "";
  return `: ${(textOf(message) || textOf(code)).replaceAll(/[^ -~]+/g, " ").slice(0, 200)}`;
}

/** Reads a whole response into memory. */
export async function readLimitedBody({ body }: HttpResponse, maxBytes: number, what: string): Promise<Buffer> {
  const bytes = await readUpTo(body, maxBytes).catch((error: unknown) => {
    throw interruptedDownloadFault(error, what);
  });
  if (bytes.length > maxBytes) throw new ModuleFault("TooLarge", `${what} has more than ${maxBytes} bytes`);
  return bytes;
}

/** The fault for a download that broke off, which may be transient. */
export const interruptedDownloadFault = (error: unknown, what: string): ModuleFault =>
  error instanceof ModuleFault
    ? error
    : new ModuleFault("FetchFailed", `${what}: the download broke off: ${messageOf(error)}`, { isPassing: true });
