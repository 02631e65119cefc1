import { AnySchema } from "@bufbuild/protobuf/wkt";
import type { ExtensionConfig, Route } from "../../operator/src/core/ir/index.ts";
import { createFilterLayout } from "../../operator/src/xds/filters/index.ts";
import { messageToJson } from "../../operator/src/core/proto/index.ts";
import type { StaticConfig } from "./envoy-validate.ts";

/** A listener with one route, which configures these entries. */
export function listenerWith(entries: readonly string[], perFilter: Readonly<Record<string, unknown>>): StaticConfig {
  const route = {
    match: { prefix: "/" },
    direct_response: { status: 404, body: { inline_string: JSON.stringify({ a: { b: "text ".repeat(40) } }) } },
    typed_per_filter_config: perFilter,
  };
  const composite = "type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite";
  const manager = {
    "@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
    stat_prefix: "test",
    route_config: { virtual_hosts: [{ name: "all", domains: ["*"], routes: [route] }] },
    http_filters: [
      ...entries.map((name) => ({ name, disabled: true, typed_config: { "@type": composite } })),
      {
        name: "envoy.filters.http.router",
        typed_config: { "@type": "type.googleapis.com/envoy.extensions.filters.http.router.v3.Router" },
      },
    ],
  };
  const filters = [{ name: "http", typed_config: manager }];
  const listener = { name: "test", filter_chains: [{ filters }] };
  return { static_resources: { listeners: [listener] } };
}

/** A listener with a checked filter in the listener's list and in a rule's. */
export function listenerWithFilter(filter: string, config: ExtensionConfig): StaticConfig {
  const origin = { kind: "HTTPFilter", namespace: "infra", name: "f" };
  const stated = { filter, config, origin, servers: [{ cluster: "server", authority: "server" }] };
  const route: Route = {
    name: "test",
    origin,
    match: { path: { kind: "prefix", value: "/" }, headers: [], queryParams: [] },
    action: { kind: "respond", status: 404 },
    filters: [stated],
  };
  const layout = createFilterLayout({ proxy: "infra/gw", routeTable: "test", host: "*", routes: [route] });
  const all = {
    ...layout.listener([stated]).configs,
    ...layout.route(route, []).configs,
  };
  const configs = Object.entries(all).map(([name, any]) => [name, messageToJson(AnySchema, any)]);
  return listenerWith([], Object.fromEntries(configs));
}
