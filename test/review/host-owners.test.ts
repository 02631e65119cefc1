import assert from "node:assert/strict";
import type { HostOwner } from "@gatewright/crd-types/config/v1";
import { diffAsText } from "../../operator/src/inspect/review/index.ts";
import { ask, askAbout, tablesOf } from "../explain/support/tables.ts";
import { basicsOf, onPath, sharedGateway, teamFilter, teamListeners, teamRoute } from "../support/team-objects.ts";
import { filterRef, type Manifest } from "../support/manifest.ts";
import { diffOf, exposureOf, findingsOf } from "./support/versions.ts";

const hostnames = ["shop.test"];
const shop = { hostname: "shop.test", namespaces: ["shop"] };
const guest = { hostname: "shop.test", namespaces: ["pay"], pathPrefixes: ["/api"] };
const nobody = { hostname: "*", namespaces: [] };
const basics = ["shop", "blog", "pay"].flatMap((team) => basicsOf(team));
const site = teamRoute("shop/site", { hostnames, rules: [onPath("/shop")] });

const textOf = (list: readonly HostOwner[] | undefined, more: readonly Manifest[] = [], own?: readonly HostOwner[]) =>
  [...sharedGateway([{ protocol: "HTTP", port: 80 }], list, own), ...basics, site, ...more]
    .map((object) => JSON.stringify(object))
    .join("\n---\n");

describe("hostOwners in check", () => {
  const found = (...parts: Parameters<typeof textOf>) =>
    findingsOf(textOf(...parts))
      .filter(({ message }) => /hostOwners|matches no listener/.test(message))
      .map(({ severity, rule, field }) => `${severity} ${rule} ${field}`);

  it("reports a refused route, a lost hostname, a refused listener and a contradiction, each once", () => {
    assert.deepEqual(found([shop]), []);
    assert.deepEqual(found([shop], [teamRoute("blog/r", { hostnames })]), [
      "error NotAllowedByListeners spec.parentRefs[0]",
    ]);
    assert.deepEqual(found([shop], [teamRoute("blog/r", { hostnames: ["blog.test", ...hostnames] })]), [
      "warning foreign-host spec.hostnames[1]",
    ]);
    assert.deepEqual(
      found([shop], [teamListeners("blog/s", [{ protocol: "HTTP", port: 80, hostname: "shop.test" }])]),
      ["error HostnameNotAllowed spec.listeners[0].hostname"],
    );
    assert.deepEqual(found([shop, nobody, { ...nobody, namespaces: ["blog"] }]), ["error Invalid spec.hostOwners[2]"]);
  });

  it("reports the callback of a guest's login outside of its prefixes", () => {
    const login = (paths: object) => [
      teamFilter("pay/login", { oidc: { issuer: "https://id.test", clientID: "pay", ...paths } }),
      teamRoute("pay/r", { hostnames, rules: [{ ...onPath("/api"), filters: [filterRef("login")] }] }),
    ];
    assert.match(found([shop, guest], login({})).join(), /error Conflicted spec.oidc.callbackPath/);
    assert.deepEqual(found([shop, guest], login({ callbackPath: "/api/back", logoutPath: "/api/out" })), []);
  });
});

describe("hostOwners in diff", () => {
  const losses = (before: readonly HostOwner[], after: readonly HostOwner[] | undefined, own?: readonly HostOwner[]) =>
    diffOf(textOf(before), textOf(after, [], own))
      .changes.filter(({ kinds }) => kinds.includes("lost-guard"))
      .map(({ url, remarks }) => `${url}: ${remarks.join("; ").replaceAll("hostOwners now lets ", "")}`);

  it("reports a weaker list as a lost guard, although no request changes", () => {
    assert.deepEqual(losses([shop], undefined), ["shop.test: every namespace use the host"]);
    assert.deepEqual(losses([shop, nobody], [shop]), ["*: every namespace use the host"]);
    assert.deepEqual(losses([shop], [{ ...shop, namespaces: ["shop", "blog"] }]), [
      "shop.test: namespace blog use the host",
    ]);
    assert.deepEqual(losses([shop], [shop, { ...guest, hostname: "*" }]), [
      "shop.test: namespace pay use /api of the host",
    ]);
    const wildcard = { ...shop, hostname: "*.test" };
    assert.deepEqual(losses([wildcard], [wildcard, { hostname: "a.test", namespaces: ["blog"] }]), [
      "a.test: namespace blog use the host",
    ]);
    const result = diffOf(textOf([shop]), textOf([]));
    assert.deepEqual(result.counts, { "lost-guard": 1 });
    assert.match(
      diffAsText(result),
      /^Lost guard:\n {2}shop.test \(all ports\) at Gateway team-a\/gw\n.*\n {2}cause +MeshConfig /,
    );
  });

  it("accepts a stricter list, a list that moves to the Gateway, and the first owner of a closed host", () => {
    assert.deepEqual(losses([shop, guest], [nobody, { ...guest, pathPrefixes: ["/api/v1"] }, shop]), []);
    assert.deepEqual(losses([shop], undefined, [shop]), []);
    assert.deepEqual(losses([shop, nobody], [shop, nobody, { hostname: "blog.test", namespaces: ["blog"] }]), []);
  });
});

describe("hostOwners in exposure", () => {
  it("lists no foreign route for a host, and says whether a shared host has an owner", () => {
    const more = [teamRoute("blog/all", {}), teamRoute("pay/r", { hostnames, rules: [onPath("/api")] })];
    assert.deepEqual(exposureOf(textOf([shop, guest], more)).sharedHosts, [
      { host: "shop.test", namespaces: ["pay", "shop"], hasOwner: true },
    ]);
    assert.deepEqual(exposureOf(textOf(undefined, more)).sharedHosts, [
      { host: "shop.test", namespaces: ["blog", "pay", "shop"] },
    ]);
  });
});

describe("hostOwners in explain", () => {
  it("says why the routes of others do not get a request", async () => {
    const tables = await tablesOf(
      textOf(
        [shop, guest],
        [
          teamRoute("blog/all", {}),
          teamRoute("blog/both", { hostnames: ["blog.test", ...hostnames] }),
          teamRoute("blog/copy", { hostnames }),
          teamRoute("pay/all", {}),
        ],
      ),
    );
    const lost = ask(tables, "http://shop.test/other").lost.map(({ route, text }) => `${route}: ${text}`);
    assert.deepEqual(lost.slice(0, 4), [
      "blog/all: hostOwners does not give shop.test to namespace blog",
      "blog/both: hostOwners does not give shop.test to namespace blog",
      "blog/copy: is not attached: hostOwners of Gateway team-a/gw does not give shop.test to namespace blog [NotAllowedByListeners]",
      "pay/all: hostOwners gives namespace pay only /api of shop.test, and the route matches more",
    ]);
  });

  it("follows a request past another team's listener for a wildcard", async () => {
    const set = teamListeners("blog/set", [{ protocol: "HTTP", port: 80, hostname: "*.test" }]);
    const tables = await tablesOf(textOf([shop], [set, teamRoute("blog/all", { set: "blog/set" })]));
    assert.match(ask(tables, "http://shop.test/shop").summary, /^HTTPRoute shop\/site/);
    assert.match(ask(tables, "http://blog.test/shop").summary, /^HTTPRoute blog\/all/);
    assert.match(askAbout(tables, "gateway/team-a/gw").summary, / on 2 listeners/);
  });
});
