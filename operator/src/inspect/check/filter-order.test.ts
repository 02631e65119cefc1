import assert from "node:assert/strict";
import { check } from "./check.ts";

const header = { name: "X-Role", value: "guest" };

const specs = {
  limit: { localRateLimit: { requests: 1 } },
  login: { forwardAuth: { backendRef: { name: "app", port: 80 } } },
  admins: { rbac: { policies: [{ name: "a", permissions: [{ header: { name: "x-role", value: "admin" } }] }] } },
  office: { rbac: { policies: [{ name: "a", permissions: [{ pathPrefix: "/" }] }] } },
  role: { headerMutation: { request: { set: [header] } } },
  gzip: { compression: { algorithm: "Gzip" } },
};

const modifier = { type: "RequestHeaderModifier", requestHeaderModifier: { set: [header] } };

function warnings(...written: readonly (keyof typeof specs | typeof modifier)[]): readonly string[] {
  const filters = written.map((name) =>
    typeof name === "string"
      ? { type: "ExtensionRef", extensionRef: { group: "config.aether.io", kind: "HTTPFilter", name } }
      : name,
  );
  const objects = [
    ["v1", "Service", "app", { ports: [{ port: 80 }] }],
    ["gateway.networking.k8s.io/v1", "HTTPRoute", "app", { parentRefs: [{ name: "gw" }], rules: [{ filters }] }],
    ...Object.entries(specs).map(([name, spec]) => ["config.aether.io/v1", "HTTPFilter", name, spec] as const),
  ] as const;
  const text = objects
    .map(([apiVersion, kind, name, spec]) =>
      JSON.stringify({ apiVersion, kind, metadata: { name, namespace: "a" }, spec }),
    )
    .join("\n---\n");
  const { findings } = check([{ name: "a.yaml", bytes: Buffer.from(text) }], {
    channel: "experimental",
    isComplete: false,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "gatewright",
    rootNamespace: "gatewright-system",
    nowMs: 0,
  });
  assert.deepEqual(
    findings.filter(({ severity }) => severity === "error"),
    [],
  );
  return findings.filter(({ rule }) => rule === "filter-order").map(({ field, message }) => `${field}: ${message}`);
}

describe("check: the order of a rule's filters", () => {
  it("warns if a limit counts what an earlier guard refuses", () =>
    assert.deepEqual(warnings("office", "limit"), [
      "spec.rules[0].filters[1]: HTTPFilter limit runs before HTTPFilter office, which is written first, so the limit also counts the requests that HTTPFilter office refuses",
    ]));

  it("warns if a guard misses an earlier change of a header", () => {
    assert.match(
      warnings("role", "login").join(),
      /login runs before HTTPFilter role.* sees x-role as the client sent it$/,
    );
    assert.match(
      warnings(modifier, "admins").join(),
      /admins runs before RequestHeaderModifier.* sees x-role as the client sent it$/,
    );
  });

  it("warns if a guard sees a later change of a header", () =>
    assert.match(warnings("admins", "role").join(), /so HTTPFilter admins sees x-role as HTTPFilter role leaves it$/));

  it("is silent if filters run as written, or their order has no effect", () => {
    assert.deepEqual(warnings("limit", "login", "role", "admins"), []);
    assert.deepEqual(warnings("login", "limit"), []);
    assert.deepEqual(warnings(modifier, "office", "role", "gzip"), []);
  });
});
