// Reads the address and the mTLS files with which a pod connects to the operator's xDS port.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { OperatorAccess } from "../delivery/index.ts";

export type AccessOptions = {
  /** The name in the operator's certificate. */
  readonly adsName: string;
  /** Where to connect. Default: `adsName`. */
  readonly adsHost?: string;
  readonly adsPort: number;
  /** Contains `tls.crt`, `tls.key` and `ca.crt`. */
  readonly identityFolder: string;
};

export function readOperatorAccess({
  adsName,
  adsHost = adsName,
  adsPort,
  identityFolder,
}: AccessOptions): OperatorAccess {
  const read = (name: string) => readFileSync(join(identityFolder, name));
  const address = `${adsHost.includes(":") ? `[${adsHost}]` : adsHost}:${adsPort}`;
  return { address, servername: adsName, ca: read("ca.crt"), cert: read("tls.crt"), key: read("tls.key") };
}
