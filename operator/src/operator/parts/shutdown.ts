import type { OperatorParts } from "./assembly.ts";

/** How long proxies get to move to other replicas during shutdown. */
const adsGraceMs = 1_000;

/** Stops all parts, in an order that lets other replicas take over without a gap. */
export async function shutDown(parts: OperatorParts): Promise<void> {
  const { api, discovery, namespaces, election, others, reconciler, ads, modules, providers, savedKeys } = parts;
  const { statuses, events, applier, finalizers, nodes, refusals, records, authority, secrets } = parts;
  const { dashboard, admission, availability, source, endpointEvents } = parts;
  dashboard?.close();
  authority.close();
  parts.meshAuthority?.close();
  savedKeys.close();
  records.close();
  parts.holds.close();
  endpointEvents.close();
  parts.health.close();
  nodes?.close();
  parts.savedMemory.close();
  parts.handOver.close();
  availability.close();
  source.close();
  namespaces.close();
  discovery.close();
  // The webhook keeps serving while the rest shuts down.
  const admissionClosed = admission.close();
  // Stop writers first, so that the next leader can start; then move proxies to other replicas; then stop the rest.
  const writers = [statuses, applier, finalizers, parts.references, parts.firstClass, ...secrets];
  await Promise.all(writers.map((each) => each.close()));
  await events.close();
  others?.close();
  await election.stop();
  await ads.close(adsGraceMs);
  // Only now delete the ConfigMap with our Envoys' rejections, since those Envoys have moved to other replicas.
  await refusals.close();
  await reconciler.close();
  providers.close();
  await modules.close();
  await admissionClosed;
  api.close();
}
