// The worked example at the top of operator/src/access/index.ts is what Envoy gets.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { planRoutes } from "../../operator/src/access/index.ts";
import { manifest } from "../explain/support/tables.ts";
import { gateway, login, route, rule } from "../review/support/site.ts";
import { translatedOf } from "../review/support/versions.ts";

describe("the example of the folder access", () => {
  it("lists the planned routes in their order", () => {
    const rewrite = {
      type: "URLRewrite",
      urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" } },
    };
    const paths = ["/admin", "/de", "/"];
    const rules = [rule("/admin", "app", ["login"]), { ...rule("/de"), filters: [rewrite] }, rule("/")];
    const service = manifest("Service", "shop/app", { ports: [{ name: "http", port: 80 }] });
    const { virtualHosts } = translatedOf(service + gateway + login + route("shop/shop", rules)).ir;
    const host = [...virtualHosts.keys()].map((key) => virtualHosts.get(key)).find((each) => each?.routes.length === 3);
    const planned = planRoutes(host ?? assert.fail()).map(
      ({ index, hasBorrowed, refusal }) =>
        refusal ?? `${paths[index]}${hasBorrowed ? ", with /admin's basicAuth" : ""}`,
    );
    const source = readFileSync(new URL("../../operator/src/access/index.ts", import.meta.url), "utf8");
    const [, table = ""] = /decided in\n([^]*?)\n\/\/\n/.exec(source) ?? [];
    assert.deepEqual(
      table.split("\n").map((line) => line.split(/ {3,}/)[2]),
      planned,
    );
  });
});
