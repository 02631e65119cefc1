import type { ClientRequest, IncomingMessage } from "node:http";

/** The largest response that we read: twice the size of a replica's report on the traffic of 10,000 busy routes. */
const maxBytes = 64 * 1024 * 1024;

export const awaitResponse = (request: ClientRequest): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => request.on("response", resolve).on("error", reject));

/** Reads the body of a response. Rejects with the body unless the status is 200. */
export async function readBody(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new Error(`the response is larger than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString();
  if (response.statusCode !== 200) throw new Error(text.trim().slice(0, 1_000));
  return text;
}
