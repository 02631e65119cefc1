import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { memoryCosts } from "../../operator/src/core/ir/index.ts";
import { backstopBuckets } from "../../operator/src/filters/index.ts";

it("docs/reference/proxies.md has the costs by which the warning memory-limit judges", () => {
  const page = readFileSync(new URL("../../docs/reference/proxies.md", import.meta.url), "utf8");
  for (const text of [
    `${(memoryCosts.envoy + 2 * memoryCosts.worker) / 2 ** 20} MiB with one route`,
    `| worker thread | ${memoryCosts.worker / 2 ** 20} MiB |`,
    `| Lua script, in each worker | ${memoryCosts.script / 1024} KiB |`,
    `plus ${memoryCosts.download / 1024} KiB |`,
    `| ${Math.round((backstopBuckets.perPool * memoryCosts.limitedClient) / 2 ** 20)} MiB once full |`,
    `| ${Math.round((backstopBuckets.smallTable * memoryCosts.limitedClient) / 1024)} KiB or ${Math.round((10_000 * memoryCosts.limitedClient) / 2 ** 20)} MiB once `,
    `| full cache, in each worker | ${memoryCosts.cacheFactor} × `,
  ])
    assert.ok(page.includes(text), text);
});
