import { isReplicaCertificate } from "../../cluster/identity/index.ts";
import { type Call, type CallHandlers, status } from "../../serve/ads/index.ts";

export const viewMethod = "/gatewright.v1.Replica/IsCurrent";

/** The gRPC method by which a replica asks another whether its view is current. The status is the answer. */
export const viewMethods = (isCurrent: () => boolean) => ({
  [viewMethod]: (call: Call): CallHandlers => ({
    onMessage: () => {
      if (!isReplicaCertificate(call.peer().certificate?.subjectaltname))
        call.end(status.permissionDenied, "only for replicas");
      else call.end(isCurrent() ? status.ok : status.unavailable, "");
    },
    onEnd: () => undefined,
  }),
});
