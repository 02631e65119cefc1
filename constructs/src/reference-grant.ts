import { ApiObject, Chart, Lazy, Names } from "cdk8s";
import { Construct } from "constructs";
import * as api from "./generated/reference-grant.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import { resolutionOf } from "./kubernetes-object.ts";
import { knownOptions, listOf } from "./options.ts";
import { apiObjectOf, type Origin } from "./origins.ts";
import { backendKinds, requireKind } from "./references.ts";
import type { NamedObject } from "./shapes.ts";
import { type CommonOptions, objectOf, pathOf, requireKnown } from "./spec.ts";
import { recordGrant } from "./unused-grants.ts";
import { validateAtSynth } from "./validation.ts";

export type ReferenceGrantOptions = CommonOptions & {
  /** The allowed referrers. Each entry covers all objects of its kind in its namespace. */
  readonly from: inputs.ReferenceGrantSpec["from"];
  /** The allowed targets, in the namespace of the grant. */
  readonly to: inputs.ReferenceGrantSpec["to"];
};

/**
 * Allows references from other namespaces. Create it in the namespace of the targets.
 *
 * @example
 * ```ts
 * new gw.ReferenceGrant(chart, "from-edge", {
 *   from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "edge" }],
 *   to: [service],
 * });
 * ```
 */
export class ReferenceGrant extends api.ReferenceGrant {
  constructor(scope: Construct, id: string, props: ReferenceGrantOptions | api.ReferenceGrantInput) {
    requireKnown<ReferenceGrantOptions>(pathOf(scope, id), props, ["from", "to"]);
    const object = objectOf<inputs.ReferenceGrantSpec, ReferenceGrantOptions>(props, ({ from, to }) => ({
      from: listOf("from", from),
      to: listOf("to", to),
    }));
    super(scope, id, object);
    validateAtSynth(this);
  }
}

const grantable = [...backendKinds, "Secret", "ConfigMap", "TrafficExtension"];

/**
 * Creates the ReferenceGrant that lets `from` refer to `to`, in the chart and the namespace of `to`.
 *
 * If `from` is a chart, the grant is for those kinds of its objects that refer to `to`. Of the objects that refer to a
 * backend, only routes count, because other uses skip the backend's guards. To allow such a use, pass the object itself.
 *
 * If `from` is the name of a namespace, the grant is for its HTTPRoutes if `to` is a backend, and else for its Gateways.
 */
export function grant(options: {
  readonly from: Construct | string;
  readonly to: Construct & NamedObject;
}): ReferenceGrant {
  const { from, to } = knownOptions("grant", options, ["from", "to"]);
  if (typeof from === "string" ? from === "" : !Construct.isConstruct(from) || from === from.node.root)
    throw new TypeError("grant: from must be a chart, a construct in one, or the name of a namespace");
  if (apiObjectOf(to) === undefined)
    throw new TypeError("grant: to must be an object of this app, such as a Service or a Secret");
  const target = requireKind("grant: to", to, grantable);
  const { namespace } = target;
  if (namespace === undefined) throw new TypeError(`grant: ${to.node.path} has no namespace; give its chart one`);
  if (typeof from === "string") {
    if (from === namespace)
      throw new TypeError(`grant: ${to.node.path} is in the namespace ${from}, and so needs no grant`);
    const spec = { from: [usualReferrer(target.kind, from)], to: [to] };
    return new ReferenceGrant(to, `grant-namespace-${from}`, { metadata: { namespace }, spec });
  }
  if ((apiObjectOf(from)?.metadata.namespace ?? Chart.of(from).namespace) === namespace)
    throw new TypeError(`grant: ${from.node.path} is in the namespace of ${to.node.path}, and so needs no grant`);
  const id = `grant-${Names.toDnsLabel(from)}`;
  const created = new ReferenceGrant(to, id, {
    metadata: { namespace },
    spec: { from: Lazy.any({ produce: () => referrersIn(from, target) }), to: [to] },
  });
  recordGrant(created, { from, kind: target.kind, name: target.name });
  return created;
}

function referrersIn(scope: Construct, { kind, name, namespace }: Origin): inputs.ReferenceGrantSpec["from"] {
  const own = apiObjectOf(scope);
  if (own !== undefined) return [own];
  const isBackend = backendKinds.includes(kind);
  const referrers = scope.node
    .findAll()
    .filter((each) => ApiObject.isApiObject(each))
    .filter((each) => (isBackend ? each.kind.endsWith("Route") : each.kind !== "ReferenceGrant"))
    .filter((each) => each.metadata.namespace !== namespace)
    .filter((each) =>
      resolutionOf(each).uses.some((use) => use.kind === kind && use.name === name && use.namespace === namespace),
    );
  if (referrers.length > 0)
    return [...new Map(referrers.map((each) => [`${each.kind} ${each.metadata.namespace}`, each])).values()];
  return [usualReferrer(kind, Chart.of(scope).namespace ?? "default")];
}

const usualReferrer = (kindOfTarget: string, namespace: string) => ({
  group: "gateway.networking.k8s.io",
  kind: backendKinds.includes(kindOfTarget) ? "HTTPRoute" : "Gateway",
  namespace,
});
