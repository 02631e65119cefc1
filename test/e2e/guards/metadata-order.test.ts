// A guard that denies by metadata or filter state gets it from the filter that writes it, on a real Envoy.
import assert from "node:assert/strict";
import { filterRef, manifestText, opaque } from "../../support/manifest.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
const denying = (principal: object) =>
  opaque("rbac", "RBACPerRoute", {
    rbac: { rules: { action: "DENY", policies: { p: { permissions: [{ any: true }], principals: [principal] } } } },
  });
const acme = { stringMatch: { exact: "acme" } };
const matcher = { filter: "shop", path: [{ key: "tenant" }], value: acme };
const byMetadata = denying({ metadata: matcher });
const pair = { metadataNamespace: "shop", key: "tenant" };
const fromHeader = {
  headerToMetadata: { rules: [{ header: "x-tenant", metadataNamespace: "shop", metadataKey: "tenant" }] },
};
const state = { objectKey: "tenant", factoryKey: "envoy.string" };
const script = `function envoy_on_request(handle)
  handle:streamInfo():dynamicMetadata():set("shop", "tenant", handle:headers():get("x-tenant"))
end`;

/** Each filter that stores the tenant of a request, with the guard that denies `acme` by it. */
const writers: Readonly<Record<string, readonly [writer: object, guard: object]>> = {
  header: [fromHeader, byMetadata],
  sourced: [fromHeader, denying({ sourcedMetadata: { metadataMatcher: matcher } })],
  json: [
    opaque("json_to_metadata", "JsonToMetadata", {
      requestRules: { rules: [{ selectors: [{ key: "tenant" }], onPresent: pair }] },
    }),
    byMetadata,
  ],
  state: [
    opaque("set_filter_state", "Config", {
      onRequestHeaders: [{ ...state, formatString: { textFormatSource: { inlineString: "%REQ(x-tenant)%" } } }],
    }),
    denying({ filterState: { key: "tenant", ...acme } }),
  ],
  script: [{ lua: { inlineCode: script } }, byMetadata],
};
const names = ["rbac", "header_to_metadata", "json_to_metadata", "set_filter_state", "set_metadata", "basic_auth"];

for (const hasExtension of [false, true])
  describe(`a guard that decides by metadata${hasExtension ? ", with an extension of phase AUTHZ" : ""}`, function () {
    this.timeout(120_000);
    const { add, ask, filter, object, route, status } = useCaseGateway([], "HTTP/1.1", undefined, {
      extensionFilters: { allowed: names.map((name) => `envoy.filters.http.${name}`) },
      trafficExtensions: { luaNamespaces: ["team-a"] },
    });
    const listing = (name: string, ...filters: readonly string[]) =>
      route(name, [{ filters: filters.map(filterRef), ...to("app") }]);
    const onRoute = (name: string) => ({ targetRefs: [{ kind: "HTTPRoute", name }] });
    const answerTo = async (name: string, tenant: string, more = {}) => {
      const headers = { "x-tenant": tenant, "content-type": "application/json", ...more };
      return (await ask(name, "/", { method: "POST", headers, body: JSON.stringify({ tenant }) })).status;
    };
    const answers = async (name: string, more = {}) => [
      await answerTo(name, "acme", more),
      await answerTo(name, "other", more),
    ];
    for (const [name, [writer, guard]] of Object.entries(writers)) {
      filter(name, writer);
      filter(`${name}-guard`, { ...guard, ...onRoute(name) });
    }

    if (hasExtension) {
      const spec = { phase: "AUTHZ", lua: { inlineCode: "function envoy_on_request() end" } };
      add(manifestText("TrafficExtension", "idle", { spec }));
      object("v1", "Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } });
      filter("users", { basicAuth: { usersFrom: { name: "users" } } });
      listing("json", "json", "users");
      it("does not run early with a login, ahead of a writer that cannot", async () => {
        assert.deepEqual(await answers("json", { authorization: `Basic ${btoa("ann:secret")}` }), [403, 200]);
      });
      return;
    }

    for (const name of Object.keys(writers)) {
      listing(name, name);
      it(`waits, if it targets the route, for a listed writer: ${name}`, async () => {
        assert.deepEqual(await answers(name), [403, 200]);
      });
    }

    const fixed = { metadata: [{ metadataNamespace: "shop", value: { tenant: "acme" } }] };
    filter("fixed", { ...opaque("set_metadata", "Config", fixed), ...onRoute("fixed") });
    filter("fixed-guard", { ...byMetadata, ...onRoute("fixed") });
    listing("fixed");
    it("waits for a writer that targets the same route", async () => {
      assert.deepEqual(await answers("fixed"), [403, 403]);
    });

    filter(
      "cookie",
      opaque("header_to_metadata", "Config", { requestRules: [{ cookie: "t", onHeaderPresent: pair }] }),
    );
    filter("both-guard", { ...byMetadata, ...onRoute("both") });
    listing("both", "cookie", "script");
    it("waits for each of two writers", async () => {
      assert.deepEqual(await answers("both"), [403, 200]);
    });

    filter("guard", byMetadata);
    listing("right", "header", "guard");
    listing("wrong", "guard", "header");
    it("decides behind its writer in a list, and is never served before it", async () => {
      assert.deepEqual(await answers("right"), [403, 200]);
      assert.deepEqual(await answers("wrong"), [500, 500]);
      const advice = /move HTTPFilter header before HTTPFilter guard: HTTPFilter guard depends on metadata shop:tenant/;
      assert.match(JSON.stringify(await status("HTTPRoute", "wrong")), advice);
    });
  });
