// Only the filters that can write a header run between the scripts that protect headers:
// operator/src/gatewayapi/routes/guards/README.md.
import assert from "node:assert/strict";
import { classWith, ask as explain, manifest, tablesOf } from "../../explain/support/tables.ts";
import { allowing, gatewayWith, listener, route as routeOfShop, rule } from "../../review/support/site.ts";
import { filterRef, opaque } from "../../support/manifest.ts";
import { useCaseGateway } from "../support/case-gateway.ts";
import { joinDocuments, service } from "../support/manifests.ts";
const always = { defaultValue: { numerator: 100 } };
const forgery = { header: { key: "x-user", value: "admin" }, appendAction: "OVERWRITE_IF_EXISTS_OR_ADD" };
const local = allowing("127.0.0.0/8");

const reading = {
  rbac: local,
  csrf: opaque("csrf", "CsrfPolicy", { filterEnabled: always }),
  "body-limit": { bodyLimit: { maxSize: "1Mi" } },
  "local-limit": { localRateLimit: { requests: 100, per: "1m", perClient: { ipv6PrefixLength: 64 } } },
};
const writing = {
  mutation: opaque("header_mutation", "HeaderMutationPerRoute", {
    mutations: { requestMutations: [{ append: forgery }] },
  }),
  "marking-limit": opaque("local_ratelimit", "LocalRateLimit", {
    statPrefix: "marking",
    tokenBucket: { maxTokens: 1, fillInterval: "3600s" },
    filterEnabled: always,
    requestHeadersToAddWhenNotEnforced: [forgery],
  }),
  // A request that skips a guard by its path loses `x-original-url`.
  excepting: { ...local, except: [{ path: { value: "/public" } }] },
};
const specs = { ...reading, ...writing };
const lists = [...Object.keys(specs).map((name) => [name]), Object.keys(reading), ["rbac", "mutation"]];
const onlyReads = (list: readonly string[]) => list.every((name) => name in reading);

const users = { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } };
const authorization = `Basic ${btoa("ann:secret")}`;
const login = (forwardUserHeader: string, target: object) => ({
  basicAuth: { usersFrom: { name: "users" }, forwardUserHeader },
  targetRefs: [target],
});

for (const header of ["x-user", "x-original-url"])
  describe(`the header ${header} of a listener's authentication`, function () {
    this.timeout(120_000);
    const { ask, filter, object, route } = useCaseGateway(["rbac", "csrf", "local_ratelimit", "header_mutation"]);
    const tried = header === "x-user" ? lists : [["excepting"]];
    object("v1", "Secret", "users", users);
    const target = { kind: "Gateway", name: "gw", sectionName: "http" };
    filter("login", { ...login(header, target), except: [{ hostnames: ["app.example"] }] });
    for (const [name, spec] of Object.entries(specs)) filter(name, spec);
    const spellings = [header, header.replaceAll("-", "_"), header.replaceAll("-", ".")];
    const headers = { authorization, ...Object.fromEntries(spellings.map((name) => [name, "admin"])) };

    for (const list of tried) {
      route(list.join("-"), [rule("/", "app", list)]);
      it(`reaches the backend unchanged after ${list.join(", ")}`, async () => {
        // The limit writes its header from the second request on.
        for (const path of ["/", "/", "/public"]) {
          const { echo } = await ask(list.join("-"), path, { headers });
          const received = Object.entries(echo?.headers ?? {}).filter(([name]) => spellings.includes(name));
          assert.deepEqual(received, [[header, "ann"]]);
        }
      });
    }
  });

describe("the scripts that protect headers", function () {
  this.timeout(60_000);
  const allowed = ["rbac", "csrf", "body_size_limit", "local_ratelimit", "header_mutation", "basic_auth"];
  const common = joinDocuments(
    classWith("own", { extensionFilters: { allowed: allowed.map((name) => `envoy.filters.http.${name}`) } }),
    gatewayWith([listener("HTTP", 80)], { gatewayClassName: "own", allowedListeners: { namespaces: { from: "All" } } }),
    ...Object.entries(specs).map(([name, spec]) => manifest("HTTPFilter", `shop/${name}`, spec)),
    manifest("Secret", "edge/users", users),
    service("app", [{ port: 3000 }], "shop"),
  );
  const ofGateway = manifest("HTTPFilter", "edge/login", login("x-user", { kind: "Gateway", name: "web" }));

  async function stepsWith(...documents: readonly string[]): Promise<string> {
    const tables = await tablesOf(joinDocuments(common, ...documents));
    const { steps } = explain(tables, "http://shop.io/", { headers: [`authorization: ${authorization}`] });
    const text = steps.map((step) => step.text).join("\n");
    assert.match(text, /127\.0\.0\.1:3000/);
    return text;
  }

  const places = {
    rule: (list: readonly string[]) => [routeOfShop("shop/shop", [rule("/", "app", list)])],
    backendRef: (list: readonly string[]) => [
      routeOfShop("shop/shop", [{ backendRefs: [{ name: "app", port: 80, filters: list.map(filterRef) }] }]),
    ],
    ListenerSet: (list: readonly string[]) => [
      manifest("ListenerSet", "shop/set", {
        parentRef: { name: "web", namespace: "edge" },
        listeners: [listener("HTTP", 80, { hostname: "shop.io", filters: { requests: list.map(filterRef) } })],
      }),
      routeOfShop("shop/shop", [rule("/")], "shop.io", { parentRefs: [{ kind: "ListenerSet", name: "set" }] }),
    ],
  };
  for (const [place, documentsFor] of Object.entries(places))
    it(`run on a ${place} only around filters that can write a header`, async () => {
      for (const list of lists)
        assert.equal(
          /restores x-user/.test(await stepsWith(ofGateway, ...documentsFor(list))),
          !onlyReads(list),
          list.join(),
        );
    });

  it("still hide the header of another namespace's Service from a filter that only reads", async () => {
    const steps = await stepsWith(
      service("app", [{ port: 3000 }], "edge"),
      manifest("HTTPFilter", "edge/login", login("x-user", { name: "app" })),
      manifest("ReferenceGrant", "edge/shop", {
        from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "shop" }],
        to: [{ group: "", kind: "Service" }],
      }),
      routeOfShop("shop/shop", [
        rule("/", "", ["rbac"], { backendRefs: [{ name: "app", namespace: "edge", port: 80 }] }),
      ]),
    );
    assert.match(steps, /the route's filters do not get x-user/);
  });
});
