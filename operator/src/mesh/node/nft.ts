// Builds and runs the `nft -f` commands for a mesh node's table. A capture redirects a Service port to its Envoy.
import { type Capture, isIPv6 } from "./captures.ts";
import type { RunProgram } from "./run-program.ts";

export const nftTable = "inet gatewright";

/** An IP family in nftables. `suffix` ends the names of its sets and chains. */
export type IpFamily = { readonly suffix: string; readonly type: string; readonly ip: "ip" | "ip6" };

export const ipFamilies: readonly IpFamily[] = [
  { suffix: "4", type: "ipv4_addr", ip: "ip" },
  { suffix: "6", type: "ipv6_addr", ip: "ip6" },
];

export const isInFamily = ({ ip }: IpFamily, address: string): boolean => isIPv6(address) === (ip === "ip6");

/**
 * Declares the key of a set, by `typeof` if it is a single address. nft 1.1.3 stores a key of a single `type` in a form
 * that crashes nft 1.0.6 whenever it reads the sets of any table, which would stop a kube-proxy that uses that version.
 * Concatenations and `typeof` are safe. https://github.com/kubernetes/kubernetes/issues/136786
 */
function declareSetKey(key: string): string {
  const family = ipFamilies.find(({ type }) => type === key);
  return family === undefined ? `type ${key}` : `typeof ${family.ip} saddr`;
}

/** The command that creates a set. A set that exists keeps its elements. */
export const addSet = (name: string, key: string): string =>
  `add set ${nftTable} ${name} { ${declareSetKey(key)}; flags timeout; }`;

/** The command that creates a set to which rules add elements. */
export const addDynamicSet = (name: string, key: string, timeout: string): string =>
  `add set ${nftTable} ${name} { ${declareSetKey(key)}; flags dynamic, timeout; timeout ${timeout}; size 65535; }`;

/** The commands that create a chain or replace its rules. A chain without a hook is reached by `jump`. */
export const replaceChain = (name: string, hook: string | undefined, rules: readonly string[]): readonly string[] => [
  `add chain ${nftTable} ${name}${hook === undefined ? "" : ` { type ${hook}; policy accept; }`}`,
  `flush chain ${nftTable} ${name}`,
  ...rules.map((rule) => `add rule ${nftTable} ${name} ${rule}`),
];

const elementCommands = (verb: string, set: string, elements: readonly string[]): readonly string[] =>
  elements.length === 0 ? [] : [`${verb} element ${nftTable} ${set} { ${[...new Set(elements)].join(", ")} }`];

export const replaceElements = (set: string, elements: readonly string[]): readonly string[] => [
  `flush set ${nftTable} ${set}`,
  ...elementCommands("add", set, elements),
];

/**
 * The commands that delete elements. They add each element first, because deleting a missing one would fail the
 * transaction, and `destroy` needs Linux 6.3.
 */
export const deleteElements = (set: string, elements: readonly string[]): readonly string[] =>
  ["add", "delete"].flatMap((verb) => elementCommands(verb, set, elements));

/** In a mesh that fails open, captures that nobody renews expire after this. `fail-open.ts` ends them sooner if Envoy is gone. */
export const failOpenTimeoutMs = 300_000;
export const failOpenTimeout = `${failOpenTimeoutMs / 60_000}m`;

/** Whether a listed element has the timeout of captures that fail open. In earlier versions that timeout was 6 s. */
export const isFailOpenTimeout = (timeout: string | undefined): boolean =>
  timeout === failOpenTimeout || timeout === "6s";

export const captureElement = ({ address, port, isClosed }: Capture): string =>
  `${address} . ${port}${isClosed ? "" : ` timeout ${failOpenTimeout}`}`;

/** The output of `nft list table` for our table. Empty if the table does not exist. */
export const listTable = async (run: RunProgram): Promise<string> => (await run("nft", [`list table ${nftTable}`])).out;

type ListedElement = { readonly key: string; readonly timeout: string | undefined };

/** The elements of a set in the output of `listTable`. */
export const listedElements = (listing: string, set: string): readonly ListedElement[] =>
  (new RegExp(`set ${set} {[^}]*elements = {([^}]*)}`).exec(listing)?.[1]?.split(",") ?? []).map((element) => {
    const [key = "", timeout] = element.trim().split(/ (?:timeout|expires) /);
    return { key, timeout };
  });

export const nftScript = (...text: readonly string[]): string => `${text.join("\n")}\n`;

/** Runs commands as one transaction. Throws if it fails. */
export async function applyRules(run: RunProgram, commands: string): Promise<void> {
  const { code, err } = await run("nft", ["-f", "-"], commands);
  if (code !== 0) throw new Error(err.trim() || `nft exited with code ${code}`);
}
