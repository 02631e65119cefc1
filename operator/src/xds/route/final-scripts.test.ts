import assert from "node:assert/strict";
import { nodesConfiguration, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { createFilterLayout } from "../filters/index.ts";
import { finalScriptsOfHost, withFinalScripts } from "./final-scripts.ts";
import { buildRoute } from "./route.ts";

const origin = { kind: "HTTPRoute", namespace: "shop", name: "app" } as const;

const plain: Route = {
  name: "shop/app/0/0",
  origin,
  match: { path: { kind: "prefix", value: "/" }, headers: [], queryParams: [] },
  action: { kind: "forward", backends: [{ cluster: "shop/app/80", weight: 1 }], mirrors: [] },
};

const cached: Route = {
  ...plain,
  filters: [{ filter: "cache", config: { sharesAfterLogin: false, version: "" }, origin }],
};

const host: VirtualHost = {
  proxy: "shop/web",
  routeTable: "shop/web|80",
  host: "*",
  routes: [cached, plain],
  filterSettings: { cache: { maxBytes: 2, maxBodyBytes: 1 } },
};

function entriesOf(route: Route, of = host): readonly string[] {
  const layout = createFilterLayout(of);
  const routes = withFinalScripts(buildRoute(route, layout), route, of, layout);
  return [
    finalScriptsOfHost(of, layout),
    ...routes.map(({ typedPerFilterConfig = {} }) => typedPerFilterConfig),
  ].flatMap(Object.keys);
}

describe("withFinalScripts()", () => {
  it("configures only the entry of final scripts, and only for the route with a cache", () =>
    assert.deepEqual(
      [entriesOf(cached), entriesOf(plain)],
      [["gatewright.last/http-80", "gatewright.cache/script"], []],
    ));

  it("does nothing on a host for which the filter has no script, as a cache in the mesh", () =>
    assert.deepEqual(entriesOf(cached, { ...host, proxy: nodesConfiguration }), []));
});
