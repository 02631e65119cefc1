import type { ReferenceGrantFrom, ReferenceGrantTo } from "@gatewright/crd-types/gateway/v1";
import type { Construct } from "constructs";
import * as api from "./generated/reference-grant.ts";
import { groupOf, localReference, type NamedObject, namespaceOf } from "./references.ts";
import { type CommonOptions, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type ReferenceGrantOptions = CommonOptions & {
  /** The allowed referrers. Each entry covers all objects of its kind in its namespace. */
  readonly from: readonly (NamedObject | ReferenceGrantFrom)[];
  /** The allowed targets, in the namespace of the grant. */
  readonly to: readonly (NamedObject | ReferenceGrantTo)[];
};

/** Allows references from other namespaces. Create it in the namespace of the targets. */
export class ReferenceGrant extends api.ReferenceGrant {
  constructor(scope: Construct, id: string, props: ReferenceGrantOptions | api.ReferenceGrantProps) {
    requireKnown<ReferenceGrantOptions>(pathOf(scope, id), props, ["from", "to"]);
    const object = objectOf(props, ({ from, to }: ReferenceGrantOptions) => ({
      from: from.map((object_) => ("apiGroup" in object_ ? sourceOf(object_) : object_)),
      to: to.map((object_) => ("apiGroup" in object_ ? localReference(object_) : object_)),
    }));
    super(scope, id, object);
    validateAtSynth(this);
  }
}

const sourceOf = (object: NamedObject): ReferenceGrantFrom => ({
  group: groupOf(object),
  kind: object.kind,
  namespace: namespaceOf(object).namespace ?? "default",
});
