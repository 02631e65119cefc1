// The operator's gRPC service for agents, the sidecars that fetch Wasm and dynamic modules for their Envoys. An
// assignment tells an agent to keep one module ready.
import {
  type Authorization,
  type AuthorizeRequest,
  type CallHandlers,
  frameMessage,
  type GrpcCall,
  grpcStatus,
} from "../ads/index.ts";
import { configurationTraits } from "../../core/ir/index.ts";
import { filledSettings, type RunningModuleStore } from "../../modules/index.ts";
import { type Assignment, formatReference, servingModuleOf } from "../relay/index.ts";
import { type AgentAssignment, encodeAssignments, parseAgentReport } from "./agent-protocol.ts";
import { type Assignments, assignmentsForEnvoy } from "./assignments.ts";
import { architectureOfPlatform, type ModuleBuilds, requiredPlatformOf } from "./builds.ts";
import { type EnvoyReport, type EnvoyReports, type EnvoyVersionAndArch, readArchitecture } from "./envoy-reports.ts";

export type DeliveryParts = {
  readonly store: RunningModuleStore;
  readonly assignments: Assignments;
  readonly envoys: EnvoyReports;
  readonly authorize: (request: AuthorizeRequest) => Authorization;
  readonly isReplica: (subjectAltName: string | undefined) => boolean;
  /** The functions to call when assignments or their states have changed. */
  readonly watchers: Set<() => void>;
};

/** Sends an agent the assignments of its configuration, and records what it cannot get. */
export function serveAgentStream(
  call: GrpcCall,
  { assignments, envoys, authorize, watchers }: DeliveryParts,
): CallHandlers {
  let agent: EnvoyReport | undefined;
  let nodeId = "";
  let lastSentMessage: Buffer | undefined;
  const failures = envoys.open();

  function sendAssignments(): void {
    if (agent === undefined) return;
    const own = new Map<string, AgentAssignment>();
    for (const assignment of assignmentsForEnvoy(assignments.byProxy.get(agent.proxy) ?? new Map(), nodeId).values()) {
      const forAgent = toAgentAssignment(assignment, agent, assignments.builds);
      const [settings, { isGuard = false }] = [filledSettings(assignment.wanted), assignment.wanted];
      const { id, wanted: _, ...assignmentFlags } = assignment;
      if (forAgent) own.set(id, { ...forAgent, settings, isGuard, ...assignmentFlags });
    }
    const message = encodeAssignments(own);
    if (lastSentMessage?.equals(message) !== true) call.send(frameMessage(message), () => undefined);
    lastSentMessage = message;
  }

  function onMessage(bytes: Buffer): void {
    const report = parseAgentReport(bytes);
    if (report === undefined) return call.end(grpcStatus.invalidArgument, "the report cannot be decoded");
    const authorization = authorize({ ...report, peer: call.peer() });
    if (authorization.kind === "refused") return call.end(grpcStatus.permissionDenied, authorization.message);
    if (!configurationTraits(authorization.key).hasAgent)
      return call.end(grpcStatus.permissionDenied, "nodes have no agent");
    const agentIdentity = (agent ??= {
      proxy: authorization.key,
      envoyVersion: report.envoyVersion,
      ...readArchitecture(report.architecture),
    });
    nodeId = report.nodeId;
    const ids = [...(assignments.byProxy.get(agentIdentity.proxy)?.keys() ?? [])];
    const own = ids.flatMap((id) => report.failures.find((failure) => failure.order === id) ?? []);
    failures.set(own.map((failure) => ({ ...agentIdentity, failure })));
    watchers.add(sendAssignments);
    sendAssignments();
  }

  return {
    onMessage,
    onEnd: () => {
      watchers.delete(sendAssignments);
      failures.close();
    },
  };
}

/**
 * What an agent is told to fetch. Only with `delivery: Agent` does it learn a module's source and credentials.
 * Otherwise, and for `file:` URLs, it downloads the operator's copy. Undefined while the operator is still fetching
 * that.
 */
function toAgentAssignment(
  { id, wanted }: Assignment,
  envoy: EnvoyVersionAndArch,
  builds: ModuleBuilds,
): AgentAssignment | undefined {
  const [{ envoyVersion }, platform] = [envoy, requiredPlatformOf(wanted, envoy)];
  const architecture = architectureOfPlatform(platform);
  const { architecture: _, ...policy } = { ...wanted.policy, envoyVersion };
  const { kind, use, requester, failOpen = false } = wanted.request;
  const request = { kind, use, requester, failOpen, url: "" };
  const state = builds.state(id, platform);
  const sha256 = servingModuleOf(state)?.sha256;
  // The copy lacks the image's annotations, by which the operator has checked the Envoy version. So set
  // `builtForEnvoy`, or the agent's own check could refuse the file.
  const mirrorRequest = sha256 && {
    ...request,
    url: formatReference({ order: id, sha256 }),
    sha256,
    builtForEnvoy: envoyVersion,
  };
  // The agent must not fetch a build that has yet to pass its trial (a test load in a separate Envoy).
  const mustNotFetchSource =
    (state.kind === "pending" && state.isOnTrial) || wanted.processors?.[architecture]?.failure;
  if (policy.delivery === "Agent" && !mustNotFetchSource && !/^file:/i.test(wanted.request.url))
    return {
      request: wanted.request,
      policy,
      ...(mirrorRequest && { mirrored: { request: mirrorRequest, architecture } }),
    };
  if (mirrorRequest) return { request: mirrorRequest, policy };
  return state.kind === "failed" ? { request, policy, isUnavailable: true } : undefined;
}
