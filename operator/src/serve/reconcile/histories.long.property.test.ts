import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { beginning, type Edit, histories, make, subjectOf } from "../../../../test/support/translation-edits.ts";
import { dumpTable, dumpTranslation } from "../../../../test/support/translation-dump.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import { createTranslation, type TranslationInputs } from "../../gatewayapi/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { checkExtension, createXdsTables, xdsResourceTypes } from "../../xds/index.ts";

const settings = fuzzSettings(300);

/** The complete pipeline, and the resources of a proxy that only received changes. */
function createPipeline(graph: Graph, inputs: TranslationInputs) {
  const translation = createTranslation(graph, { ...inputs, checkExtension });
  const xds = createXdsTables(graph, translation.ir);
  const watches = xdsResourceTypes.map((type) => ({ type, changed: xds[type].watch() }));
  const published = new Map<string, string>();
  return {
    ...translation,
    publish: () => {
      graph.settle();
      for (const { type, changed } of watches)
        for (const key of changed.take()) {
          const resource = xds[type].get(key);
          const name = `${type} ${key}`;
          if (resource === undefined) published.delete(name);
          else
            published.set(
              name,
              `${resource.typeUrl} ${resource.version} ${Buffer.from(resource.body).toString("hex")}`,
            );
        }
    },
    /** The published resources and the current ones, in bytes. */
    outcome: () => ({
      ...dumpTranslation(translation),
      gateways: dumpTable(translation.gateways),
      attachments: dumpTable(translation.attachments),
      problems: dumpTable(xds.problems),
      published: Object.fromEntries([...published].toSorted(([left], [right]) => (left < right ? -1 : 1))),
    }),
  };
}

describe("Translation and xDS resources", () => {
  it("are identical after any sequence of changes with the same end", function () {
    this.timeout(120_000 + settings.numRuns * 400);
    const seen = new Map<string, number>();
    fc.assert(
      fc.property(histories, (history) => {
        const lived = createWorld(createPipeline);
        make(lived, beginning);
        lived.publish();
        const last = new Map<string, Edit>(beginning.map((edit) => [subjectOf(edit), edit]));
        for (const batch of history) {
          make(lived, batch);
          lived.publish();
          for (const edit of batch) last.set(subjectOf(edit), edit);
        }

        const fresh = createWorld(createPipeline);
        const sorted = [...last].toSorted(([left], [right]) => (left < right ? 1 : -1)).map(([, edit]) => edit);
        make(fresh, sorted);
        fresh.publish();
        const outcome = fresh.outcome();
        assert.deepEqual(lived.outcome(), outcome);
        for (const key of Object.keys(outcome.published)) {
          const type = key.slice(0, key.indexOf(" "));
          seen.set(type, (seen.get(type) ?? 0) + 1);
        }
      }),
      settings,
    );
    // Sequences that end without resources would prove little.
    for (const type of xdsResourceTypes)
      if (type !== "extension")
        assert.ok((seen.get(type) ?? 0) > 0, `no sequence ends with a resource of type ${type}`);
  });
});
