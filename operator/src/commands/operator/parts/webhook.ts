import type { Metrics } from "../../../core/telemetry/index.ts";
import { type Admission, createAdmission } from "../admission.ts";
import type { OperatorOptions } from "../options.ts";
import type { Replica } from "./replica.ts";
import type { Writers } from "./writers.ts";

export function createWebhook(
  options: OperatorOptions,
  replica: Replica,
  { events }: Writers,
  metrics: Metrics,
): Admission {
  const { api, namespace, namespaces, identity, election, others, reconciler } = replica;
  return createAdmission({
    ...options,
    api,
    namespace,
    namespaces,
    identity,
    election,
    ...(others && { others }),
    events,
    reconciler,
    metrics,
  });
}
