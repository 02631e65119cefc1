// Shared code of the route constructs.
import type { CommonRouteSpec, ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { ApiObject } from "cdk8s";
import type { ServiceLike } from "./backend.ts";
import { copyOf } from "./copies.ts";
import { valueAt } from "./json.ts";
import { isLate, listOf, produced, rejectField, whenKnown } from "./options.ts";
import { isNamedObject } from "./origins.ts";
import { seenFrom } from "./references.ts";
import type { NamedObject, Reference } from "./shapes.ts";
import { append, type CommonOptions } from "./spec.ts";

/** The parent of a route: a Gateway, a ListenerSet, or the result of `addListener` or `Gateway.fromGatewayName`. */
export type Parent = NamedObject | ParentReference;

export type RouteOptions = CommonOptions & {
  /** Gateways or listeners that the route attaches to. A Gateway of another namespace must allow it. */
  readonly parents: readonly (Parent | Reference<ParentReference, "Gateway" | "ListenerSet" | "Service">)[];
  /**
   * With `All`, the route also attaches to each Gateway with `defaultScope: "All"`, so `parents` can be empty.
   * It needs the experimental CRDs.
   * @default "None"
   */
  readonly useDefaultGateways?: NonNullable<CommonRouteSpec["useDefaultGateways"]>;
  /**
   * Declares that unauthenticated clients may reach the backends, for Gateways with `requireGuards`. It sets the label
   * `gatewright.dev/public`, and removes no guard.
   * @default false
   */
  readonly isPublic?: boolean;
};

/** A rule of the API, with `backends` instead of `backendRefs`. */
export type RuleOptions<Rule extends { readonly backendRefs?: readonly object[] }> = Omit<Rule, "backendRefs"> & {
  /**
   * Weighted backends.
   * @default - none: a filter responds, or requests get status 500
   */
  readonly backends?: Backends<Rule>;
};

export type Backends<Rule extends { readonly backendRefs?: readonly object[] }> = readonly (
  | ServiceLike
  | NonNullable<Rule["backendRefs"]>[number]
  | WithService<NonNullable<Rule["backendRefs"]>[number]>
)[];

/** `{ service, weight }` is the same as `{ name: service, weight }`. */
type WithService<Backend> = Backend extends { readonly name: string; readonly weight?: number }
  ? "weight" extends keyof Backend
    ? Omit<Backend, "name" | "group" | "kind" | "namespace"> & { readonly service: ServiceLike }
    : never
  : never;

/** The options that all routes have. */
export const routeOptions = ["parents", "useDefaultGateways", "isPublic"] as const;

export function labelIfPublic(route: ApiObject, props: object): void {
  const label = whenKnown("isPublic" in props ? props.isPublic : undefined, (isPublic) => {
    // The string "false", such as from an environment variable, must not make a route public.
    if (typeof (isPublic ?? false) !== "boolean")
      throw new TypeError(`${route.node.path}: isPublic must be true or false`);
    return isPublic === true ? "true" : undefined;
  });
  if (label !== undefined) route.metadata.addLabel("gatewright.dev/public", label);
}

/** Builds the fields that attach a route in `namespace`. */
export const attachmentOf = (namespace: string | undefined, { parents, useDefaultGateways }: RouteOptions) => ({
  parentRefs: listOf("parents", parents, (parent) => seenFrom(namespace, parent)),
  ...(useDefaultGateways !== undefined && { useDefaultGateways }),
});

type Given<Backend, Rule> = Rule & { readonly backends?: readonly Backend[] };

/** Builds a rule of a route in `namespace`. */
export const ruleOf = <Backend extends object, Rule>(namespace: string | undefined, given: Given<Backend, Rule>) =>
  whenKnown(copyOf(given), ({ backends, ...rule }) => {
    if (backends !== undefined) rejectField("a rule", rule, "backendRefs", "backends");
    return { ...rule, ...(backends !== undefined && { backendRefs: backendsOf(namespace, backends) }) };
  });

/** Builds the option `rules`. An empty list gives none, so that the API's default applies. */
export const rulesOf = <Backend extends object, Rule>(
  namespace: string | undefined,
  rules: readonly Given<Backend, Rule>[] = [],
) =>
  isLate(rules) || rules.length !== 0
    ? listOf("rules", rules, (rule) => ruleOf<Backend, Rule>(namespace, rule))
    : undefined;

/** The rules of `route`, with `filter` as the last filter of the one that has this name. */
export function withFilter<Rule extends { readonly filters?: readonly unknown[] }>(
  route: ApiObject,
  rules: readonly Rule[] | undefined,
  name: string,
  filter: NonNullable<Rule["filters"]>[number],
): readonly Rule[] {
  const added = copyOf(filter);
  return whenKnown(rules, (known = []) => {
    const index = known.findIndex((rule) => produced(valueAt(produced(rule), "name")) === name);
    if (index === -1 || typeof name !== "string")
      throw new TypeError(`${route.node.path}: addFilter: no rule has the name ${JSON.stringify(name)}`);
    return known.map((rule, at) =>
      at === index ? whenKnown(rule, (own) => ({ ...own, filters: append(own.filters, added) })) : rule,
    );
  });
}

/** Builds the option `backends` of a route in `namespace`. */
export const backendsOf = <Backend extends object>(
  namespace: string | undefined,
  backends: readonly Backend[],
): readonly ByName<Backend>[] => listOf("backends", backends, (backend) => seenFrom(namespace, withName(backend)));

type ByName<Backend> = Exclude<Backend, { readonly service: unknown }>;

function withName<Backend extends object>(backend: Backend): ByName<Backend> {
  let reference: object = backend;
  if (typeof backend === "object" && "service" in backend && !isNamedObject(backend)) {
    rejectField("a backend", backend, "name", "either name or service");
    const { service, ...others } = backend;
    reference = { name: service, ...others };
  }
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- every reference takes a construct as its name.
  return reference as ByName<Backend>;
}
