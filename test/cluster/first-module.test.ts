// The guides for modules, from an empty folder to a request in a cluster. It needs make.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { appendFile, copyFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { blocksOf } from "../docs/examples.ts";
import { addresses } from "../lab/index.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { poll } from "../support/wait.ts";
import { gatewrightMain } from "../support/commands.ts";
import { envoyBinary } from "../support/envoy.ts";
import { classWithModules, pullSecret } from "../support/module-manifests.ts";
import { needProgram } from "../support/needs.ts";
import { type Registry, startRegistry } from "../support/registry.ts";
import { type FaultLab, openFaultLab } from "./support/fault-lab.ts";
import { systemNamespace } from "./support/manifests.ts";

const root = join(import.meta.dirname, "../..");

describeInLab("the guides for modules", function () {
  this.timeout(30 * 60_000);
  describeGuides();
});

function describeGuides(): void {
  const host = `${addresses.node}:5000`;
  const folder = temporaryFolder("guides");
  let env: NodeJS.ProcessEnv;

  before(async () => {
    const script = `#!/bin/sh\nexec "${[process.execPath, ...gatewrightMain].join('" "')}" "$@"\n`;
    await writeFile(join(folder, "gatewright"), script, { mode: 0o755 });
    env = { ...process.env, PATH: `${folder}:${process.env["PATH"]}`, GATEWRIGHT_ENVOY: await envoyBinary() };
  });

  function shell(line: string, expectedCode = 0): string {
    const { status, stdout, stderr } = spawnSync("sh", ["-c", line], { cwd: folder, env, encoding: "utf8" });
    assert.equal(status, expectedCode, `${line}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  async function edit(file: string, from: string, to: string): Promise<void> {
    await writeFile(join(folder, file), (await readFile(join(folder, file), "utf8")).replace(from, to));
  }

  it("test names the GODEBUG that a module needs which hands Go pointers to Envoy", async () => {
    shell("gatewright module init pointers --language go");
    await edit("pointers/envoy.go", 'C.CString("v0.2.0")', 'lend(string(append([]byte("v0.2.0"), 0))).data');
    assert.match(shell("make -C pointers test", 2), /hint: the module needs GODEBUG=cgocheck=0/);
    assert.match(shell("GODEBUG=cgocheck=0 make -C pointers test"), /3 passed[^]*a cluster needs spec\.proxy\.env/);
  });

  for (const [language, file, from, to] of [
    ["go", "filter.go", 'return stream.Respond(403, "who are you?\\n")', 'panic("no")'],
    ["rust", "src/lib.rs", 'return Status::Respond(403, "who are you?\\n".into())', 'panic!("no")'],
  ] as const)
    it(`a panic in ${language} returns 500`, async () => {
      if (language === "rust") needProgram("cargo");
      shell(`gatewright module init panic-${language} --language ${language}`);
      await edit(`panic-${language}/${file}`, from, to);
      assert.match(shell(`make -C panic-${language} test`, 2), /refuses nobody: the status is 500, not 403/);
    });

  slow.describe("in a cluster", () => {
    let faults: FaultLab;
    let registry: Registry;
    let stopRegistry: () => Promise<void>;

    before(async () => {
      faults = await openFaultLab("guides");
      const crds = `--filename=${root}/crd-types/src/generated/crds/istio`;
      await faults.lab.kubectl(["apply", "--server-side", crds]);
      await faults.lab.kubectl(["wait", "--for=condition=Established", crds]);
      registry = await startRegistry([addresses.node]);
      stopRegistry = await registry.serveAt(host, faults.lab.inside);
      const login = registry.dockerConfig.replace(registry.host, host);
      await writeFile(join(folder, "config.json"), login);
      await writeFile(join(folder, "ca.pem"), registry.authority);
      const settings = classWithModules({ fetch: { caCertificates: registry.authority } });
      await faults.applyTo(systemNamespace, pullSecret(login), ...settings);
    });
    after(async () => {
      await stopRegistry?.();
      await registry?.remove();
      await faults?.close();
    });

    async function ship(name: string): Promise<void> {
      await appendFile(join(folder, name, "extension.yaml"), "    imagePullSecret: pull\n");
      const user = ["env", `DOCKER_CONFIG=${folder}`, `NODE_EXTRA_CA_CERTS=${folder}/ca.pem`];
      const push = [`${folder}/gatewright`, "module", "push", `${host}/${name}:1`, `${folder}/${name}/lib${name}.so`];
      const { stdout, stderr } = await faults.lab.run([...user, ...push]);
      assert.match(stderr, /^pushed /);
      await faults.lab.kubectl(["apply", "--filename=-"], stdout);
    }

    async function answers(expected: RegExp, ...flags: readonly string[]): Promise<void> {
      const curl = ["curl", "-si", "-m", "10", "-H", "host: steady.example", ...flags, `http://${faults.address}/`];
      await poll(
        String(expected),
        async () => expected.exec((await faults.lab.run(curl)).stdout) ?? undefined,
        180_000,
      );
    }

    for (const language of ["rust", "go", "c"])
      it(`four commands lead to a module in ${language} that serves`, async () => {
        if (language === "rust") needProgram("cargo");
        const name = `hello-${language}`;
        const startedMs = Date.now();
        shell(`gatewright module init ${name} --language ${language}`);
        shell(`make -C ${name} test`);
        await ship(name);
        await answers(/^x-greeting: hello Ada/m, "-H", "x-name: Ada");
        process.stdout.write(`      ${language}: ${((Date.now() - startedMs) / 60_000).toFixed(1)} minutes\n`);
        await faults.lab.kubectl(["delete", "trafficextension", name, `--namespace=${systemNamespace}`]);
        await answers(/^HTTP\S+ 200(?![^]*x-greeting)/);
      });

    it("the firewall refuses an attack at the end of a body, and lets a form pass", async () => {
      shell("gatewright module init waf --language go");
      const guide = join(root, "docs/guides/firewall");
      const [extension, requests] = (await blocksOf(`${guide}.md`)).filter(({ language }) => language === "yaml");
      await copyFile(join(guide, "filter.go"), join(folder, "waf/filter.go"));
      await writeFile(join(folder, "waf/extension.yaml"), extension?.text ?? "");
      await writeFile(join(folder, "waf/requests.yaml"), requests?.text ?? "");
      assert.match(shell("make -C waf test"), /4 passed, 0 failed/);
      await ship("waf");
      await faults.lab.kubectl([
        "wait",
        "--for=condition=Programmed",
        "trafficextension/waf",
        `--namespace=${systemNamespace}`,
        "--timeout=180s",
      ]);
      await answers(/^HTTP\S+ 200/, "--data", "size=42");
      await answers(/^HTTP\S+ 403/, "--data", `note=${"a".repeat(60_000)}&user=a' OR 1=1--`);
    });
  });
}
