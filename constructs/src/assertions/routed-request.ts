// The result of a simulated request in an app's tests, and `expect`, which compares it with what the test expects.
import type { Outcome } from "@gatewright/check";
import { resolutionOf } from "../kubernetes-object.ts";
import { knownOptions, requireList } from "../options.ts";
import { apiObjectOf, isNamedObject, originOf, originOfReference } from "../origins.ts";
import { backendKinds, requireKind } from "../references.ts";
import type { NamedObject } from "../shapes.ts";
import { type AppObjects, describeObject, isSame, rejectNamesake } from "./app-objects.ts";

/** A backend, with the share of the requests that it gets, from 0 to 1. */
export type Destination = { readonly backend: NamedObject; readonly port?: number; readonly share: number };

/** What a test expects of a request. Fields that it omits are not compared. */
export type Expectation = {
  readonly route?: NamedObject;
  /** The name of the rule, or its index in the route. */
  readonly rule?: string | number;
  /** All backends that get the request, in any order. An empty list means that the request reaches no backend. */
  readonly backends?: readonly (NamedObject | { readonly name: string })[];
  /** All HttpFilters and TrafficExtensions that act on the request, in their order. */
  readonly filters?: readonly NamedObject[];
  /** The status that Envoy returns itself, without calling a backend. */
  readonly status?: number;
  /** The target of a redirect. */
  readonly location?: string;
  /** The path and query that the backends receive. */
  readonly path?: string;
};

const expectable = ["route", "rule", "backends", "filters", "status", "location", "path"] as const;

const routeKinds = ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"];

/** A failed expectation lists this many rules that did not get the request, if it names none of them. */
const maxListedRules = 3;

/**
 * What happens to a request. Objects of the app appear as the app's own constructs, and other objects as the results of
 * `fromName`.
 *
 * @example
 * ```ts
 * import { Routing } from "@gatewright/constructs/assertions";
 *
 * const request = Routing.of(app).request("https://shop.example.com/cart/1");
 * request.expect({ route, backends: [service], path: "/cart/1" });
 * console.log(request.explanation);
 * ```
 */
export class RoutedRequest {
  /** The route that takes the request, if one does. */
  readonly route: NamedObject | undefined;
  /** The name of the rule that takes the request, or the rule's index if it has no name. */
  readonly rule: string | number | undefined;
  /** The backends that get the request. It is empty if Envoy responds itself, or closes the connection. */
  readonly backends: readonly NamedObject[];
  /** The backends with their ports and shares. */
  readonly destinations: readonly Destination[];
  /**
   * The HttpFilters and TrafficExtensions that act on the request, in their order, up to the one that responds to it.
   */
  readonly filters: readonly NamedObject[];
  /** The status that Envoy returns itself. It is undefined if a backend responds. */
  readonly status: number | undefined;
  /** The target of a redirect. */
  readonly location: string | undefined;
  /** The path and query that the backends receive. */
  readonly path: string | undefined;
  /** What can happen instead, such as a 429 of a rate limit, or a 401 for a wrong password. */
  readonly alternatives: readonly string[];
  /** How the request is handled, step by step, as `gatewright explain` prints it. */
  readonly explanation: string;

  private readonly title: string;
  private readonly requireOwn: (expected: NamedObject) => void;
  private readonly hasAppChanged: () => boolean;
  private readonly whyLost: (expected: Expected) => readonly string[];

  /** @hidden */
  constructor(
    title: string,
    outcome: Outcome,
    { alternatives, text }: Pick<Outcome, "alternatives" | "text">,
    objects: AppObjects,
    hasAppChanged: () => boolean,
  ) {
    this.route = outcome.route && objects.find(outcome.route);
    this.rule = outcome.rule;
    this.destinations = outcome.backends.map(({ port, share, ...id }) => ({
      backend: objects.find(id),
      ...(port !== undefined && { port }),
      share,
    }));
    this.backends = this.destinations
      .map(({ backend }) => backend)
      .filter((backend, index, all) => all.findIndex((other) => isSame(other, backend)) === index);
    this.filters = outcome.filters.map(objects.find);
    this.status = outcome.status;
    this.location = outcome.location;
    this.path = outcome.path;
    this.alternatives = alternatives;
    this.explanation = text;
    this.title = title;
    this.requireOwn = (expected) => rejectNamesake(expected, objects);
    this.hasAppChanged = hasAppChanged;
    this.whyLost = (expected) => whyLost(this, expected, outcome, objects);
  }

