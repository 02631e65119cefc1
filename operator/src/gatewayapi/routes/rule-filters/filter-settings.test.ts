import assert from "node:assert/strict";
import type { VirtualHost } from "../../../core/ir/index.ts";
import { createGraph } from "../../../core/lib/index.ts";
import type { ClassFilters } from "../../views.ts";
import { withFilterSettings } from "./filter-settings.ts";

describe("withFilterSettings()", () => {
  const filters = [{ filter: "cache", config: {} }];
  const host: VirtualHost = { proxy: "shop/web", routeTable: "shop/web|80", host: "*", routes: [] };
  const settingsOf = (of: VirtualHost) =>
    withFilterSettings(of, createGraph().source<ClassFilters>("classes")).filterSettings;

  it("gives a host the settings of its own filters alone", () => {
    assert.deepEqual(settingsOf({ ...host, filters }), { cache: { maxBytes: 2 ** 25, maxBodyBytes: 2 ** 20 } });
    assert.equal(settingsOf(host), undefined);
  });
});
