// Answers `gatewright explain KIND/NAME`: whether an object is in effect, what it serves, and which problems it has.
import { counted } from "../../core/lib/index.ts";
import { findShadowedHostnames, listenersOfGateway, problemsOfConditions } from "../../gatewayapi/index.ts";
import { storedKinds } from "../../core/store/index.ts";
import {
  displayName,
  type ExplainContext,
  isSameRef,
  isVisible,
  namespaceOf,
  type ObjectFieldRef,
  parseRef,
  stepSourceOf,
} from "./context.ts";
import { refOfListener } from "./entry-point.ts";
import type { ExplanationStep, ObjectExplanation } from "./explanation.ts";
import { describeMissingParent, routeHostnames } from "./losing-routes.ts";
import { failedConditions, problemsOfRule, problemStep, routeKeyOf, throwIfSubjectUnread } from "./problems.ts";
import type { ObjectQuestion } from "./question.ts";
import { CannotSay } from "./replay/index.ts";
import { listServedRoutes } from "./served.ts";
import { invalidInput, type InvalidInput } from "./target.ts";
import { explainUsage } from "./usage.ts";

type ObjectSummary = Pick<ObjectExplanation, "summary" | "inEffect" | "steps" | "served">;

export function explainObject(
  context: ExplainContext,
  { objectKind: kind, name, namespace }: ObjectQuestion,
): ObjectExplanation | InvalidInput {
  const keys = [...context.store.objects[kind].keys()]
    .filter(
      (key) =>
        key === (storedKinds[kind].namespaced ? `${namespace ?? namespaceOf(key)}/${name}` : name) &&
        isVisible(context, { kind, key }),
    )
    .toSorted();
  const [key] = keys;
  if (key === undefined)
    return invalidInput(`${kind} ${namespace === undefined ? "" : `${namespace}/`}${name} was not found`);
  if (keys.length > 1)
    return invalidInput(
      `several objects have this name; choose one of ${keys.map((each) => `${kind.toLowerCase()}/${each}`).join(", ")}`,
    );
  const ref = { kind, key };
  const common = {
    v: 1,
    kind: "object",
    certainty: "certain",
    on: [],
    notes: [],
    ...stepSourceOf(context, ref),
  } as const;
  try {
    const { steps, ...findings } = explainByKind(context, ref);
    return {
      ...common,
      ...findings,
      steps: [...new Map(steps.map((step) => [`${step.label} ${step.text}`, step])).values()],
    };
  } catch (error) {
    if (!(error instanceof CannotSay)) throw error;
    return {
      ...common,
      certainty: "unknown",
      summary: `Cannot say: explain does not evaluate ${error.message}.`,
      inEffect: false,
      steps: [],
      served: [],
    };
  }
}

function explainByKind(context: ExplainContext, ref: ObjectFieldRef): ObjectSummary {
  if (routeKeyOf(ref) !== "") return explainRoute(context, ref);
  return ref.kind === "Gateway" || ref.kind === "ListenerSet"
    ? explainListeners(context, ref)
    : { ...explainUsage(context, ref), served: [] };
}

