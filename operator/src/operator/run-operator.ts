import { imageIn } from "@gatewright/crd-types/internal";
import { defaultImage } from "../cluster/infra/index.ts";
import { ClusterError } from "../cluster/kubernetes/index.ts";
import {
  createMetrics,
  type HttpEndpoints,
  type Metrics,
  type ReadinessCheck,
  serveHealth,
  serveMetrics,
} from "../core/telemetry/index.ts";
import { abortable } from "./abortable.ts";
import { listenOn } from "./listening.ts";
import { type OperatorEnd, type OperatorOptions, StartError } from "./options.ts";
import { type RunningOperator, startOperator } from "./start-operator.ts";

/** Runs `gatewright operator`, with its health and metrics endpoints, until it is asked to end. */
export async function runOperator(options: OperatorOptions): Promise<OperatorEnd> {
  const ending = new AbortController();
  const stopListening = options.onEndRequest(() => ending.abort());
  const progress: StartProgress = { doing: "reaching the API server", hasWaited: false };
  const metrics = createMetrics();
  const open: HttpEndpoints[] = [];
  try {
    // A restart would not help a replica that waits for a person.
    const health = () => serveHealth(options.healthPort, readinessChecksOf(progress), {}, () => progress.hasWaited);
    open.push(await listenOn("--health-port", health));
    open.push(await listenOn("--metrics-port", () => serveMetrics(options.metricsPort, metrics)));
    await serveUntilShutdown(withImagesInRegistry(options), { progress, metrics }, ending.signal);
    return { kind: "ended" };
  } catch (error) {
    if (ending.signal.aborted) return { kind: "ended" };
    if (error instanceof ClusterError || error instanceof StartError) return { kind: "failed", message: error.message };
    throw error;
  } finally {
    stopListening();
    for (const endpoints of open) await endpoints.close();
  }
}

function withImagesInRegistry(options: OperatorOptions): OperatorOptions {
  const { imageRegistry, proxyImage = defaultImage, agentImage } = options;
  if (imageRegistry === undefined) return options;
  return {
    ...options,
    proxyImage: imageIn(imageRegistry, proxyImage),
    ...(agentImage !== undefined && { agentImage: imageIn(imageRegistry, agentImage) }),
  };
}

/** The state that the health endpoint reports. */
type StartProgress = { doing: string; hasWaited: boolean; operator?: RunningOperator };

async function serveUntilShutdown(
  options: OperatorOptions,
  { progress, metrics }: { readonly progress: StartProgress; readonly metrics: Metrics },
  signal: AbortSignal,
): Promise<void> {
  function onStep(doing: string, isForPerson = false): void {
    progress.doing = doing;
    progress.hasWaited ||= isForPerson;
  }
  const operator = await startOperator(options, { metrics, onStep }, signal);
  if (operator === undefined) return;
  progress.operator = operator;
  try {
    await abortable(operator.failed, signal);
    options.logger.info({}, "shutting down");
  } finally {
    await operator.close();
  }
}

const readinessChecksOf = (progress: StartProgress): readonly ReadinessCheck[] => [
  { name: "start", problem: () => (progress.operator === undefined ? progress.doing : undefined) },
  { name: "objects", problem: () => describeUnreadKinds(progress.operator) },
  { name: "view", problem: () => progress.operator?.handsOver() },
  {
    name: "xds",
    problem: () => (progress.operator?.isServing() === false ? "not serving proxies yet" : undefined),
  },
];

function describeUnreadKinds(operator: RunningOperator | undefined): string | undefined {
  if (operator === undefined || operator.source.isSynced()) return undefined;
  const waiting = [...operator.source.state()].flatMap(([kind, { isListed, trouble }]) =>
    isListed ? [] : [trouble?.kind === "forbidden" ? `${kind} (${trouble.message})` : kind],
  );
  return `not read yet: ${waiting.join(", ") || "the latest changes of guards and routes"}`;
}
