// Applies the subscriptions in an Envoy's xDS request. In `initial_resource_versions`, Envoy claims to have some
// resources already.
import { absent, awaiting } from "./client-version.ts";
import type { DeltaRequest } from "./request.ts";
import { type ResourceType, typeTraits } from "./resource-types.ts";
import type { XdsResource } from "./resource.ts";
import type { StreamParts } from "./stream-parts.ts";

const wildcardName = "*";

const noInitialVersions: ReadonlyMap<string, string> = new Map();

/**
 * Applies a request to the client's subscriptions. The first request of a type also lists the resources that the
 * client already has; returns those that are still current.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/api-docs/xds_protocol#incremental-xds
 */
export function applySubscriptions(
  parts: StreamParts,
  type: ResourceType,
  request: DeltaRequest,
  isFirstRequest: boolean,
): readonly XdsResource[] {
  const session = parts.sessions[type];
  const initialVersions = isFirstRequest ? request.initialVersions : noInitialVersions;
  for (const name of request.unsubscribe) {
    if (name === wildcardName) session.unsubscribeAll();
    else unsubscribeFromName(parts, type, name);
  }
  // For wildcard types, an empty first request subscribes to everything.
  const isImplicitWildcard = isFirstRequest && request.subscribe.length === 0 && typeTraits[type].wildcard;
  if (isImplicitWildcard || request.subscribe.includes(wildcardName)) subscribeAll(parts, type, initialVersions);
  // After a reconnect, Envoy subscribes to clusters first, unless some are still waiting for endpoints. In that case it
  // subscribes to endpoints first, and wrongly claims to have those that it waits for. So we ignore its claims then.
  const ignoresInitialVersions = isFirstRequest && type === "endpoint" && !parts.sessions.cluster.asked;
  for (const name of request.subscribe)
    if (name !== wildcardName)
      subscribeToName(parts, type, name, ignoresInitialVersions ? undefined : initialVersions.get(name));
  if (isFirstRequest && type === "route")
    parts.hosts.claimed([...initialVersions.keys()].filter((name) => session.names.has(name)));
  return resourcesAlreadyCurrent(parts, type, initialVersions);
}

function subscribeToName(parts: StreamParts, type: ResourceType, name: string, initialVersion?: string): void {
  // A client that subscribes to a route table without stating a version has dropped it, with its virtual hosts.
  if (type === "route" && initialVersion === undefined) parts.hosts.forgotten(name);
  const mustResend = type === "endpoint" && parts.warming.has(name);
  // Store the snapshot's copy of the name, so that all streams share one string and save memory.
  const internedName = parts.snapshot.get(type, name)?.name ?? name;
  parts.sessions[type].subscribe(internedName, mustResend ? awaiting : (initialVersion ?? awaiting));
}

function unsubscribeFromName(parts: StreamParts, type: ResourceType, name: string): void {
  parts.sessions[type].unsubscribe(name);
  if (type === "route") parts.hosts.released(name);
  if (type === "endpoint") parts.warming.done(name);
}

function subscribeAll(parts: StreamParts, type: ResourceType, initialVersions: ReadonlyMap<string, string>): void {
  const session = parts.sessions[type];
  if (type === "virtualHost") {
    session.subscribeAll(false);
    parts.hosts.asked(initialVersions);
    return;
  }
  // A client that has nothing waits for a first response, even an empty one.
  session.subscribeAll(initialVersions.size === 0);
  if (type === "listener" && initialVersions.size === 0) parts.view.giveSecondChances();
  for (const name of parts.view.names(type)) session.know(name, initialVersions.get(name) ?? absent);
  for (const [name, version] of initialVersions) {
    if (parts.view.shown(type, name) !== "nothing") continue;
    if (type === "cluster") {
      // The client has a cluster that is no longer published. Remove it only after updating the routes that may use it.
      parts.view.hide(type, name, undefined);
      parts.rollouts.retire(name);
    }
    session.know(name, version);
  }
}

function resourcesAlreadyCurrent(
  parts: StreamParts,
  type: ResourceType,
  initialVersions: ReadonlyMap<string, string>,
): readonly XdsResource[] {
  const resources: XdsResource[] = [];
  for (const [name, version] of initialVersions) {
    const resource = parts.snapshot.get(type, name);
    if (resource?.version === version && parts.sessions[type].wants(name)) resources.push(resource);
  }
  return resources;
}
