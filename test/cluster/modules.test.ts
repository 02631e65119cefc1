// Modules on the proxies of a Gateway, with two replicas of the operator.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { countryDatabase } from "../../operator/src/modules/databases/testing/index.ts";
import { addresses, mustRun } from "../lab/index.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { bareManifest } from "../support/manifest.ts";
import { classWithModules, moduleExtension, pullSecret } from "../support/module-manifests.ts";
import { buildModule, sha256Of } from "../support/native-module.ts";
import { needProgram } from "../support/needs.ts";
import { pushImage } from "../support/push-image.ts";
import { type Registry, startRegistry } from "../support/registry.ts";
import { type FaultLab, openFaultLab } from "./support/fault-lab.ts";
import { systemNamespace } from "./support/manifests.ts";

describeInLab("modules in a cluster", function () {
  this.timeout(30 * 60_000);
  // Each step builds on the one before.
  this.bail(true);
  describeModules();
});

function describeModules(): void {
  const host = `${addresses.node}:5000`;
  const proxies = "deployment/steady-gatewright";
  let faults: FaultLab;
  let registry: Registry;
  let stopRegistry: () => Promise<void>;

  before(async () => {
    faults = await openFaultLab("modules");
    const crds = join(import.meta.dirname, "../../crd-types/src/generated/crds/istio");
    await faults.lab.kubectl(["apply", "--server-side", `--filename=${crds}`]);
    await faults.lab.kubectl(["wait", "--for=condition=Established", `--filename=${crds}`]);
    registry = await startRegistry([addresses.node]);
    stopRegistry = await registry.serveAt(host, faults.lab.inside);
    await faults.applyTo(systemNamespace, pullSecret(registry.dockerConfig.replace(registry.host, host)));
    await deliverBy("Mirror");
  });
  after(async () => {
    await stopRegistry?.();
    await registry?.remove();
    await faults?.close();
  });

  const system = (...args: string[]) => faults.lab.kubectl([...args, `--namespace=${systemNamespace}`]);
  const deliverBy = (delivery: string) =>
    faults.applyTo(
      systemNamespace,
      ...classWithModules({ delivery, firstEnvoyDuration: "3s", fetch: { caCertificates: registry.authority } }),
    );

  /** Ten connections in a row, so that both Envoys are asked. */
  async function greetings(): Promise<string> {
    const urls = Array.from({ length: 10 }, () => `http://${faults.address}/`);
    const { stdout } = await faults.lab.run([
      "curl",
      "-si",
      "-m",
      "10",
      "-H",
      "host: steady.example",
      "-H",
      "connection: close",
      ...urls,
    ]);
    return [...stdout.matchAll(/^x-greeting: (\w+)/gm)].map(([, greeting]) => greeting).join("");
  }

  /** Returns the module's hash. */
  async function ship(tag: string, failStrategy = "FAIL_CLOSE"): Promise<string> {
    const { bytes, sha256 } = await buildModule("http", { GREETING: tag });
    await pushImage(registry, "hello", tag, { layers: [{ files: { "libhello.so": bytes } }] });
    await faults.applyTo(systemNamespace, moduleExtension({ url: `oci://${host}/hello:${tag}`, sha256, failStrategy }));
    await poll(`the greeting ${tag}`, async () => (await greetings()) === tag.repeat(10) || undefined, 120_000);
    for (const condition of ["Programmed", "ModuleCompatible"])
      await system("wait", `--for=condition=${condition}`, "trafficextension/hello", "--timeout=120s");
    return sha256;
  }

  async function keyForModules(): Promise<string> {
    const headers = ["-H", "host: steady.example", "-H", "x-file: /etc/gatewright/identity/tls.key"];
    const { stdout } = await faults.lab.run(["curl", "-s", "-m", "10", ...headers, `http://${faults.address}/`]);
    return stdout;
  }

  const deleteLeader = async () => system("delete", "pod", await faults.leader(), "--wait=false");

  it("loads a module with a pull secret, and reloads it while the leader goes away", () =>
    faults.steadily(async () => {
      await ship("one", "FAIL_OPEN");
      await deleteLeader();
      await ship("two");
      await faults.rollout("deployment/gatewright", systemNamespace);
    }));

  slow.it(
    "names the library that the default image lacks for Rust, and loads the module that is built as the docs say",
    async function () {
      needProgram("rustc");
      const manual = await readFile(join(import.meta.dirname, "../../docs/reference/modules.md"), "utf8");
      const [, flags = ""] = /cargo rustc --release -- ([^`\n]+)/.exec(manual) ?? [];
      async function shipRust(tag: string, ...more: readonly string[]): Promise<void> {
        const file = join(faults.lab.folder, `${tag}.so`);
        const source = join(import.meta.dirname, "../support/rust-module.rs");
        await mustRun(["rustc", "-O", "--edition=2024", "--crate-type=cdylib", "-o", file, source, ...more]);
        const bytes = await readFile(file);
        await pushImage(registry, "hello", tag, { layers: [{ files: { "libhello.so": bytes } }] });
        await faults.applyTo(
          systemNamespace,
          moduleExtension({ url: `oci://${host}/hello:${tag}`, sha256: sha256Of(bytes) }),
        );
      }
      await faults.steadily(async () => {
        await shipRust("plain");
        const status = () => system("get", "trafficextension/hello", "--output=jsonpath={.status}");
        await poll("the status", async () => /needs libgcc_s\.so\.1.*MissingLibrary/.exec(await status()) ?? undefined);
        assert.equal(await greetings(), "two".repeat(10));
        await shipRust("static", ...flags.split(" "));
        await poll("the greeting", async () => (await greetings()) === "rust".repeat(10) || undefined, 120_000);
        await ship("two");
      });
    },
  );

  slow.it("replaces all operators and proxies while the registry is down", async () => {
    await stopRegistry();
    await faults.steadily(async () => {
      await system("rollout", "restart", "deployment/gatewright");
      await faults.rollout("deployment/gatewright", systemNamespace);
      await faults.kubectl("rollout", "restart", proxies);
      await faults.rollout(proxies);
      assert.equal(await greetings(), "two".repeat(10));
    });
    stopRegistry = await registry.serveAt(host, faults.lab.inside);
  });

  slow.it("keeps the module when all operators are lost while the registry is down", async () => {
    const becomes = (condition: string) =>
      system("wait", `--for=condition=${condition}`, "trafficextension/hello", "--timeout=120s");
    await stopRegistry();
    await faults.steadily(async () => {
      const replicas = await system("get", "deployment/gatewright", "--output=jsonpath={.spec.replicas}");
      await system("scale", "deployment/gatewright", "--replicas=0");
      await poll(
        "no operator",
        async () => (await system("get", "pods", "--output=name")).trim() === "" || undefined,
        120_000,
      );
      await system("scale", "deployment/gatewright", `--replicas=${replicas}`);
      await faults.rollout("deployment/gatewright", systemNamespace);
      await becomes("Programmed=False");
      // Replicas share the versions of the Envoys that have reconnected.
      await poll(
        "an Envoy",
        async () => (await system("get", "configmaps")).includes("gatewright-refusals-") || undefined,
        120_000,
      );
      const status = () => system("get", "trafficextension/hello", "--output=json");
      await poll(
        "the status",
        async () => /Envoys that have the code keep running it/.exec(await status()) ?? undefined,
        120_000,
      );
      assert.equal(await greetings(), "two".repeat(10));
      stopRegistry = await registry.serveAt(host, faults.lab.inside);
      await becomes("Programmed");
      // The other replica may still pause between its attempts, and the next test starts new Envoys.
      await ship("again");
    });
  });

  slow.it(
    "switches to agents, which hide the key from modules, reloads while the leader goes away, and switches back",
    () =>
      faults.steadily(async () => {
        const { bytes, sha256 } = await buildModule("reaching");
        await pushImage(registry, "reaching", "1", { layers: [{ files: { "a.so": bytes } }] });
        const reaching = { url: `oci://${host}/reaching:1`, sha256, failStrategy: "FAIL_OPEN" };
        await faults.applyTo(systemNamespace, moduleExtension(reaching, "reaching"));
        await poll(
          "a module that finds the key",
          async () => (await keyForModules()) === "readable" || undefined,
          120_000,
        );
        await deliverBy("Agent");
        await faults.becomes(proxies, ".spec.template.spec.initContainers[*].name", /agent/);
        await faults.rollout(proxies);
        await deleteLeader();
        const three = await ship("three");
        assert.equal(await keyForModules(), "unreadable");
        // kubectl may pick an old pod while that drains.
        const log = await poll("an agent's log", () => faults.kubectl("logs", proxies, "--container=agent"), 120_000);
        assert.match(log, /the module is fetched and verified.*url=oci:/);
        // If the registry is slow, the agent takes the operator's copy.
        assert.match(log, new RegExp(`the module is fetched and verified.*sha256=${three}`));
        await deliverBy("Mirror");
        await faults.becomes(proxies, ".spec.template.spec.initContainers[*].name", /^$/);
        await faults.rollout(proxies);
        assert.equal(await greetings(), "three".repeat(10));
      }),
  );

  slow.it("adds agents for a database of countries, by which rbac then decides", async () => {
    const publish = (code: string) =>
      pushImage(registry, "countries", "latest", {
        layers: [{ files: { "countries.mmdb": countryDatabase({ "0.0.0.0/0": code }) } }],
      });
    async function allGet(status: string): Promise<void> {
      const urls = Array.from({ length: 10 }, () => `http://${faults.address}/`);
      const curl = ["curl", "-si", "-m", "20", "-H", "host: steady.example", "-H", "connection: close", ...urls];
      const count = async () => (await faults.lab.run(curl)).stdout.split(`HTTP/1.1 ${status}`).length - 1;
      await poll(`the status ${status}`, async () => (await count()) === urls.length || undefined, 120_000);
    }
    await publish("FR");
    const [mesh] = classWithModules({ fetch: { caCertificates: registry.authority } });
    const database = { url: `oci://${host}/countries:latest`, credentialsSecret: "pull", refreshInterval: "2s" };
    await faults.applyTo(systemNamespace, { ...mesh, spec: { ...mesh?.spec, geoIP: { countryDatabase: database } } });
    await system("wait", "--for=condition=DatabasesFresh", "meshconfig/mesh", "--timeout=120s");
    await faults.becomes(proxies, ".spec.template.spec.initContainers[*].name", /agent/);
    await faults.rollout(proxies);
    await faults.apply(
      bareManifest("HTTPFilter", "countries", {
        targetRefs: [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "steady" }],
        rbac: { policies: [{ name: "germany", principals: [{ countries: ["DE"] }] }] },
      }),
    );
    await allGet("403");
    await publish("DE");
    await allGet("200");
    // The next test shares this Gateway, and deletes the guard.
    await faults.kubectl("annotate", "--overwrite", "gateway/steady", "gatewright.dev/removed-guards=countries");
  });
}
