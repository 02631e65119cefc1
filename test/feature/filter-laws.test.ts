// What statuses and commands say where filters do not do what their authors may expect: docs/reference/filter-laws.md
import assert from "node:assert/strict";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { filterRef } from "../support/manifest.ts";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { askAbout, classWith, manifest, tablesOf } from "../explain/support/tables.ts";
import { captureIo } from "../support/capture-io.ts";

const onGateway = { targetRefs: [{ kind: "Gateway", name: "gw" }] };
const onRoute = { targetRefs: [{ kind: "HTTPRoute", name: "app" }] };
const login = { basicAuth: { usersFrom: { name: "users" }, forwardUserHeader: "x-user" } };
const office = { rbac: { policies: [{ name: "office", principals: [{ cidr: "192.0.2.0/24" }] }] } };
const onlyRoot = {
  rbac: { policies: [{ name: "root", permissions: [{ header: { name: "x-user", value: "root" } }] }] },
};
const limit = (requests: number, more = {}) => ({ localRateLimit: { requests, per: "1m", ...more } });
const leaving = { except: [{ routes: [{ name: "app" }] }] };

const route = (name: string, filters: readonly string[] = []) =>
  manifest("HTTPRoute", `team-a/${name}`, {
    parentRefs: [{ name: "gw" }],
    rules: [
      {
        matches: [{ path: { value: `/${name}` } }],
        filters: filters.map(filterRef),
        backendRefs: [{ name: "app", port: 80 }],
      },
    ],
  });

/** A Gateway with the routes `app` and `other`. `app` lists the filters that have no target. */
const manifestsOf = (filters: Readonly<Record<string, object>>) =>
  joinDocuments(
    classWith("own", {}),
    manifest("Gateway", "team-a/gw", {
      gatewayClassName: "own",
      listeners: [{ name: "web", port: 80, protocol: "HTTP" }],
    }),
    service("app", [{ port: 3000 }]),
    manifest("Secret", "team-a/users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } }),
    route(
      "app",
      Object.entries(filters).flatMap(([name, spec]) => ("targetRefs" in spec ? [] : name)),
    ),
    route("other"),
    ...Object.entries(filters).map(([name, spec]) => manifest("HTTPFilter", `team-a/${name}`, spec)),
  );

async function statusOf(object: string, ...stated: Parameters<typeof manifestsOf>): Promise<string> {
  const { statuses } = await tablesOf(manifestsOf(...stated));
  return JSON.stringify(statuses.get(object.replace(" ", " team-a/"))?.status ?? assert.fail(object));
}

async function outputOf(command: string, filters: Readonly<Record<string, object>>): Promise<string> {
  const io = captureIo(manifestsOf(filters));
  await runCli([command, "-"], io);
  return io.written().replaceAll(/\s+/g, " ");
}

describe("the status of a filter", function () {
  this.timeout(60_000);
  const twoLogins = /both read the one header authorization.*add \{routes: \[\{name: app, namespace: team-a\}\]\}/;
  const looser = /no effect for HTTPRoute team-a\/app: limits add up/;
  const perClient = { perClient: {} };
  const cases: readonly (readonly [title: string, outer: object, own: object, warning: RegExp | undefined])[] = [
    ["a second password", { ...login, ...onGateway }, { ...login, ...onRoute }, twoLogins],
    [
      "a second password beside an exception for another path",
      { ...login, ...onGateway, except: [{ path: { value: "/app/ping" } }] },
      login,
      twoLogins,
    ],
    ["a password in place of the Gateway's", { ...login, ...onGateway, ...leaving }, login, undefined],
    ["a looser limit", { ...limit(10), ...onGateway }, limit(100), looser],
    ["a looser limit for each client", { ...limit(10), ...onGateway }, limit(100, perClient), looser],
    ["a larger total beside a limit for each client", { ...limit(10, perClient), ...onGateway }, limit(100), undefined],
    ["a stricter limit", { ...limit(10), ...onGateway }, limit(5), undefined],
    ["a limit in place of the Gateway's", { ...limit(10), ...onGateway, ...leaving }, limit(100), undefined],
    ["an address list in its phase", { ...login, ...onGateway }, { ...office, ...onGateway }, undefined],
    ["a guard that waits for the rule's login", login, { ...onlyRoot, ...onRoute }, undefined],
    [
      "a guard that cannot wait for it",
      login,
      { ...onlyRoot, ...onGateway },
      /sees x-user as the client sent it.*runs again/,
    ],
    [
      "a limit that cannot wait for it",
      login,
      { ...limit(3, { keys: { headers: ["X-User"] } }), ...onGateway },
      /a client can choose which counter/,
    ],
    [
      "an exception for a missing route",
      {},
      { ...login, ...onGateway, except: [{ routes: [{ name: "ap" }] }] },
      /spec.except\[0\].routes\[0\].*team-a\/ap does not exist/,
    ],
  ];
  for (const [title, outer, own, warning] of cases)
    it(`${warning ? "warns" : "does not warn"} of ${title}`, async () => {
      const filters = { ...(Object.keys(outer).length > 0 && { outer }), own };
      const status = await statusOf("HTTPFilter own", filters);
      if (warning) assert.match(status, warning);
      else assert.doesNotMatch(status, /"message":"[^"]/);
    });

  it("does not deny that a guard is in effect, if only one of its targets is missing", async () => {
    const targetRefs = [...onRoute.targetRefs, { kind: "HTTPRoute", name: "gone" }];
    const status = await statusOf("HTTPFilter own", { own: { ...login, targetRefs } });
    assert.match(status, /team-a\/gone does not exist.*in effect on some of its targets/);
    assert.doesNotMatch(status, /not in effect/);
  });
});

