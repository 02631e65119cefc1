import type { Configuration, Request } from "@gatewright/check";
import { formatPlaceholder, usesIn } from "@gatewright/crd-types/internal";
import type { IConstruct } from "constructs";
import type { Examination } from "../examine.ts";
import { analyzeOnce } from "../last-check.ts";
import { knownOptions } from "../options.ts";
import { requireKind } from "../references.ts";
import { render } from "../rendered.ts";
import { objectsIn } from "../settings.ts";
import type { Referable } from "../shapes.ts";
import { whileUnchanged } from "../unchanged.ts";
import { type AppObjects, indexKeys, indexObjects } from "./app-objects.ts";
import { RoutedRequest } from "./routed-request.ts";
import { examineValidApp, withLateValues } from "./valid-app.ts";

export type RequestOptions = Omit<Request, "url" | "gateway"> & {
  /**
   * The Gateway that gets the request.
   * @default - the one that fits the port and the host best
   */
  readonly gateway?: Referable<"Gateway">;
};

/**
 * Says what Envoy would do with requests, using the engine of `gatewright explain`. It assumes that backends have
 * endpoints, and that the objects outside of the app exist.
 *
 * @example
 * ```ts
 * import { Routing } from "@gatewright/constructs/assertions";
 *
 * const routing = Routing.of(app);
 * routing.request("https://shop.example.com/cart").expect({ backends: [service] });
 * routing.request("https://shop.example.com/admin").expect({ status: 401 });
 * ```
 */
export class Routing {
  /**
   * The routing of the whole cluster that `scope` is deployed to, in the app's current state. Throws if the app has
   * errors in that cluster that would fail its synthesis.
   */
  static of(scope: IConstruct): Routing {
    return whileUnchanged(() => {
      const examination = examineValidApp("Routing.of", scope);
      const { cluster, rendered, options } = examination;
      const snapshot = () => JSON.stringify(objectsIn(scope.node.root).map(render));
      const first = snapshot();
      const objects = indexObjects(cluster.objects, rendered);
      return new Routing(
        analyzeOnce(rendered, options).configuration(),
        objects,
        () => snapshot() !== first,
        examination,
      );
    });
  }

  /** The assumptions that were made where the app and its surroundings give no information. */
  readonly assumptions: readonly string[];

  private readonly configuration: Configuration;
  private readonly objects: AppObjects;
  private readonly keyOf: ReturnType<typeof indexKeys>;
  private readonly hasChanged: () => boolean;
  private readonly examination: Examination | undefined;

  private constructor(
    configuration: Configuration,
    objects: AppObjects,
    hasChanged: () => boolean,
    examination?: Examination,
  ) {
    this.assumptions = examination?.assumptions() ?? [];
    this.configuration = configuration;
    this.objects = objects;
    this.hasChanged = hasChanged;
    this.examination = examination;
    this.keyOf = indexKeys(examination?.rendered);
  }

  /**
   * Simulates a request, without sending anything. The URL must have the listener's port, and its scheme can also be
   * `tcp`, `tls` or `udp`. Throws if only a real Envoy can tell what happens.
   */
  request(url: string, options: RequestOptions = {}): RoutedRequest {
    const known = ["method", "headers", "claims", "grpc", "sni", "from", "fromNamespace", "gateway"] as const;
    const { gateway, ...request } = knownOptions("Routing.request", options, known);
    const chosen = gateway && requireKind("Routing.request: gateway", gateway, ["Gateway"]);
    const outcome = this.configuration.request({
      ...request,
      ...(chosen && { gateway: this.keyOf(chosen) }),
      url,
    });
    const title = [request.grpc ?? request.method ?? (/^http/i.test(url) ? "GET" : []), url].flat().join(" ");
    if (!outcome.isKnown) throw new Error(`${title}\n${outcome.text}`);
    const doubts = (outcome.status ?? 0) >= 500 ? (this.examination?.doubtsAbout(outcome.route) ?? []) : [];
    const alternatives = [...outcome.alternatives, ...doubts];
    const way = [outcome.text.trimEnd(), ...doubts.map((doubt) => `Or else: ${doubt}`), ""].join("\n");
    const text = this.examination ? withLateValues(way, this.examination) : way;
    const unseen = outcome.route === undefined && (outcome.status ?? 404) === 404 ? this.unseen() : [];
    if (unseen.length > 0)
      throw new Error(
        `${title}\nCannot say: no rule takes the request, but these were not seen: ${unseen.join(", ")}. Add them to the setting \`values\`, \`surroundings\` or \`accept\`.\n\n${text}`,
      );
    return new RoutedRequest(title, outcome, { alternatives, text }, this.objects, this.hasChanged);
  }

  /** The placeholders and generators that could add a rule for a request. */
  private unseen(): readonly string[] {
    const { rendered = [], options = {} } = this.examination?.unsettled ?? {};
    const ofMatches = rendered
      .flatMap(usesIn)
      .filter(({ field }) => /^spec\.(hostnames|listeners\[\d+\]\.(hostname|port)|rules\[\d+\]\.matches)/.test(field))
      .map(({ name }) => formatPlaceholder(name))
      .filter((name) => !options.accept?.includes(name));
    return [...new Set([...ofMatches, ...(this.configuration.unrendered ?? [])])];
  }
}
