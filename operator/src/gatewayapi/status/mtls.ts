// Builds a ServicePolicy's condition `Programmed`: whether all nodes enforce its `mtls`. An "enrolled" port is one with
// mTLS. Nodes test that with commands/capture-test/dial-test.ts.
import { enrolledPortKey, type NodeReport, nodesConfiguration } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { describeBackend, formatBackendName } from "../backend-objects.ts";
import { falseCondition, summaryCondition, trueCondition, withWarnings } from "../conditions.ts";
import type { EnrolledPort } from "../enrolment.ts";
import { meshProgrammedCondition } from "../envoy-conditions.ts";
import type { TranslationInputs } from "../inputs.ts";
import { formatList } from "../messages.ts";
import type { EnrolledPods, Enrolments } from "../mtls/index.ts";
import { joinProblems, type Problem } from "../problem.ts";
import type { DesiredCondition } from "../views.ts";

const programmed = "Programmed";

/** Where the pods of a port with mTLS are, and what is wrong with them. */
type PortPods = {
  readonly nodes: readonly string[];
  readonly numbers: readonly number[];
  readonly problems: readonly Problem[];
};

/**
 * Returns a function that gives the condition `Programmed` of a policy, by its key. Undefined if it has no port with
 * mTLS.
 */
export function createMtlsCondition(
  graph: Graph,
  inputs: TranslationInputs,
  { wanted: desiredPorts, ports, trust }: Enrolments,
  enrolledPods: EnrolledPods,
): (policy: string) => DesiredCondition | undefined {
  const portsOf = graph.index("enrolledPortsOfPolicy", desiredPorts, ({ policy }) => [policy]);
  const presentOf = graph.index("presentPortsOfPolicy", ports, ({ policy }) => [policy]);
  const podsOf = graph.index("podsOfEnrolledPort", enrolledPods, (pod) => pod.ports.map(enrolledPortKey));
  const portPods = graph.map("podsOfEnrolledPorts", {
    from: podsOf,
    compute: (podKeys, key): PortPods => {
      const pods = [...podKeys].toSorted().flatMap((name) => {
        const pod = enrolledPods.get(name);
        const port = pod?.ports.find((each) => enrolledPortKey(each) === key);
        return pod && port ? [{ name, ...pod, ...port }] : [];
      });
      const [onHost, conflicting] = [
        pods.find(({ isOnHost }) => isOnHost),
        pods.find(({ rival: conflict }) => conflict),
      ];
      const problems = [
        onHost && problem("NotEnforced", `Pod ${onHost.name} uses the host network, where mTLS cannot be enforced`),
        conflicting && problem("Conflicted", `${describePort(conflicting)} is not served: ${conflicting.rival}`),
      ];
      return {
        nodes: [...new Set(pods.map(({ node }) => node))].toSorted(),
        numbers: [...new Set(pods.map(({ targetPort }) => targetPort))],
        problems: problems.filter((each) => each !== undefined),
      };
    },
  });

  /** The nodes that do not enforce a port, each with the reason. */
  function unenforcedNodesOf(port: EnrolledPort): readonly string[] {
    return (portPods.get(enrolledPortKey(port))?.nodes ?? []).flatMap((node) => {
      const gap = notEnforcedReason(inputs.nodeReports?.get(node), port);
      return gap === undefined ? [] : `on ${node}, ${gap}`;
    });
  }

  /**
   * Reports a ServiceImport with this Service's name that has no mTLS. Calls through it reach this Service's pods in
   * plain text, which the pods refuse.
   */
  function plaintextImportWarnings({ service, port, refusesPlaintext }: EnrolledPort): readonly Problem[] {
    const imported = { service: formatBackendName({ kind: "ServiceImport", key: service }), port };
    const exists = inputs.store.objects.ServiceImport.get(service)?.spec?.ports.some((each) => each.port === port);
    return refusesPlaintext && exists && desiredPorts.get(enrolledPortKey(imported)) === undefined
      ? [problem("NotEnforced", `${describePort(imported)} has no mtls, so the pods refuse calls through that port`)]
      : [];
  }

  function operatorPortWarnings(port: EnrolledPort): readonly Problem[] {
    const { adsPort } = inputs.settings;
    const numbers = [port.targetPort, ...(portPods.get(enrolledPortKey(port))?.numbers ?? [])];
    const message = `a new pod accepts plaintext on port ${adsPort} until the kubelet has reported it, because the operator's pods use the same port number; choose another targetPort`;
    return port.refusesPlaintext && numbers.some((each) => each === adsPort) ? [problem("NotEnforced", message)] : [];
  }

  /** Adds to a message that the pods of these ports are unprotected, if no node can enforce mTLS for them. */
  function withUnprotectedNote(message: string, all: readonly EnrolledPort[]): string {
    const own = all.filter(({ isImported }) => !isImported);
    if (own.length === 0) return message;
    if (trust.get(nodesConfiguration) === undefined || own.some(({ labels }) => Object.keys(labels).length === 0))
      return `${message}, and ${unprotectedPodsNote}`;
    // A node whose mesh pod has ended keeps its packet rules for some minutes.
    return inputs.meshNodes?.get(nodesConfiguration)?.kind === "none"
      ? `${message}; unless their nodes still have earlier rules, ${unprotectedPodsNote}`
      : message;
  }

  const failureOf = (port: EnrolledPort): readonly Problem[] =>
    port.problem
      ? [{ ...port.problem, message: withUnprotectedNote(`${port.problem.message}; routes to it fail`, [port]) }]
      : [];

  /** The condition of a policy while ports for which it no longer sets `mtls` are switching back from mTLS. */
  function mtlsDisablingCondition(policy: string): DesiredCondition | undefined {
    const keys = [...(presentOf.get(policy) ?? [])].filter((key) => desiredPorts.get(key) === undefined);
    const disabling = keys.toSorted().flatMap((key) => ports.get(key) ?? []);
    return disabling.length === 0
      ? undefined
      : summaryCondition(programmed, "Leaving", formatList(disabling.map(describeMtlsDisabling), "; "));
  }

  return (policy) => {
    const own = [...(portsOf.get(policy) ?? [])].toSorted().flatMap((key) => ports.get(key) ?? []);
    if (own.length === 0) return mtlsDisablingCondition(policy);
    const fault = joinProblems([
      ...own.flatMap(failureOf),
      ...own.flatMap((port) => portPods.get(enrolledPortKey(port))?.problems ?? []),
    ]);
    if (fault !== undefined) return falseCondition(programmed, fault);
    const nodes = inputs.meshNodes?.get(nodesConfiguration);
    if (nodes === undefined) return undefined;
    const noNodesCondition = nodes.kind === "none" ? meshProgrammedCondition(inputs) : undefined;
    if (noNodesCondition !== undefined)
      return summaryCondition(programmed, noNodesCondition.reason, withUnprotectedNote(noNodesCondition.message, own));
    const enrolling = own.filter(({ step }) => step !== "enforced");
    if (enrolling.length > 0)
      return summaryCondition(
        programmed,
        "Enrolling",
        `callers are moving to mTLS, and plaintext still reaches ${formatList(enrolling.map(describePort))}`,
      );
    const gaps = [...new Set(own.flatMap(unenforcedNodesOf))];
    if (gaps.length > 0) return summaryCondition(programmed, "NotEnforced", formatList(gaps, "; "));
    const disabling = mtlsDisablingCondition(policy);
    if (disabling !== undefined) return disabling;
    const isReceiving = own.some(({ isImported }) => !isImported);
    return withWarnings(trueCondition(programmed, programmed, summaryOf(own)), [
      ...(inputs.settings.watchesSomeNamespaces && isReceiving ? [partialWatchWarning] : []),
      ...own.flatMap(plaintextImportWarnings),
      ...own.flatMap(operatorPortWarnings).slice(0, 1),
    ]);
  };
}

