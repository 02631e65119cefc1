import type { HTTPRouteMatch, ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { Construct } from "constructs";
import { copyOf } from "./copies.ts";
import { type FilterForm, placementFields } from "./generated/filter-forms.ts";
import * as api from "./generated/http-filter.ts";
import type * as inputs from "./generated/inputs/config/v1.ts";
import { isLate, listOf, whenKnown } from "./options.ts";
import { isNamedObject, originOfReference, withOrigin } from "./origins.ts";
import type { Target } from "./references.ts";
import type { NamedObject } from "./shapes.ts";
import { append, type CommonOptions, type Mutable, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

type Placement = Exclude<(typeof placementFields)[number], "targetRefs" | "except">;
type Exception = NonNullable<inputs.HTTPFilterSpec["except"]>[number];
type TargetRef = NonNullable<inputs.HTTPFilterSpec["targetRefs"]>[number];
type OfTargetKind = Pick<Extract<TargetRef, NamedObject>, "kindOfTarget">;
type FilterTarget = Target<TargetRef | (ParentReference & OfTargetKind)>;

export type HttpFilterOptions = CommonOptions &
  Pick<inputs.HTTPFilterSpec, Placement> & {
    /** What the filter does. The factories of `FilterConfig` create it. */
    readonly filter: Pick<inputs.HTTPFilterSpec, keyof FilterForm>;
    /**
     * Applies the filter to all requests to these objects of the same namespace, such as Gateways, listeners, routes or Services.
     * @default - only the rules and listeners that have it among their `filters`
     */
    readonly targets?: readonly FilterTarget[];
    /**
     * The requests that skip the filter. An entry can also be a `Match` of a path and a method.
     * @default - none
     */
    readonly except?: readonly (Exception | (HTTPRouteMatch & Omit<Exception, "path">))[];
  };

const known = ["filter", "targets", ...placementFields.filter((field) => field !== "targetRefs")] as const;

/**
 * Applies an Envoy HTTP filter to the requests of rules, Gateways or Services.
 *
 * @example
 * ```ts
 * new gw.HttpFilter(chart, "login", {
 *   targets: [gateway],
 *   except: [gw.Match.exact("/healthz", { method: "GET" })],
 *   filter: gw.FilterConfig.basicAuth({ usersFrom: gw.Secret.fromName("users") }),
 * });
 * ```
 */
export class HttpFilter extends api.HttpFilter {
  readonly #spec: Mutable<inputs.HTTPFilterSpec>;

  constructor(scope: Construct, id: string, props: HttpFilterOptions | api.HttpFilterInput) {
    requireKnown<HttpFilterOptions>(pathOf(scope, id), props, known);
    const object = objectOf<inputs.HTTPFilterSpec, HttpFilterOptions>(
      props,
      ({ filter, targets, except, ...placement }) =>
        whenKnown(filter, (config) => ({
          ...config,
          ...placement,
          ...(except !== undefined && { except: listOf("except", except, exceptionOf) }),
          ...(targets !== undefined && { targetRefs: listOf("targets", targets, targetOf) }),
        })),
    );
    super(scope, id, object);
    this.#spec = object.spec;
    validateAtSynth(this);
  }

  /** Applies the filter to one more object, like an entry of `targets`. */
  addTarget(target: FilterTarget): void {
    if (isLate(this.#spec)) throw new TypeError(`${this.node.path}: addTarget cannot extend a Lazy; use targets`);
    this.#spec.targetRefs = append(this.#spec.targetRefs, whenKnown(copyOf(target), targetOf));
  }

  /** The path to which the provider of an `oidc` filter sends browsers after the login. Register it at the provider. */
  get callbackPath(): string {
    return this.#oidc().callbackPath ?? `/oauth2/${this.name}/callback`;
  }

  /** The path that ends the session of an `oidc` filter. */
  get logoutPath(): string {
    return this.#oidc().logoutPath ?? `/oauth2/${this.name}/logout`;
  }

  #oidc(): NonNullable<FilterForm["oidc"]> {
    const { oidc } = this.toJson().spec;
    if (oidc === undefined)
      throw new TypeError(`${this.node.path}: only a filter with oidc has a callback path and a logout path`);
    return oidc;
  }
}

/** Keeps the fields that are undefined, so that the checks find them. */
function exceptionOf(entry: HTTPRouteMatch & Omit<Exception, "path">): Exception {
  // oxlint-disable-next-line typescript/no-unsafe-never -- JavaScript can pass anything, and the checks report it.
  if (typeof entry !== "object") return entry;
  const { method, headers, queryParams, ...exception } = entry;
  if ((headers ?? queryParams) !== undefined)
    throw new TypeError("except: an exception cannot match headers or the query, since any client can send those");
  if (method !== undefined && entry.methods !== undefined) throw new TypeError("except: set either method or methods");
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the schema rejects a path without a value.
  return { ...exception, ...("method" in entry && { methods: entry.methods ?? (method && [method]) }) } as Exception;
}

/** A reference that is not a construct is read as in the `parents` of a route: by default it names a Gateway. */
function targetOf(target: FilterTarget): TargetRef {
  if (typeof target !== "object" || isNamedObject(target) || !isParent(target)) return target;
  const { group = "gateway.networking.k8s.io", kind = "Gateway", name, namespace, port, ...others } = target;
  if (port !== undefined) throw new Error(`a target cannot have a port; name the listener of ${kind} ${name}`);
  const reference = { ...others, group, kind, name };
  const stated = namespace === undefined ? undefined : { group, kind, name, namespace };
  return withOrigin(reference, originOfReference(target) ?? stated);
}

const isParent = (target: FilterTarget): target is FilterTarget & ParentReference => typeof target.name === "string";
