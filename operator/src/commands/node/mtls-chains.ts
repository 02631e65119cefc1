// The rules for mTLS are in chains of their own, which are empty while no port is enrolled. Only the table's other chains have hooks, so a
// release without mTLS, which rewrites those, also ends these rules.
import { families, table } from "./nft.ts";

export const mtlsChains = {
  capture: "mtls_capture",
  captureOwn: "mtls_capture_own",
  newcomers: "mtls_newcomers",
  servers: "mtls_servers",
  forward: "mtls_forward",
  input: "mtls_input",
  output: "mtls_output",
} as const;

/** Keeps the rules of chains that exist. */
export const addMtlsChains: readonly string[] = Object.values(mtlsChains).map((name) => `add chain ${table} ${name}`);

export const jumpTo = (chain: keyof typeof mtlsChains): string => `jump ${mtlsChains[chain]}`;

/** The sets that close something. They expire after an uninstall, as closed captures do. */
export const closingMtlsSets: readonly string[] = [
  "mtls_refused",
  "mtls_identified",
  "mtls_receivers",
  "mtls_held",
].flatMap((name) => families.map(({ suffix }) => `${name}${suffix}`));
