import type { Metrics } from "../../core/telemetry/index.ts";
import { createWebhookServer, type Webhook } from "../webhook.ts";
import type { OperatorOptions } from "../options.ts";
import type { Replica } from "./replica.ts";
import type { Writers } from "./writers.ts";

export function createWebhook(
  options: OperatorOptions,
  replica: Replica,
  { events }: Writers,
  metrics: Metrics,
): Webhook {
  const { api, namespace, namespaces, identity, election, others, reconciler } = replica;
  return createWebhookServer({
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
