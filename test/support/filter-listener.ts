import { create } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import type { ExtensionConfig } from "../../operator/src/core/ir/index.ts";
import { knownFilters } from "../../operator/src/xds/extension/index.ts";
import { listenerFilters, ruleFilters } from "../../operator/src/xds/filters/index.ts";
import { messageToJson } from "../../operator/src/xds/proto/index.ts";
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

/** A listener with a checked filter, in the forms in which rules and listeners have it. */
export function listenerWithFilter(name: string, config: ExtensionConfig): StaticConfig {
  const origin = { kind: "HTTPFilter", namespace: "infra", name: "f" };
  const filter = { kind: "extension", filter: name, config, origin } as const;
  const places = { ...ruleFilters([filter]), ...listenerFilters([filter]) };
  const own = knownFilters.get(name)?.isInOldChains === true ? { [name]: create(AnySchema, config) } : {};
  const configs = Object.entries({ ...places, ...own }).map(([place, any]) => [place, messageToJson(AnySchema, any)]);
  return listenerWith(Object.keys(places), Object.fromEntries(configs));
}
