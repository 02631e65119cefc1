import { isFields, textOf } from "../../core/lib/index.ts";
import { formatEnvoyVersion, supports, type VersionClaim } from "../version/index.ts";

/** Turns the range of Envoy versions that a module declares into the JSON that the cache stores. */
export const formatClaim = (claim: VersionClaim): Readonly<Record<string, string>> =>
  claim.kind === "unreadable"
    ? { unreadable: claim.text }
    : {
        ...(claim.oldest && { oldest: formatEnvoyVersion(claim.oldest) }),
        ...(claim.newest && { newest: formatEnvoyVersion(claim.newest) }),
      };

export function parseClaim(record: unknown): VersionClaim | undefined {
  if (!isFields(record)) return undefined;
  if (typeof record["unreadable"] === "string") return { kind: "unreadable", text: record["unreadable"] };
  return supports(textOf(record["oldest"]) || undefined, textOf(record["newest"]) || undefined);
}
