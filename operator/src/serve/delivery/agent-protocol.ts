// The operator sends an agent (Envoy's sidecar) its assignments, the modules to fetch, and the agent reports failures.
// They exchange JSON on a gRPC stream of their own, so that no xDS resource contains credentials.
import { fieldOf, fieldsOf, isFields, listOf, parseJson, Sensitive, textOf } from "../../core/lib/index.ts";
import type { WantedModule } from "../../modules/index.ts";
import type { Assignment, AssignmentFailure } from "../relay/index.ts";
import { readArchitecture } from "./envoy-reports.ts";
import { readModuleFailure } from "./trial-record.ts";

// On the wire, an assignment is called `order`.
export const assignmentsMethod = "/gatewright.modules.v1.Modules/StreamOrders";

/** An agent adds this to Envoy's `node.client_features`. The operator then leaves modules to the agent. */
export const agentFeature = "dev.gatewright.agent";

/** What an agent reports to the operator: when it connects, and again whenever its failures change. */
export type AgentReport = {
  readonly nodeId: string;
  readonly nodeCluster: string;
  readonly envoyVersion: string;
  /** The agent's CPU architecture. */
  readonly architecture?: string;
  readonly failures: readonly AssignmentFailure[];
};

/** All modules that an agent must fetch for its Envoy, by the id of their assignment. */
export type AgentAssignments = ReadonlyMap<string, AgentAssignment>;

export type AgentAssignment = WantedModule &
  Omit<Assignment, "id" | "wanted"> & {
    /** Set if the module was to come from the operator, which cannot get it. */
    readonly isUnavailable?: boolean;
    /** The operator's copy, for an agent that cannot reach the source. */
    readonly mirrored?: { readonly request: WantedModule["request"]; readonly architecture: string };
  };

const maxMessageLength = 700;

export const encodeAgentReport = (report: AgentReport): Buffer => Buffer.from(JSON.stringify(report));

export function parseAgentReport(bytes: Buffer): AgentReport | undefined {
  const { nodeId, nodeCluster, envoyVersion, architecture, failures } = fieldsOf(parseJson(bytes.toString()));
  if (!/^\d{1,4}\.\d{1,4}$/.test(textOf(envoyVersion))) return undefined;
  return {
    nodeId: textOf(nodeId),
    nodeCluster: textOf(nodeCluster),
    envoyVersion: textOf(envoyVersion),
    ...readArchitecture(architecture),
    failures: listOf(failures).flatMap((failure) => readAssignmentFailure(failure) ?? []),
  };
}

export const parseAssignmentFailure = (text: string): AssignmentFailure | undefined =>
  readAssignmentFailure(parseJson(text));

function readAssignmentFailure(value: unknown): AssignmentFailure | undefined {
  const { order: id, keepsPrevious, isLeftOut } = fieldsOf(value);
  const { reason, message = "" } = readModuleFailure(value) ?? {};
  const effectOnEnvoy = { keepsPrevious: keepsPrevious === true, ...(isLeftOut === true && { isLeftOut }) };
  return reason && { order: textOf(id), reason, message: message.slice(0, maxMessageLength), ...effectOnEnvoy };
}

export function encodeAssignments(assignments: AgentAssignments): Buffer {
  const entries = [...assignments].map(([id, assignment]) => {
    const { pullSecret, ...request } = assignment.request;
    return { id, order: { ...assignment, request }, pullSecret: pullSecret?.reveal() };
  });
  return Buffer.from(JSON.stringify(entries));
}

export function parseAssignments(bytes: Buffer): AgentAssignments | undefined {
  const entries = parseJson(bytes.toString());
  if (!Array.isArray(entries)) return undefined;
  const assignments = new Map<string, AgentAssignment>();
  for (const { id, order: assignment, pullSecret } of entries.map(fieldsOf)) {
    if (!isAssignment(assignment)) return undefined;
    const credentials = typeof pullSecret === "string" && { pullSecret: new Sensitive(pullSecret) };
    assignments.set(textOf(id), { ...assignment, request: { ...assignment.request, ...credentials } });
  }
  return assignments;
}

/**
 * Checks only the fields that identify an assignment. The agent trusts the operator for the others, as Envoy trusts it
 * for its whole configuration.
 */
const isAssignment = (value: unknown): value is AgentAssignment =>
  typeof fieldOf(fieldOf(value, "request"), "url") === "string" && isFields(fieldOf(value, "policy"));
