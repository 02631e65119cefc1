// `npm run deploy` with a real registry and cluster.
import assert from "node:assert/strict";
import { readFile, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { withLock } from "../../codegen/src/run/lock.ts";
import { defaultOutput } from "../../image/src/arguments.ts";
import { ownArchitecture } from "../../image/src/platform.ts";
import { projectRoot } from "../../image/src/project.ts";
import { unpackImage } from "../../image/src/unpack.ts";
import { imageName } from "../conformance/installation.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { until } from "../lab/testing/until.ts";
import { type Registry, startRegistry } from "../support/registry.ts";
import { systemNamespace } from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";

describeInLab("one command to a cluster", function () {
  this.timeout(20 * 60_000);
  describeDeploy();
});

function describeDeploy(): void {
  const { lab, folder, startLab, removeLab } = ownLab("deploy");
  const host = "127.0.0.1:5000";
  let registry: Registry;
  let stopServing: (() => Promise<void>) | undefined;

  const deploy = (...args: readonly string[]) =>
    lab.run(
      [
        "env",
        `PATH=${folder}:${process.env["PATH"]}`,
        `DOCKER_CONFIG=${folder}`,
        `GATEWRIGHT_DEFAULT_BASE=${host}/none`,
      ].concat(["npm", `--prefix=${projectRoot}`, "run", "--silent", "deploy", "--", `--registry=${host}/team`], args),
    );

  before(async () => {
    await startLab();
    const kubectl = (await lab.kubectlCommand([])).find((part) => part.endsWith("/kubectl"));
    await symlink(kubectl ?? assert.fail(), path.join(folder, "kubectl"));
    registry = await startRegistry();
    stopServing = await registry.serveAt(host, lab.inside);
    await writeFile(path.join(folder, "config.json"), registry.dockerConfig.replace(registry.host, host));
  });
  after(async () => {
    await stopServing?.();
    await registry?.remove();
    await removeLab();
  });

  it("rejects wrong values before it builds", async () => {
    await writeFile(path.join(folder, "wrong.yaml"), "replica: 1\n");
    const { code, stderr } = await deploy(`--values=${folder}/wrong.yaml`);
    assert.equal(code, 1);
    assert.match(stderr, /wrong\.yaml: .*replica/);
    assert.doesNotMatch(stderr, /building|Usage/);
  });

  // upgrade-ways.test.ts builds its image in the same folder.
  slow.it("leads to a first request, and upgrades only its own CRDs the next time", () =>
    withLock(`${defaultOutput}.lock`, () => undefined, deployTwice),
  );

  async function deployTwice(): Promise<void> {
    let ended: string | undefined;
    const running = deploy("--insecure", "--channel=experimental").then((result) => ((ended = result.stderr), result));
    const imageOfPods = ["get", "deployment/gatewright", `--namespace=${systemNamespace}`, "-o=jsonpath={..image}"];
    const image = await until(
      "the operator is applied",
      () => Promise.resolve(ended ?? lab.kubectl(imageOfPods)),
      600_000,
    );
    assert.equal(ended, undefined);
    // The lab's node pulls nothing, so it gets the files of the image that the registry has.
    const tags = `${registry.dataFolder}/docker/registry/v2/repositories/team/${imageName}/_manifests/tags`;
    const [, tag, digest] = /operator:(.*)@(.*)/.exec(image) ?? [];
    assert.equal(await readFile(`${tags}/${tag}/current/link`, "utf8"), digest);
    await lab.addImage({ match: imageName, ...(await unpackImage(defaultOutput, ownArchitecture, `${folder}/image`)) });
    const first = await running;
    assert.deepEqual([first.code, first.stdout], [0, `${image}\n`], first.stderr);
    assert.match(first.stderr, /pushing [^]*layer node, \d[^]*GatewayClass gatewright is accepted/);

    const printed = first.stderr.match(/^ {2}(kubectl|curl) .*/gm) ?? [];
    const script = ["trap 'kill $!' EXIT", ...printed].join("\n");
    const request = await lab.run(["env", `PATH=${folder}:${process.env["PATH"]}`, "bash", "-ec", script]);
    assert.match(request.stdout, /"path": "\/hello"/, request.stderr);

    const [ours, istios] = ["crd/trafficextensions.extensions.istio.io", "crd/envoyfilters.networking.istio.io"];
    const categoriesOf = (crd: string) => lab.kubectl(["get", crd, "-o=jsonpath={.spec.names.categories[*]}"]);
    for (const [crd, category] of Object.entries({ [ours]: "gatewright", [istios]: "istio-io" }))
      await lab.kubectl(["patch", crd, "--type=merge", `--patch={"spec":{"names":{"categories":["${category}"]}}}`]);
    const shared = ["get", "crd", "gateways.gateway.networking.k8s.io", "-o=jsonpath={.metadata.generation}"];
    const before = await lab.kubectl(shared);
    const second = await deploy("--insecure");
    assert.deepEqual([second.code, second.stdout], [0, first.stdout], second.stderr);
    assert.equal(await lab.kubectl(shared), before);
    assert.deepEqual(
      [await categoriesOf(ours), await categoriesOf(istios)],
      ["istio-io extensions-istio-io gatewright", "istio-io"],
    );
  }

  slow.it("leaves an installation of Helm alone", async () => {
    const annotation = "meta.helm.sh/release-name=edge";
    await lab.kubectl(["annotate", "deployment/gatewright", `--namespace=${systemNamespace}`, annotation]);
    const { code, stderr } = await deploy();
    assert.equal(code, 1);
    assert.match(stderr, /Helm's release edge owns this installation/);
  });
}
