import type { DashboardServer } from "../../inspect/dashboard/kubernetes/index.ts";
import type { Webhook } from "../webhook.ts";
import type { EndpointEvents } from "../endpoint-events.ts";
import type { EnvoyHealth } from "../envoy-health/envoy-health.ts";
import type { ClassParts } from "./classes.ts";
import type { InputParts } from "./input.ts";
import type { SecretKeepers } from "./keepers.ts";
import type { Replica } from "./replica.ts";
import type { SharedState } from "./shared-state.ts";
import type { Workloads } from "./workloads.ts";
import type { Writers } from "./writers.ts";

/** All parts of an operator. */
export type OperatorParts = Replica &
  Writers &
  Workloads &
  SharedState &
  SecretKeepers &
  ClassParts &
  InputParts & {
    readonly dashboard: DashboardServer | undefined;
    readonly admission: Webhook;
    readonly health: EnvoyHealth;
    readonly endpointEvents: EndpointEvents;
  };
