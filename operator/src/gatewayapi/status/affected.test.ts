import assert from "node:assert/strict";
import { changesOf } from "../../../../test/e2e/support/control-plane.ts";
import { typedFilter } from "../../../../test/e2e/support/filters.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments } from "../../../../test/e2e/support/manifests.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import type { Change } from "../../core/store/index.ts";
import { createTranslation, type ProxyState } from "../index.ts";

const route = httpRoute("shop", "shop.example", "  rules: [{}]");
const rbac = { policies: [{ name: "office", principals: [{ cidr: "192.0.2.0/24" }] }] };
const guard = typedFilter("office", { rbac, targetRefs: [{ kind: "HTTPRoute", name: "shop" }] });

describe("the status of an object that filters have targeted", () => {
  const open = () =>
    createWorld((graph, inputs) => {
      const proxyStates = graph.source<ProxyState>("states");
      return { ...createTranslation(graph, { ...inputs, proxyStates }), setState: proxyStates.set };
    });

  it("says while some Envoys may lack them", () => {
    const world = open();
    for (const faults of [{ behind: { reason: "Disconnected", message: "" } }, {}]) {
      world.setState("team-a/gw", { kind: "ready", ...faults });
      world.apply(joinDocuments(gatewayClass, httpGateway(80), route, guard));
      const wanted = faults.behind ? /all rules; some Envoys of Gateway team-a\/gw may lack/ : /guards all rules"/;
      assert.match(JSON.stringify(world.statuses.get("HTTPRoute team-a/shop")), wanted);
    }
  });

  for (const [name, yaml] of Object.entries({ "HTTPRoute team-a/shop": route, "Gateway team-a/gw": httpGateway(80) }))
    it(`has the reason by which the next operator keeps ${name} closed`, () => {
      const world = open();
      world.apply(joinDocuments(httpGateway(80), route));
      const unread = [{ field: "spec", reason: "GuardsDeleted", message: "why" }];
      const [change] = changesOf(yaml);
      world.inputs.store.apply([{ ...change, object: Object.assign({}, change?.object, { unread }) } as Change]);
      world.apply(gatewayClass);
      assert.match(JSON.stringify(world.statuses.get(name)?.status), /"reason":"GuardsDeleted"/);
    });
});
