import type { ApiServer } from "../../cluster/kubernetes/index.ts";
import type { CheckResult } from "./check.ts";
import type { Finding } from "./finding.ts";

/** Reports where a cluster's verdicts differ from ours. Loads the client lazily, because offline checks do not need it. */
export async function compareWithCluster(result: CheckResult, api: ApiServer): Promise<readonly Finding[]> {
  const { compareByDryRun } = await import("./dry-run.ts");
  return compareByDryRun(result, api);
}
