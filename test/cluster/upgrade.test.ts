// An upgrade with kubectl from the last release and from the first, by the commands of docs/guides/upgrade.md, under load.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { supportedReleases } from "@gatewright/crd-types";
import { charts, copyRelease } from "../conformance/charts-command.ts";
import { imageName, loadImage, waitUntilAccepted } from "../conformance/installation.ts";
import { root } from "../examples/reader.ts";
import type { UpOptions } from "../lab/index.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { formerFilters, routesThatClose } from "../stored/former-behaviour.ts";
import { poll } from "../support/wait.ts";
import { makePlace, patienceMs, type Place, says } from "./support/case-places.ts";
import { type FormerClass, handMadeClass, openFormerClass } from "./support/former-class.ts";
import { describeChartSettings } from "./support/chart-settings.ts";
import { describeKeptInputs } from "./support/kept-inputs.ts";
import { gateway, meshConfig, route, systemNamespace } from "./support/manifests.ts";
import { buildReleasedVersion, firstRelease, lastRelease, type ReleasedVersion } from "./support/released-version.ts";
import {
  classWithMesh,
  type Guide,
  openGuide,
  operatorPods,
  replacing,
  upgradeCommands,
} from "./support/upgrade-guide.ts";
import { openShop, type UpgradedShop } from "./support/upgraded-shop.ts";

const releasedImage = "gatewright/released:0.1.0";

describeInLab("an upgrade", function () {
  this.timeout(30 * 60_000);
  describe("from the last release", () => describeUpgrade(lastRelease));
  // The gate opens what the last release keeps in test/stored.
  slow.describe("while the last release keeps a guard, a certificate and settings", describeKeptInputs);
  slow.describe("that was an installation", describeNewInstallation);
  slow.describe("of a class that has its settings from the value meshConfig", describeChartSettings);
  slow.describe("from the first release", () => describeUpgrade(firstRelease));
  const kubernetes = supportedReleases.kubernetes.oldest;
  slow.describe("on the oldest Kubernetes", () => describeUpgrade(firstRelease, { kubernetes }));
  slow.describe("into the mode for some namespaces", () => describeUpgrade(firstRelease, {}, ["shop"]));
});

function describeUpgrade(commit: string, options: UpOptions = {}, watchNamespaces: readonly string[] = []): void {
  const { lab, folder, startLab, removeLab } = ownLab("upgrade");
  const closing = new AsyncDisposableStack();
  const earlier = { checkout: "", files: path.join(folder, "earlier"), image: releasedImage };
  const hasLogins = commit === lastRelease;
  let released: ReleasedVersion;
  let guide: Guide;
  let shop: UpgradedShop;
  let former: FormerClass;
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
    await lab.kubectl(["wait", "--for=create", "gatewayclass/gatewright", "--timeout=240s"]);
    await waitUntilAccepted(lab, "gatewright");

    // The class as the docs show it. Its MeshConfig is another, since the files of a release have no mesh.
    const [gatewayClass = ""] = (await classWithMesh()).split("---");
    const settings = { ...meshConfig(), metadata: { name: "default", namespace: systemNamespace } };
    await poll("the webhook answers", () => apply(JSON.stringify(settings)), patienceMs);
    await apply(gatewayClass);
    shop = await openShop(lab, { folder, hasLogins, hasBundles: options.kubernetes === undefined }, closing);
    former = await openFormerClass(lab, shop.place, commit === firstRelease);
  });
  after(async () => {
    await closing.disposeAsync();
    await removeLab();
  });

  it("is announced by doctor, with the routes whose requests would change", () => former.assertDoctorWarns());

  it("waits for consent, fails no request, and keeps guards, settings, stored objects, the CA and addresses", async () => {
    const image = `${imageName}:${await loadImage(lab, { version: "0.9.0" })}`;
    const isLimited = watchNamespaces.length > 0;
    if (isLimited) await writeFile(path.join(folder, "values.yaml"), JSON.stringify({ watchNamespaces }));
    else await copyRelease(folder, "0.9.0", image);
    const commands = await upgradeCommands(isLimited ? "upgrade=options" : "upgrade=files");
    const upgrade = () => guide.run(commands, { checkout: root, files: folder, image });
    await shop.changeRelease(() => former.consentDuring(upgrade));
    await former.assertRefuses();
    // The changelog's step for the first build, whose role had another name.
    if (commit === firstRelease) await lab.kubectl(["delete", "clusterrolebinding,clusterrole", "gatewright-operator"]);
    const secrets = lab.kubectl([
      "get",
      "secrets",
      "--all-namespaces",
      `--as=system:serviceaccount:${systemNamespace}:gatewright`,
    ]);
    await (isLimited ? assert.rejects(secrets, /forbidden/) : secrets);
  });

  if (commit !== lastRelease) return;
  it("can be rolled back without a failed request or an open guard", async () => {
    await released.charts("release", `--image=${earlier.image}`, `--output=${earlier.files}`);
    await shop.changeRelease(async () => guide.run(await upgradeCommands("back=files"), earlier));
    await former.assertRefuses();
  });
}

/** Its classes have no annotation that names their defaults. */
function describeNewInstallation(): void {
  const { lab, startLab, removeLab } = ownLab("upgrade-new");
  const apply = (text: string) => lab.kubectl(["apply", "--server-side", "--filename=-"], text);
  const system = (...args: readonly string[]) => lab.kubectl([`--namespace=${systemNamespace}`, ...args]);
  const install = ["install", "--no-crds", "--replicas=1"];
  let place: Place;

  before(async () => {
    await startLab({ maxGraceSeconds: 2 });
    await apply(await charts("crds"));
    await untilEstablished(lab);
    await apply(await charts(...install, `--image=${imageName}:${await loadImage(lab, { version: "0.9.0" })}`));
    await system("rollout", "status", operatorPods.name, "--timeout=240s");
    place = await makePlace({ lab }, "shop");
    await place.apply(meshConfig({ replicas: 1 }), gateway("former"), handMadeClass("unused"), ...formerFilters);
    await place.serves("former");
  });
  after(removeLab);

  it("needs no consent for a restart, even if it has saved nothing", async () => {
    await replacing(lab, [operatorPods], async () => {
      await system("scale", operatorPods.name, "--replicas=0");
      await system("wait", "--for=delete", "pods", `--selector=${operatorPods.selector}`, "--timeout=120s");
      await system("delete", "configmaps", "--selector=app.kubernetes.io/managed-by=gatewright");
      await system("scale", operatorPods.name, "--replicas=1");
    });
    // Only the leader writes a status, and it saves the settings first.
    await place.apply(route("later", { gateway: "former" }));
    await place.when("httproute/later", says("Accepted", "True"));
  });

  it("keeps the behaviour of its classes through a rollback, also of one without Gateways", async () => {
    const released = await buildReleasedVersion(lastRelease);
    await lab.addImage({ match: "gatewright/released", ...released.image });
    const earlier = await released.charts(...install, "--gateway-class=", `--image=${releasedImage}`);
    await replacing(lab, [operatorPods], () => apply(earlier));
    const hasDefaults = "--for=jsonpath={.metadata.annotations.gatewright\\.dev/defaults}=0.8";
    await lab.kubectl(["wait", hasDefaults, "gatewayclass/gatewright", "gatewayclass/unused", "--timeout=120s"]);
    await place.apply(...routesThatClose);
    await place.when("httproute/rewrite", says("Accepted", "False", "IncompatibleFilters"));
  });
}
