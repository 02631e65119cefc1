// Lets the operator's replicas exchange reports, which are opaque texts here, through one Lease for each replica.
import type { Lease } from "@gatewright/crd-types/coordination/v1";
import { controllerAnnotation } from "../../core/kubernetes-facts/index.ts";
import { fieldOf, listOf, textOf } from "../../core/lib/index.ts";
import { apiFailure, type ApiRequest, type ApiServer, isSuccess, resourcePath } from "../kubernetes/index.ts";

export type ReplicaReportsOptions = {
  readonly api: ApiServer;
  /** The operator's namespace. */
  readonly namespace: string;
  /** The name of this replica, which is that of its pod. */
  readonly replica: string;
  /** The UID of this replica's pod, if any. The Lease is deleted with the pod. */
  readonly podUid: string | undefined;
  readonly controllerName: string;
};

/** Stores this replica's report, and returns the stored reports of all replicas by their names. */
export type ExchangeReports = (ownReport: string) => Promise<ReadonlyMap<string, string>>;

/**
 * These Leases lack our label `managed-by`, because operators treat each Lease with that label as another operator's.
 */
const label = "gatewright.dev/replica";
const reportAnnotation = "gatewright.dev/report";

/**
 * Nothing watches these Leases, so a report causes no reconciling. They are listed each time, because a watch can go
 * silent unnoticed.
 */
export function createReportExchange(options: ReplicaReportsOptions): ExchangeReports {
  const { api, namespace, replica, podUid, controllerName } = options;
  const name = `gatewright-replica-${replica.toLowerCase().replaceAll(/[^a-z0-9-]/g, "-")}`.replace(/-+$/, "");
  const path = resourcePath({ group: "coordination.k8s.io", version: "v1", plural: "leases", namespace });

  async function send(request: ApiRequest): Promise<unknown> {
    const response = await api.request({ ...request, timeoutMs: 4_000 });
    if (!isSuccess(response)) throw new Error(`${request.method} ${request.path}: ${apiFailure(response)}`);
    return response.body;
  }

  const leaseWith = (report: string, resourceVersion: string | undefined): Lease => ({
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: {
      name,
      namespace,
      ...(resourceVersion !== undefined && { resourceVersion }),
      labels: { [label]: "true" },
      annotations: { [controllerAnnotation]: controllerName, [reportAnnotation]: report },
      ...(podUid && { ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: replica, uid: podUid }] }),
    },
    spec: { holderIdentity: replica },
  });

  return async (ownReport) => {
    const list = await send({ method: "GET", path, query: { labelSelector: label } });
    const reports = new Map<string, string>();
    let version: string | undefined;
    for (const lease of listOf(fieldOf(list, "items"))) {
      const metadata = fieldOf(lease, "metadata");
      const annotation = (key: string) => textOf(fieldOf(fieldOf(metadata, "annotations"), key));
      if (fieldOf(metadata, "name") === name) version = textOf(fieldOf(metadata, "resourceVersion"));
      else if (annotation(controllerAnnotation) === controllerName && annotation(reportAnnotation) !== "")
        reports.set(textOf(fieldOf(fieldOf(lease, "spec"), "holderIdentity")), annotation(reportAnnotation));
    }
    const body = leaseWith(ownReport, version);
    await send(
      version === undefined ? { method: "POST", path, body } : { method: "PUT", path: `${path}/${name}`, body },
    );
    return reports.set(replica, ownReport);
  };
}
