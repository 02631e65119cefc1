import assert from "node:assert/strict";
import { typedFilter } from "../../../../test/e2e/support/filters.ts";
import { filterRef, manifestText } from "../../../../test/support/manifest.ts";
import { gatewayClass, joinDocuments, service } from "../../../../test/e2e/support/manifests.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import { createTranslation } from "../../gatewayapi/index.ts";
import { checkExtension } from "../../xds/index.ts";
import { createLostGuards } from "./lost-guards.ts";
import type { ConfigMapData } from "../../stored/index.ts";

const apiVersion = "gateway.networking.k8s.io/v1";
const gateway = JSON.stringify({
  apiVersion,
  kind: "Gateway",
  metadata: { name: "gw", namespace: "team-a" },
  spec: { gatewayClassName: "gatewright", listeners: [{ name: "web", port: 80, protocol: "HTTP" }] },
});
const rbac = { policies: [{ name: "office", principals: [{ cidr: "192.0.2.0/24" }] }] };
const guard = (name: string, more: object = {}) => typedFilter(name, { rbac, ...more });
const rule = (...filters: readonly string[]) => ({
  filters: filters.map(filterRef),
  backendRefs: [{ name: "app", port: 80 }],
});
const route = (rules: readonly object[] = [rule()], labels: object = {}) =>
  JSON.stringify({
    apiVersion,
    kind: "HTTPRoute",
    metadata: { name: "shop", namespace: "team-a", labels },
    spec: { parentRefs: [{ name: "gw" }], rules },
  });

/** Applies each edit, or deletes the object that it names. Gives the number of events and of samples after each. */
const follow = (...edits: readonly string[]) => followWith(new Map(), edits);

function followWith(stored: Map<string, ConfigMapData>, edits: readonly string[]) {
  const due = new Map<string, ConfigMapData | undefined>();
  const flush = () => due.forEach((data, id) => (data ? stored.set(id, data) : stored.delete(id)));
  const world = createWorld((graph, inputs) => createTranslation(graph, { ...inputs, checkExtension }));
  const notes: string[] = [];
  const { update, metric } = createLostGuards(
    { store: world.inputs.store, translation: world },
    { tell: (_, { note }) => void notes.push(note) },
    { stored, due, flush },
  );
  world.apply(joinDocuments(gatewayClass, gateway, service("app", [])));
  const counts = edits.map((edit) => {
    (edit.startsWith("HTTP") ? world.remove : world.apply)(edit);
    update();
    return `${notes.length} ${metric.read().length}`;
  });
  return { counts, notes };
}

describe("createLostGuards()", () => {
  for (const [kind, name] of Object.entries({ HTTPRoute: "shop", Gateway: "gw", Service: "app" }))
    it(`reports the deleted guard of a ${kind} until there is one again`, () => {
      const own = guard("a", { targetRefs: [{ kind, name }] });
      const { counts, notes } = follow(route(), own, "HTTPFilter team-a/a", own);
      assert.deepEqual(counts, ["0 0", "0 0", "1 1", "1 0"]);
      assert.match(
        notes.join(),
        /spec\.rules\[0\] at listener web of Gateway team-a\/gw is now open to unauthenticated clients/,
      );
    });

  it("hands a loss to the next replica, which reports it no second time", () => {
    const [stored, own] = [
      new Map<string, ConfigMapData>(),
      guard("a", { targetRefs: [{ kind: "HTTPRoute", name: "shop" }] }),
    ];
    followWith(stored, [route(), own, "HTTPFilter team-a/a"]);
    assert.deepEqual([followWith(stored, [route(), own]).counts, stored.size], [["0 1", "0 0"], 0]);
  });

  it("reports a removed label until the route is declared public", () => {
    const own = guard("a", { targetSelectors: [{ kind: "HTTPRoute", matchLabels: { access: "office" } }] });
    const labelled = (labels: object) => route([rule()], labels);
    const { counts } = follow(
      own,
      labelled({ access: "office" }),
      route(),
      labelled({ "gatewright.dev/public": "true" }),
    );
    assert.deepEqual(counts, ["0 0", "0 0", "1 1", "1 0"]);
  });

  it("reports a route that has left the Gateway's guard, and loses its own", () => {
    const common = guard("all", {
      targetRefs: [{ kind: "Gateway", name: "gw" }],
      except: [{ routes: [{ name: "shop" }] }],
    });
    const own = guard("a", { targetRefs: [{ kind: "HTTPRoute", name: "shop" }] });
    const declared = route([rule()], { "gatewright.dev/public": "true" });
    const { counts } = follow(common, route(), own, "HTTPFilter team-a/a", declared);
    assert.deepEqual(counts, ["0 0", "0 0", "0 0", "1 1", "1 0"]);
  });

  it("reports a public route whose guarded rule loses its name, until the guard is deleted", () => {
    const own = guard("a", { targetRefs: [{ kind: "HTTPRoute", name: "shop", sectionName: "admin" }] });
    const admin = { ...rule(), matches: [{ path: { value: "/admin" } }] };
    const open = (...rules: readonly object[]) => route([rule(), ...rules], { "gatewright.dev/public": "true" });
    const named = open({ ...admin, name: "admin" });
    const { counts, notes } = follow(own, open(), named, open(), named, open(admin), "HTTPFilter team-a/a");
    assert.deepEqual(counts, ["0 0", "0 0", "0 0", "0 0", "0 0", "1 1", "1 0"]);
    assert.match(notes.join(), /is now open to unauthenticated clients\. A guard names a rule that the route lacks/);
  });

  it("names the rule that requireGuards closes, and not the rule of a solver beside it", () => {
    const config = manifestText(
      "MeshConfig",
      { name: "default", namespace: "gatewright-system" },
      { spec: { requireGuards: true } },
    );
    const parametersRef = "{group: config.aether.io, kind: MeshConfig, namespace: gatewright-system, name: default}";
    const strict = gatewayClass.replace("spec: {", `spec: {parametersRef: ${parametersRef}, `);
    const own = guard("a", { targetRefs: [{ kind: "HTTPRoute", name: "shop" }] });
    const solver = { ...rule(), matches: [{ path: { value: "/.well-known/acme-challenge/token" } }] };
    const mixed = route([rule(), solver], { "acme.cert-manager.io/http01-solver": "true" });
    const { notes } = follow(config, strict, own, mixed, "HTTPFilter team-a/a");
    assert.match(notes.join(), /guard: spec\.rules\[0\] at listener web of Gateway team-a\/gw is now closed\. /);
  });

  it("reports a rule that forwards again without its missing guard, until the route is deleted", () => {
    const { counts } = follow(guard("a"), route([rule("a")]), "HTTPFilter team-a/a", route(), "HTTPRoute team-a/shop");
    assert.deepEqual(counts, ["0 0", "0 0", "0 0", "1 1", "1 0"]);
  });

  it("is silent while a guard remains, and when rules are added, moved or removed", () => {
    const lists = [[rule("a", "b")], [rule("b")], [rule(), rule("b")], [rule("b"), rule()], [rule()]];
    const { notes } = follow(guard("a"), guard("b"), ...lists.map((rules) => route(rules)));
    assert.deepEqual(notes, []);
  });
});
