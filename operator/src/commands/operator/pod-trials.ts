// Runs trials in pods. In a trial, a separate Envoy without traffic loads a new dynamic module or wasm plugin, before
// any serving Envoy gets it.
import { randomBytes } from "node:crypto";
import type { ContainerStateTerminated, ContainerStatus, Pod, PodStatus } from "@gatewright/crd-types/core/v1";
import type { OperatorIdentity } from "../../cluster/identity/index.ts";
import { applyProxyPatches, trialFiles, type TrialPod, trialPodSpec } from "../../cluster/infra/index.ts";
import {
  apiFailure,
  type ApiResponse,
  type ApiServer,
  isSuccess,
  resourcePath,
} from "../../cluster/kubernetes/index.ts";
import { configurationTraits, type ProxyDeployment } from "../../core/ir/index.ts";
import {
  backoffDelay,
  type Clock,
  controllerAnnotation,
  deepEqual,
  fieldOf,
  messageOf,
  namespaceOf,
  sleep,
  textOf,
} from "../../core/lib/index.ts";
import { patchRefusal } from "../../gatewayapi/index.ts";
import { hostArchitecture, type ModuleFailure } from "../../modules/index.ts";
import { type TrialCandidate, trialConfiguration, type TryModule } from "../../serve/delivery/index.ts";
import { timedOut, trialArguments, trialBootstrap, trialFailure, timeoutOf } from "../../serve/envoy/index.ts";
import { createTrialQueue } from "./trial-queue.ts";

export type PodTrialsOptions = Pick<TrialPod, "assignsUsers"> & {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly controllerName: string;
  readonly identity: Pick<OperatorIdentity, "proxySecretData">;
  /** The operator's own image, for the pods of trials. Undefined if the operator does not know it. */
  readonly operator: TrialPod["operator"] | undefined;
  /** This replica's pod. It owns the objects of trials, so that leftovers are deleted with it. */
  readonly owner: { readonly name: string; readonly uid: string } | undefined;
  readonly proxyImage?: string;
  readonly deploymentOf: (gateway: string) => ProxyDeployment | undefined;
  readonly clock: Clock;
};

const pollMs = 250;
/** How long the pod of a trial may take to be scheduled, pull its images and download the module. */
const startMs = 90_000;
const requestMs = 10_000;
const quietMs = 5_000;
const maxPods = 3;

/** The state of one trial. Its times are read from `clock`. */
type TrialRun = PodTrialsOptions & {
  readonly signal: AbortSignal;
  readonly onWait: (what: string) => void;
  readonly nowMs: () => number;
  readonly askedMs: number;
  /** The pods of all trials: how many exist, and when the last one was deleted. */
  readonly pods: { count: number; freedMs: number };
};

/** Tries each module in a pod of the operator's namespace, with the image and environment of the class's Envoys. */
export function createPodTrials(options: PodTrialsOptions): TryModule {
  const enqueue = createTrialQueue(maxPods);
  const pods = { count: 0, freedMs: -Infinity };
  const nowMs = () => options.clock.now?.() ?? performance.now();
  return async (candidate, signal, onWait = () => undefined) => {
    const { proxies = [], envoy: { image, env = {} } = {} } = candidate.wanted;
    // `others` are the proxies that the trial does not cover, because their image or environment differs from the
    // class's. They get no trial of their own: a Gateway's owner may choose its image, which must not run in the
    // operator's namespace.
    const others = proxies.filter((proxy) => {
      const own = options.deploymentOf(proxy);
      return own === undefined || own.image !== image || !deepEqual(own.env ?? {}, env);
    });
    if (others.length === proxies.length && !others.some((proxy) => configurationTraits(proxy).isInstalled))
      throw new Error("its Gateways have another image or environment than their class");
    const run = { ...options, signal, onWait, nowMs, askedMs: nowMs(), pods };
    const failure = await enqueue(
      namespaceOf(candidate.wanted.request.requester),
      () => runPod(run, candidate),
      signal,
      () => onWait("other trials to end"),
    );
    if (failure?.reason === "MissingLibrary" && others.length > 0) throw new Error(failure.message);
    return failure;
  };
}

