// Decides whether a Gateway's rollout is stuck. An obstacle is a reason why a new Envoy pod is not ready.
import type { RolloutObstacle } from "../../cluster/writer/kubernetes/index.ts";
import { compareText, more } from "../../core/lib/index.ts";
import type { EnvoyFault } from "../../gatewayapi/index.ts";

export type RolloutHealth =
  | { readonly kind: "well" }
  /** There is an obstacle whose age is unknown. It may have been there before this replica started. */
  | { readonly kind: "undecided" }
  | { readonly kind: "stuck"; readonly fault: EnvoyFault };

/** Returns a function that tells whether the obstacles have lasted longer than usual. */
export function createRolloutWatch(): (obstacles: readonly RolloutObstacle[], nowMs: number) => RolloutHealth {
  /** When we first saw each obstacle for which Kubernetes records no time, by its message. */
  let firstSeenMs: ReadonlyMap<string, number> = new Map();
  return (obstacles, nowMs) => {
    const untimed = obstacles.filter(({ since }) => since === undefined);
    firstSeenMs = new Map(untimed.map(({ message }) => [message, firstSeenMs.get(message) ?? nowMs]));
    const sinceMs = ({ since, message }: RolloutObstacle) => firstSeenMs.get(message) ?? Date.parse(since ?? "");
    const [first, ...others] = obstacles
      .filter((each) => nowMs - sinceMs(each) >= each.usualMs)
      // An obstacle with a known cause comes first.
      .toSorted((left, right) => left.usualMs - right.usualMs || compareText(left.message, right.message));
    if (first === undefined) return { kind: untimed.length > 0 ? "undecided" : "well" };
    const rest = others.length === 0 ? "" : ` (and ${more(others.length, "problem")})`;
    return { kind: "stuck", fault: { reason: first.reason, message: `${first.message}${rest}` } };
  };
}
