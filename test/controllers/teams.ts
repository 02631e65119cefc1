// Follows docs/guides/teams.md as the platform team, and as two teams that have only the rights that the guide gives them.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse } from "yaml";
import type { ReaderLab } from "../cluster/support/reader-lab.ts";
import type { Block } from "../docs/examples.ts";
import { blocksIn, type Reader } from "../examples/reader.ts";
import { certManagerProgram } from "../lab/index.ts";
import { poll } from "../support/wait.ts";
import { installCertManager } from "./support/cert-manager.ts";
import { useCluster } from "./support/cluster.ts";

describe("the guide to teams", function () {
  this.timeout(15 * 60_000);
  const cluster = useCluster("teams", [certManagerProgram]);

  it("works with each team's own rights, and gets a certificate for a ListenerSet", async () => {
    await cluster.startLab();
    await cluster.install();
    const reader = await cluster.openReader();
    await followGuide(cluster, reader).finally(reader.close);
  });
});

async function followGuide(cluster: ReaderLab, reader: Reader): Promise<void> {
  const { lab } = cluster;
  const kubectl = (line: string) => lab.kubectl(line.split(" "));
  const certManager = await installCertManager(cluster, reader);
  // A member of a team is a service account, whose group is that of its namespace.
  const roles = path.join(reader.folder, "examples/teams/roles.yaml");
  await writeFile(roles, (await readFile(roles, "utf8")).replaceAll("team-", "system:serviceaccounts:example-"));

  async function kubeconfigOf(team: string): Promise<string> {
    const token = await poll("a token", () => kubectl(`create token default -n example-${team}`));
    const config: { readonly users: readonly object[] } = parse(await readFile(lab.kubeconfig, "utf8"));
    const file = path.join(reader.folder, `${team}.kubeconfig`);
    const users = config.users.map((each) => ({ ...each, user: { token: token.trim() } }));
    await writeFile(file, JSON.stringify({ ...config, users }));
    return file;
  }
  const followAs = async (team: string, block: Block) =>
    reader.follow({
      ...block,
      text: block.text.replaceAll(/^\$ /gm, `$ export KUBECONFIG=${await kubeconfigOf(team)}; `),
    });
  const explainAsShop = async (...args: readonly string[]) =>
    lab.run([
      `${cluster.folder}/gatewright`,
      "explain",
      "https://shop.example.com/account",
      `--kubeconfig=${await kubeconfigOf("shop")}`,
      ...args,
    ]);

  for (const block of await blocksIn("docs/guides/teams.md")) {
    const team = block.marks.find((mark) => mark === "shop" || mark === "pay");
    await (team === undefined ? reader.follow(certManager.withPebble(block)) : followAs(team, block));
    if (!block.marks.includes("save=cert-manager-values.yaml")) continue;
    await kubectl("wait gateway/web --for=condition=Programmed --timeout=240s");
    await certManager.startPebble(await cluster.gatewayAddress());
    await certManager.start(parse(block.text).config);
  }
  const forTeams = (await blocksIn("docs/guides/troubleshooting.md")).find(({ marks }) => marks.includes("team"));
  await followAs("shop", forTeams ?? assert.fail());

  for (const right of [
    "patch gateways -n default",
    "patch meshconfigs -n default",
    "create httproutes -n example-shop",
  ]) {
    const asked = await lab.kubectlCommand([
      `--kubeconfig=${await kubeconfigOf("pay")}`,
      "auth",
      "can-i",
      ...right.split(" "),
    ]);
    assert.equal((await lab.run(asked)).stdout.trim(), "no", right);
  }

  // With fewer rights, `explain` cannot know whether another team takes the request.
  await kubectl("delete clusterrolebinding example-teams");
  await poll("the missing right", async () => {
    assert.match((await explainAsShop()).stderr, /you lack the right to list gateways\S+ in namespace default/);
    return true;
  });
  await kubectl(
    "create rolebinding shop --clusterrole=gatewright-routes-view --group=system:serviceaccounts:example-shop",
  );
  await poll("cannot say", async () => {
    const { code, stdout } = await explainAsShop("--expect=example-shop/shop", "-n", "example-shop");
    assert.match(stdout, /Cannot say: you may not list each HTTPRoute/);
    assert.equal(code, 3);
    return true;
  });
}
