// Test-loads a new dynamic module or wasm plugin in a pod: a separate Envoy without traffic loads it before any serving
// Envoy gets it. Other files call such a test load a trial.
import { randomBytes } from "node:crypto";
import type { ContainerStateTerminated, ContainerStatus, Pod, PodStatus } from "@gatewright/crd-types/core/v1";
import type { OperatorIdentity } from "../cluster/identity/index.ts";
import {
  applyProxyPatches,
  moduleTestFiles,
  type ModuleTestPodOptions,
  moduleTestPodSpec,
} from "../cluster/infra/index.ts";
import { apiFailure, type ApiResponse, type ApiServer, isSuccess, resourcePath } from "../cluster/kubernetes/index.ts";
import { configurationTraits, type ProxyDeployment } from "../core/ir/index.ts";
import { backoffDelay, type Clock, deepEqual, fieldOf, messageOf, sleep, textOf } from "../core/lib/index.ts";
import { controllerAnnotation, namespaceOf } from "../core/kubernetes-facts/index.ts";
import { invalidPatchMessage } from "../gatewayapi/index.ts";
import { hostArchitecture, type ModuleFailure } from "../modules/index.ts";
import { type TrialCandidate, trialConfigurationKey, type TryModule } from "../serve/delivery/index.ts";
import {
  parseTrialFailure,
  trialArguments,
  trialBootstrap,
  trialTimeoutFailure,
  trialTimeoutFor,
} from "../serve/envoy/index.ts";
import { createFairJobQueue } from "./trial-queue.ts";

export type PodTestLoaderOptions = Pick<ModuleTestPodOptions, "assignsUsers"> & {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly controllerName: string;
  readonly identity: Pick<OperatorIdentity, "proxySecretData">;
  /** The operator's own image, for the pods of trials. Undefined if the operator does not know it. */
  readonly operator: ModuleTestPodOptions["operator"] | undefined;
  /** This replica's pod. It owns the objects of trials, so that leftovers are deleted with it. */
  readonly owner: { readonly name: string; readonly uid: string } | undefined;
  readonly proxyImage?: string;
  readonly deploymentOf: (gateway: string) => ProxyDeployment | undefined;
  readonly clock: Clock;
};

const pollMs = 250;
/** How long the pod of a trial may take to be scheduled, pull its images and download the module. */
const podStartTimeoutMs = 90_000;
const requestTimeoutMs = 10_000;
const waitReportDelayMs = 5_000;
const maxPods = 3;

/** The state of one test load. Its times are read from `clock`. */
type TestLoadRun = PodTestLoaderOptions & {
  readonly signal: AbortSignal;
  readonly onWait: (what: string) => void;
  readonly nowMs: () => number;
  readonly askedMs: number;
  /** The pods of all trials: how many exist, and when the last one was deleted. */
  readonly pods: { count: number; freedMs: number };
};

/**
 * Returns a function that test-loads a module in a pod of the operator's namespace, with the image and environment of
 * the class's Envoys. It resolves to the module's failure, if any, and throws if the test load cannot run.
 */
export function createPodTestLoader(options: PodTestLoaderOptions): TryModule {
  const enqueue = createFairJobQueue(maxPods);
  const pods = { count: 0, freedMs: -Infinity };
  const nowMs = () => options.clock.now?.() ?? performance.now();
  return async (candidate, signal, onWait = () => undefined) => {
    const { proxies = [], envoy: { image, env = {} } = {} } = candidate.wanted;
    // These proxies are not covered, because their image or environment differs from the class's. They get no test load
    // of their own: a Gateway's owner may choose its image, which must not run in the operator's namespace.
    const uncoveredProxies = proxies.filter((proxy) => {
      const deployment = options.deploymentOf(proxy);
      return deployment === undefined || deployment.image !== image || !deepEqual(deployment.env ?? {}, env);
    });
    if (
      uncoveredProxies.length === proxies.length &&
      !uncoveredProxies.some((proxy) => configurationTraits(proxy).isInstalled)
    )
      throw new Error("its Gateways have another image or environment than their class");
    const run = { ...options, signal, onWait, nowMs, askedMs: nowMs(), pods };
    const failure = await enqueue(
      namespaceOf(candidate.wanted.request.requester),
      () => runTestLoadPod(run, candidate),
      signal,
      () => onWait("other trials to end"),
    );
    if (failure?.reason === "MissingLibrary" && uncoveredProxies.length > 0) throw new Error(failure.message);
    return failure;
  };
}

