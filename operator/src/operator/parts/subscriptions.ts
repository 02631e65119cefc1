import type { Metrics } from "../../core/telemetry/index.ts";
import { logDiscardedExtensions } from "../discarded-extensions.ts";
import { reportDroppedProtections } from "../dropped-protections.ts";
import { expiryMetrics } from "../expiry-metrics.ts";
import { reportMtlsDisabling } from "../leaving-events.ts";
import { createLostGuards } from "../lost-guards.ts";
import { defineMetrics } from "../metrics.ts";
import type { OperatorOptions } from "../options.ts";
import type { OperatorParts } from "./assembly.ts";

/** Subscribes the operator's components to each other, and defines metrics. Resolves after the first reconciliation. */
export function connectParts(options: OperatorOptions, parts: OperatorParts, metrics: Metrics): Promise<void> {
  const { reconciler, ads, modules, providers, savedKeys, identity, discovery, namespaces, election, others } = parts;
  const { statuses, events, applier, finalizers, proxies, runtimes, refusals, records, authority } = parts;
  const { admission, availability, source, endpointEvents } = parts;
  reconciler.onRound(endpointEvents.update);
  election.onChange(endpointEvents.update);
  reconciler.onRound(reportMtlsDisabling(reconciler, events));
  reconciler.onRound(reportDroppedProtections(reconciler, events));
  const lostGuards = createLostGuards(reconciler, events);
  reconciler.onRound(lostGuards.update);
  metrics.define(lostGuards.metric);

  const translated = Promise.withResolvers<void>();
  reconciler.onRound(logDiscardedExtensions(reconciler.translation.extensionPlans, options.logger));
  reconciler.onRound(({ wanted, statuses: changed, lacksStatuses }) => {
    proxies.update(wanted);
    if (!lacksStatuses) statuses.update(changed);
    refusals.update();
    translated.resolve();
  });
  election.onChange((leads) => {
    proxies.updateAll();
    if (leads) {
      statuses.compareAll();
      finalizers.compareAll();
    }
    records.update();
    savedKeys.update();
    parts.holds.update();
    parts.references.update();
    authority.update();
    admission.update();
  });
  others?.onChange(statuses.compareAll);
  namespaces.onChange((each) => {
    if (!namespaces.has(each)) statuses.leave(each);
  });
  identity.onChange(proxies.updateAll);
  ads.onConnection(({ proxy, streams }) => reconciler.attend(proxy, streams > 0));

  discovery.onChange(availability.update);
  defineMetrics(metrics, { version: options.version, reconciler, source, ads, election, statuses, events, applier });
  for (const definition of [
    ...expiryMetrics(reconciler, parts.ownAuthorities),
    ...modules.metrics,
    ...providers.metrics,
    ...parts.health.metrics,
    parts.savedMemory.metric,
  ])
    metrics.define(definition);
  modules.onReports(refusals.update);
  modules.onReports(records.update);
  modules.onReports(() => proxies.update(runtimes.takeReleased()));
  return translated.promise;
}
