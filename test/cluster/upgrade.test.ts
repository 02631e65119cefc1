// An upgrade with kubectl from each release that users have, by the commands of docs/guides/upgrade.md, under load.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { supportedReleases } from "@gatewright/crd-types";
import { copyRelease } from "../conformance/charts-command.ts";
import { imageName, loadImage, waitUntilAccepted } from "../conformance/installation.ts";
import { root } from "../examples/reader.ts";
import type { UpOptions } from "../lab/index.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { poll } from "../support/wait.ts";
import { patienceMs } from "./support/case-places.ts";
import { describeFullBudget } from "./support/full-budget.ts";
import { describeKeptInputs } from "./support/kept-inputs.ts";
import { meshConfig, operatorRole, systemNamespace } from "./support/manifests.ts";
import { buildReleasedVersion, type ReleasedVersion, releases } from "./support/released-version.ts";
import { classWithMesh, type Guide, openGuide, upgradeCommands } from "./support/upgrade-guide.ts";
import { openShop, type UpgradedShop } from "./support/upgraded-shop.ts";

describeInLab("an upgrade", function () {
  this.timeout(30 * 60_000);
  const describeFor = (release: unknown) => (release === releases.at(-1) ? describe : slow.describe);
  for (const each of releases) describeFor(each)(`from the release with ${each.title}`, () => describeUpgrade(each));
  // Earlier releases saved no guards and no certificates.
  for (const each of releases.slice(5))
    describeFor(each)(`while the release with ${each.title} keeps a guard, a certificate and settings`, () =>
      describeKeptInputs(each.commit),
    );
  slow.describe("of a namespace that fills its budget", () => describeFullBudget(releases[6].commit));
  const kubernetes = supportedReleases.kubernetes.oldest;
  slow.describe("on the oldest Kubernetes", () => describeUpgrade(releases[1], { kubernetes }));
  slow.describe("into the mode for some namespaces", () => describeUpgrade(releases[1], {}, ["shop"]));
});

function describeUpgrade(
  { commit, hasWebhook, hasLogins, hasMarkedTables }: (typeof releases)[number],
  options: UpOptions = {},
  watchNamespaces: readonly string[] = [],
): void {
  const { lab, folder, startLab, removeLab } = ownLab("upgrade");
  const closing = new AsyncDisposableStack();
  const earlier = { checkout: "", files: path.join(folder, "earlier"), image: "gatewright/released:0.1.0" };
  // The filter chains of the releases before 0.5.0 cannot run today's routes.
  const closesConnections = releases.slice(0, 5).some((each) => each.commit === commit);
  let released: ReleasedVersion;
  let guide: Guide;
  let shop: UpgradedShop;
  const apply = (text: string) => lab.kubectl(["apply", "--server-side", "--filename=-"], text);

  before(async () => {
    released = await buildReleasedVersion(commit);
    await startLab(options);
    guide = await openGuide(lab, folder);
    closing.defer(guide.close);
    await lab.addImage({ match: "gatewright/released", ...released.image });
    await apply(await released.charts("crds", ...(hasLogins ? ["--channel=experimental", "--extension-crds"] : [])));
    await untilEstablished(lab);
    await apply(await released.charts("install", "--no-crds", `--image=${earlier.image}`));
    // Since 0.4.0, the operator creates the class itself.
    await lab.kubectl(["wait", "--for=create", "gatewayclass/gatewright", "--timeout=240s"]);
    await waitUntilAccepted(lab, "gatewright");

    // The class as the docs show it. Its MeshConfig is another, since the files of a release have no mesh.
    const [gatewayClass = ""] = (await classWithMesh()).split("---");
    const settings = { ...meshConfig(), metadata: { name: "default", namespace: systemNamespace } };
    // The operator of 0.6.0 owns the fields that it has given this MeshConfig.
    const byForce = ["apply", "--server-side", "--force-conflicts", "--filename=-"];
    await poll("the webhook answers", () => lab.kubectl(byForce, JSON.stringify(settings)), patienceMs);
    await apply(gatewayClass);
    shop = await openShop(lab, { folder, hasLogins, hasBundles: options.kubernetes === undefined }, closing);
  });
  after(async () => {
    await closing.disposeAsync();
    await removeLab();
  });

  const traffic = closesConnections ? "closes only open connections" : "fails no request";
  it(`${traffic}, and keeps guards, settings, stored objects, the CA, Services and addresses`, async () => {
    const image = `${imageName}:${await loadImage(lab, { version: "0.9.0" })}`;
    const isLimited = watchNamespaces.length > 0;
    if (isLimited) await writeFile(path.join(folder, "values.yaml"), JSON.stringify({ watchNamespaces }));
    else await copyRelease(folder, "0.9.0", image);
    const commands = await upgradeCommands(isLimited ? "upgrade=options" : "upgrade=files");
    const settings = () =>
      lab.kubectl([
        "get",
        "gatewayclasses",
        "--output=jsonpath={.items[*].spec.parametersRef} {.items[*].metadata.annotations.gatewright\\.dev/defaults}",
      ]);
    const before = await settings();
    await shop.changeRelease(() => guide.run(commands, { checkout: root, files: folder, image }), closesConnections);
    assert.equal(await settings(), before);
    const secrets = lab.kubectl([
      "get",
      "secrets",
      "--all-namespaces",
      `--as=system:serviceaccount:${systemNamespace}:gatewright`,
    ]);
    await (isLimited ? assert.rejects(secrets, /forbidden/) : secrets);
  });

  it("can be rolled back without a failed request or an open guard", async () => {
    // The first build has neither a webhook nor files of a release.
    if (hasWebhook) await released.charts("release", `--image=${earlier.image}`, `--output=${earlier.files}`);
    await shop.changeRelease(async () => {
      if (!hasMarkedTables)
        await lab.kubectl([
          "delete",
          "deployment/gatewright",
          `--namespace=${systemNamespace}`,
          "--cascade=foreground",
        ]);
      if (hasWebhook) return await guide.run(await upgradeCommands("back=files"), earlier);
      await apply(await released.charts("install", "--no-crds", "--gateway-class=", `--image=${earlier.image}`));
      await lab.kubectl(["delete", "validatingwebhookconfiguration", operatorRole]);
    });
  });
}
