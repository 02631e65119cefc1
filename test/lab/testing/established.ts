import type { Lab } from "../index.ts";
import { poll } from "../../support/wait.ts";

const established = '{range .items[*]}[{.status.conditions[?(@.type=="Established")].status}]{end}';

/** Waits until the API server serves all CRDs. `kubectl wait` would read each of them three times, and they are large. */
export const untilEstablished = (lab: Lab): Promise<true> =>
  poll(
    "all CRDs are established",
    async () => /^(\[True])+$/.test(await lab.kubectl(["get", "crd", `--output=jsonpath=${established}`])) || undefined,
    120_000,
  );
