// Keeps the nftables rules and routes that enforce mTLS on a mesh node. They redirect mTLS connections for its pods to
// the receiver (the node's Envoy), and refuse plain text. An enrolled port is a Service port with mTLS.
import { networkInterfaces } from "node:os";
import { type DialTarget, emptyNodeReport, enrolledPortKey, meshPort, type NodeReport } from "../../core/ir/index.ts";
import { deepEqual, type Logger, messageOf } from "../../core/lib/index.ts";
import type { CapturePoint } from "../../xds/index.ts";
import { isIPv6 } from "./captures.ts";
import { unmarkConnections } from "./conntrack.ts";
import { deletedReceiverAddresses, type EnforcedMtls, type Enforcement, podsWithIdentity } from "./enforcement.ts";
import { formatMtls, formatNoMtls } from "./mtls-rules.ts";
import { createReceiverRoutes } from "./receiver-routes.ts";
import { marks } from "./ruleset.ts";
import type { RunProgram } from "./run-program.ts";

/** Adds the rules to each transaction of the `CaptureKeeper`. They stay in effect while Envoy is missing. */
export type Enforcer = {
  readonly set: (enforcement: Enforcement) => void;
  /** The commands for `nft -f`. Call `onWritten` once they are applied: it says if they are still current. */
  readonly prepare: () => Promise<{
    readonly commands: string;
    readonly isEnforced: boolean;
    readonly onWritten: () => Promise<boolean>;
  }>;
  /** Whether the kernel has, or may have, rules for mTLS. */
  readonly isInUse: () => boolean;
  readonly report: () => Omit<NodeReport, "isSettled">;
};

/**
 * How long the receiver keeps accepting connections for a deleted pod, to close them at once. A caller may learn of the
 * deletion later than the pod's node does, and would otherwise wait for its connect timeout before it tries another
 * pod.
 */
const deletedPodGraceMs = 15_000;

