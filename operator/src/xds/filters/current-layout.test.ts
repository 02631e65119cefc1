import assert from "node:assert/strict";
import { manifest, tablesOf } from "../../../../test/explain/support/tables.ts";
import { gateway, route, rule } from "../../../../test/review/support/site.ts";
import { createFilterLayout } from "./current-layout.ts";
import { listenerPassedFlag } from "./listener-layout.ts";

/** Whether the listener marks a request once it has passed these filters of the Gateway. */
async function marks(...filters: readonly object[]): Promise<boolean> {
  const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "web" }];
  const { ir } = await tablesOf(
    gateway +
      route("shop/shop", [rule("/")]) +
      ["shop/app", "edge/scan"].map((key) => manifest("Service", key, { ports: [{ port: 80 }] })).join("") +
      filters.map((spec, at) => manifest("HTTPFilter", `edge/filter-${at}`, { targetRefs, ...spec })).join(""),
  );
  const host = ir.virtualHosts.get([...ir.virtualHosts.keys()].find((key) => key.endsWith("shop.io")) ?? "");
  assert.equal(host?.filters?.length, filters.length);
  const { configs } = createFilterLayout(host).listener(host.filters);
  return Object.values(configs).some(({ value }) => Buffer.from(value).includes(listenerPassedFlag.namespace));
}

describe("the filters of a listener", () => {
  const scan = { externalProcessor: { backendRef: { name: "scan", port: 80 }, request: { body: "Buffered" } } };
  const gzip = { compression: { algorithm: "Gzip" } };

  // Without the mark, the request would stay on the temporary route that gives it the buffer.
  it("end with a mark if any of them needs a buffer", async () => assert.equal(await marks(scan, gzip), true));

  it("have no such step otherwise", async () => assert.equal(await marks(gzip), false));
});
