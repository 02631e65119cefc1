// What `diff` and `explain` make of the settings for connections.
import assert from "node:assert/strict";
import { run } from "../explain/support/command.ts";
import { classWith, manifest } from "../explain/support/tables.ts";
import { manifestText } from "../support/manifest.ts";
import { filter, gateway, route, rule } from "./support/site.ts";
import { diffOf } from "./support/versions.ts";

const having = (name: string, value: string) => rule({ headers: [{ name, value }] }, "special");

const site = ({ clients = {}, ...policy }: Readonly<Record<string, unknown>>, ...rules: readonly object[]) =>
  classWith("gatewright", { clients }) +
  gateway +
  route("shop/shop", [...rules, rule("/")]) +
  manifest("ServicePolicy", "shop/app", { targetRefs: [{ name: "app" }], ...policy });

describe("the settings for connections", function () {
  this.timeout(60_000);
  const edits = {
    pingInterval: { http2: { pingInterval: "9s" } },
    maxConnectionAge: { maxConnectionAge: "1m" },
    Maglev: { loadBalancing: { algorithm: "Maglev", hashBy: [{ type: "Path" }] } },
    protocol: { protocol: "Auto" },
    routeTo: { routeTo: "ClusterIP" },
    maxConnections: { clients: { maxConnections: 9 } },
    sessionResumption: { clients: { tls: { sessionResumption: "Disabled" } } },
    stripHostPort: { clients: { stripHostPort: true } },
    expectContinue: { clients: { expectContinue: "Backend" } },
    httpsPorts: { clients: { httpsPorts: [80] } },
  };
  for (const [name, edit] of Object.entries(edits))
    it(`diff reports ${name}`, () => {
      const { changes, gaps } = diffOf(site({}), site(edit));
      assert.equal(("clients" in edit ? gaps : changes).length, 1);
    });

  it("diff reports a hash that chooses among backends, and their order", () => {
    const canary = (hashAcrossBackends: boolean, ...names: readonly string[]) =>
      site(
        { loadBalancing: { ...edits.Maglev.loadBalancing, hashAcrossBackends } },
        rule("/canary", "", [], { backendRefs: names.map((name) => ({ name, port: 80 })) }),
      );
    const sticky = canary(true, "app", "next");
    const changesFrom = (before: string) => JSON.stringify(diffOf(before, sticky).changes);
    assert.match(changesFrom(canary(false, "app", "next")), /hashAcrossBackends: false -> true/);
    assert.match(changesFrom(canary(true, "next", "app")), /a hash of path chooses among .*?app:80, .*?next:80/);
  });

  it("diff reports an edit of the ConfigMap with an error page", () => {
    const withPage = (page: string) =>
      site({}, rule("/shop", "app", ["sorry"])) +
      filter("sorry", { errorPages: { statuses: [503], bodyFrom: { name: "sorry", key: "page" } } }) +
      `---\n${manifestText("ConfigMap", { name: "sorry", namespace: "shop" }, { data: { page } })}\n`;
    assert.equal(diffOf(withPage("old"), withPage("new")).changes.length, 1);
  });

  const arrivals = [
    [{ httpsPorts: [80], maxConnections: 9 }, having("x-forwarded-proto", "https")],
    [{ httpsPorts: [80], proxyProtocol: "Required" }, having("x-forwarded-proto", "https")],
    [{ stripHostPort: true }, having("host", "shop.io")],
    [{ expectContinue: "Backend" }, having("expect", "100-continue")],
  ] as const;
  for (const [clients, special] of arrivals)
    it(`explain follows ${JSON.stringify(clients)}`, async () => {
      const args = ["http://shop.io/", "-", "-H", "host: shop.io:81", "-H", "expect: 100-continue"];
      assert.match((await run(args, site({ clients }, special))).text, /shop\/special/);
      assert.doesNotMatch((await run(args, site({}, special))).text, /shop\/special/);
    });
});