async function runPod(run: TrialRun, candidate: TrialCandidate) {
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
  const refusal = patchRefusal(patches, "TrialPod");
  if (refusal !== undefined) throw new Error(refusal);
  const spec = trialPodSpec({
    secretName: name,
    sha256,
    architecture: candidate.architecture ?? wanted.policy.architecture ?? hostArchitecture,
    operator,
    envoy: { ...(proxyImage && { image: proxyImage }), ...wanted.envoy, args: trialArguments(trialFiles.bootstrap) },
    assignsUsers,
  });
  const bootstrap = Buffer.from(trialBootstrap({ ...candidate, path: trialFiles.module })).toString("base64");
  const data = { ...(await run.identity.proxySecretData(trialConfiguration, undefined)), "envoy.json": bootstrap };
  const objects = {
    secrets: { apiVersion: "v1", kind: "Secret", metadata, data },
    pods: applyProxyPatches({ apiVersion: "v1", kind: "Pod", metadata, spec }, "TrialPod", patches),
  };
  const pathOf = (plural: string) => resourcePath({ group: "", version: "v1", plural, namespace });
  let ownPods = 0;
  try {
    for (const [plural, object] of Object.entries(objects)) await create(run, pathOf(plural), object);
    pods.count += ownPods = 1;
    return await awaitEnd(run, `${pathOf("pods")}/${name}`, timeoutOf(candidate));
  } finally {
    await Promise.allSettled(
      Object.keys(objects).map((plural) =>
        api.request({ method: "DELETE", path: `${pathOf(plural)}/${name}`, timeoutMs: requestMs }),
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
async function create({ api, clock, signal, onWait, nowMs, askedMs, pods }: TrialRun, path: string, body: unknown) {
  for (let attempt = 0; ; attempt++) {
    signal.throwIfAborted();
    // The API server would otherwise drop a field that a patch has misspelled.
    const query = { fieldValidation: "Strict" };
    const response = await api.request({ method: "POST", path, query, body, timeoutMs: requestMs }).catch(messageOf);
    // "AlreadyExists" counts as success, because the response to an earlier attempt may have been lost.
    if (typeof response !== "string" && (isSuccess(response) || fieldOf(response.body, "reason") === "AlreadyExists"))
      return;
    const cause = typeof response === "string" ? response : apiFailure(response);
    const isOverdue = pods.count === 0 && nowMs() - Math.max(askedMs, pods.freedMs) >= startMs;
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

async function awaitEnd(
  { api, clock, signal, onWait, nowMs }: TrialRun,
  path: string,
  timeoutMs: number,
): Promise<ModuleFailure | undefined> {
  const get = (more = "", query = {}) =>
    api
      .request({ method: "GET", path: path + more, query, timeoutMs: requestMs, ...(more && { parse: String }) })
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
    const status = statusIn(await get());
    const { running, terminated } = envoyIn(status);
    if (terminated && isModuleExit(terminated)) return trialFailure(terminated.exitCode, await logOf("envoy"));
    if (status?.phase === "Failed")
      throw new Error(`its pod has failed: ${causeIn(status) ?? (await logOf("download")).trim()}`);
    if (running) runsSinceMs ??= nowMs();
    if (running && polledMs - (runsSinceMs ?? polledMs) > timeoutMs) return timedOut(timeoutMs);
    const waitingFor = status ? waitingReason(status) : "the API server does not answer";
    if (!running && nowMs() - (runsSinceMs ?? createdMs) > startMs)
      throw new Error(`its pod has not ${runsSinceMs === undefined ? "started" : "ended"}: ${waitingFor}`);
    // Each new reason for waiting writes the status, so a pod that starts at once gives none.
    if (running) onWait("");
    else if (nowMs() - createdMs >= quietMs) onWait(`its pod to start: ${waitingFor}`);
    await sleep(pollMs, signal, clock);
  }
  return undefined;
}

const envoyIn = (status: PodStatus | undefined) =>
  status?.containerStatuses?.find(({ name }) => name === "envoy")?.state ?? {};

const causeIn = (status: PodStatus): string | undefined => status.message ?? envoyIn(status).terminated?.reason;

/** The pod's status in a response of the API server; undefined if the response is unusable. */
function statusIn(response: ApiResponse | undefined): PodStatus | undefined {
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
