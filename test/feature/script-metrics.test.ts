// Envoy 1.41 drops `filter_chain.` from the statistics of a route's filters. Here a network filter, whose statistics can
// have any prefix, stands in for a script of each version.
import assert from "node:assert/strict";
import { buildBootstrap } from "../../operator/src/xds/index.ts";
import { runEnvoy } from "../support/running-envoy.ts";

const network = "type.googleapis.com/envoy.extensions.filters.network";

describe("the metrics of a route's script", function () {
  this.timeout(60_000);
  for (const [version, prefix] of Object.entries({ "1.40": "filter_chain.lua", "1.41": "lua" }))
    it(`have the documented name with the statistics of Envoy ${version}`, async () => {
      const { stats_config = {} } = buildBootstrap({
        nodeCluster: "a/b",
        ads: { path: "ads" },
        admin: { path: "admin" },
      });
      const stat_prefix = `${prefix}.httpfilter_shop.a.b.filter_chain.lua`;
      const listener = {
        address: { socket_address: { address: "127.0.0.1", port_value: 0 } },
        filter_chains: [
          {
            filters: [
              { name: "script", typed_config: { "@type": `${network}.rbac.v3.RBAC`, stat_prefix } },
              { name: "end", typed_config: { "@type": `${network}.echo.v3.Echo` } },
            ],
          },
        ],
      };
      const envoy = await runEnvoy({ stats_config, static_resources: { listeners: [listener] } });
      const metrics = await envoy.admin("/stats/prometheus?filter=rbac.allowed").finally(envoy.stop);
      assert.match(metrics, /^envoy_filter_chain_lua_rbac_allowed\{script="httpfilter_shop\.a\.b"\} 0$/m);
    });
});
