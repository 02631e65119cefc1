import type { Lab } from "../../lab/index.ts";
import { poll } from "../../support/wait.ts";

/** Call it after a rollout, which counts as complete while old pods still run, log and report metrics. */
export function untilNoPodTerminates(lab: Lab, namespace: string): Promise<true> {
  const times = ["get", "pods", `--namespace=${namespace}`, "--output=jsonpath={..deletionTimestamp}"];
  const isCalm = async () => (await lab.kubectl(times)).trim() === "" || undefined;
  return poll(`no pod of ${namespace} terminates`, isCalm, 120_000);
}
