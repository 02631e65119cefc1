// The report in which a mesh node tells the operator how far it enforces mTLS, and what a test pod found by dialling:
// commands/capture-test/dial-test.ts
import { fieldsOf, isFields, listOf, textOf } from "../lib/index.ts";
import { type EnrolmentStep, enrolmentSteps } from "./mtls.ts";

/** The path at which `gatewright node` and `gatewright capture-test` serve the report, on their health ports. */
export const nodeReportPath = "/mtls";

export type NodeReport = {
  /** How far the node's kernel has switched each Service port to mTLS, by `enrolledPortKey`. */
  readonly steps: Readonly<Record<string, EnrolmentStep>>;
  /** Whether all connections that bypass Envoy, because they predate their port's redirect, have ended. */
  readonly isSettled: boolean;
  /** Why the node enforces nothing, or cannot tell. */
  readonly problem?: string;
  /** What the testing pod dials: one pod for each mTLS port that has pods on the node. */
  readonly targets: readonly DialTarget[];
};

export type DialTarget = {
  /** An `enrolledPortKey`. */
  readonly port: string;
  readonly address: string;
  readonly targetPort: number;
  readonly refusesPlaintext: boolean;
  /**
   * What the testing pod has found wrong. `open`: the pod accepted a direct connection. `unreachable`: the node
   * accepted no connection for mTLS.
   */
  readonly failure?: "open" | "unreachable";
};

export const emptyNodeReport = (problem: string): NodeReport => ({ steps: {}, isSettled: true, problem, targets: [] });

/** Parses a node's report, and omits the parts that it cannot read. Throws if the text is not JSON. */
export function parseNodeReport(text: string): NodeReport {
  const { steps, isSettled, problem, targets } = fieldsOf(JSON.parse(text));
  return {
    steps: Object.fromEntries(
      Object.entries(fieldsOf(steps)).flatMap(([key, reportedStep]) =>
        enrolmentSteps.filter((step) => step === reportedStep).map((step) => [key, step]),
      ),
    ),
    isSettled: isSettled === true,
    ...(typeof problem === "string" && { problem: problem.slice(0, 300) }),
    targets: listOf(targets)
      .filter(isFields)
      .map(({ port, address, targetPort, refusesPlaintext, failure }) => ({
        port: textOf(port),
        address: textOf(address),
        targetPort: Number(targetPort),
        refusesPlaintext: refusesPlaintext === true,
        ...((failure === "open" || failure === "unreachable") && { failure }),
      })),
  };
}
