// Recognizes the values that an older CRD has added to stored objects as its defaults. They look like a user's choice.
import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import { fieldsOf } from "../core/lib/index.ts";

/** Whether a class asks for agents. `Agent` was the default, and so is also stored in MeshConfigs without modules. */
export const asksForAgents = ({ modules }: MeshConfigSpec = {}): boolean =>
  modules?.enabled === true && modules.delivery === "Agent";

/** Whether both versions of TLS for clients are the former defaults. */
export function hasFormerTlsVersions({ clients }: MeshConfigSpec): boolean {
  const { minVersion, maxVersion } = fieldsOf(clients?.tls);
  return minVersion === "1.2" && maxVersion === "1.3";
}
