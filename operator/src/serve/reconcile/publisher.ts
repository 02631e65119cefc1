import type { ConfigurationKey } from "../../core/ir/index.ts";
import type {
  Adaptation,
  ListenerFallback,
  ResourceChange,
  ResourceType,
  TableSubscriptions,
  XdsAck,
} from "../../core/envoy-facts/index.ts";

/** What the reconcile loop needs of the xDS server. `ads` implements it without depending on this folder. */
export type Publisher = {
  /** Publishes changes of a configuration. The publisher decides when to send them. */
  readonly publish: (proxy: ConfigurationKey, changes: readonly ResourceChange[]) => void;
  /** Removes a configuration for good. */
  readonly remove: (proxy: ConfigurationKey) => void;
  /** Sends a rejected resource again if the cause was outside of it, such as a port in use. */
  readonly retry: (proxy: ConfigurationKey, type: ResourceType, name: string) => void;
  /** Calls `listener` for every ACK and NACK of an Envoy. Returns a function that unsubscribes. */
  readonly onVerdict: (listener: (answer: XdsAck) => void) => () => void;
  /** Tells when Envoys fall back from split route tables, and when that ends. Without it, statuses do not show this. */
  readonly onFallback?: (listener: (fallback: ListenerFallback) => void) => () => void;
  /**
   * Returns a function that tells whether the connected Envoys have applied all that is published now. If a publisher
   * lacks it, an edit removes old guards without waiting for the new ones.
   */
  readonly barrier?: (proxy: ConfigurationKey) => () => boolean;
  /**
   * Replaces the adaptations (changes of resources for one Envoy) that `owner` has set for the Envoy with this node ID.
   * If a publisher lacks this method, topology hints have no effect, and mTLS reaches no pod.
   */
  readonly adapt?: (nodeId: string, owner: "location" | "receiver", adaptations: readonly Adaptation[]) => void;
  /**
   * Tells which route tables Envoys subscribe to. Without it, removed tables are not kept up to date for draining
   * connections.
   */
  readonly tableSubscriptions?: TableSubscriptions;
};
