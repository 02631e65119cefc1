import type { ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { Construct } from "constructs";
import * as api from "./generated/listener-set.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import { type ListenerInput, listenerOf, listenersOf } from "./listener.ts";
import { originOf, withOrigin } from "./origins.ts";
import { nameOf, placeOf, seenFrom, type Target } from "./references.ts";
import type { Reference } from "./shapes.ts";
import { append, type CommonOptions, type Mutable, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type ListenerSetOptions = CommonOptions & {
  /** The Gateway that gets the listeners. Its `allowedListeners` must allow this namespace. */
  readonly gateway: Target<Reference<ParentReference, "Gateway">>;
  /**
   * Listeners by name; `addListener` adds more. A ListenerSet needs at least one.
   * @default - none
   */
  readonly listeners?: Readonly<Record<string, ListenerInput>>;
};

/**
 * Adds a team's listeners and certificates to a shared Gateway.
 *
 * @example
 * ```ts
 * const certificates = [gw.Secret.fromName("shop-tls")];
 * new gw.ListenerSet(chart, "listeners", {
 *   gateway,
 *   listeners: { https: gw.Listener.https({ hostname: "shop.example.com", certificates }) },
 * });
 * ```
 */
export class ListenerSet extends api.ListenerSet {
  readonly #spec: Mutable<api.ListenerSetInput["spec"]>;

  constructor(scope: Construct, id: string, props: ListenerSetOptions | api.ListenerSetInput) {
    requireKnown<ListenerSetOptions>(pathOf(scope, id), props, ["gateway", "listeners"]);
    const namespace = placeOf(scope, props.metadata);
    const object = objectOf<inputs.ListenerSetSpec, ListenerSetOptions>(props, ({ gateway, listeners = {} }) => ({
      parentRef: seenFrom(namespace, gateway),
      listeners: listenersOf(namespace, listeners),
    }));
    super(scope, id, object);
    this.#spec = object.spec;
    validateAtSynth(this);
  }

  /** Adds a listener, and returns a reference to it for the `parents` of routes. */
  addListener(name: string, listener: ListenerInput): ParentReference {
    this.#spec.listeners = append(this.#spec.listeners, listenerOf(this.metadata.namespace, name, listener));
    const origin = originOf(this);
    return withOrigin({ group: origin.group, kind: origin.kind, ...nameOf(origin), sectionName: name }, origin);
  }
}
