import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { envoyBinary } from "../../../../test/support/envoy.ts";
import { buildModule } from "../../../../test/support/native-module.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { parseTrialFailure, type TrialOptions, tryModule } from "./try-module.ts";

describe("tryModule()", function () {
  this.timeout(60_000);
  const folder = temporaryFolder("try");

  async function attempt(use: "http" | "network", macros: Record<string, string>, options?: TrialOptions) {
    const { bytes, sha256 } = await buildModule(use === "http" ? "faulty" : use, macros);
    const path = join(folder, `${sha256}.so`);
    await writeFile(path, bytes);
    return tryModule(await envoyBinary(), { path, use, filterName: "hello", config: "{}" }, options);
  }

  it("loads a network filter", async () => assert.equal(await attempt("network", {}), undefined));

  it("gives Envoy's cause once, without the path of the cache", async () => {
    const { reason, message = "" } = (await attempt("http", { UNKNOWN_IMPORT: "" })) ?? {};
    assert.equal(reason, "Rejected");
    assert.equal(
      message,
      "Envoy rejected it: Failed to load dynamic module: undefined symbol: envoy_dynamic_module_callback_of_a_later_envoy",
    );
  });

  it("ends an Envoy that hangs", async () => {
    assert.equal((await attempt("http", { HANG_IN_INIT: "" }, { timeoutMs: 200 }))?.reason, "TimedOut");
  });

  it("quotes the panics of Go and Rust, and names the signal if there is no log", () => {
    const rust = "thread '<unnamed>' panicked at src/lib.rs:3:5:\nno key\nCaught Aborted, suspect faulting address 0x1";
    for (const [code, log, words] of [
      [2, "panic: runtime error: nil map\n\ngoroutine 17", "panic: runtime error: nil map"],
      [134, rust, "panicked at src/lib.rs:3:5: no key"],
      [139, "Caught Bus error\n#1: envoy_dynamic_module_on_x [0x1]", "Caught Bus error in envoy_dynamic_module_on_x"],
      [139, "", "SIGSEGV"],
      [
        2,
        "panic: cgo got a Go pointer",
        "panic: cgo got a Go pointer; a module of Envoy's Go SDK needs spec.proxy.env: {GODEBUG: cgocheck=0} in the MeshConfig, or that variable for standalone mode",
      ],
      [3, "", "exit code 3"],
    ] as const)
      assert.equal(parseTrialFailure(code, log)?.message, `Envoy crashed while loading it: ${words}`);
  });
});
