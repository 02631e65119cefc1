// The entry point of `gatewright node`, which runs the mesh's Envoy and nftables rules on one Kubernetes node.
import { isIP } from "node:net";
import { resolveEnvoy } from "../../serve/envoy/index.ts";
import { absoluteName, findClusterDomain } from "../../core/kubernetes-facts/index.ts";
import { type Logger, messageOf } from "../../core/lib/index.ts";
import type { SocketLocation } from "../../xds/index.ts";
import { followTestService } from "./capture-test.ts";
import { marks } from "./ruleset.ts";
import { runProgram } from "./run-program.ts";
import { serveNode } from "./serve-node.ts";

export type RunNodeOptions = {
  /** The path of the Envoy binary. By default it is found as in the standalone mode. */
  readonly envoy?: string;
  /** The IP addresses of the node. Only one of each family is used. */
  readonly addresses: readonly string[];
  readonly nodeName: string;
  readonly port: number;
  readonly healthPort: number;
  readonly metricsPort: number;
  /** The address from which Envoy connects to backends. */
  readonly sourceAddress: "client" | "node";
  /** The host name of the Service that `gatewright capture-test` calls. */
  readonly testService?: string;
  readonly ads: SocketLocation;
  /** The folder with `tls.crt`, `tls.key` and `ca.crt`. Omitted if xDS comes from a Unix socket. */
  readonly identityFolder?: string;
  /** The token of this pod, for which the operator issues a certificate that names the node. */
  readonly tokenFile?: string;
  readonly folder: string;
  readonly concurrency: number;
  readonly drainSeconds: number;
  /**
   * The drain time after a handover to the node's next process. If unset, this process cannot take over from a running
   * one.
   */
  readonly handoverSeconds?: number;
  readonly logger: Logger;
  readonly env: NodeJS.ProcessEnv;
  readonly onEndRequest: (listener: () => void) => () => void;
};

export type NodeEnd = { readonly kind: "ended" } | { readonly kind: "failed"; readonly message: string };

const failed = (message: string): NodeEnd => ({ kind: "failed", message });

export async function runNode(options: RunNodeOptions): Promise<NodeEnd> {
  const { logger, ads, identityFolder, tokenFile, handoverSeconds } = options;
  const [first, ...others] = oneOfEachFamily(options.addresses);
  if (first === undefined) return failed("the node has no IP address: set --node-address");
  if (identityFolder !== undefined && tokenFile === undefined)
    return failed("the node needs a token to get a certificate of its own: set --token-file");
  const resolution = await resolveEnvoy({
    path: options.envoy,
    env: options.env,
    report: (line) => logger.info({}, line),
  });
  if (resolution.kind === "unavailable") return failed(resolution.message);
  const nftProblem = await findNftProblem();
  if (nftProblem !== undefined) return failed(nftProblem);

  // A dual-stack node cannot keep the client's address as the source, because the endpoint may be of the other IP
  // family.
  const isTransparent = options.sourceAddress === "client" && others.length === 0;
  if (options.sourceAddress === "client" && !isTransparent)
    logger.warn({}, "this node is dual-stack: backends see its address instead of the client's");

  const ending = Promise.withResolvers<void>();
  const stopListening = options.onEndRequest(ending.resolve);
  const { testService, healthPort } = options;
  const problem = await serveNode({
    ...(testService !== undefined && { testTarget: followTestService(testService, healthPort, logger) }),
    envoy: resolution.path,
    nodeName: options.nodeName,
    point: {
      addresses: [first, ...others],
      port: options.port,
      ...(isTransparent && { transparentMark: marks.transparent }),
    },
    ads: "address" in ads ? { ...ads, address: absoluteName(ads.address, await findClusterDomain()) } : ads,
    ...(identityFolder !== undefined &&
      tokenFile !== undefined && {
        identity: { secretFolder: identityFolder, serverName: "address" in ads ? ads.address : "", tokenFile },
      }),
    folder: options.folder,
    concurrency: options.concurrency,
    logger,
    run: runProgram,
    healthPort,
    metricsPort: options.metricsPort,
    drainMs: options.drainSeconds * 1000,
    handoverMs: handoverSeconds === undefined ? undefined : handoverSeconds * 1000,
    ending: ending.promise,
  }).finally(stopListening);
  return problem === undefined ? { kind: "ended" } : failed(problem);
}

const oneOfEachFamily = (addresses: readonly string[]): readonly string[] =>
  [4, 6].flatMap((family) => addresses.find((address) => isIP(address) === family) ?? []);

/** Says why `nft` cannot be used, so that this is reported once at the start, and not at each write. */
async function findNftProblem(): Promise<string | undefined> {
  try {
    const { code, err } = await runProgram("nft", ["list", "tables"]);
    const hint = err.includes("not permitted") ? "; it needs the capability NET_ADMIN" : "";
    return code === 0 ? undefined : `nft cannot be used${hint}: ${err.trim()}`;
  } catch (error) {
    return `nft cannot be started: ${messageOf(error)}`;
  }
}
