// Lists, deletes and unmarks the kernel's tracked TCP connections with the `conntrack` program, for the mesh.
import { readFile } from "node:fs/promises";
import { isIPv6 } from "./captures.ts";
import type { RunProgram } from "./run-program.ts";

/** An open TCP connection, as the kernel tracks it. */
export type TrackedConnection = {
  readonly source: string;
  readonly sourcePort: number;
  readonly destination: string;
  readonly port: number;
  /**
   * The source port of replies. It differs from `port` if the destination was translated, as for a captured connection.
   */
  readonly replyPort: number;
  readonly mark: number;
  /** The time since the connection's last packet. */
  readonly idleSeconds: number;
};

const establishedTimeoutFile = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_established";

const entryPattern = /^tcp\s+6 (\d+) (ESTABLISHED|SYN_\w+) src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+) .*? sport=(\d+)/;

/**
 * While a connection has unacknowledged data, the kernel lowers its timer to this. So a connection with no more time
 * left than this counts as busy, not as long idle.
 */
const unacknowledgedSeconds = 300;

/** Parses the output of `conntrack -L`. Each packet resets a connection's timer to `timeoutSeconds`. */
export function parseConnections(text: string, timeoutSeconds: number): readonly TrackedConnection[] {
  return text.split("\n").flatMap((row) => {
    const [, secondsLeft, state, source, destination, sourcePort, port, replyPort] = entryPattern.exec(row) ?? [];
    if (source === undefined || destination === undefined) return [];
    const isBusy = state !== "ESTABLISHED" || Number(secondsLeft) <= unacknowledgedSeconds;
    const idleSeconds = isBusy ? 0 : Math.max(0, timeoutSeconds - Number(secondsLeft));
    return {
      source,
      sourcePort: Number(sourcePort),
      destination,
      port: Number(port),
      replyPort: Number(replyPort),
      mark: Number(/ mark=(\d+)/.exec(row)?.[1] ?? 0),
      idleSeconds,
    };
  });
}

export async function listConnections(run: RunProgram): Promise<readonly TrackedConnection[]> {
  let text = "";
  for (const family of ["ipv4", "ipv6"]) {
    const { code, out, err } = await run("conntrack", ["-L", "-p", "tcp", "-f", family]);
    if (code !== 0) throw new Error(err.trim());
    text += out;
  }
  return parseConnections(text, Number(await readFile(establishedTimeoutFile, "utf8")));
}

/** Deletes a connection's conntrack entry, if it still exists. The client's next packet then gets a reset. */
export async function deleteConnection(run: RunProgram, connection: TrackedConnection): Promise<void> {
  const { source, sourcePort, destination, port } = connection;
  const tupleArguments = ["-s", source, "-d", destination, "--sport", String(sourcePort), "--dport", String(port)];
  await run("conntrack", ["-D", "-p", "tcp", "-f", isIPv6(source) ? "ipv6" : "ipv4", ...tupleArguments]);
}

/** Clears these bits in the marks of all TCP connections to an address and port. Throws if conntrack cannot update them. */
export async function unmarkConnections(run: RunProgram, address: string, port: number, bits: number): Promise<void> {
  const selection = ["-p", "tcp", "-f", isIPv6(address) ? "ipv6" : "ipv4", "-d", address, "--dport", String(port)];
  // conntrack 1.4.7 gives up after 256 entries, and when a new second begins. It prints those that it has updated, and
  // skips them the next time. Only a run that has seen all entries prints their count.
  for (;;) {
    const { out, err } = await run("conntrack", ["-U", ...selection, "--mark", `0/${bits}`]);
    if (err.includes("flow entries have been updated")) return;
    if (out === "") throw new Error(err.trim());
  }
}
