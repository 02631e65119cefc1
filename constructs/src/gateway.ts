import type { GatewaySpec, ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { Construct } from "constructs";
import * as api from "./generated/gateway.ts";
import { type Listener, listenerOf } from "./listener.ts";
import { rejectField } from "./options.ts";
import { namespaceOf, placeOf } from "./references.ts";
import { append, type CommonOptions, type Mutable, objectOf, pathOf } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type GatewayOptions = CommonOptions &
  Omit<GatewaySpec, "gatewayClassName" | "listeners"> & {
    /**
     * The GatewayClass, which names the controller of the Gateway.
     * @default "gatewright"
     */
    readonly className?: string;
    /**
     * Listeners by name; `addListener` adds more. A Gateway needs at least one.
     * @default - none
     */
    readonly listeners?: Readonly<Record<string, Listener>>;
  };

/** An entry point for traffic: Envoys with an address and listeners. */
export class Gateway extends api.Gateway {
  /** A Gateway that the app does not define, or one listener of it, as the parent of routes. */
  static fromGatewayName(
    name: string,
    { listener, ...options }: { readonly namespace?: string; readonly listener?: string } = {},
  ): ParentReference {
    return { name, ...options, ...(listener !== undefined && { sectionName: listener }) };
  }

  readonly #spec: Mutable<api.GatewayProps["spec"]>;

  constructor(scope: Construct, id: string, props: GatewayOptions | api.GatewayProps = {}) {
    rejectField(pathOf(scope, id), props, "gatewayClassName", "className");
    const namespace = placeOf(scope, props.metadata);
    const object = objectOf(props, ({ className = "gatewright", listeners = {}, ...spec }: GatewayOptions) => ({
      ...spec,
      gatewayClassName: className,
      listeners: Object.entries(listeners).map(([name, listener]) => listenerOf(namespace, name, listener)),
    }));
    super(scope, id, object);
    this.#spec = object.spec;
    validateAtSynth(this);
  }

  /** Adds a listener, and returns a reference to it for the `parents` of routes. */
  addListener(name: string, listener: Listener): ParentReference {
    this.#spec.listeners = append(this.#spec.listeners, listenerOf(this.metadata.namespace, name, listener));
    return { name: this.name, ...namespaceOf(this), sectionName: name };
  }
}
