// A runtime value can switch on code that Envoy's own users rarely run, so each needs a test on a real Envoy.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { podSpec } from "../../operator/src/cluster/infra/pod.ts";
import type { Proxy } from "../../operator/src/core/ir/index.ts";
import { buildBootstrap } from "../../operator/src/xds/index.ts";

const root = new URL("../../", import.meta.url);
const read = (file: string) => readFileSync(new URL(file, root), "utf8");

/** For each key, the test that fails without it. Its reason is a comment where it is set. */
const testsByKey = {
  "re2.max_program_size.error_level": [
    "test/feature/xds-ads.test.ts",
    "accepts expressions beyond Envoy's default limit",
  ],
  "http.async_response_buffer_limit": ["test/e2e/modules/delivery.test.ts", "delivers a module of more than 32 MiB"],
  "gatewright.container_memory_bytes": [
    "test/feature/proxy-pod.test.ts",
    "sheds load at the memory limit of its container",
  ],
} as const;

type Runtime = { readonly layered_runtime?: { readonly layers: readonly { readonly static_layer: object }[] } };

const keysOf = ({ layered_runtime }: Runtime) =>
  layered_runtime?.layers.flatMap((each) => Object.keys(each.static_layer)) ?? [];

describe("the runtime values that we give Envoy", () => {
  it("are those that have a test", () => {
    const proxy: Proxy = {
      namespace: "shop",
      name: "web",
      uid: "u1",
      generation: 1,
      className: "gatewright",
      ports: [],
      labels: {},
      annotations: {},
      deployment: {},
    };
    const args = podSpec(proxy, {}).containers[0]?.args ?? [];
    const configs = [
      buildBootstrap({ nodeCluster: "shop/web", ads: { path: "ads" }, admin: { path: "admin" }, probePort: 19_001 }),
      JSON.parse(args[args.indexOf("--config-yaml") + 1] ?? ""),
    ];
    assert.deepEqual(configs.flatMap(keysOf).toSorted(), Object.keys(testsByKey).toSorted());
  });

  it("are set in no other place", () => {
    const sources = globSync("{operator,charts}/src/**/*.ts", {
      cwd: root,
      exclude: ["**/*.test.ts", "**/testing/**"],
    });
    assert.deepEqual(sources.filter((file) => /layered_?runtime|runtime_modify/i.test(read(file))).toSorted(), [
      "operator/src/cluster/infra/pod.ts",
      "operator/src/xds/bootstrap.ts",
    ]);
  });

  it("name tests that exist", () => {
    for (const [file, title] of Object.values(testsByKey)) assert.ok(read(file).includes(`it("${title}`), title);
  });
});
