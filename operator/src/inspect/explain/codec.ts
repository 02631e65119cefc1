// Predicts, for `explain`, which requests Envoy's HTTP/1.1 and HTTP/2 codecs reject before routing.
import type { LocalResponse } from "./explanation.ts";
import type { RequestQuestion } from "./question.ts";
import { CannotSay, type ReplayRequest } from "./replay/index.ts";

/** A request that Envoy cannot parse. If there is no `response`, Envoy resets the stream. */
export type CodecError = { readonly cause: string; readonly response?: LocalResponse };

const badRequest = { status: 400, details: "http1.codec_error" };

export function findCodecError(request: ReplayRequest, { httpVersion }: RequestQuestion): CodecError | undefined {
  const [http1Error, http2Error] = [http1CodecError(request), http2CodecError(request)];
  if (httpVersion === "2") return http2Error;
  if (httpVersion === "1.1" || request.scheme === "http" || http1Error === undefined) return http1Error;
  throw new CannotSay(`this request without its version of HTTP: ${http1Error.cause}`);
}

function http2CodecError({ headers }: ReplayRequest): CodecError | undefined {
  const [length = "0", ...others] = headers.get("content-length") ?? [];
  return others.length > 0 || !/^\d{1,19}$/.test(length) ? { cause: "Content-Length must be one number" } : undefined;
}

function http1CodecError(request: ReplayRequest): CodecError | undefined {
  const { path, headers } = request;
  if (/\P{ASCII}/u.test(path))
    return { cause: "the query has characters that are not percent-encoded", response: badRequest };
  const malformed = http2CodecError(request);
  if (malformed !== undefined) return { ...malformed, response: badRequest };
  const encoding = headers.get("transfer-encoding")?.join();
  if (encoding === undefined) return undefined;
  if (encoding.toLowerCase() !== "chunked")
    return {
      cause: "Transfer-Encoding can only be chunked",
      response: { status: 501, details: "http1.invalid_transfer_encoding" },
    };
  return headers.has("content-length")
    ? {
        cause: "a request cannot have both Content-Length and Transfer-Encoding",
        response: { status: 400, details: "http1.content_length_and_chunked_not_allowed" },
      }
    : undefined;
}
