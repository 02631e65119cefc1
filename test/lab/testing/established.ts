import type { Lab } from "../index.ts";
import { until } from "./until.ts";

/** Waits until the API server serves all CRDs. `kubectl wait` alone fails on a CRD so new that its conditions are null. */
export const untilEstablished = (lab: Lab): Promise<string> =>
  until("all CRDs are established", () =>
    lab.kubectl(["wait", "--for=condition=Established", "crd", "--all", "--timeout=120s"]),
  );
