import { RouterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/router/v3/router_pb";
import { packAny } from "../../core/proto/index.ts";
import { buildAttemptLogs } from "../access-log.ts";
import { typed } from "../typed-config.ts";
import type { ChainBuilder } from "./chain.ts";
import { routerFilter } from "./names.ts";

/** The router. It keeps adding its `x-envoy-` headers, because access logs read the original path from one of them. */
export const routerEntry: ChainBuilder = ({ countsOnlyErrors, accessLog }) => {
  const value = packAny(RouterSchema, {
    ...(countsOnlyErrors && { dynamicStats: false }),
    upstreamLog: buildAttemptLogs(accessLog),
  });
  return [typed(routerFilter, value)];
};
