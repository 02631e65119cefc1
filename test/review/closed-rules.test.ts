// Each report gives the cause that closed a rule. test/e2e/laws/reports.property.test.ts tries the common causes at
// random; these are the cases that it does not draw.
import assert from "node:assert/strict";
import { redactExposureEntry } from "../../operator/src/inspect/dashboard/exposure.ts";
import { listExposureEntries } from "../../operator/src/inspect/review/index.ts";
import { filterRef, manifestText } from "../support/manifest.ts";
import { ask, askAbout, classWith, manifest, tablesOf } from "../explain/support/tables.ts";
import { warningsOfBoth } from "./support/same-warnings.ts";
import { exposureOf, findingsOf } from "./support/versions.ts";

const root = "gatewright-system";
const url = "http://shop.io/";

const site = (settings: object, rules: readonly object[] = [{ backendRefs: [{ name: "app", port: 80 }] }]) =>
  classWith("gatewright", settings) +
  manifest("Gateway", `${root}/edge`, {
    gatewayClassName: "gatewright",
    listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
  }) +
  manifest("Service", `${root}/app`, { ports: [{ port: 80 }] }) +
  manifest("HTTPRoute", `${root}/shop`, { parentRefs: [{ name: "edge" }], rules });

function invalidOverride(metadata = {}): string {
  const override = {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute",
    filter_config: { "@type": "type.googleapis.com/google.protobuf.Structure", value: {} },
  };
  const value = { typed_per_filter_config: { [`extensions.istio.io/trafficextension/${root}.auth`]: override } };
  const spec = { configPatches: [{ applyTo: "HTTP_ROUTE", patch: { operation: "MERGE", value } }] };
  return (
    manifest("TrafficExtension", `${root}/auth`, {
      phase: "AUTHZ",
      dynamicModule: { url: "oci://registry.test/auth:1", sha256: "a".repeat(64), filterName: "auth" },
    }) + manifestText("EnvoyFilter", "public", { spec }, { namespace: root, ...metadata })
  );
}

const rulesOn = (kind: string, text: string) =>
  findingsOf(text).flatMap((each) => (each.kind === kind ? `${each.severity} ${each.rule}: ${each.message}` : []));

describe("the cause of a closed rule", () => {
  const withModules = { modules: { enabled: true } };

  it("is a warning on an invalid override of a guard, and on the rules that it closes", async () => {
    const text = site(withModules) + invalidOverride();
    const cause = `the override of TrafficExtension ${root}/auth in EnvoyFilter ${root}/public is invalid`;
    assert.deepEqual(rulesOn("HTTPRoute", text), [`warning closed-rule: requests get 500: ${cause}`]);
    assert.match(rulesOn("EnvoyFilter", text).join(), /^warning closed-rule: .* the patch matches return 500$/);
    assert.deepEqual(exposureOf(text).lines[0]?.causes, [cause]);
    assert.ok(askAbout(await tablesOf(text), "httproute/shop").steps.some((step) => step.text.includes(cause)));
  });

  it("is acknowledged only by its own name", () => {
    const countWith = (rule: string) =>
      rulesOn(
        "EnvoyFilter",
        site(withModules) + invalidOverride({ annotations: { "gatewright.dev/acknowledge": rule } }),
      ).length;
    assert.deepEqual(["closed-rule", "no-effect"].map(countWith), [0, 1]);
  });

  it("is a guard without claims too, where the rule is closed for another reason", () => {
    const policies = [{ name: "guests", principals: [{ claim: { name: "role", value: "guest" } }] }];
    const rules = [{ filters: [filterRef("deny")], backendRefs: [{ name: "app", port: 80, weight: 0 }] }];
    const text = site({}, rules) + manifest("HTTPFilter", `${root}/deny`, { rbac: { action: "DENY", policies } });
    assert.deepEqual(
      warningsOfBoth(text).filter((each) => each.includes("claims")),
      [
        `HTTPRoute ${root}/shop spec.rules[0] [closed-rule] HTTPFilter ${root}/deny needs JWT claims, but no jwt or oidc runs before it`,
      ],
    );
  });

  it("is the budget for a route that exceeds it", async () => {
    const matches = Array.from({ length: 60 }, (_, at) => ({ path: { value: at === 0 ? "/" : `/${at}` } }));
    const set = [{ name: "x-large", value: "x".repeat(4_000) }];
    const filters = [{ type: "RequestHeaderModifier", requestHeaderModifier: { set } }];
    const rules = [{ matches, filters, backendRefs: [{ name: "app", port: 80 }] }];
    const text = site({ namespaceBudget: { configuration: "1Mi" } }, rules);
    assert.equal(ask(await tablesOf(text), url).response?.reason, "OverBudget");
    assert.match(exposureOf(text).lines[0]?.causes?.join() ?? "", /exceeds what is left of the budget/);
  });

  it("names no object on the dashboard that its viewer may not read", async () => {
    const listeners = [{ name: "http", port: 80, protocol: "HTTP", allowedRoutes: { namespaces: { from: "All" } } }];
    const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "edge" }];
    const tables = await tablesOf(
      manifest("Gateway", "infra/edge", { gatewayClassName: "gatewright", listeners }) +
        manifest("HTTPFilter", "infra/login", { targetRefs, basicAuth: { usersFrom: { name: "gone" } } }) +
        manifest("HTTPRoute", "shop/shop", { parentRefs: [{ namespace: "infra", name: "edge" }] }),
    );
    assert.deepEqual(
      listExposureEntries(tables).flatMap(
        (each) => redactExposureEntry(each, (_, namespace) => namespace === "shop")?.line.causes,
      ),
      ["an HTTPFilter of another namespace, which guards the listener, cannot be used; requests get 500"],
    );
  });

  it("is in the status of a mesh route whose parent has an invalid guard", async () => {
    const text =
      site({ mesh: { enabled: true } }) +
      manifest("Service", `${root}/front`, { clusterIP: "10.96.0.9", ports: [{ name: "http", port: 80 }] }) +
      manifest("HTTPFilter", `${root}/login`, {
        targetRefs: [{ name: "front" }],
        basicAuth: { usersFrom: { name: "gone" } },
      }) +
      manifest("GRPCRoute", `${root}/calls`, {
        parentRefs: [{ group: "", kind: "Service", name: "front" }],
        rules: [{ backendRefs: [{ name: "app", port: 80 }] }],
      }) +
      manifestText(
        "XMesh",
        { name: "mesh" },
        {
          spec: {
            controllerName: "gatewright.dev/gateway-controller",
            parametersRef: { group: "config.aether.io", kind: "MeshConfig", namespace: root, name: "gatewright" },
          },
        },
      );
    const { problems = [] } = (await tablesOf(text)).statuses.get(`GRPCRoute ${root}/calls`) ?? {};
    assert.deepEqual(
      problems.map(({ message }) => message),
      [`requests get 503: HTTPFilter ${root}/login, which guards the Service, is invalid`],
    );
  });
});
