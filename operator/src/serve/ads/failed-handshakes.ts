import type { Clock, Logger } from "../../core/lib/index.ts";
import { handshakeCauses, type HandshakeFailure } from "./grpc/handshake-failure.ts";

/** An Envoy tries again every two seconds, and anybody can connect. So each cause is logged at most once in this time. */
const quietMs = 60_000;

/** Returns a function that counts a failed handshake in `counts`, by its cause, and logs it. */
export function noteFailedHandshakes(counts: Map<string, number>, logger: Logger, clock: Clock) {
  const quiet = new Set<string>();
  for (const cause of Object.keys(handshakeCauses)) counts.set(cause, 0);
  return ({ cause, code }: HandshakeFailure, address: string | undefined): void => {
    counts.set(cause, (counts.get(cause) ?? 0) + 1);
    if (quiet.has(cause)) return;
    quiet.add(cause);
    clock.after(quietMs, () => quiet.delete(cause));
    logger.warn(
      { peer: address, cause, code },
      `the TLS handshake with an xDS client failed: ${handshakeCauses[cause]}`,
    );
  };
}
