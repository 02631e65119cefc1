// Makes steps of translation throw, as a bug would. It wraps the graph, so it reaches every step, also a new one.
import { createGraph, type Graph, type GraphOptions } from "../../operator/src/core/lib/index.ts";

/** One run of a step's function. `step` is its place among the steps, since some have the same name. */
export type StepRun = {
  readonly step: number;
  readonly table: string;
  readonly key: string;
  readonly isStatus: boolean;
};

/** A `createGraph` whose steps throw whenever `throws` returns true. */
export const failingGraph =
  (throws: (run: StepRun) => boolean) =>
  (options: GraphOptions): Graph => {
    const graph = createGraph(options);
    let steps = 0;
    let isStatus = false;
    function failing<A extends unknown[], R>(table: string, run: (...args: A) => R): (...args: A) => R {
      const identity = { step: steps++, table, isStatus };
      return (...args) => {
        // The key is the last argument of each kind of step.
        if (throws({ ...identity, key: String(args.at(-1)) })) throw new TypeError("injected");
        return run(...args);
      };
    }
    return {
      ...graph,
      map: (name, step) => graph.map(name, { ...step, compute: failing(name, step.compute) }),
      join: (name, step) => graph.join(name, { ...step, compute: failing(name, step.compute) }),
      index: (name, table, bucketsOf) => graph.index(name, table, failing(name, bucketsOf)),
      deferrable: (create) => {
        isStatus = true;
        try {
          return graph.deferrable(create);
        } finally {
          isStatus = false;
        }
      },
    };
  };
