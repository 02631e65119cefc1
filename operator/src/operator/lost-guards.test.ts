import assert from "node:assert/strict";
import { typedFilter } from "../../../test/e2e/support/filters.ts";
import { gatewayClass, joinDocuments, service } from "../../../test/e2e/support/manifests.ts";
import { manifestText } from "../../../test/support/manifest.ts";
import { createWorld } from "../../../test/support/translation.ts";
import { createGuardMemory, createLossTable, createTranslation } from "../gatewayapi/index.ts";
import { checkExtension } from "../xds/index.ts";
import { createLostGuards } from "./lost-guards.ts";

const gateway = manifestText(
  "Gateway",
  { name: "gw", namespace: "team-a" },
  { spec: { gatewayClassName: "gatewright", listeners: [{ name: "web", port: 80, protocol: "HTTP" }] } },
);
const route = manifestText(
  "HTTPRoute",
  { name: "shop", namespace: "team-a" },
  { spec: { parentRefs: [{ name: "gw" }], rules: [{ backendRefs: [{ name: "app", port: 80 }] }] } },
);
const rbac = { policies: [{ name: "office", principals: [{ cidr: "192.0.2.0/24" }] }] };

describe("createLostGuards()", () => {
  for (const [kind, name] of Object.entries({ HTTPRoute: "shop", Gateway: "gw", Service: "app" }))
    it(`reports the deleted guard of a ${kind} once, and counts it until there is one again`, () => {
      const world = createWorld((graph, inputs) => {
        const losses = createLossTable(graph);
        const translation = createTranslation(graph, { ...inputs, checkExtension, losses });
        return { ...translation, memory: createGuardMemory(graph, { ...inputs, losses }, translation) };
      });
      const notes: string[] = [];
      const { update, metric } = createLostGuards(
        { store: world.inputs.store, statuses: world.statuses },
        { tell: (_, { note }) => void notes.push(note) },
      );
      world.apply(joinDocuments(gatewayClass, gateway, service("app", [])));
      const guard = typedFilter("a", { rbac, targetRefs: [{ kind, name }] });
      const counts = [route, guard, "HTTPFilter team-a/a", route, guard].map((edit) => {
        (edit.startsWith("HTTP") ? world.remove : world.apply)(edit);
        if (world.memory.sync()) world.graph.settle();
        update();
        return `${notes.length} ${metric.read().length}`;
      });
      assert.deepEqual(counts, ["0 0", "0 0", "1 1", "1 1", "1 0"]);
      assert.match(
        notes.join(),
        /spec\.rules\[0\]: its guard HTTPFilter team-a\/a was deleted, so its requests get 500/,
      );
    });
});
