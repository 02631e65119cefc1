// Handles Envoy's NACKs of listeners: reports them in the status, disables an access log that cannot be opened, retries
// when a port is in use, and otherwise searches for the object to quarantine (leave out until it changes).
import { ownerQuarantineKey, quarantineKey, type RejectedConfig } from "../../gatewayapi/index.ts";
import type { ConfigurationKey, Listener } from "../../core/ir/index.ts";
import { backoffDelay, type Clock, type SourceTable } from "../../core/lib/index.ts";
import { isBindFailure, isFileOpenError, type XdsAck } from "../../core/envoy-facts/index.ts";
import type { Publisher } from "./publisher.ts";
import { noCulpritMessage } from "./unexplained.ts";

export type ListenerAckOptions = {
  /** Listeners that Envoy rejected, by `listenerKey`. */
  readonly rejected: SourceTable<RejectedConfig>;
  readonly quarantine: SourceTable<RejectedConfig>;
  /** Finds a listener by its name in Envoy. */
  readonly find: (
    proxy: ConfigurationKey,
    name: string,
  ) => { readonly key: string; readonly listener: Listener } | undefined;
  /** The `metadata.generation` of an object, or undefined if it was deleted. By `quarantineKey`. */
  readonly contentOf: (object: string) => string | undefined;
  readonly retry: Publisher["retry"];
  /** Searches for the objects that make Envoy reject a listener, and calls `onNone` if there are none. */
  readonly search?: (listener: Listener, onNone: () => void) => void;
  readonly clock: Clock;
};

export type ListenerAckHandler = {
  /** Processes an ACK or NACK. Returns true if something has changed, so that the loop must run again. */
  readonly handle: (ack: XdsAck) => boolean;
  /**
   * Sends the rejected listeners of a configuration again. Call it when Envoy accepts a filter (ECDS) or a secret: it
   * rejects a new filter chain for as long as the last version of one of these is rejected.
   */
  readonly retryAll: (proxy: ConfigurationKey) => void;
  /** Reports a fault of a listener that Envoy has accepted, until it accepts another version. */
  readonly reportUnexplained: (listener: Listener, error: string) => void;
  readonly close: () => void;
};

const retryDelays = { firstMs: 1_000, maxMs: 30_000 };

export function createListenerAckHandler(options: ListenerAckOptions): ListenerAckHandler {
  const { rejected, quarantine, find: findListener, contentOf: versionOfObject, retry, search, clock } = options;
  /** Listeners that wait for their port, by `proxy name`. */
  const bindRetries = new Map<string, { readonly tries: number; readonly cancel: () => void }>();
  /** Names of rejected listeners, by proxy. */
  const rejectedNamesByProxy = new Map<ConfigurationKey, Set<string>>();
  /** The versions of the listeners in which a search has found no culprit, by `proxy name`. */
  const unexplainedVersions = new Map<string, string>();

  const reportRejection = (proxy: ConfigurationKey, key: string, message: string) =>
    rejected.set(key, { message, content: versionOfObject(ownerQuarantineKey(proxy)) ?? "" });

  function handleAck(proxy: ConfigurationKey, name: string): boolean {
    const id = `${proxy} ${name}`;
    bindRetries.get(id)?.cancel();
    bindRetries.delete(id);
    unexplainedVersions.delete(id);
    const key = findListener(proxy, name)?.key;
    if (key === undefined || rejected.get(key) === undefined) return false;
    rejected.set(key, undefined);
    return true;
  }

  function handleNack(proxy: ConfigurationKey, { name, version }: XdsAck["resources"][number], error: string): boolean {
    if (isBindFailure(error)) scheduleBindRetry(proxy, name);
    const found = findListener(proxy, name);
    if (found === undefined) return false;
    rejectedNamesByProxy.getOrInsertComputed(proxy, () => new Set<string>()).add(name);
    const isUnexplained = unexplainedVersions.get(`${proxy} ${name}`) === version;
    reportRejection(proxy, found.key, isUnexplained ? noCulpritMessage(error) : error);
    if (quarantineAccessLog(found.listener, error) || isBindFailure(error) || isUnexplained) return true;
    search?.(found.listener, () => {
      // The cause may have passed. If not, Envoy's next NACK brings the result of the search into the status.
      unexplainedVersions.set(`${proxy} ${name}`, version);
      retry(proxy, "listener", name);
    });
    return true;
  }

  /**
   * Quarantines the MeshConfig whose log file cannot be opened, until it changes. That file would otherwise block all
   * listeners of the class. Returns whether that file is the cause.
   */
  function quarantineAccessLog({ accessLog }: Listener, message: string): boolean {
    if (accessLog?.origin === undefined || !isFileOpenError(message, accessLog.path)) return false;
    const { kind, namespace, name } = accessLog.origin;
    const mesh = quarantineKey(kind, namespace, name);
    const content = versionOfObject(mesh);
    if (content !== undefined) quarantine.set(mesh, { message, content });
    return true;
  }

  function scheduleBindRetry(proxy: ConfigurationKey, name: string): void {
    const id = `${proxy} ${name}`;
    const before = bindRetries.get(id);
    before?.cancel();
    const tries = before === undefined ? 0 : before.tries + 1;
    bindRetries.set(id, {
      tries,
      cancel: clock.after(backoffDelay(tries, retryDelays), () => retry(proxy, "listener", name)),
    });
  }

  return {
    handle: ({ kind, proxy, resources, message }) =>
      resources
        .map((sent) => (kind === "accepted" ? handleAck(proxy, sent.name) : handleNack(proxy, sent, message)))
        .includes(true),
    retryAll: (proxy) => {
      const names = rejectedNamesByProxy.get(proxy) ?? [];
      rejectedNamesByProxy.delete(proxy);
      for (const name of names) retry(proxy, "listener", name);
    },
    reportUnexplained: ({ proxy, name }, error) => {
      const key = findListener(proxy, name)?.key;
      if (key !== undefined) reportRejection(proxy, key, noCulpritMessage(error));
    },
    close: () => {
      for (const { cancel } of bindRetries.values()) cancel();
      bindRetries.clear();
    },
  };
}
