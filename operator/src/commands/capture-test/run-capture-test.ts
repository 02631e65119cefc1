// Tests from a pod whether its node captures connections to Services. Some network plugins replace a Service's address
// before nftables sees it, so our rules match nothing. The test's Service has no endpoints, and Envoy's upstream
// connection is redirected back to this pod, so the test covers replies too. The result is the pod's readiness, so the
// pod needs no access to the API server. The test can only report a failure: nftables cannot refuse traffic that it
// never sees.
//
// The mesh's own pod cannot run this test, since it is in the host's network, and creating a network namespace would
// need `SYS_ADMIN`. Reading a plugin's configuration works only for known plugins. Packet counters cannot tell an
// unused Service from a bypassed one.
import { lookup } from "node:dns/promises";
import { get } from "node:http";
import { nodeReportPath } from "../../core/ir/index.ts";
import { type Logger, messageOf, sleep } from "../../core/lib/index.ts";
import { serveHealth } from "../../core/telemetry/index.ts";
import { createDialTest } from "./dial-test.ts";

export type CaptureTestOptions = {
  /** The host name of a Service without endpoints, which the node captures. */
  readonly service: string;
  /** The port of that Service, and of this process's `/healthz` and `/readyz`. */
  readonly port: number;
  /** An IP address of the node. Without it, mTLS is not tested. */
  readonly nodeAddress?: string | undefined;
  readonly logger: Logger;
  readonly ending: AbortSignal;
};

const intervalMs = 2_000;
const timeoutMs = 2_000;

/**
 * Runs in a pod, and keeps sending requests to a Service that only the node's Envoy answers for. The pod is ready while
 * they succeed. Throws if the health port cannot be opened.
 */
export async function runCaptureTest({
  service,
  port,
  nodeAddress,
  logger,
  ending: shutdownSignal,
}: CaptureTestOptions): Promise<void> {
  let problem: string | undefined = "the test is starting";
  let address: string | undefined;

  async function test(): Promise<string | undefined> {
    try {
      // The name is looked up again only after a failure, so that a passing test does not depend on DNS.
      if (address === undefined || problem !== undefined) ({ address } = await lookup(service));
    } catch (error) {
      if (address === undefined) return `the name of the test's Service cannot be resolved: ${messageOf(error)}`;
    }
    return await sendProbe(address, port);
  }

  const reports = nodeAddress === undefined ? {} : { [nodeReportPath]: createDialTest(nodeAddress, port) };
  const health = await serveHealth(port, [{ name: "capture", problem: () => problem }], reports);
  while (!shutdownSignal.aborted) {
    const outcome = await test();
    if (outcome !== problem) logger[outcome ? "warn" : "info"]({}, outcome ?? "the node captures this pod's requests");
    problem = outcome;
    await sleep(intervalMs, shutdownSignal);
  }
  await health.close();
}

/**
 * Sends one request of the test, and resolves to the reason if it fails. Only Envoy can accept the connection, and a
 * response arrives only if the return path from backends works.
 */
const sendProbe = (host: string, port: number): Promise<string | undefined> =>
  new Promise((resolve) => {
    let isConnected = false;
    const fail = (cause: string) =>
      resolve(
        isConnected
          ? `the node captures this pod's connections, but no response comes back (${cause}); try the chart value meshSourceAddress=node`
          : `the node does not capture this pod's connections (${cause}): its Envoy is not ready, the network plugin translates Services first, or a firewall or NetworkPolicy is in the way`,
      );
    get({ host, port, path: "/healthz", agent: false, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      response.destroy();
      if (response.statusCode === 200) resolve(undefined);
      else fail(`status ${response.statusCode}`);
    })
      .on("socket", (socket) => socket.once("connect", () => (isConnected = true)))
      .on("error", (error) => fail(error.name === "AbortError" ? "timeout" : error.message));
  });
