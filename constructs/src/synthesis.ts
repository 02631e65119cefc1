// For each chart that it writes, cdk8s validates the whole app again and derives all its dependencies, which takes
// quadratic time. Here that happens once in each synthesis.
import { ApiObject, App, Chart, DependencyGraph } from "cdk8s";
import type { IConstruct } from "constructs";
import { saveConstructPaths } from "./construct-paths.ts";

type Synthesis = {
  /** The validations that have run. */
  readonly validated: Set<unknown>;
  readonly results: Map<object, Map<object, unknown>>;
  /** Set once cdk8s has written a chart, unless a chart has its own `toJson`, which may change the app. */
  isPrepared?: boolean;
};

/** For each watched app, what has happened since `synth` or `synthYaml` began. */
const syntheses = new WeakMap<IConstruct, Synthesis | undefined>();

/** Whether `synth` or `synthYaml` is writing the app. */
export const isInSynthesis = (root: IConstruct): boolean => syntheses.get(root) !== undefined;

/** Adds a validation that runs once in each synthesis, and whenever a chart is written by itself. */
export function validateOnce({ node }: IConstruct, validate: () => string[]): void {
  const { root } = node;
  if (root instanceof App && !syntheses.has(root)) watch(root);
  node.addValidation({
    validate: () => {
      const done = syntheses.get(root)?.validated;
      if (done?.has(validate)) return [];
      done?.add(validate);
      return validate();
    },
  });
}

/** Within a synthesis, the returned function computes its result once for each construct. */
export const oncePerSynthesis =
  <Key extends IConstruct, Value>(compute: (key: Key) => Value) =>
  (key: Key): Value => {
    const own = syntheses.get(key.node.root)?.results.getOrInsertComputed(compute, () => new Map());
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only `compute` fills this map.
    return own ? (own.getOrInsertComputed(key, () => compute(key)) as Value) : compute(key);
  };

function watch(app: App): void {
  const watched =
    <Result>(synth: () => Result) =>
    (): Result => {
      syntheses.set(app, { validated: new Set(), results: new Map() });
      try {
        return synth();
      } finally {
        syntheses.set(app, undefined);
      }
    };
  syntheses.set(app, undefined);
  const synth = app.synth.bind(app);
  app.synth = watched(() => {
    synth();
    saveConstructPaths(app);
  });
  app.synthYaml = watched(app.synthYaml.bind(app));
}

export const hasOwnToJson = (chart: Chart): boolean => chart.toJson !== Chart.prototype.toJson;

// cdk8s prepares an app only for its first chart. This hook lies below `Chart.toJson`, so that hooks there still run.
// oxlint-disable-next-line typescript/unbound-method -- it is called with `App`.
const prepareAndWrite = App._synthChart;
App._synthChart = (chart) => {
  const { root } = chart.node;
  const synthesis = syntheses.get(root);
  if (synthesis?.isPrepared === true)
    return new DependencyGraph(chart.node)
      .topology()
      .flatMap((each) => (ApiObject.isApiObject(each) && Chart.of(each) === chart ? [each.toJson()] : []));
  const output = prepareAndWrite.call(App, chart);
  if (synthesis !== undefined)
    synthesis.isPrepared ??= !root.node.findAll().some((each) => Chart.isChart(each) && hasOwnToJson(each));
  return output;
};