/** Calls `onPods` with the pods that Envoy knows, whose packets the kernel no longer drops. */
export function createEnforcer(
  point: CapturePoint,
  run: RunProgram,
  logger: Logger,
  onPods: (pods: ReadonlySet<string>) => void,
): Enforcer {
  let desired: Enforcement = { kind: "unknown" };
  let applied: Enforcement = desired;
  /** What was written last. */
  let lastEnforced: EnforcedMtls | undefined;
  /** For each address, when its pod was deleted. */
  const deletedAtMs = new Map<string, number>();
  const setReceiverRoutes = createReceiverRoutes(point, run);
  /**
   * The addresses that have a local route. We add a route after its nftables redirect, and remove it before. Without
   * the redirect, nobody replies to a SYN. Its retransmissions reuse the conntrack entry and miss the redirect too, so
   * the caller waits for its connect timeout.
   */
  let routedAddresses: readonly string[] = [];

  async function replaceRoutes(addresses: readonly string[]): Promise<void> {
    await setReceiverRoutes(addresses);
    routedAddresses = addresses;
  }

  /**
   * Ends the mTLS connections to an address whose pod has gone. A caller keeps its connection to an address, so Envoy
   * would send its next request to the next pod with that address.
   *
   * A connection that loses the mark `captured` is reset at the caller's next packet, while the receiver's packets still
   * pass. If its conntrack entry were deleted instead, a caller that waits for a response would get neither that nor a
   * reset.
   */
  async function endConnectionsTo(address: string): Promise<void> {
    await unmarkConnections(run, address, meshPort, marks.captured).catch((error: unknown) =>
      logger.error({ address, err: messageOf(error) }, "cannot close the mTLS connections to a deleted pod"),
    );
  }

  /** The addresses whose mTLS connections the receiver takes: those of its pods, and of pods that have just gone. */
  function receivedAddresses(enforced: EnforcedMtls): readonly string[] {
    for (const [address, sinceMs] of deletedAtMs)
      if (performance.now() - sinceMs > deletedPodGraceMs) deletedAtMs.delete(address);
    return [
      ...new Set([...enforced.pods.flatMap(({ address, ports }) => (ports ? address : [])), ...deletedAtMs.keys()]),
    ];
  }

  /** Returns the nftables commands. If they enforce mTLS, `received` lists the addresses that they redirect. */
  async function planCommands(enforcement: Enforcement): Promise<{ commands: string; received?: readonly string[] }> {
    if (enforcement.kind === "none") {
      await replaceRoutes([]);
      return { commands: formatNoMtls() };
    }
    const enforced = enforcement.kind === "enforced" ? enforcement : lastEnforced;
    if (enforced === undefined) return { commands: "" };
    for (const address of deletedReceiverAddresses(enforced, lastEnforced)) {
      deletedAtMs.set(address, performance.now());
      await endConnectionsTo(address);
    }
    const received = receivedAddresses(enforced);
    const keptRoutes = routedAddresses.filter((address) => received.includes(address));
    if (keptRoutes.length < routedAddresses.length) await replaceRoutes(keptRoutes);
    const uplinks = await findUplinks(point, run);
    return { commands: formatMtls(point, { uplinks, received }, enforced, lastEnforced), received };
  }

  return {
    set: (enforcement) => {
      desired = enforcement;
    },
    prepare: async () => {
      const written = desired;
      const { commands, received } = await planCommands(written);
      return {
        commands,
        isEnforced: written.kind === "enforced",
        onWritten: async () => {
          applied = written;
          if (written.kind !== "unknown") lastEnforced = written.kind === "enforced" ? written : undefined;
          onPods(podsWithIdentity(lastEnforced));
          if (received !== undefined) await replaceRoutes(received);
          return deepEqual(desired, written);
        },
      };
    },
    isInUse: () => applied.kind !== "none",
    report: () => {
      if (applied.kind === "none") return { steps: {}, targets: [] };
      if (applied.kind === "unknown") return emptyNodeReport("Envoy has not yet received the list of this node's pods");
      return {
        steps: applied.steps,
        targets: chooseDialTargets(applied),
        ...(process.getgid?.() === 0 && {
          problem: "the mesh's pod runs in group 0, so routes can bypass mTLS; apply its current DaemonSet",
        }),
      };
    },
  };
}

/**
 * Chooses one pod of each enrolled port for the testing pod to dial. It prefers a ready pod: one that is not ready may
 * refuse connections even without our rules.
 */
function chooseDialTargets({ pods }: EnforcedMtls): readonly DialTarget[] {
  const all = pods.flatMap(({ address, ports = [] }) => ports.map((port) => ({ address, ...port })));
  return [...Map.groupBy(all, enrolledPortKey)].flatMap(([port, endpoints]) => {
    const {
      address,
      targetPort = 0,
      refusesPlaintext = false,
    } = endpoints.find(({ isReady }) => isReady) ?? endpoints[0] ?? {};
    return address === undefined ? [] : { port, address, targetPort, refusesPlaintext };
  });
}

/**
 * The interfaces that lead to other nodes: those with the node's addresses or a default route. They cannot be
 * recognized by their type, because if the node is itself a container, they have the same type as the interfaces to
 * pods.
 */
async function findUplinks({ addresses }: CapturePoint, run: RunProgram): Promise<readonly string[]> {
  const names = Object.entries(networkInterfaces()).flatMap(([name, endpoints = []]) =>
    endpoints.some(({ address }) => addresses.includes(address)) ? [name] : [],
  );
  for (const address of addresses) {
    const { out } = await run("ip", [isIPv6(address) ? "-6" : "-4", "route", "show", "default"]);
    names.push(...[...out.matchAll(/\bdev (\S+)/g)].map(([, name = ""]) => name));
  }
  return [...new Set(names)].filter((name) => /^[\w.@-]+$/.test(name));
}
