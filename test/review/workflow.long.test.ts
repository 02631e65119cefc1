// Runs the step `Review` of the workflow in docs/guides/gitops.md, on objects as a renderer of Flux writes them.
import assert from "node:assert/strict";
import { manifest } from "../explain/support/tables.ts";
import { release } from "./support/gitops.ts";
import { basicAuth, gateway, gatewayWith, listener, parentRefs, route, rule } from "./support/site.ts";
import { runReviewStep } from "./support/workflow.ts";

const labels = { "helm.toolkit.fluxcd.io/name": "admin", "helm.toolkit.fluxcd.io/namespace": "shop" };
const spec = { parentRefs, hostnames: ["admin...PLACEHOLDER_DOMAIN.."], rules: [rule("/")] };
const site = (tag: string) => gateway + release({ tag }) + manifest("HTTPRoute", "shop/admin", spec, { labels });
const login = manifest("HTTPFilter", "edge/login", { ...basicAuth, targetRefs: [{ kind: "Gateway", name: "web" }] });

const review = (edited: string): string => runReviewStep(site("1") + login, edited);

describe("the workflow of the guide to GitOps", function () {
  this.timeout(300_000);

  it("passes a new image tag", () => assert.match(review(site("2") + login), /^0 ### No request changes/));

  it("fails for a deleted login, with both reports", () =>
    assert.match(review(site("1")), /^1 ### .*lost guard: 1[^]*admin\.\$\{DOMAIN\}[^]*Not allowed: 1/));

  it("fails if an open route moves to another Gateway", () => {
    const at = (name: string) =>
      gateway +
      gatewayWith([listener("HTTP", 80)], {}, "public") +
      route("shop/shop", [rule("/")], "shop.io", { parentRefs: [{ name, namespace: "edge" }] });
    assert.match(runReviewStep(at("web"), at("public"), "- http://shop.io/*"), /^1 [^]*at Gateway edge\/public/);
  });
});
