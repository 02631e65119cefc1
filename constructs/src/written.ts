// Hooks `Chart.toJson`, so that the checks see what cdk8s really writes. A chart may override that method, and a tool
// such as the AWS CDK writes each chart by itself, while the app still grows.
import { App, Chart, YamlOutputType } from "cdk8s";
import type { IConstruct } from "constructs";
import type { ConstructProblem } from "./app-mistakes.ts";
import { idOf, type Rendered, render } from "./rendered.ts";
import { type Cluster, objectsIn } from "./settings.ts";
import { manifestsIn } from "./surroundings.ts";
import { hasOwnToJson, isInSynthesis } from "./synthesis.ts";

/** The objects that a chart had when it was last written by itself, each as JSON. */
const outputs = new WeakMap<Chart, ReadonlySet<string>>();
let writing: Chart | undefined;
let isReading = false;

/** Whether the checks are asking a chart for its output. cdk8s then validates the app again. */
export const isReadingChart = (): boolean => isReading;

/** cdk8s has no event for the writing of a chart, which may happen before the app has any of our constructs. */
export function watchCharts(): void {
  // oxlint-disable-next-line typescript/unbound-method -- it is called with each chart.
  const write = Chart.prototype.toJson;
  Chart.prototype.toJson = function toJson(this: Chart) {
    if (isReading) return write.call(this);
    outputs.delete(this);
    return isInSynthesis(this.node.root) ? write.call(this) : recording(this, () => write.call(this));
  };
}

function recording(chart: Chart, write: () => unknown[]): unknown[] {
  writing = chart;
  try {
    const output = write();
    outputs.set(chart, new Set(output.map((each) => JSON.stringify(each))));
    return output;
  } finally {
    writing = undefined;
  }
}

/** While a chart is written by itself: the objects that the output of an earlier chart lacks, or has in another form. */
export const unwrittenObjects = (root: IConstruct): readonly ConstructProblem[] =>
  (writing?.node.root === root ? objectsIn(root) : [])
    .filter((object) => outputs.get(object.chart)?.has(JSON.stringify(object.toJson())) === false)
    .map((object) => ({
      construct: object,
      // A ReferenceGrant is the only object that can end up in a chart that its author did not name.
      severity: object.kind === "ReferenceGrant" ? "error" : "warning",
      field: "",
      rule: "already-written",
      message: `this object was added or changed after the chart ${object.chart.node.path} was written, so the output lacks that; create all objects before you write the first chart`,
    }));

/** The objects of a cluster as its charts write them. One that only a chart's `toJson` adds has the chart's path. */
export function asWritten({ root, objects }: Cluster, own = objects.map(render)): readonly Rendered[] {
  const hooked = new Set(objects.map(({ chart }) => chart).filter(hasOwnToJson));
  // For these folders, cdk8s asks the objects and not their charts.
  const skipsCharts = root instanceof App && root.yamlOutputType === YamlOutputType.FOLDER_PER_CHART_FILE_PER_RESOURCE;
  if (hooked.size === 0 || skipsCharts) return own;
  const paths = new Set([...own.map(({ name }) => name), ...[...hooked].map(({ node }) => node.path)]);
  return [
    ...objects.flatMap(({ chart }, index) => (hooked.has(chart) ? [] : (own[index] ?? []))),
    ...[...hooked].flatMap(outputOf).filter(({ name }) => paths.has(name)),
  ];
}

function outputOf(chart: Chart): readonly Rendered[] {
  const own = objectsIn(chart)
    .filter((each) => each.chart === chart)
    .map(render);
  const byId = Map.groupBy(own, idOf);
  isReading = true;
  try {
    const output = manifestsIn(chart.toJson()).map((object) => ({
      object,
      name: byId.get(idOf({ name: "", object }))?.shift()?.name,
    }));
    // The chart may have renamed or moved the others.
    const others = Map.groupBy([...byId.values()].flat(), ({ object }) => object.kind);
    return output.map(({ object, name }) => ({
      object,
      name: name ?? others.get(object.kind)?.shift()?.name ?? chart.node.path,
    }));
  } finally {
    isReading = false;
  }
}
