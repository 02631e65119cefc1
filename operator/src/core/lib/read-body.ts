import { type ClientRequest, get, type IncomingMessage } from "node:http";

/**
 * Reads an HTTP body or another stream into memory. Once it has more than `maxBytes`, it destroys the stream and returns
 * what it has read, so a result that is longer than `maxBytes` is incomplete.
 */
export async function readUpTo(stream: AsyncIterable<Uint8Array>, maxBytes: number): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > maxBytes) break;
  }
  return Buffer.concat(chunks);
}

/** Resolves when the headers of the response have arrived. The caller ends the request. */
export const awaitResponse = (request: ClientRequest): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => request.on("response", resolve).on("error", reject));

/**
 * Sends a plain HTTP request, ignoring any configured HTTP proxy. Rejects unless the status is 200 and the body is
 * complete in time.
 */
export async function getText(
  target: { readonly host: string; readonly port: number; readonly path: string },
  timeoutMs: number,
  maxBytes = 4 * 1024 * 1024,
): Promise<string> {
  const signal = AbortSignal.timeout(timeoutMs);
  const request = get({ ...target, agent: false, signal });
  try {
    const response = await awaitResponse(request);
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
    const body = await readUpTo(response, maxBytes);
    if (body.length > maxBytes) throw new Error("the response is too large");
    return body.toString();
  } catch (error) {
    request.destroy();
    throw signal.aborted ? new Error("timeout") : error;
  }
}
