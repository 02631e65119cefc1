import { keysMethod } from "../ads/index.ts";
import type { OperatorAccess } from "../delivery/index.ts";
import { connectToOperator, type OperatorClient } from "./operator-client.ts";

/** The timeout of a request to the operator, which is as long as Envoy waits for the answer. */
const timeoutMs = 4_000;

/**
 * Forwards Envoy's request for an identity provider's keys to the operator. Undefined if the operator does not answer.
 */
export async function askForKeys(access: () => OperatorAccess, id: string): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const giveUp = () => resolve(undefined);
  const timer = setTimeout(giveUp, timeoutMs);
  let operator: OperatorClient | undefined;
  try {
    operator = connectToOperator(access(), giveUp);
    operator.open(keysMethod, (keys) => resolve(keys.toString())).write(Buffer.from(id));
    return await promise;
  } catch {
    // Unreadable certificates need no report here, because the xDS stream reports them.
    return undefined;
  } finally {
    clearTimeout(timer);
    operator?.close();
  }
}
