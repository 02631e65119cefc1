// The watchdogs of the bootstrap, on a real Envoy whose worker never returns.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { describeCrash, exitCodeOf } from "../../../operator/src/serve/envoy/crash.ts";
import { directResponseBootstrap } from "../../../operator/src/serve/envoy/testing/direct-response.ts";
import { buildBootstrap } from "../../../operator/src/xds/index.ts";
import { expectEnvoyDeaths } from "../../support/envoy-watch.ts";
import { poll } from "../../support/wait.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { freePort } from "../../support/free-port.ts";

const endlessLoop = {
  name: "lua",
  typed_config: {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua",
    default_source_code: { inline_string: "function envoy_on_request() while true do end end" },
  },
};

describe("an Envoy that hangs", function () {
  this.timeout(120_000);

  it("ends after the time that the docs state, and that counts as a crash", async () => {
    expectEnvoyDeaths();
    const { watchdogs } = buildBootstrap({ nodeCluster: "a/b", ads: { path: "/ads" }, admin: { path: "/admin" } });
    assert.deepEqual(watchdogs, {
      main_thread_watchdog: { kill_timeout: "300s" },
      worker_watchdog: { kill_timeout: "30s" },
    });
    const port = await freePort();
    const { static_resources } = JSON.parse(directResponseBootstrap("", port, "hello"));
    static_resources.listeners[0].filter_chains[0].filters[0].typed_config.http_filters.unshift(endlessLoop);
    // The test waits for a tenth of the time.
    const config = JSON.stringify({ static_resources, watchdogs }).replace('"30s"', '"3s"');
    const flags = ["--config-yaml", config, "--concurrency", "1", "--disable-hot-restart", "--log-level", "warn"];
    const envoy = spawn(await envoyBinary(), flags, { stdio: ["ignore", "ignore", "pipe"] });
    try {
      let log = "";
      envoy.stderr.on("data", (text: Buffer) => (log += text.toString()));
      const closed = once(envoy, "close");
      await poll("Envoy's end", async () => {
        await fetch(`http://127.0.0.1:${port}/`, { signal: AbortSignal.timeout(1_000) }).catch(() => undefined);
        return envoy.signalCode ?? envoy.exitCode ?? undefined;
      });
      await closed;
      assert.equal(envoy.signalCode, "SIGABRT", log);
      assert.equal(describeCrash(exitCodeOf(envoy.exitCode, envoy.signalCode), log), "a thread hung");
    } finally {
      envoy.kill("SIGKILL");
    }
  });
});
