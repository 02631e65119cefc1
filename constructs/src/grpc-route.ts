import type { Construct } from "constructs";
import * as api from "./generated/grpc-route.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import { listOf } from "./options.ts";
import { placeOf } from "./references.ts";
import {
  attachmentOf,
  labelIfPublic,
  routeOptions,
  type RouteOptions,
  type RuleOptions,
  ruleOf,
  rulesOf,
  withFilter,
} from "./route.ts";
import { append, type Mutable, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type GrpcRule = RuleOptions<inputs.GRPCRouteRule>;

export type GrpcRouteOptions = RouteOptions & {
  /** @default - the listeners' hostnames */
  readonly hostnames?: readonly string[];
  /**
   * `addRule` adds more. The most specific match of all rules wins.
   * @default - none
   */
  readonly rules?: readonly GrpcRule[];
};

/**
 * Sends gRPC calls to backends: by host, service, method and headers.
 *
 * @example
 * ```ts
 * new gw.GrpcRoute(chart, "cart-api", {
 *   parents: [gateway],
 *   hostnames: ["api.example.com"],
 *   rules: [{ matches: [gw.GrpcMatch.service("shop.v1.Cart")], backends: [service] }],
 * });
 * ```
 */
export class GrpcRoute extends api.GrpcRoute {
  readonly #spec: Mutable<api.GrpcRouteInput["spec"]>;

  constructor(scope: Construct, id: string, props: GrpcRouteOptions | api.GrpcRouteInput) {
    requireKnown<GrpcRouteOptions>(pathOf(scope, id), props, [...routeOptions, "hostnames", "rules"]);
    const object = objectOf<inputs.GRPCRouteSpec, GrpcRouteOptions>(props, ({ hostnames, ...options }) => ({
      ...attachmentOf(placeOf(scope, props.metadata), options),
      ...(hostnames !== undefined && { hostnames: listOf("hostnames", hostnames) }),
    }));
    super(scope, id, object);
    this.#spec = object.spec;
    const rules = "rules" in props ? rulesOf(this.metadata.namespace, props.rules) : undefined;
    if (rules !== undefined) this.#spec.rules = rules;
    labelIfPublic(this, props);
    validateAtSynth(this);
  }

  /** Adds a hostname. A route without any takes all hosts of its listeners. */
  addHostname(hostname: string): void {
    this.#spec.hostnames = append(this.#spec.hostnames, hostname);
  }

  addRule(rule: GrpcRule): void {
    this.#spec.rules = append(this.#spec.rules, ruleOf(this.metadata.namespace, rule));
  }

  /** Adds a filter to the rule of this name, after its other filters. To filter all rules, make the route a target of the HttpFilter. */
  addFilter(ruleName: string, filter: NonNullable<GrpcRule["filters"]>[number]): void {
    this.#spec.rules = withFilter(this, this.#spec.rules, ruleName, filter);
  }
}
