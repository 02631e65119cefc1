// What an Envoy is sent for many hosts behind one login.
import { Sensitive } from "../../../operator/src/core/lib/index.ts";
import { createTranslation } from "../../../operator/src/gatewayapi/index.ts";
import { checkExtension, createXdsTables } from "../../../operator/src/xds/index.ts";
import { typedFilter } from "../../e2e/support/filters.ts";
import { joinDocuments } from "../../e2e/support/manifests.ts";
import { createWorld } from "../../support/translation.ts";
import { filteredHosts, surroundings, typedForms } from "../filtered-hosts.ts";
import { assertWithin } from "./budget.ts";
import { tableBudgets } from "./budgets.ts";

const { oidc } = typedForms("https://id.example.com");
const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "gw" }];
const hosts = 10;

const manifests = {
  withoutLogin: filteredHosts(hosts),
  ofGateway: joinDocuments(
    filteredHosts(hosts),
    typedFilter("login", { oidc, targetRefs, except: [{ path: { value: "/public" } }] }),
  ),
  ofRules: filteredHosts(hosts, { oidc }),
};

/** The bytes of the table and of 1,000 hosts. Each further host is as large as the first. */
function bytesOf(text: string): number {
  const world = createWorld(
    (graph, inputs) => ({ xds: createXdsTables(graph, createTranslation(graph, { ...inputs, checkExtension }).ir) }),
    { sessionKey: new Sensitive("key") },
  );
  world.apply(joinDocuments(surroundings(80, 8080), text));
  world.place("team-a/gw");
  const [table, host] = [world.xds.route, world.xds.virtualHost].map((all) =>
    all.get([...all.keys()].toSorted().at(-1) ?? ""),
  );
  const lists = table?.compact?.lists ?? [];
  const [ofTable = 0, ofHost = 0] = [table, host].map((each) => (each?.compact?.bodyWith(lists) ?? each?.body)?.length);
  return ofTable + 1_000 * ofHost;
}

describe("the bytes of a route table with 1,000 hosts", () => {
  for (const [name, text] of Object.entries(manifests))
    it(`are as recorded for ${name}`, () =>
      assertWithin(`bytes, ${name}`, bytesOf(text), tableBudgets[name as keyof typeof manifests]));
});
