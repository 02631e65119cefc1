import type { ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { Construct } from "constructs";
import * as api from "./generated/listener-set.ts";
import { type Listener, listenerOf } from "./listener.ts";
import { namespaceOf, placeOf, seenFrom, type Target } from "./references.ts";
import { type Parent, referenceTo } from "./route.ts";
import { append, type CommonOptions, type Mutable, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type ListenerSetOptions = CommonOptions & {
  /** The Gateway that gets the listeners. Its `allowedListeners` must allow this namespace. */
  readonly gateway: Target<"Gateway", Parent>;
  /**
   * Listeners by name; `addListener` adds more. A ListenerSet needs at least one.
   * @default - none
   */
  readonly listeners?: Readonly<Record<string, Listener>>;
};

/** Adds a team's listeners and certificates to a shared Gateway. */
export class ListenerSet extends api.ListenerSet {
  readonly #spec: Mutable<api.ListenerSetProps["spec"]>;

  constructor(scope: Construct, id: string, props: ListenerSetOptions | api.ListenerSetProps) {
    requireKnown<ListenerSetOptions>(pathOf(scope, id), props, ["gateway", "listeners"]);
    const namespace = placeOf(scope, props.metadata);
    const object = objectOf(props, ({ gateway, listeners = {} }: ListenerSetOptions) => ({
      parentRef: seenFrom(namespace, referenceTo(gateway)),
      listeners: Object.entries(listeners).map(([name, listener]) => listenerOf(namespace, name, listener)),
    }));
    super(scope, id, object);
    this.#spec = object.spec;
    // Earlier releases took only a raw `spec`, and did not validate it. So that such apps keep working, the construct
    // turns validation on only if it is given options instead.
    if (props.spec === undefined) validateAtSynth(this);
  }

  /** Adds a listener, and returns a reference to it for the `parents` of routes. */
  addListener(name: string, listener: Listener): ParentReference {
    this.#spec.listeners = append(this.#spec.listeners, listenerOf(this.metadata.namespace, name, listener));
    return { group: this.apiGroup, kind: this.kind, name: this.name, ...namespaceOf(this), sectionName: name };
  }
}
