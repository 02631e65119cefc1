// Finds mistakes in cdk8s's output: files that overwrite each other, and auth filters applied after their targets.
import { App, Chart, Names, YamlOutputType } from "cdk8s";
import type { IConstruct } from "constructs";
import type { ConstructProblem } from "./app-mistakes.ts";
import { mayGuard } from "./guard-order.ts";
import { resolutionOf } from "./kubernetes-object.ts";
import type { Manifest } from "./origins.ts";
import { objectsIn } from "./settings.ts";

export const mistakesOfOutput = (root: IConstruct): readonly ConstructProblem[] =>
  root instanceof App ? [...overwrittenFiles(root), ...guardsInLaterFiles(root)] : [];

/**
 * cdk8s names the file of a single object by its kind and name, so an object of the same name in another namespace
 * overwrites it.
 */
function overwrittenFiles(app: App): readonly ConstructProblem[] {
  const hasFolders = app.yamlOutputType === YamlOutputType.FOLDER_PER_CHART_FILE_PER_RESOURCE;
  if (!hasFolders && app.yamlOutputType !== YamlOutputType.FILE_PER_RESOURCE) return [];
  const all = objectsIn(app).map((object) => {
    const manifest: Manifest = object.toJson();
    const file = `${manifest.kind}.${manifest.metadata.name}`.replaceAll(/[^\w.-]/g, "") + app.outputFileExtension;
    return { object, file, text: JSON.stringify(manifest) };
  });
  const advice = hasFolders ? "another chart" : "a folder for each chart, with FOLDER_PER_CHART_FILE_PER_RESOURCE";
  return [
    ...Map.groupBy(all, ({ object, file }) => `${hasFolders ? object.chart.node.path : ""} ${file}`).values(),
  ].flatMap(([first, ...others]) =>
    others
      .filter(({ text }) => text !== first?.text)
      .map(({ object, file }) => ({
        construct: object,
        severity: "error",
        field: "metadata.name",
        rule: "same-file",
        message: `cdk8s writes this object and ${first?.object.node.path} into the same file ${file}, so one is lost; use another name, or ${advice}`,
      })),
  );
}

/** Finds the filters whose chart is applied after that of a target. Within a chart, `writeBeforeTargets` sorts them. */
function guardsInLaterFiles(app: App): readonly ConstructProblem[] {
  const apart = objectsIn(app)
    .filter(({ kind }) => kind === "HTTPFilter" || kind === "TrafficExtension")
    .filter((filter) => mayGuard(resolutionOf(filter).value))
    .flatMap((filter) =>
      resolutionOf(filter).uses.flatMap(({ field, origin }) => {
        const target = field.startsWith("spec.targetRefs") ? origin?.object : undefined;
        return target?.node.root === app && target.chart !== filter.chart ? [{ filter, field, target }] : [];
      }),
    );
  if (apart.length === 0 || app.yamlOutputType === YamlOutputType.FILE_PER_RESOURCE) return [];
  const isAppliedBefore = orderOfCharts(app);
  return apart
    .filter(({ filter, target }) => !isAppliedBefore(filter.chart, target.chart))
    .map(({ filter, field, target }) => ({
      construct: filter,
      severity: "warning",
      field,
      rule: "guard-order",
      message: `${target.node.path} is applied before this filter, and serves without it until then; put both into one chart, or call addDependency(filter) on the target`,
    }));
}

/** Returns a function that says whether one chart is applied before another. */
function orderOfCharts(app: App): (first: Chart, second: Chart) => boolean {
  // cdk8s derives these dependencies of charts only after it has validated the app.
  const all = app.node.findAll();
  const edges = all
    .flatMap((source) => {
      const nested = Chart.isChart(source) ? source.node.children.filter((child) => Chart.isChart(child)) : [];
      return [...source.node.dependencies, ...nested].map((target) => [Chart.of(source), Chart.of(target)] as const);
    })
    .filter(([from, to]) => from !== to);
  const edgesFrom = Map.groupBy(edges, ([from]) => from);
  const places = new Map(all.map((construct, index) => [construct, index]));
  const needs = (chart: Chart, other: Chart) => {
    const needed = new Set([chart]);
    for (const each of needed) for (const [, to] of edgesFrom.get(each) ?? []) needed.add(to);
    return needed.has(other);
  };
  return (first, second) => {
    if (needs(second, first) || needs(first, second)) return needs(second, first);
    // With dependencies, cdk8s numbers the files. Without them, kubectl takes the files in the order of their names.
    if (edges.length > 0 || app.yamlOutputType === YamlOutputType.FILE_PER_APP)
      return (places.get(first) ?? -1) < (places.get(second) ?? -1);
    return Names.toDnsLabel(first) + app.outputFileExtension < Names.toDnsLabel(second) + app.outputFileExtension;
  };
}
