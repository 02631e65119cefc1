// Creates the operator's components that read the cluster: the watches, the tracking of optional CRDs, the saved last
// known good objects, and the handover of Envoys to another replica while the watches are stale.
import {
  createKubernetesSource,
  type Freshness,
  type KubernetesSource,
} from "../../cluster/source/kubernetes/index.ts";
import { systemClock } from "../../core/lib/index.ts";
import { backendKinds, type Change } from "../../core/store/index.ts";
import { backendDefinitionOf, caSourceObjectsOf, dataRefsOf } from "../../gatewayapi/index.ts";
import type { Webhook } from "../webhook.ts";
import { type Availability, createAvailability } from "../availability.ts";
import { createHandOver, type HandOver } from "../hand-over.ts";
import type { OperatorOptions } from "../options.ts";
import { isPeerViewCurrent } from "../peer-view.ts";
import { type LastKnownGoodPersister, persistLastKnownGood } from "../memory/saved-memory.ts";
import type { Replica } from "./replica.ts";
import type { Writers } from "./writers.ts";

export type InputParts = {
  readonly availability: Availability;
  readonly source: KubernetesSource;
  readonly handOver: HandOver;
  readonly savedMemory: LastKnownGoodPersister;
};

/** The operator's Service gives each connection to a replica at random, so we ask several times. */
const peerAttempts = 6;

export function createInputParts(
  options: OperatorOptions,
  replica: Replica & Pick<Writers, "events"> & { readonly admission: Webhook },
  onChanges: (changes: readonly Change[]) => void,
): InputParts {
  const { api, discovery, namespaces, reconciler, election } = replica;
  const savedMemory = persistLastKnownGood({
    ...options,
    api,
    namespace: replica.namespace,
    reconciler,
    events: replica.events,
    guards: () => source.guards,
    isLeader: election.isLeader,
    clock: systemClock,
  });
  election.onChange(savedMemory.update);
  const availability = createAvailability({
    kinds: [
      "BackendTLSPolicy",
      "ListenerSet",
      "TCPRoute",
      "TLSRoute",
      "UDPRoute",
      "ClusterTrustBundle",
      ...backendKinds.filter((kind) => backendDefinitionOf(kind).features.length > 0),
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
    markerNamespace: replica.namespace,
    namespaces,
    logger: options.logger,
    onChanges: (changes) => {
      onChanges(changes);
      savedMemory.observe(changes);
    },
    // The webhook must not reject a filter just because the deletion of its predecessor is still held back.
    onArrival: replica.admission.observe,
    dataRefsOf: (change) => [...dataRefsOf(change), ...caSourceObjectsOf(change)],
    onNearlySynced: reconciler.prepare,
    onSynced: reconciler.synced,
    onState: availability.update,
    onMissing: () => void discovery.probe(),
  });
  return { availability, source, savedMemory, handOver: createEnvoyHandOver(options, replica, source.freshness) };
}

function createEnvoyHandOver({ adsPort, logger }: OperatorOptions, replica: Replica, freshness: Freshness): HandOver {
  const { adsName, identity, ads, election } = replica;
  const ask = () =>
    isPeerViewCurrent({ address: `${adsName}:${adsPort}`, servername: adsName }, identity).catch(() => false);
  return createHandOver({
    freshness,
    isPeerCurrent: async () => (await Promise.all(Array.from({ length: peerAttempts }, ask))).includes(true),
    onChange: (reason) => {
      ads.turnAway(reason && `this replica of the operator may miss changes: ${reason}`);
      election.standAside(reason !== undefined);
    },
    clock: systemClock,
    logger,
  });
}
