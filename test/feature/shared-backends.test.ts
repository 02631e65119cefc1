// What a route of one namespace can do to the backend of another.
import assert from "node:assert/strict";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { manifest, tablesOf } from "../explain/support/tables.ts";

const withRule = (rule: object, more: string) =>
  tablesOf(
    joinDocuments(
      manifest("Gateway", "bank/gw", {
        gatewayClassName: "gatewright",
        listeners: [{ name: "web", port: 80, protocol: "HTTP", allowedRoutes: { namespaces: { from: "All" } } }],
      }),
      service("app", [{ port: 3000 }], "bank"),
      manifest("ReferenceGrant", "bank/shop", {
        from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "shop" }],
        to: [{ group: "", kind: "Service" }],
      }),
      manifest("HTTPRoute", "shop/shop", {
        parentRefs: [{ name: "gw", namespace: "bank" }],
        rules: [{ ...rule, backendRefs: [{ name: "app", namespace: "bank", port: 80 }] }],
      }),
      more,
    ),
  );

describe("a route to the backend of another namespace", () => {
  it("mirrors to its own copy of a cluster with a circuit breaker", async () => {
    const requestMirror = { backendRef: { name: "app", namespace: "bank", port: 80 } };
    const limit = { targetRefs: [{ name: "app" }], circuitBreaker: { maxRequests: 1 } };
    const filters = [{ type: "RequestMirror", requestMirror }];
    const { ir } = await withRule({ filters }, manifest("ServicePolicy", "bank/limit", limit));
    const [route] = [...ir.virtualHosts.keys()].flatMap((key) => ir.virtualHosts.get(key)?.routes ?? []);
    assert.ok(route?.action.kind === "forward");
    const clusters = [...route.action.backends, ...route.action.mirrors].map(({ cluster }) => cluster);
    assert.deepEqual(clusters, ["bank/app|80|for-shop", "bank/app|80|for-shop"]);
  });

  for (const [prefix, holds] of Object.entries({ "/public": true, "/admin": false }))
    it(`${holds ? "keeps" : "loses"} an exception by expression if it rewrites to ${prefix}`, async () => {
      const guard = manifest("HTTPFilter", "bank/office", {
        targetRefs: [{ kind: "Gateway", name: "gw" }],
        rbac: { action: "ALLOW", policies: [{ name: "office", principals: [{ cidr: "192.0.2.0/24" }] }] },
        except: [{ path: { type: "RegularExpression", value: "/?images/[a-z]+" } }, { path: { value: "/public" } }],
      });
      const urlRewrite = { path: { type: "ReplacePrefixMatch", replacePrefixMatch: prefix } };
      const rule = { matches: [{ path: { value: "/images" } }], filters: [{ type: "URLRewrite", urlRewrite }] };
      const status = JSON.stringify((await withRule(rule, guard)).statuses.get("HTTPFilter bank/office")?.status);
      assert.equal(status.includes("an exception is ignored"), !holds, status);
    });
});
