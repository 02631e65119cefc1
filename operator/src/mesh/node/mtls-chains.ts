// The rules for mTLS are in separate chains, which are empty while no port is enrolled. They have no hooks: the table's
// other chains jump to them. A release without mTLS rewrites those other chains, which disables these rules.
import { ipFamilies, nftTable } from "./nft.ts";

export const mtlsChains = {
  capture: "mtls_capture",
  captureOwn: "mtls_capture_own",
  newcomers: "mtls_newcomers",
  servers: "mtls_servers",
  forward: "mtls_forward",
  input: "mtls_input",
  output: "mtls_output",
} as const;

/** The commands that create the chains for mTLS. A chain that exists keeps its rules. */
export const addMtlsChains: readonly string[] = Object.values(mtlsChains).map(
  (name) => `add chain ${nftTable} ${name}`,
);

export const jumpToMtlsChain = (chain: keyof typeof mtlsChains): string => `jump ${mtlsChains[chain]}`;

/**
 * The sets by which mTLS redirects, refuses or holds connections. Like captures that fail closed, their elements get a
 * timeout when this process stops, so that they do not outlast an uninstall.
 */
export const expiringMtlsSets: readonly string[] = [
  "mtls_refused",
  "mtls_identified",
  "mtls_receivers",
  "mtls_held",
].flatMap((name) => ipFamilies.map(({ suffix }) => `${name}${suffix}`));
