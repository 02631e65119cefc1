import assert from "node:assert/strict";
import { ask, manifest } from "../explain/support/tables.ts";
import { gateway, route, rule } from "../review/support/site.ts";
import { translatedOf } from "../review/support/versions.ts";
import { extension, extensionClass, root } from "../support/extension-manifests.ts";

const dynamicModule = { url: "oci://example.com/auth:v1", sha256: "0".repeat(64), filterName: "auth" };

/** The rule that gets `/admin;x`, if the rules `/admin` and `/` have these overrides of a module. */
function ruleFor(ofAdmin: readonly string[], ofAll: readonly string[]): string | undefined {
  const text = [
    extensionClass({ modules: { enabled: true } }),
    extension("auth", { phase: "AUTHZ", dynamicModule }),
    gateway,
    manifest("HTTPFilter", `${root}/strict`, { moduleOverride: { name: "auth", filterConfig: { role: "admin" } } }),
    route(`${root}/shop`, [rule("/admin", "app", ofAdmin), rule("/", "app", ofAll)]),
  ].join("\n---\n");
  return ask(translatedOf(text), "GET http://shop.io/admin;x").route;
}

describe("a rule's own configuration of a module", () => {
  const open = `${root}/shop/1/0`;

  it("cannot be skipped by a parameter in the path", () => assert.notEqual(ruleFor(["strict"], []), open));

  it("takes no request from a rule with the same configuration", () =>
    assert.equal(ruleFor(["strict"], ["strict"]), open));
});