const problem = (reason: string, message: string): Problem => ({ reason, field: "spec.mtls", message });

const unprotectedPodsNote =
  "its pods are unprotected: any client can reach them without mTLS, and bypasses the callers check and the filters";

const partialWatchWarning = problem(
  "NotEnforced",
  "the operator watches only some namespaces, so a new pod accepts plaintext until the kubelet has reported it",
);

const describePort = ({ service, port }: Pick<EnrolledPort, "service" | "port">) =>
  `port ${port} of ${describeBackend(service)}`;

/** Says how far a port has come in its switch back from mTLS. */
export const describeMtlsDisabling = (port: EnrolledPort): string =>
  `${describePort(port)} is leaving mTLS: ${port.step === "receiving" ? "callers are moving to plaintext" : "nodes are admitting plaintext again"}`;

function notEnforcedReason(report: NodeReport | undefined, port: EnrolledPort): string | undefined {
  if (report === undefined) return "the mesh's pod has not reported, so the pods there may be unprotected";
  if (report.problem !== undefined) return report.problem;
  const key = enrolledPortKey(port);
  const target = report.targets.find((each) => each.port === key);
  if (report.steps[key] !== "enforced" || (port.refusesPlaintext && target?.refusesPlaintext === false))
    return "the rules are not in effect yet";
  if (target === undefined) return `the test has not reached ${describePort(port)} yet`;
  if (target.failure === "open")
    return `a pod can connect directly to ${describePort(port)}; run gatewright doctor to find the cause`;
  return target.failure && `a pod cannot connect to ${describePort(port)} with mTLS`;
}

function summaryOf(ports: readonly EnrolledPort[]): string {
  const { own = [], imported = [] } = Object.groupBy(ports, ({ isImported }) => (isImported ? "imported" : "own"));
  const raw = ports.filter(({ carries }) => carries === "connections");
  const enforcement = own.some(({ refusesPlaintext }) => !refusesPlaintext)
    ? "the mesh and Gateways use mTLS; plaintext is allowed, and bypasses the callers check and the filters"
    : "the nodes of all pods enforce mTLS";
  const imports = formatList([...new Set(imported.map(({ service }) => describeBackend(service)))]);
  return [
    ...(own.length > 0 ? [enforcement] : []),
    ...(imported.length > 0 ? [`calls to ${imports} use mTLS, and the exporting clusters check them`] : []),
    ...(raw.length > 0
      ? [`not declared as HTTP, so the nodes run no filters: ${formatList(raw.map(describePort))}`]
      : []),
  ].join("; ");
}