async function runTestLoadPod(run: TestLoadRun, candidate: TrialCandidate) {
  const { api, namespace, operator, owner, assignsUsers, proxyImage, pods } = run;
  if (operator === undefined) throw new Error("the operator needs --agent-image for that");
  const name = `gatewright-trial-${randomBytes(5).toString("hex")}`;
  const metadata = {
    name,
    labels: { "app.kubernetes.io/managed-by": "gatewright", "app.kubernetes.io/component": "trial" },
    annotations: { [controllerAnnotation]: run.controllerName },
    ...(owner && { ownerReferences: [{ apiVersion: "v1", kind: "Pod", ...owner }] }),
  };
  const { sha256, wanted } = candidate;
  const patches = wanted.envoy?.patches;
  const refusal = invalidPatchMessage(patches, "TrialPod");
  if (refusal !== undefined) throw new Error(refusal);
  const spec = moduleTestPodSpec({
    secretName: name,
    sha256,
    architecture: candidate.architecture ?? wanted.policy.architecture ?? hostArchitecture,
    operator,
    envoy: {
      ...(proxyImage && { image: proxyImage }),
      ...wanted.envoy,
      args: trialArguments(moduleTestFiles.bootstrap),
    },
    assignsUsers,
  });
  const bootstrap = Buffer.from(trialBootstrap({ ...candidate, path: moduleTestFiles.module })).toString("base64");
  const data = { ...(await run.identity.proxySecretData(trialConfigurationKey, undefined)), "envoy.json": bootstrap };
  const objects = {
    secrets: { apiVersion: "v1", kind: "Secret", metadata, data },
    pods: applyProxyPatches({ apiVersion: "v1", kind: "Pod", metadata, spec }, "TrialPod", patches),
  };
  const pathOf = (plural: string) => resourcePath({ group: "", version: "v1", plural, namespace });
  let ownPods = 0;
  try {
    for (const [plural, object] of Object.entries(objects)) await createWithRetry(run, pathOf(plural), object);
    pods.count += ownPods = 1;
    return await waitForPodResult(run, `${pathOf("pods")}/${name}`, trialTimeoutFor(candidate));
  } finally {
    await Promise.allSettled(
      Object.keys(objects).map((plural) =>
        api.request({ method: "DELETE", path: `${pathOf(plural)}/${name}`, timeoutMs: requestTimeoutMs }),
      ),
    );
    pods.count -= ownPods;
    if (ownPods > 0) pods.freedMs = run.nowMs();
  }
}

/**
 * Creates an object for a trial, and tries again after a refusal that may be temporary. Time in which other trials use
 * up a quota does not count towards the limit.
 */
async function createWithRetry(
  { api, clock, signal, onWait, nowMs, askedMs, pods }: TestLoadRun,
  path: string,
  body: unknown,
) {
  for (let attempt = 0; ; attempt++) {
    signal.throwIfAborted();
    // The API server would otherwise drop a field that a patch has misspelled.
    const query = { fieldValidation: "Strict" };
    const response = await api
      .request({ method: "POST", path, query, body, timeoutMs: requestTimeoutMs })
      .catch(messageOf);
    // "AlreadyExists" counts as success, because the response to an earlier attempt may have been lost.
    if (typeof response !== "string" && (isSuccess(response) || fieldOf(response.body, "reason") === "AlreadyExists"))
      return;
    const cause = typeof response === "string" ? response : apiFailure(response);
    const isOverdue = pods.count === 0 && nowMs() - Math.max(askedMs, pods.freedMs) >= podStartTimeoutMs;
    if ((isOverdue && attempt > 0) || (typeof response !== "string" && !isTemporaryError(response)))
      throw new Error(`its pod cannot be created: ${cause}`);
    onWait(`the API server to accept its pod: ${cause}`);
    await sleep(backoffDelay(attempt, { firstMs: pollMs, maxMs: 4_000 }), signal, clock);
  }
}

