// docs/reference/commands/check.md#acknowledge-a-warning. `warnings.test.ts` acknowledges each warning in a status.
import assert from "node:assert/strict";
import { manifest, tablesOf } from "../explain/support/tables.ts";
import { manifestText } from "../support/manifest.ts";
import { acknowledging } from "./support/acknowledged.ts";
import { gateway, route, rule, script } from "./support/site.ts";
import { diffOf, findingsOf } from "./support/versions.ts";

const modifier = {
  type: "RequestHeaderModifier",
  requestHeaderModifier: { set: [{ name: "a", value: "%START_TIME%" }] },
};

/** The routes of two namespaces have the same warning, and one has a second. */
const site = [
  gateway,
  ...["shop", "blog"].map((namespace) => manifest("Service", `${namespace}/app`, { ports: [{ port: 80 }] })),
  manifestText("Namespace", { name: "blog" }),
  route("shop/cart", [rule("/", "app", [modifier]), rule("/empty", "")]),
  route("blog/posts", [rule("/", "app", [modifier])], "blog.io"),
].join("");

const rulesIn = (text: string) =>
  findingsOf(text)
    .map(({ name, rule: id }) => `${name} ${id}`)
    .toSorted();
const statusIn = async (text: string, name: string) =>
  JSON.stringify((await tablesOf(text)).statuses.get(name)?.status);

describe("the annotation gatewright.dev/acknowledge", () => {
  const all = ["cart literal-variable", "cart no-backend", "posts literal-variable"];

  it("silences the named warnings of its own object", async () => {
    assert.deepEqual(rulesIn(acknowledging(site, "literal-variable", "cart")), all.slice(1));
    const both = acknowledging(site, " no-backend,literal-variable\n", "cart");
    assert.deepEqual(rulesIn(both), all.slice(2));
    assert.doesNotMatch(await statusIn(both, "HTTPRoute shop/cart"), /requestHeaderModifier/);
    assert.match(await statusIn(both, "HTTPRoute blog/posts"), /requestHeaderModifier/);
  });

  it("has no effect from a Gateway, a Service or a Namespace", () => {
    for (const name of ["web", "app", "blog"])
      assert.deepEqual(rulesIn(acknowledging(site, "literal-variable", name)), all);
  });

  it("silences no error", () => {
    const broken = site + route("shop/port", [{ backendRefs: [{ name: "app", port: 81 }] }], "port.io");
    assert.ok(rulesIn(acknowledging(broken, "BackendNotFound", "port")).includes("port BackendNotFound"));
  });

  it("changes no request", () => {
    assert.deepEqual(diffOf(site, acknowledging(site, "literal-variable")), diffOf(site, site));
  });

  it("warns once of an unknown name, and still applies the others", async () => {
    const text = acknowledging(
      site,
      "literal-variable, HiddenRule, bypassed-guard, filter-order, open-default",
      "posts",
    );
    assert.deepEqual(rulesIn(text), [...all.slice(0, 2), "posts unknown-acknowledgement"]);
    assert.match(
      await statusIn(text, "HTTPRoute blog/posts"),
      /"metadata.annotations\S+ no warning has the name \\"HiddenRule\\";/,
    );
  });

  it("keeps the signature of an extension's status", async () => {
    const text = acknowledging(site + script("io.open()"), "script", "script");
    assert.match(
      await statusIn(text, "TrafficExtension gatewright-system/script"),
      /"accepted \(gatewright.dev\/gateway-controller\)"/,
    );
  });
});
