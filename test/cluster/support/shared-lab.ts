// One fault lab for the files that only add routes and filters to its Gateway. The runner gives these files one process.
import type { Suite } from "mocha";
import { patienceMs } from "./case-places.ts";
import { type FaultLab, openFaultLab, steadyGateway } from "./fault-lab.ts";
import { untilNoPodTerminates } from "./terminating-pods.ts";

let shared: Promise<FaultLab> | undefined;

/** Hands the lab to a suite before its tests, and removes their routes and filters afterwards. The lab ends with the last suite. */
export function useSharedLab(receive: (faults: FaultLab) => void): void {
  let faults: FaultLab | undefined;
  before(async function () {
    if (shared === undefined) closeAtEnd(this.runnable().parent);
    shared ??= openFaultLab("shared");
    receive((faults = await shared));
  });
  after(() => faults && restore(faults));
}

function closeAtEnd(suite: Suite | undefined): void {
  if (suite?.root === false) return closeAtEnd(suite.parent);
  suite?.afterAll(function () {
    this.timeout(patienceMs);
    // A lab that could not open has failed its suites, and has removed itself.
    return shared?.then(
      (faults) => faults.close(),
      () => undefined,
    );
  });
}

async function restore(faults: FaultLab): Promise<void> {
  const hosts = await faults.field("httproutes", ".items[*].spec.hostnames[0]");
  await faults.remove("httproutes,httpfilters", "--field-selector=metadata.name!=steady,metadata.name!=spare");
  await faults.rollout("deployment/steady-gatewright");
  await untilNoPodTerminates(faults.lab, steadyGateway.namespace);
  for (const host of hosts.split(" ")) await faults.allAnswer(host, /^(steady|spare)\./.test(host) ? "200" : "404");
}