  /**
   * Throws unless the request is handled as expected. The error shows each step, and why the expected rule did not get
   * the request.
   */
  expect(expectation: Expectation): this {
    knownOptions("expect", expectation, expectable);
    const unset = Object.entries(expectation).find(([, value]) => value === undefined);
    const advice = unset?.[0] === "status" ? "; to expect that a backend answers, name the `backends`" : "";
    if (unset !== undefined) throw new TypeError(`expect: ${unset[0]} is undefined${advice}`);
    if (Object.keys(expectation).length === 0) throw new TypeError(`expect: name any of ${expectable.join(", ")}`);
    const expected = { ...expectation, backends: objectsOf("backends", expectation.backends, backendKinds) };
    const filters = objectsOf("filters", expectation.filters, ["HTTPFilter", "TrafficExtension"]);
    const routes = objectsOf("route", expectation.route && [expectation.route], routeKinds);
    for (const object of [routes, expected.backends, filters].flatMap((list) => list ?? [])) this.requireOwn(object);
    const failures = [...failuresOf(this, expected)];
    // With a wrong port, every expectation of an empty list would pass.
    if (failures.length === 0 && this.route === undefined && this.status === undefined && this.backends.length === 0)
      failures.push("nothing answers at this URL; if you mean that, assert that `route` and `status` are undefined");
    if (failures.length === 0) return this;
    if (this.hasAppChanged())
      failures.push("the app has changed since Routing.of was called, and those changes are not seen");
    const lost = this.whyLost(expected);
    const lines = [this.title, ...failures.map((failure) => `  ${failure}`), "", this.explanation.trimEnd()];
    throw new Error([...lines, ...(lost.length > 0 ? ["Not these:", ...lost] : [])].join("\n"));
  }
}

type Expected = Omit<Expectation, "backends"> & { readonly backends: readonly NamedObject[] | undefined };

/** Takes constructs, and the results of factories such as `Backend.fromServiceName`. */
function objectsOf(option: string, list: Expectation["backends"], kinds: readonly string[]) {
  return (
    list &&
    requireList(option, list).map((each): NamedObject => {
      const origin = isNamedObject(each) ? undefined : originOfReference(each);
      const object = origin
        ? (origin.source ?? {
            apiGroup: origin.group,
            kind: origin.kind,
            name: origin.name,
            metadata: { namespace: origin.namespace },
          })
        : each;
      if (!isNamedObject(object)) throw new TypeError(`expect: ${option} takes constructs, or the results of fromName`);
      requireKind(`expect: ${option}`, object, kinds);
      return object;
    })
  );
}

const listed = (objects: readonly NamedObject[]): string => objects.map(describeObject).join(", ") || "none";

/** The index of a rule, which a route may also know by its name. */
function indexOfRule(route: NamedObject | undefined, rule: string | number | undefined): number | undefined {
  if (typeof rule !== "string") return rule;
  const rules: readonly { readonly name?: string }[] = apiObjectOf(route)?.toJson().spec.rules ?? [];
  const index = rules.findIndex(({ name }) => name === rule);
  return index === -1 ? undefined : index;
}

const isRule = (route: NamedObject | undefined, actual: string | number | undefined, expected: string | number) =>
  actual === expected || indexOfRule(route, actual) === expected;

function failuresOf(actual: RoutedRequest, expected: Expected): readonly string[] {
  const { route, rule, backends, filters } = expected;
  const failure = (what: string, wanted: unknown, got: unknown) =>
    `expected ${what} ${String(wanted)}, but got ${String(got)}`;
  const hasBackends = (wanted: readonly NamedObject[]) =>
    wanted.every((one) => actual.backends.some((other) => isSame(one, other))) &&
    actual.backends.every((other) => wanted.some((one) => isSame(one, other)));
  const hasFilters = (wanted: readonly NamedObject[]) =>
    wanted.length === actual.filters.length && wanted.every((one, index) => isSame(one, actual.filters[index]));
  const unanswered =
    actual.backends.length > 0 ? "none from Envoy: a backend responds, so expect its `backends`" : "none";
  return [
    route && !isSame(route, actual.route) && failure("the route", listed([route]), listed([actual.route ?? []].flat())),
    rule !== undefined && !isRule(actual.route, actual.rule, rule) && failure("the rule", rule, actual.rule ?? "none"),
    backends && !hasBackends(backends) && failure("the backends", listed(backends), listed(actual.backends)),
    filters && !hasFilters(filters) && failure("the filters", listed(filters), listed(actual.filters)),
    ...(["status", "location", "path"] as const).map(
      (name) =>
        expected[name] !== undefined &&
        expected[name] !== actual[name] &&
        failure(`the ${name}`, expected[name], actual[name] ?? (name === "status" ? unanswered : "none")),
    ),
  ].filter((each) => typeof each === "string");
}

/** Says why the expected rules, or else the closest ones, did not get the request. */
function whyLost(
  actual: RoutedRequest,
  expected: Expected,
  { lost }: Outcome,
  { find }: AppObjects,
): readonly string[] {
  const reached = [...actual.backends, ...actual.filters];
  const missed = [...(expected.backends ?? []), ...(expected.filters ?? [])]
    .filter((one) => !reached.some((other) => isSame(one, other)))
    .map(originOf);
  const unmatched = lost.map((each) => ({ ...each, route: find(each.route) }));
  const wanted = unmatched.filter(({ route, rule }) => {
    if (expected.route !== undefined && !isSame(expected.route, route)) return false;
    if (expected.rule !== undefined) return rule === undefined || isRule(route, rule, expected.rule);
    const prefix = rule === undefined ? "" : `spec.rules[${indexOfRule(route, rule)}]`;
    const uses = resolutionOf(route).uses.filter(({ field }) => field.startsWith(prefix));
    return missed.length === 0
      ? expected.route !== undefined
      : uses.some((use) => missed.some(({ kind, name }) => use.kind === kind && use.name === name));
  });
  return (wanted.length > 0 ? wanted : unmatched.slice(0, maxListedRules)).map(
    ({ route, rule, reason }) => `  ${describeObject(route)}${rule === undefined ? "" : `, rule ${rule}`}: ${reason}`,
  );
}