function explainRoute(context: ExplainContext, ref: ObjectFieldRef): ObjectSummary {
  const attachment = context.attachments.get(routeKeyOf(ref)) ?? { parents: [] };
  const problem = (text: string, field: string): ExplanationStep => ({
    label: "problem",
    text,
    isProblem: true,
    ...stepSourceOf(context, { ...ref, field }),
  });
  const parents = attachment.parents.flatMap(({ parent, listeners, accepted }): readonly ExplanationStep[] => {
    if (listeners.length === 0)
      return [problem(`not attached to ${parent}: ${accepted.message} [${accepted.reason}]`, "spec.parentRefs")];
    return listeners.map(({ listener, port }) => {
      const view = context.listenerGroups.get(parent)?.listeners.find(({ name }) => name === listener);
      const isShown = view !== undefined && isVisible(context, parseRef(parent));
      const where = `${parent}${isShown ? `, listener ${listener}` : ""}, port ${port}`;
      if (view === undefined || (view.programmable && !view.blocked))
        return {
          label: "attached",
          text: where,
          ...stepSourceOf(context, view && refOfListener(context, { ...view, parent })),
        };
      const [cause] = isShown
        ? [...problemsOfConditions(view.conditions), ...failedConditions(context, parseRef(parent))]
        : [];
      return problem(`${where} is not served${cause ? `: ${cause.message}` : ""}`, "spec.parentRefs");
    });
  });
  const problems = attachment.parents.flatMap(({ gateway }) => problemsOfRule(context, ref, gateway));
  throwIfSubjectUnread(context, problems);
  const foreignHostProblems = findShadowedHostnames(context.listenerGroups, attachment, routeHostnames(context, ref));
  const maySeeAll = (names: readonly string[]) => names.every((name) => isVisible(context, parseRef(name)));
  const steps = [
    ...(parents.length === 0 ? [problem(describeMissingParent(context, ref), "spec.parentRefs")] : parents),
    ...foreignHostProblems.map(({ message, field, dependsOn = [] }) =>
      problem(maySeeAll(dependsOn) ? message : `another listener owns the host in ${field}`, field),
    ),
    ...problems.map((each) => problemStep(context, ref, each)),
  ];
  const rows = listServedRoutes(context, ref);
  const isForRequests = ref.kind === "HTTPRoute" || ref.kind === "GRPCRoute";
  if (rows.length === 0 && !steps.some(({ isProblem }) => isProblem))
    steps.push(
      problem(
        isForRequests
          ? "no rule of it is sent to Envoy"
          : "another route of the listener precedes it by hostname, age or name",
        "spec",
      ),
    );
  const hosts = new Set(
    rows.filter(({ isShadowed }) => !isShadowed).map(({ served }) => (served.host === "*" ? "any host" : served.host)),
  );
  const traffic = isForRequests ? "requests" : "traffic";
  const summary = `${displayName(context, ref)} gets ${hosts.size === 0 ? `no ${traffic}` : `${traffic} for ${[...hosts].join(", ")}`}.`;
  return { summary, inEffect: hosts.size > 0, steps, served: rows.map(({ served }) => served) };
}

function explainListeners(context: ExplainContext, ref: ObjectFieldRef): ObjectSummary {
  const group = context.listenerGroups.get(`${ref.kind} ${ref.key}`);
  const steps = failedConditions(context, ref).map((problem) => problemStep(context, ref, problem));
  if (group === undefined) {
    const cause = `its ${ref.kind === "Gateway" ? "GatewayClass" : "Gateway"} does not exist or belongs to another controller`;
    return { summary: `${displayName(context, ref)} is not served: ${cause}.`, inEffect: false, steps, served: [] };
  }
  const listeners = listenersOfGateway(context.listenerGroups, group.gateway).filter(
    ({ parent, isCopy }) =>
      !isCopy && (isSameRef(parseRef(parent), ref) || (ref.kind === "Gateway" && isVisible(context, parseRef(parent)))),
  );
  for (const listener of listeners) {
    const { name, protocol, port, hostname = "any host", programmable, conditions } = listener;
    const at = refOfListener(context, listener);
    const text = `${name}${isSameRef(at, ref) ? "" : ` of ${listener.parent}`}: ${protocol} ${port} for ${hostname}${programmable ? "" : ", not served"}`;
    steps.push(
      { label: "listener", text, ...stepSourceOf(context, at) },
      ...problemsOfConditions(conditions).map((problem) =>
        problemStep(context, at, { ...problem, field: at.field ?? "" }),
      ),
    );
  }
  const rows = listServedRoutes(context, ref);
  const routes = new Set(rows.filter(({ isShadowed }) => !isShadowed).map(({ served }) => served.object));
  const servedCount = listeners.filter(({ programmable }) => programmable).length;
  const summary = `${displayName(context, ref)} serves ${counted(routes.size, "route")}${context.mayRead ? " that you may read" : ""} on ${counted(servedCount, "listener")}.`;
  return { summary, inEffect: servedCount > 0, steps, served: rows.map(({ served }) => served) };
}
