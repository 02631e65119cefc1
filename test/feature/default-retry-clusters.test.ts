// A Gateway's default retry gives rules another variant of their clusters. The operator builds only those in use.
import assert from "node:assert/strict";
import { parseResourceUseKey } from "../../operator/src/core/ir/index.ts";
import { createTranslation } from "../../operator/src/gatewayapi/index.ts";
import { gatewayClass, joinDocuments, service } from "../e2e/support/manifests.ts";
import { manifest } from "../explain/support/tables.ts";
import { createWorld } from "../support/translation.ts";

const to = (name: string) => ({ name, port: 80 });
const settings = (spec: object) => manifest("MeshConfig", "team-a/own", spec);
const gateway = (name: string, more: object = {}) =>
  manifest("Gateway", `team-a/${name}`, {
    gatewayClassName: "gatewright",
    listeners: [{ name: "web", port: 80, protocol: "HTTP" }],
    ...more,
  });
const route = (rule: object, gateways = ["retrying"]) =>
  manifest("HTTPRoute", "team-a/app", {
    parentRefs: gateways.map((name) => ({ name })),
    rules: [{ backendRefs: [to("app")], ...rule }],
  });

/** The clusters that exist after each edit, which must be exactly those that Envoys get. */
function clustersAfter(...edits: readonly string[]): readonly string[] {
  const { ir, apply, place } = createWorld(createTranslation);
  const infrastructure = { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } };
  apply(
    joinDocuments(
      gatewayClass,
      settings({ routeDefaults: { http: { retry: { attempts: 3 } } } }),
      gateway("retrying", { infrastructure }),
      gateway("plain"),
      ...["app", "other"].map((name) => service(name, [{ port: 3000 }])),
    ),
  );
  for (const name of ["retrying", "plain"]) place(`team-a/${name}`);
  for (const edit of edits) {
    apply(edit);
    const used = new Set([...ir.clusterUses.keys()].map((key) => parseResourceUseKey(key).name));
    assert.deepEqual(new Set(ir.clusters.keys()), used);
  }
  return [...ir.clusters.keys()].toSorted();
}

describe("the clusters of a route at a Gateway with a default retry", () => {
  const [plain, retried] = ["team-a/app|80", "team-a/app|80|rule-retries"];

  it("have no unused twin", () => assert.deepEqual(clustersAfter(route({})), [retried]));

  it("include the plain one while another Gateway needs it", () =>
    assert.deepEqual(clustersAfter(route({}), route({}, ["retrying", "plain"])), [plain, retried]));

  it("follow the default when it goes", () => {
    const onlyTimeout = settings({ routeDefaults: { http: { timeouts: { request: "5s" } } } });
    assert.deepEqual(clustersAfter(route({}), onlyTimeout, settings({})), [plain]);
  });

  it("include those of mirrors and of the servers of filters", () => {
    const filters = [
      { type: "RequestMirror", requestMirror: { backendRef: to("app") } },
      { type: "ExternalAuth", externalAuth: { protocol: "HTTP", http: {}, backendRef: to("other") } },
    ];
    assert.deepEqual(clustersAfter(route({ filters })), [plain, retried, "team-a/other|80"]);
  });

  it("include those of standbys", () => {
    const policy = manifest("ServicePolicy", "team-a/app", { targetRefs: [{ name: "app" }], failover: [to("other")] });
    assert.ok(clustersAfter(route({}), policy).some((name) => name.startsWith("team-a/other|")));
  });
});
