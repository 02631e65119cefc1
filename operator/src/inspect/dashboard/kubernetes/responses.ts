import type { IncomingMessage } from "node:http";
import { readUpTo } from "../../../core/lib/index.ts";

/** The largest response that we read: twice the size of a replica's report on the traffic of 10,000 busy routes. */
const maxBytes = 64 * 1024 * 1024;

/** Reads the body of a response. Rejects with the body unless the status is 200. */
export async function readOkBody(response: IncomingMessage): Promise<string> {
  const body = await readUpTo(response, maxBytes);
  if (body.length > maxBytes) throw new Error(`the response is larger than ${maxBytes} bytes`);
  const text = body.toString();
  if (response.statusCode !== 200) throw new Error(text.trim().slice(0, 1_000));
  return text;
}
