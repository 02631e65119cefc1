// Creates the operator's components, connects them, and starts them.
//
// Serving Envoys comes first. Translation begins once all kinds except routes and endpoints are listed, since a Gateway
// or auth filter that arrived later would cause every route to be translated again. This relies on the result not
// depending on the order of arrival. Statuses wait until the replica is ready (and see `envoys-first.ts`), and the
// leader election waits for statuses, so that no leader writes incomplete ones. Only the leader loads cdk8s.
//
// Other ways to start faster do not pay. A V8 snapshot needs one CommonJS file for each build of Node. A worker thread
// for parsing spends as much time on copying as it saves. A larger young generation, or a compile cache of all
// functions, each cost 10 to 30 MiB and save 5 % of the time.
import type { KubernetesSource } from "../cluster/source/kubernetes/index.ts";
import { systemClock } from "../core/lib/index.ts";
import type { Metrics } from "../core/telemetry/index.ts";
import { prepareDashboard } from "./dashboard.ts";
import { createEndpointEvents } from "./endpoint-events.ts";
import { loadPrerequisites, type OnStartStep } from "./prerequisites.ts";
import type { OperatorOptions } from "./options.ts";
import type { OperatorParts } from "./parts/assembly.ts";
import { distributeChanges } from "./parts/changes.ts";
import { createClassParts } from "./parts/classes.ts";
import { createHealthPart } from "./parts/health.ts";
import { createInputParts } from "./parts/input.ts";
import { createSecretKeepers } from "./parts/keepers.ts";
import { createPipeline, type LateBoundParts } from "./parts/pipeline.ts";
import { createReplica } from "./parts/replica.ts";
import { startServing } from "./parts/serving.ts";
import { createSharedState } from "./parts/shared-state.ts";
import { shutDown } from "./parts/shutdown.ts";
import { connectParts } from "./parts/subscriptions.ts";
import { createWebhook } from "./parts/webhook.ts";
import { createWorkloads } from "./parts/workloads.ts";
import { createWriters } from "./parts/writers.ts";

export type RunningOperator = {
  readonly source: KubernetesSource;
  /** Whether proxies can get their configuration. */
  readonly isServing: () => boolean;
  /** Why this replica leaves its Envoys to others, if it does. */
  readonly handsOver: () => string | undefined;
  /** Rejects on a fatal error; never resolves. */
  readonly failed: Promise<never>;
  readonly close: () => Promise<void>;
};

/** Returns undefined if it was stopped meanwhile. */
export async function startOperator(
  options: OperatorOptions,
  { metrics, onStep }: { readonly metrics: Metrics; readonly onStep: OnStartStep },
  signal: AbortSignal,
): Promise<RunningOperator | undefined> {
  const prerequisites = await loadPrerequisites(options, onStep, signal);
  if (prerequisites === undefined) return undefined;
  let isServing = false;
  const lateBound: LateBoundParts = {
    isServing: () => isServing,
    isLeader: () => replica.election.isLeader(),
    runtimeOf: (gateway, spec) => workloads.proxies.runtimeOf(gateway, spec),
    replaceKey: (gateway) => workloads.proxies.replaceKey(gateway),
    tryModule: (...trial) => workloads.tryInPod(...trial),
    isViewCurrent: () => input.source.freshness.view().kind === "current",
    isViewUntroubled: () => input.source.freshness.isUntroubled(),
    meshEnvoys: () => workloads.nodes?.envoys() ?? [],
  };
  const pipeline = await createPipeline(options, prerequisites, lateBound);
  const dashboard = await prepareDashboard(options, prerequisites, pipeline, () => health.behind());
  const replica = createReplica(options, prerequisites, pipeline);
  const health = createHealthPart(options, replica, lateBound);
  const writers = createWriters(options, replica, health, lateBound);
  const workloads = createWorkloads(options, replica, writers);
  const sharedState = createSharedState(options, replica, lateBound);
  const keepers = createSecretKeepers(options, replica, writers, workloads);
  const classes = createClassParts(options, replica, writers);
  const admission = createWebhook(options, replica, writers, metrics);
  const observers = {
    ...replica,
    ...writers,
    ...workloads,
    ...sharedState,
    ...keepers,
    ...classes,
    dashboard,
    health,
    admission,
  };
  const input = createInputParts(options, observers, distributeChanges(observers));
  const endpointEvents = createEndpointEvents({
    reconciler: replica.reconciler,
    events: writers.events,
    isLeader: replica.election.isLeader,
    clock: systemClock,
  });
  const parts: OperatorParts = { ...observers, ...input, endpointEvents };

  const translated = connectParts(options, parts, metrics);
  input.availability.update();
  input.source.start();
  const serving = startServing(options, parts, { translated, onServing: () => (isServing = true) }, signal);

  return {
    source: input.source,
    isServing: lateBound.isServing,
    handsOver: input.handOver.reason,
    failed: serving.started.then(() => new Promise<never>(() => undefined)),
    close: async () => {
      // Waits for the ports first, because one that opens after its server was closed would keep the process alive.
      await serving.opened();
      await shutDown(parts);
    },
  };
}
