// Translates XBackendTrafficPolicies: retry budgets and sessions. https://gateway-api.sigs.k8s.io/geps/gep-3388/
import type { RetryConstraint, XBackendTrafficPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { PolicyConditionAccepted, PolicyReasonInvalid } from "@gatewright/crd-types/gateway/v1";
import type { RetryBudget, SessionPersistence } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import type { Store } from "../../core/store/index.ts";
import { describeBackend, parseBackendName } from "../backend-objects.ts";
import { conditionFor } from "../conditions.ts";
import { joinProblems, type Problem } from "../problem.ts";
import { unreadProblem } from "../unread.ts";
import type { DesiredCondition } from "../views.ts";
import { parseSession } from "./session.ts";
import {
  backendOfTarget,
  createPolicyPrecedence,
  policyTargetProblems,
  type PolicyTargets,
  policyTargetsOf,
} from "./targets.ts";

type BackendTrafficView = {
  readonly accepted: DesiredCondition;
  /** The names of the backends that the policy targets. */
  readonly services: readonly string[];
};

export type BackendTraffic = { readonly retryBudget?: RetryBudget; readonly session?: SessionPersistence };

export type BackendTrafficPolicies = {
  /** Keyed by XBackendTrafficPolicy key. */
  readonly views: Table<BackendTrafficView>;
  /** The settings for the backend of this name, from its oldest policy. Undefined if that policy is invalid. */
  readonly trafficFor: (backend: string) => BackendTraffic | undefined;
};

export function createBackendTraffic(graph: Graph, store: Store, backends: PolicyTargets): BackendTrafficPolicies {
  const { XBackendTrafficPolicy: policies, XBackend } = store.objects;
  const { winnerAt, conflictOf } = createPolicyPrecedence(graph, policies);

  function sessionOverrideWarnings(backend: string): readonly Problem[] {
    const { kind, key } = parseBackendName(backend);
    const message = `has no effect on ${describeBackend(backend)}, which has its own`;
    const hasOwnSession = kind === "XBackend" && XBackend.get(key)?.spec.sessionPersistence !== undefined;
    return hasOwnSession ? [{ reason: "no-effect", field: sessionField, message }] : [];
  }

  const views = graph.map("backendTrafficPolicies", {
    from: policies,
    compute: (policy, key): BackendTrafficView => {
      const targets = policyTargetsOf(policy);
      const services = targets.map(({ target }) => backendOfTarget(target));
      const missing = [...policyTargetProblems(backends, policy), ...unsupportedTargets(policy, targets)];
      const traffic = translateTraffic(policy, "");
      const problem =
        ("reason" in traffic ? traffic : undefined) ??
        conflictOf(key, targets) ??
        (missing.length === policy.spec.targetRefs.length ? joinProblems(missing) : undefined);
      const overridden = policy.spec.sessionPersistence === undefined ? [] : services.flatMap(sessionOverrideWarnings);
      return {
        accepted: conditionFor(PolicyConditionAccepted, problem, [
          ...missing,
          ...overridden,
          ...ignoredIntervalWarnings(policy),
        ]),
        services,
      };
    },
  });

  return {
    views,
    trafficFor: (backend) => {
      const winner = winnerAt(backend, "");
      if (backends.refusalOf(backend, "XBackendTrafficPolicy") !== undefined) return undefined;
      const policy = winner === undefined ? undefined : policies.get(winner);
      const traffic = policy && translateTraffic(policy, backend);
      return traffic && "reason" in traffic ? undefined : traffic;
    },
  };
}

const sessionField = "spec.sessionPersistence";

function ignoredIntervalWarnings({ spec }: XBackendTrafficPolicy): readonly Problem[] {
  const { interval = "10s" } = spec.retryConstraint?.budget ?? {};
  const message = "has no effect: the retry budget is a percentage of the requests in progress";
  return interval === "10s" ? [] : [{ reason: "no-effect", field: "spec.retryConstraint.budget.interval", message }];
}

const unsupportedTargets = ({ spec }: XBackendTrafficPolicy, backendTargets: readonly { readonly field: string }[]) =>
  spec.targetRefs.flatMap(({ group, kind }, index): readonly Problem[] => {
    const field = `spec.targetRefs[${index}]`;
    const message = `${kind} of group "${group}" is not a backend kind: use Service of "", ServiceImport of multicluster.x-k8s.io, or XBackend of gateway.networking.x-k8s.io`;
    return backendTargets.some((each) => each.field === field) ? [] : [{ reason: PolicyReasonInvalid, field, message }];
  });

function translateTraffic(policy: XBackendTrafficPolicy, backend: string): BackendTraffic | Problem {
  const { retryConstraint, sessionPersistence } = policy.spec;
  const unread = unreadProblem(policy, PolicyReasonInvalid);
  if (unread !== undefined) return unread;
  const session = sessionPersistence && parseSession(sessionPersistence, describeBackend(backend), sessionField);
  if (session && "reason" in session) return { ...session, reason: PolicyReasonInvalid };
  return {
    ...(retryConstraint && { retryBudget: translateRetryBudget(retryConstraint) }),
    ...(session && { session }),
  };
}

/**
 * Translates a retry budget. Envoy's minimum is a number of concurrent retries, not a rate. Allowing one second's worth
 * of retries at once gives the configured rate, if a retry takes a second or less.
 */
function translateRetryBudget({ budget = {}, minRetryRate = {} }: RetryConstraint): RetryBudget {
  const { count = 10, interval = "1s" } = minRetryRate;
  return {
    percent: budget.percent ?? 20,
    minRetries: Math.min(Math.ceil((count * 1_000) / (parseDurationMs(interval) || 1_000)), 4_294_967_295),
  };
}
