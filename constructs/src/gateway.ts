import type { ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { Construct, IConstruct } from "constructs";
import { type PodSelectorConfig, selectEnvoys } from "./envoy-pods.ts";
import * as api from "./generated/gateway.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import { type ListenerInput, listenerOf, listenersOf } from "./listener.ts";
import { rejectField } from "./options.ts";
import { originOf, withOrigin } from "./origins.ts";
import { nameOf, placeOf } from "./references.ts";
import { append, type CommonOptions, type Mutable, objectOf, pathOf } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type GatewayOptions = CommonOptions &
  Omit<inputs.GatewaySpec, "gatewayClassName" | "listeners"> & {
    /**
     * The GatewayClass, which names the controller of the Gateway.
     * @default "gatewright"
     */
    readonly className?: inputs.GatewaySpec["gatewayClassName"];
    /**
     * Listeners by name; `addListener` adds more. A Gateway needs at least one.
     * @default - none
     */
    readonly listeners?: Readonly<Record<string, ListenerInput>>;
  };

/**
 * An entry point for traffic: Envoys with an address and listeners.
 *
 * @example
 * ```ts
 * new gw.Gateway(chart, "web", {
 *   listeners: {
 *     http: gw.Listener.http(),
 *     https: gw.Listener.https({ certificates: [gw.Secret.fromName("shop-tls")] }),
 *   },
 * });
 * ```
 */
export class Gateway extends api.Gateway {
  /** A Gateway that the cluster has but the app does not define, or one listener of it, as the parent of routes. */
  static fromGatewayName(
    name: string,
    { listener, ...options }: { readonly namespace?: string; readonly listener?: string } = {},
  ): ParentReference {
    const origin = { group: "gateway.networking.k8s.io", kind: "Gateway", name, namespace: options.namespace };
    return withOrigin({ name, ...options, ...(listener !== undefined && { sectionName: listener }) }, origin);
  }

  readonly #spec: Mutable<api.GatewayInput["spec"]>;

  constructor(scope: Construct, id: string, props: GatewayOptions | api.GatewayInput = {}) {
    rejectField(pathOf(scope, id), props, "gatewayClassName", "className");
    const namespace = placeOf(scope, props.metadata);
    const object = objectOf<inputs.GatewaySpec, GatewayOptions>(
      props,
      ({ className = "gatewright", listeners = {}, ...spec }) => ({
        ...spec,
        gatewayClassName: className,
        listeners: listenersOf(namespace, listeners),
      }),
    );
    super(scope, id, object);
    this.#spec = object.spec;
    validateAtSynth(this);
  }

  /** Adds a listener, and returns a reference to it for the `parents` of routes. */
  addListener(name: string, listener: ListenerInput): ParentReference {
    this.#spec.listeners = append(this.#spec.listeners, listenerOf(this.metadata.namespace, name, listener));
    const origin = originOf(this);
    return withOrigin({ ...nameOf(origin), sectionName: name }, origin);
  }

  /** Makes the Gateway's Envoys a peer for cdk8s-plus, as in `deployment.connections.allowFrom(gateway)`. */
  toNetworkPolicyPeerConfig(): { readonly podSelector: PodSelectorConfig } {
    const { namespace } = this.metadata;
    return { podSelector: selectEnvoys(this, namespace === undefined ? undefined : [namespace]) };
  }

  /**
   * cdk8s-plus writes a policy for the peer in each namespace of this selector. That policy would cut the Envoys off
   * from the operator, their clients and all other backends, so the selector has no namespace.
   */
  toPodSelector(): IConstruct & { toPodSelectorConfig(): PodSelectorConfig } {
    return { node: this.node, with: this.with.bind(this), toPodSelectorConfig: () => selectEnvoys(this, []) };
  }
}
