import { type Change, type ChangeKind, type Diff, diffObjects } from "@gatewright/check";
import type { IConstruct } from "constructs";
import { examine } from "../examine.ts";
import { manifestsIn } from "../surroundings.ts";
import { whileUnchanged } from "../unchanged.ts";
import { asWritten } from "../written.ts";
import { withNamesOf } from "./generated-names.ts";
import { examineValidApp, withLateValues } from "./valid-app.ts";

const knownKinds: readonly ChangeKind[] = [
  "lost-guard",
  "other-namespace",
  "cannot-say",
  "removed",
  "status",
  "backends",
  "guards",
  "rewrites",
  "timeouts",
  "filters",
  "added",
];

const isManifests = (version: IConstruct | readonly object[]): version is readonly object[] => Array.isArray(version);

/**
 * The requests that two versions of an app handle differently, as `gatewright diff` reports them.
 *
 * @example
 * ```ts
 * import { Yaml } from "cdk8s";
 * import { RoutingDiff } from "@gatewright/constructs/assertions";
 *
 * RoutingDiff.between(Yaml.load("deployed/shop.k8s.yaml"), app).expectNone("backends", "removed");
 * ```
 */
export class RoutingDiff {
  /**
   * Compares two apps. To compare two clusters of one app, pass a construct of each. `before` can also be manifests,
   * such as `Yaml.load` returns for the last output, which get the surroundings and values of `after`. Throws if an app
   * has errors.
   */
  static between(before: IConstruct | readonly object[], after: IConstruct): RoutingDiff {
    return whileUnchanged(() => {
      const later = examineValidApp("RoutingDiff.between", after);
      const { cluster } = isManifests(before) ? later : examineValidApp("RoutingDiff.between", before);
      const objects = isManifests(before)
        ? manifestsIn(before).map((object, index) => ({ name: `before[${index}]`, object }))
        : asWritten(cluster);
      const earlier = examine(cluster, objects, later.placeholders);
      const [old, now] = [earlier.unsettled, later.unsettled];
      const samples = { ...old.options.samples, ...now.options.samples };
      // An app that only now names its cluster still replaces its earlier version.
      const names = [cluster.name, later.cluster.name];
      const areSeparateClusters = !names.includes(undefined) && names[0] !== names[1];
      const options = { ...now.options, samples, areSeparateClusters };
      const diff = diffObjects(withNamesOf(later.cluster, cluster, old.rendered), now.rendered, options);
      return new RoutingDiff({ ...diff, text: withLateValues(diff.text, earlier, later) });
    });
  }

  /** The classes of requests that change. Lost guards and moves to another namespace come first. */
  readonly changes: readonly Change[];
  /** All kinds of changes that occur. It is empty only if no request changes. */
  readonly kinds: readonly ChangeKind[];
  /** The report, as `gatewright diff` prints it. */
  readonly text: string;

  private constructor({ changes, kinds, text }: Diff) {
    this.changes = changes;
    this.kinds = kinds;
    this.text = text;
  }

  /** Throws if a change of one of these kinds occurs. Without kinds, it throws if any request changes, or may change. */
  expectNone(...kinds: readonly ChangeKind[]): this {
    const unknown = kinds.find((kind) => !knownKinds.includes(kind));
    if (unknown !== undefined) throw new TypeError(`expectNone: ${unknown} is not one of ${knownKinds.join(", ")}`);
    const found = this.kinds.filter((kind) => kinds.length === 0 || kinds.includes(kind));
    if (found.length === 0) return this;
    throw new Error(`expected no such change, but got ${found.join(", ")}\n\n${this.text.trimEnd()}`);
  }
}
