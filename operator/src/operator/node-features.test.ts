import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { silentLogger } from "../core/lib/index.ts";
import { settingsForNodes } from "./node-features.ts";

const inPod = { KUBERNETES_SERVICE_HOST: "192.0.2.1" };

function settingsWith(files: Readonly<Record<string, string>>, options: object = {}) {
  using root = mkdtempDisposableSync(join(tmpdir(), "gatewright-node-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root.path, name)), { recursive: true });
    writeFileSync(join(root.path, name), text);
  }
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) };
  return { ...settingsForNodes({ env: inPod, ...options }, logger, root.path), warnings: warnings.join() };
}

describe("the defaults that depend on nodes", () => {
  const withoutSignatures = { "proc/kallsyms": "0000000000000000 T tcp_v4_connect\n" };
  const usual = {
    "proc/kallsyms": `${withoutSignatures["proc/kallsyms"]}0000000000000000 T tcp_v4_md5_lookup\n`,
    "proc/sys/crypto/fips_enabled": "0\n",
    "sys/fs/cgroup/memory.current": "1\n",
  };
  const allOn = { fencesExternalNames: true, warnings: "" };

  it("are on with either version of cgroups, and if the kernel hides its functions", () => {
    assert.deepEqual(settingsWith(usual), allOn);
    assert.deepEqual(settingsWith({ "sys/fs/cgroup/memory/memory.usage_in_bytes": "1\n" }), allOn);
  });

  it("do not follow a machine outside of the cluster", () =>
    assert.deepEqual(settingsWith(withoutSignatures, { env: {} }), allOn));

  it("let Envoy start without a memory cgroup", () =>
    assert.deepEqual(settingsWith({ "sys/fs/cgroup/cpu.max": "" }), { ...allOn, lacksMemoryCgroup: true }));

  for (const [why, files] of Object.entries({
    CONFIG_TCP_MD5SIG: withoutSignatures,
    FIPS: { "proc/sys/crypto/fips_enabled": "1\n" },
  }))
    it(`serve external names with a warning that names ${why}, unless the fence is off anyway`, () => {
      const { fencesExternalNames, warnings } = settingsWith({ ...usual, ...files });
      assert.deepEqual([fencesExternalNames, warnings.includes(why)], [false, true]);
      assert.equal(settingsWith({ ...usual, ...files }, { addressFence: false }).warnings, "");
    });
});
