import type { DashboardServer } from "../../../inspect/dashboard/kubernetes/index.ts";
import type { Admission } from "../admission.ts";
import type { EndpointEvents } from "../endpoint-events.ts";
import type { EnvoyHealth } from "../envoy-health/envoy-health.ts";
import type { Classes } from "./classes.ts";
import type { Input } from "./input.ts";
import type { Keepers } from "./keepers.ts";
import type { Replica } from "./replica.ts";
import type { SharedState } from "./shared-state.ts";
import type { Workloads } from "./workloads.ts";
import type { Writers } from "./writers.ts";

/** All parts of an operator. */
export type Assembly = Replica &
  Writers &
  Workloads &
  SharedState &
  Keepers &
  Classes &
  Input & {
    readonly dashboard: DashboardServer | undefined;
    readonly admission: Admission;
    readonly health: EnvoyHealth;
    readonly endpointEvents: EndpointEvents;
  };
