// `npm run deploy` with a real registry and cluster.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { withLock } from "../../codegen/src/run/lock.ts";
import { defaultOutput } from "../../image/src/arguments.ts";
import { imageName } from "../conformance/installation.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { useDeployLab } from "./support/deploy-lab.ts";
import { systemNamespace } from "./support/manifests.ts";

describeInLab("one command to a cluster", function () {
  this.timeout(20 * 60_000);
  describeDeploy();
});

function describeDeploy(): void {
  const { lab, folder, run, deploy, install, registry } = useDeployLab("deploy", "127.0.0.1:5000");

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
    const { image, ...first } = await install("--insecure", "--channel=experimental");
    const tags = `${registry().dataFolder}/docker/registry/v2/repositories/team/${imageName}/_manifests/tags`;
    const [, tag, digest] = /operator:(.*)@(.*)/.exec(image) ?? [];
    assert.equal(await readFile(`${tags}/${tag}/current/link`, "utf8"), digest);
    assert.deepEqual([first.code, first.stdout], [0, `${image}\n`], first.stderr);
    assert.match(first.stderr, /pushing [^]*layer node, \d[^]*GatewayClass gatewright is accepted/);

    const printed = first.stderr.match(/^ {2}(kubectl|curl) .*/gm) ?? [];
    const script = ["trap 'kill $!' EXIT", ...printed].join("\n");
    const request = await run("bash", "-ec", script);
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
