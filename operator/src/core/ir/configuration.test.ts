import assert from "node:assert/strict";
import {
  configurationKey,
  configurationOf,
  gatewayOf,
  listenerKey,
  parseConfigurationKey,
  parseListenerKey,
  parseResourceUseKey,
  parseRouteTableKey,
  resourceUseKey,
  routeTableKey,
} from "./index.ts";

describe("configuration keys", () => {
  const key = configurationKey({ namespace: "infra", name: "gw.example" });

  it("identify their owner", () => {
    assert.deepEqual(parseConfigurationKey(key), { kind: "Gateway", namespace: "infra", name: "gw.example" });
    assert.equal(configurationOf("infra/gw.example"), key);
    assert.equal(gatewayOf(key), "infra/gw.example");
  });

  it("can be parsed from derived keys", () => {
    assert.equal(parseListenerKey(listenerKey(key, 53, "udp")).proxy, key);
    assert.equal(parseRouteTableKey(routeTableKey(key, 443, "team-a/set/web")).proxy, key);
    assert.equal(parseResourceUseKey(resourceUseKey(key, "team-a/web|80")).proxy, key);
  });

  it("have the text that names in Envoy, certificates and stored refusals have had since the first release", () => {
    assert.equal(key, "infra/gw.example");
    assert.equal(listenerKey(key, 80), "infra/gw.example|80");
  });
});