/**
 * Whether the API server's refusal may be temporary: an exhausted quota (403, or 409 if two pods claim it at once), a
 * new namespace that has no service account yet, or a server that is busy or failing.
 */
const isTemporaryError = (response: ApiResponse): boolean =>
  response.status >= 500 ||
  [401, 408, 409, 429].includes(response.status) ||
  /quota|error looking up service account/.test(apiFailure(response));

async function waitForPodResult(
  { api, clock, signal, onWait, nowMs }: TestLoadRun,
  path: string,
  timeoutMs: number,
): Promise<ModuleFailure | undefined> {
  const get = (subresource = "", query = {}) =>
    api
      .request({
        method: "GET",
        path: path + subresource,
        query,
        timeoutMs: requestTimeoutMs,
        ...(subresource && { parse: String }),
      })
      .catch(() => undefined);
  const logOf = async (container: string) => {
    const response = await get("/log", { container, tailLines: 200 });
    return response && isSuccess(response) ? textOf(response.body) : "";
  };
  const createdMs = nowMs();
  let runsSinceMs: number | undefined;
  while (!signal.aborted) {
    // The time is taken before the request, because a late response proves only that Envoy was still running when we
    // asked.
    const polledMs = nowMs();
    const status = podStatusOf(await get());
    const { running, terminated } = envoyContainerState(status);
    if (terminated && isModuleExit(terminated)) return parseTrialFailure(terminated.exitCode, await logOf("envoy"));
    if (status?.phase === "Failed")
      throw new Error(`its pod has failed: ${podFailureCause(status) ?? (await logOf("download")).trim()}`);
    if (running) runsSinceMs ??= nowMs();
    if (running && polledMs - (runsSinceMs ?? polledMs) > timeoutMs) return trialTimeoutFailure(timeoutMs);
    const waitingFor = status ? waitingReason(status) : "the API server does not answer";
    if (!running && nowMs() - (runsSinceMs ?? createdMs) > podStartTimeoutMs)
      throw new Error(`its pod has not ${runsSinceMs === undefined ? "started" : "ended"}: ${waitingFor}`);
    // Each new reason for waiting writes the status, so a pod that starts at once gives none.
    if (running) onWait("");
    else if (nowMs() - createdMs >= waitReportDelayMs) onWait(`its pod to start: ${waitingFor}`);
    await sleep(pollMs, signal, clock);
  }
  return undefined;
}

const envoyContainerState = (status: PodStatus | undefined) =>
  status?.containerStatuses?.find(({ name }) => name === "envoy")?.state ?? {};

const podFailureCause = (status: PodStatus): string | undefined =>
  status.message ?? envoyContainerState(status).terminated?.reason;

/** The pod's status in a response of the API server; undefined if the response is unusable. */
function podStatusOf(response: ApiResponse | undefined): PodStatus | undefined {
  if (response?.status === 404) throw new Error("its pod was deleted");
  return isPod(response?.body) ? (response.body.status ?? {}) : undefined;
}

/** Whether the exit is the module's doing: not if the container failed to start, or was killed from outside. */
const isModuleExit = ({ exitCode, reason }: ContainerStateTerminated): boolean =>
  ![128, 137, 143].includes(exitCode) || reason === "OOMKilled";

function waitingReason({ conditions, initContainerStatuses = [], containerStatuses = [] }: PodStatus) {
  const waiting = ({ state }: ContainerStatus) => state?.waiting?.message ?? [];
  const [first] = [...initContainerStatuses, ...containerStatuses].flatMap(waiting);
  if (initContainerStatuses[0]?.state?.running) return "it is downloading the module";
  return (
    first ?? conditions?.find(({ status }) => status === "False")?.message ?? "it has not been scheduled to a node"
  );
}

const isPod = (value: unknown): value is Pod => fieldOf(value, "kind") === "Pod";
