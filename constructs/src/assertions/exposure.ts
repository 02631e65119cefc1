import type { Allowed, Exposure as Answer } from "@gatewright/check";
import type { IConstruct } from "constructs";
import { analyzeOnce } from "../last-check.ts";
import { requireList } from "../options.ts";
import { isNamedObject } from "../origins.ts";
import { requireKind } from "../references.ts";
import type { Referable } from "../shapes.ts";
import { whileUnchanged } from "../unchanged.ts";
import { indexKeys } from "./app-objects.ts";
import { examineValidApp, withLateValues } from "./valid-app.ts";

const routeKinds = ["HTTPRoute", "GRPCRoute", "TCPRoute", "TLSRoute", "UDPRoute"] as const;

type Route = Referable<(typeof routeKinds)[number]>;

const isRoute = (entry: Allowed | Route): entry is Route => isNamedObject(entry);

function entryForRoute(route: Route, keyOf: ReturnType<typeof indexKeys>): Allowed {
  const origin = requireKind("expectOnlyOpen", route, routeKinds);
  return { route: `${origin.kind} ${keyOf(origin)}` };
}

/**
 * Every host, path and port that an app serves, with its backends and guards, as `gatewright exposure` lists them.
 *
 * @example
 * ```ts
 * import { Exposure } from "@gatewright/constructs/assertions";
 *
 * Exposure.of(app).expectOnlyOpen([route]);
 * ```
 */
export class Exposure {
  /**
   * The exposure of the whole cluster that `scope` is deployed to, in the app's current state. Throws if the app has
   * errors in that cluster.
   */
  static of(scope: IConstruct): Exposure {
    return whileUnchanged(() => {
      const examination = examineValidApp("Exposure.of", scope);
      const { rendered, options } = examination.unsettled;
      const { accept = [], samples = {}, ...checkOptions } = options;
      const analysis = analyzeOnce(rendered, checkOptions);
      const keyOf = indexKeys(rendered);
      const ask: Exposure["ask"] = (allowed) => {
        const entries = allowed?.map((each) => (isRoute(each) ? entryForRoute(each, keyOf) : each));
        const answer = analysis.exposure({ accept, samples, ...(entries && { allowed: entries }) });
        return { ...answer, text: withLateValues(answer.text, examination) };
      };
      return new Exposure(ask, examination.assumptions());
    });
  }

  /** One line for each class of requests, with its `url`, `rule`, `backends` and `guards`. */
  readonly lines: Answer["lines"];
  /** The backends that are reached both with and without a guard. */
  readonly partlyGuarded: Answer["partlyGuarded"];
  /** The hosts that are shared by routes of several namespaces. */
  readonly sharedHosts: Answer["sharedHosts"];
  /** The table, as `gatewright exposure` prints it. */
  readonly text: string;
  /** The assumptions that were made where the app and its surroundings give no information. */
  readonly assumptions: readonly string[];

  private readonly ask: (allowed?: readonly (Allowed | Route)[]) => Answer;

  private constructor(ask: Exposure["ask"], assumptions: readonly string[] = []) {
    const { lines, partlyGuarded, sharedHosts, text } = ask();
    this.lines = lines;
    this.partlyGuarded = partlyGuarded;
    this.sharedHosts = sharedHosts;
    this.text = text;
    this.assumptions = assumptions;
    this.ask = ask;
  }

  /** Throws if a request reaches a backend without a guard, or may do so, unless `allowed` lists its line or route. */
  expectOnlyOpen(allowed: readonly (Allowed | Route)[]): this {
    const { notAllowed, gaps, text } = this.ask(requireList("allowed", allowed));
    if (notAllowed.length + gaps.length === 0) return this;
    throw new Error(`more is open, or may be open, than expected\n\n${text.trimEnd()}`);
  }
}
