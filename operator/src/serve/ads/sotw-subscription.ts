import { subscribe, unsubscribe } from "./delta-subscription.ts";
import { absent } from "./have.ts";
import type { SotwRequest } from "./request.ts";
import { type ResourceType, traits } from "./resource-types.ts";
import type { StreamParts } from "./stream-parts.ts";

const everything = "*";

/**
 * Applies a state-of-the-world request to the client's subscriptions. We ignore the version in the request. It does not
 * tell which resources the client has, since Envoy applies part of a response that it rejects.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/api-docs/xds_protocol#how-the-client-specifies-what-resources-to-return
 */
export function subscribeSotw(parts: StreamParts, type: ResourceType, request: SotwRequest, first: boolean): void {
  const session = parts.sessions[type];
  const names = new Set(request.names);
  // An empty request subscribes to everything, unless the client has named resources before.
  const legacy = names.size === 0 && traits[type].wildcard && (first || session.wildcard);
  const all = names.delete(everything) || legacy;
  if (all && !session.wildcard) {
    session.subscribeAll(true);
    for (const name of parts.view.names(type)) session.know(name, absent);
  }
  if (!all && session.wildcard) session.unsubscribeAll();
  for (const name of session.names) if (!names.has(name)) unsubscribe(parts, type, name);
  for (const name of names) if (!session.names.has(name)) subscribe(parts, type, name);
}
