import { get } from "node:https";
import { networkInterfaces } from "node:os";
import type { OperatorIdentity } from "../../../cluster/identity/index.ts";
import { awaitResponse, fieldOf, type Logger, messageOf, parseJson, trustAnchorsOf } from "../../../core/lib/index.ts";
import type { Store } from "../../../core/store/index.ts";
import type { ReplicaReport } from "../model/report.ts";
import { operatorServerName, operatorService } from "./contract.ts";
import { readOkBody } from "./responses.ts";

export const replicaReportPath = "/replica/report";

export type ReplicaOptions = {
  readonly namespace: string;
  /** The dashboard's port, the same for all replicas. */
  readonly port: number;
  readonly identity: OperatorIdentity;
  readonly logger: Logger;
};

/** Fetches the reports of the other replicas over mTLS. One that does not respond gives undefined. */
export function fetchReplicaReports(
  store: Store,
  options: ReplicaOptions,
): readonly Promise<ReplicaReport | undefined>[] {
  const { namespace, port, identity, logger } = options;
  const servername = operatorServerName(namespace);
  return otherReplicaAddresses(store, namespace).map(async (host) => {
    try {
      const { certificate, privateKey } = await identity.replicaCertificate();
      const tls = { ca: trustAnchorsOf(identity.bundle()), cert: certificate, key: privateKey.reveal(), servername };
      const signal = AbortSignal.timeout(8_000);
      const request = get({ host, port, path: replicaReportPath, headers: { host: servername }, signal, ...tls });
      const report = parseJson(await readOkBody(await awaitResponse(request)));
      return isReport(report) ? report : undefined;
    } catch (error) {
      logger.debug({ replica: host, failure: messageOf(error) }, "a replica did not report its Envoys");
      return undefined;
    }
  });
}

const isReport = (value: unknown): value is ReplicaReport =>
  ["clients", "traffic", "failing", "unread"].every((name) => Array.isArray(fieldOf(value, name)));

/** One address of each other pod of the operator's Service. */
function otherReplicaAddresses({ objects }: Store, namespace: string): readonly string[] {
  const localAddresses = new Set(
    Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)),
  );
  const pods = new Map<string, string>();
  for (const key of objects.EndpointSlice.keys()) {
    const slice = key.startsWith(`${namespace}/`) ? objects.EndpointSlice.get(key) : undefined;
    if (slice?.metadata.labels?.["kubernetes.io/service-name"] !== operatorService) continue;
    for (const {
      addresses: [address],
      conditions,
      targetRef,
    } of slice.endpoints ?? [])
      if (address !== undefined && !localAddresses.has(address) && conditions?.serving !== false)
        pods.set(targetRef?.name ?? address, address);
  }
  return [...pods.values()];
}
