// Tests from a pod whether its node enforces the mesh's mTLS, by trying plaintext connections to protected ports.
//
// The test needs a pod: a bridge or a network plugin can deliver a pod's packets without passing netfilter, and
// `gatewright node`, which runs in the host's network, would not take that path. The pod dials only the targets in its
// node's report, so a caller cannot choose them. Each replica of the operator polls for the results, since a pushed
// report would reach only one replica, and readiness is a single bit for all policies. Reports are plain HTTP: a forged
// one can falsify a status or speed up a port's move to mTLS, but cannot open a port. The test samples one pod for each
// port.
import { connect } from "node:net";
import {
  type DialTarget,
  emptyNodeReport,
  meshPort,
  type NodeReport,
  nodeReportPath,
  parseNodeReport,
} from "../../core/ir/index.ts";
import { getText, messageOf } from "../../core/lib/index.ts";

const timeoutMs = 1_000;

/** How long the result of a test is reused. Each replica of the operator asks for it, and so can anybody else. */
const resultCacheMs = 500;

/**
 * Returns a function that fetches the report of `gatewright node`, dials each target in it, and adds the outcomes to
 * the report.
 */
export function createDialTest(node: string, port: number): () => Promise<NodeReport> {
  let result: Promise<NodeReport> | undefined;

  async function test(): Promise<NodeReport> {
    try {
      const report = parseNodeReport(await getText({ host: node, port, path: nodeReportPath }, 2 * timeoutMs));
      return { ...report, targets: await Promise.all(report.targets.map(dial)) };
    } catch (error) {
      return emptyNodeReport(`the testing pod gets no report from port ${port} of its node (${messageOf(error)})`);
    }
  }

  return () => (result ??= test().finally(() => setTimeout(() => (result = undefined), resultCacheMs).unref()));
}

async function dial(target: DialTarget): Promise<DialTarget> {
  const { address, targetPort, refusesPlaintext } = target;
  const [acceptsPlaintext, isMeshPortReachable] = await Promise.all([
    refusesPlaintext && canConnect(address, targetPort),
    canConnect(address, meshPort),
  ]);
  if (acceptsPlaintext) return { ...target, failure: "open" };
  return isMeshPortReachable ? target : { ...target, failure: "unreachable" };
}

const canConnect = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: timeoutMs }, () => resolve(true)).on("close", () => resolve(false));
    for (const event of ["connect", "error", "timeout"]) socket.on(event, () => socket.destroy());
  });
