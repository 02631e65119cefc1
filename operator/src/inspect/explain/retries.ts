import { type Duration, durationMs } from "@bufbuild/protobuf/wkt";
import type { Route, RouteAction } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Route as Rule } from "../../core/ir/index.ts";

export const formatMs = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`);
const msOf = (duration: Duration | undefined): number => (duration === undefined ? 0 : durationMs(duration));

/** Describes the timeouts and retries of an Envoy route in one line, for `gatewright explain`. */
export function describeTimeoutsAndRetries(
  route: Route,
  { timeout, idleTimeout, retryPolicy }: RouteAction,
  { action }: Rule,
  method: string,
): string {
  const tryMs = Number(
    route.requestHeadersToAdd.findLast(({ header }) => header?.key === "x-envoy-upstream-stream-duration-ms")?.header
      ?.value,
  );
  const count = retryPolicy?.numRetries;
  const isSafe = ["GET", "HEAD", "OPTIONS", "TRACE"].includes(method);
  const causes = [...(retryPolicy?.retriableStatusCodes ?? []), ...(isSafe ? ["reset"] : []), "no connection"];
  const defaultRetryText =
    action.kind === "forward" && action.retry === undefined
      ? "retries only if no endpoint saw the request"
      : "no retries";
  const inherited = action.kind === "forward" && action.inherited?.join(" and ");
  return [
    msOf(timeout) > 0 ? `${formatMs(msOf(timeout))} in all` : "no request timeout",
    tryMs > 0 && `${formatMs(tryMs)} a try`,
    msOf(idleTimeout) > 0 && `${formatMs(msOf(idleTimeout))} idle`,
    count === undefined ? defaultRetryText : `${count} ${count === 1 ? "retry" : "retries"} (${causes.join(", ")})`,
    inherited && `with the Gateway's default ${inherited}`,
  ]
    .filter(Boolean)
    .join(", ");
}
