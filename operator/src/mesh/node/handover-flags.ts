// During a rolling update, the old and the new `gatewright node` run on the same node. They signal to each other
// through sets in our nftables table, which only processes with NET_ADMIN can write.
import { applyRules, nftScript, nftTable, replaceElements } from "./nft.ts";
import type { RunProgram } from "./run-program.ts";

/** How long each flag stays raised. Flags expire, because the process that raised one may be killed. */
const flagTimeouts = {
  /** Raised by a process that writes the rules and can hand them over. One that is stopping cannot. */
  owner: "30s",
  /** The process that writes the rules is running, so it releases the captures itself if Envoy ends. */
  alive: "6s",
  /** Another process has a ready Envoy, and waits to take over. */
  successor: "10s",
  /** An Envoy is closing its listening sockets, so new connections wait. */
  closing: "3s",
} as const;

type HandoverFlag = keyof typeof flagTimeouts;

export const flagSetDeclarations: readonly string[] = Object.keys(flagTimeouts).map(
  (flag) => `add set ${nftTable} ${flag} { typeof tcp dport; flags timeout; }`,
);

/**
 * The commands that raise or lower a flag. A flag is a set, which contains the capture port while the flag is raised.
 */
export const formatFlag = (flag: HandoverFlag, port: number, isRaised: boolean): string =>
  nftScript(...replaceElements(flag, isRaised ? [`${port} timeout ${flagTimeouts[flag]}`] : []));

export type HandoverFlags = {
  readonly has: (flag: HandoverFlag) => Promise<boolean>;
  /** Raises or lowers a flag. Resolves to whether that succeeded. */
  readonly set: (flag: HandoverFlag, isRaised: boolean) => Promise<boolean>;
};

export const createHandoverFlags = (port: number, run: RunProgram): HandoverFlags => ({
  has: async (flag) => (await run("nft", [`list set ${nftTable} ${flag}`])).out.includes(`{ ${port} timeout`),
  set: (flag, isRaised) =>
    applyRules(run, formatFlag(flag, port, isRaised)).then(
      () => true,
      () => false,
    ),
});
