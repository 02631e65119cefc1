// During a rolling update, the old and the new `gatewright node` run on the same node. They signal to each other
// through sets in our nftables table, which only processes with NET_ADMIN can write.
import { applyRules, lines, replaceElements, table } from "./nft.ts";
import type { RunProgram } from "./run-program.ts";

/** How long each flag stays raised. Flags expire, because the process that raised one may be killed. */
const timeouts = {
  /**
   * Raised by a process that writes the rules and can hand them over. Earlier releases cannot, and never raise this
   * flag.
   */
  owner: "30s",
  /** The process that writes the rules is running, so it releases the captures itself if Envoy ends. */
  alive: "6s",
  /** Another process has a ready Envoy, and waits to take over. */
  successor: "10s",
  /** An Envoy is closing its listening sockets, so new connections wait. */
  closing: "3s",
} as const;

type Flag = keyof typeof timeouts;

export const flagSets: readonly string[] = Object.keys(timeouts).map(
  (flag) => `add set ${table} ${flag} { typeof tcp dport; flags timeout; }`,
);

/**
 * The commands that raise or lower a flag. A flag is a set, which contains the capture port while the flag is raised.
 */
export const formatFlag = (flag: Flag, port: number, isRaised: boolean): string =>
  lines(...replaceElements(flag, isRaised ? [`${port} timeout ${timeouts[flag]}`] : []));

export type Flags = {
  readonly has: (flag: Flag) => Promise<boolean>;
  /** Raises or lowers a flag. Resolves to whether that succeeded. */
  readonly set: (flag: Flag, isRaised: boolean) => Promise<boolean>;
};

export const flagsOf = (port: number, run: RunProgram): Flags => ({
  has: async (flag) => (await run("nft", [`list set ${table} ${flag}`])).out.includes(`{ ${port} timeout`),
  set: (flag, isRaised) =>
    applyRules(run, formatFlag(flag, port, isRaised)).then(
      () => true,
      () => false,
    ),
});
