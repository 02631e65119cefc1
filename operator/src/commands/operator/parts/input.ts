import {
  createKubernetesSource,
  type Freshness,
  type KubernetesSource,
} from "../../../cluster/source/kubernetes/index.ts";
import { backendKinds, type Change } from "../../../core/store/index.ts";
import { authorityDataOf, dataRefsOf, definitionOf } from "../../../gatewayapi/index.ts";
import { type Availability, createAvailability } from "../availability.ts";
import type { OperatorOptions } from "../options.ts";
import type { Replica } from "./replica.ts";

/** The parts that read the cluster: its objects, and which optional kinds it serves. */
export type Input = {
  readonly availability: Availability;
  readonly source: KubernetesSource;
  readonly freshness: Freshness;
};

export function createInput(
  options: OperatorOptions,
  { api, discovery, namespaces, reconciler }: Replica,
  onChanges: (changes: readonly Change[]) => void,
): Input {
  const availability = createAvailability({
    kinds: [
      "BackendTLSPolicy",
      "ListenerSet",
      "TCPRoute",
      "TLSRoute",
      "UDPRoute",
      "ClusterTrustBundle",
      ...backendKinds.filter((kind) => definitionOf(kind).features.length > 0),
    ],
    served: () => discovery.served(),
    absentFields: () => discovery.absentFields(),
    versionProblem: () => discovery.versionProblem(),
    states: () => source.state(),
    onChange: reconciler.serve,
  });
  const source: KubernetesSource = createKubernetesSource({
    api,
    served: discovery,
    namespaces,
    logger: options.logger,
    onChanges,
    dataRefsOf: (change) => [...dataRefsOf(change), ...authorityDataOf(change)],
    onNearlySynced: reconciler.prepare,
    onSynced: reconciler.synced,
    onState: availability.update,
    onMissing: () => void discovery.probe(),
  });
  return { availability, source, freshness: source.freshness };
}