describe("a targeted object", function () {
  this.timeout(60_000);
  const affected = /HTTPFilterAffected","status":"True"[^}]*team-a\/own/g;
  for (const [object, target] of [
    ["HTTPRoute app", onRoute],
    ["Gateway gw", onGateway],
    ["Gateway gw", { targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "web" }] }],
  ] as const)
    it(`names the filter once, for ${JSON.stringify(target.targetRefs[0])}`, async () =>
      assert.equal((await statusOf(object, { own: { ...login, ...target } })).match(affected)?.length, 1));

  it("gets no status if it is a Service, and explain names the filters instead", async () => {
    const tables = await tablesOf(
      manifestsOf({
        named: { ...login, targetRefs: [{ name: "app" }] },
        other: { ...office, ...onRoute },
      }) +
        manifest("Service", "team-a/shop", { ports: [{ port: 80 }] }, { labels: { tier: "shop" } }) +
        manifest("HTTPFilter", "team-a/selecting", {
          ...office,
          targetSelectors: [{ kind: "Service", matchLabels: { tier: "shop" } }],
        }),
    );
    const filtersOf = (name: string) =>
      askAbout(tables, `service/team-a/${name}`).steps.flatMap(({ label, text }) =>
        label === "target of" ? text : [],
      );
    assert.deepEqual(["app", "shop"].map(filtersOf), [["HTTPFilter team-a/named"], ["HTTPFilter team-a/selecting"]]);
    assert.equal(tables.statuses.get("Service team-a/app"), undefined);
  });
});

describe("exceptions in commands", function () {
  this.timeout(60_000);
  for (const [clientCIDRs, family] of [
    [["0.0.0.0/0"], "IPv4"],
    [["128.0.0.0/1", "0.0.0.0/1"], "IPv4"],
    [["10.0.0.0/8", "::/0"], "IPv6"],
    [["0.0.0.0/1"], undefined],
  ] as const)
    it(`check ${family ? "warns" : "does not warn"} of ${clientCIDRs.join(" and ")}`, async () => {
      const output = await outputOf("check", { own: { ...login, ...onGateway, except: [{ clientCIDRs }] } });
      assert.equal(/matches every (\w+) address/.exec(output)?.[1], family);
    });

  it("exposure lists an excepted route as open, and the others as guarded", async () => {
    const output = await outputOf("exposure", { own: { ...login, ...onGateway, ...leaving } });
    assert.match(output, /open.*\/app.*guarded.*\/other/i);
  });
});
