// Each way to upgrade and to go back that docs/guides/upgrade.md shows, from the last release with the mesh, mTLS,
// logins and modules, under load.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { withLock } from "../../codegen/src/run/lock.ts";
import { defaultOutput } from "../../image/src/arguments.ts";
import { charts, copyRelease } from "../conformance/charts-command.ts";
import { imageName, loadImage } from "../conformance/installation.ts";
import { blocksIn, root } from "../examples/reader.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { shellImage } from "../lab/testing/pod.ts";
import { poll } from "../support/wait.ts";
import { startRegistry } from "../support/registry.ts";
import { patienceMs } from "./support/case-places.ts";
import { cartProbes, type Probe, probeDuring, untilAnswered } from "./support/closed-cart.ts";
import { systemNamespace } from "./support/manifests.ts";
import { account, backend, client, matches, shopOf } from "./support/mtls-shop.ts";
import { buildReleasedVersion, lastRelease, type ReleasedVersion } from "./support/released-version.ts";
import {
  classWithMesh,
  deployRegistry,
  type Guide,
  openGuide,
  replacing,
  shownIn,
  upgradeCommands,
  type Workload,
} from "./support/upgrade-guide.ts";
import { openShop, type UpgradedShop } from "./support/upgraded-shop.ts";

describeInLab("the ways to upgrade", function () {
  this.timeout(30 * 60_000);

  // upgrade.test.ts runs the commands for the files of a release, which have no mesh.
  it("that the guide shows are those that are tested", async () => {
    const marks = (await blocksIn("docs/guides/upgrade.md")).flatMap((block) => block.marks);
    const ups = ["deploy", "files", "options", "helm"].map((way) => `upgrade=${way}`);
    assert.deepEqual(marks, [...ups, "back=helm", "back=files", "back=options"]);
  });

  slow.describe("an installation by kubectl", describeKubectl);
  slow.describe("an installation by Helm", describeHelm);
});

const nodePods: Workload = {
  namespace: `${systemNamespace}-mesh`,
  name: "daemonset/gatewright-node",
  selector: "app.kubernetes.io/component=node",
};

const cart = `
${[backend("cart", "node"), client("web", "node"), client("batch", "node")].join("\n---\n")}
---
apiVersion: v1
kind: Service
metadata: { name: cart }
spec: { selector: { app: cart }, ports: [{ name: http, port: 80, targetPort: web }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: cart }
spec: { parentRefs: [{ name: steady }], hostnames: [cart.example], rules: [{ backendRefs: [{ name: cart, port: 80 }] }] }
---
apiVersion: v1
kind: Secret
metadata: { name: keys }
stringData: { web: right }
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: keys }
spec: { targetRefs: [{ name: cart }], apiKeyAuth: { keysFrom: { name: keys } } }
`;

const policy = `
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: { name: cart }
spec: { targetRefs: [{ name: cart }], mtls: { callers: [${account("web")}, { type: Gateway, gateway: { name: steady } }] } }
`;

const key = "-H 'x-api-key: right'";

/** A lab in which the last release is installed by the commands of its own guide that contain `installer`. */
function useInstallation(name: string, installer: string, configure: () => Promise<unknown>, moreValues = {}) {
  const { lab, folder, startLab, removeLab } = ownLab(name);
  const closing = new AsyncDisposableStack();
  const { apply, field, programmed } = shopOf(lab);
  const values = path.join(folder, "values.yaml");
  const earlier = { checkout: "", files: path.join(folder, "earlier"), image: "gatewright/released:0.3.0" };
  const current = { checkout: root, files: path.join(folder, "current"), image: "" };
  let released: ReleasedVersion;
  let guide: Guide;
  let shop: UpgradedShop;
  let probes: readonly Probe[];

  const system = (...args: readonly string[]) => lab.kubectl([`--namespace=${systemNamespace}`, ...args]);
  const lasting = () =>
    Promise.all([
      system("get", "secret/gatewright-mesh-ca", "--output=jsonpath={.metadata.uid} {.data}"),
      field("clustertrustbundle/gatewright.dev:mesh:roots", ".spec")(),
      field("servicepolicy/cart", ".spec")(),
      field(`namespace/${systemNamespace}`, ".metadata.labels.team")(),
      system("get", "deployment/gatewright", "--output=jsonpath={.spec.replicas}"),
    ]);

  async function install(): Promise<void> {
    released = await buildReleasedVersion(lastRelease);
    earlier.checkout = released.folder;
    await lab.addImage({ match: "gatewright/released", ...released.image });
    await released.charts("release", `--image=${earlier.image}`, `--output=${earlier.files}`);
    await writeFile(values, JSON.stringify({ mesh: true, replicas: 1, ...moreValues }));
    const shown = (text: string) => shownIn("guides/install.md", text, released.folder);
    await guide.run(await shown("-f release/gateway-api-experimental-crds.yaml"), earlier);
    await lab.kubectl(["create", `--filename=${earlier.files}/extension-crds.yaml`]);
    await untilEstablished(lab);
    await guide.run((await shown(installer)).replace("--create-namespace", "$& --values values.yaml"), earlier);
    await system("rollout", "status", "deployment/gatewright", "--timeout=240s");
    await system("label", "namespace", systemNamespace, "team=platform");
  }

  before(async () => {
    await startLab();
    await lab.addImage(shellImage);
    guide = await openGuide(lab, folder);
    closing.defer(guide.close);
    current.image = `${imageName}:${await loadImage(lab, { version: "0.9.0" })}`;
    await install();
    await poll("the webhook answers", () => configure().then(() => true), patienceMs);
    shop = await openShop(lab, { folder, hasLogins: true, hasBundles: true }, closing);
    await apply(`${policy}---${cart}`);
    await matches(field("pod/cart", ".status.podIP"), /\d/, patienceMs);
    const throughGateway = `-H 'host: cart.example' http://${shop.address}/`;
    probes = [
      ...(await cartProbes(lab)).map(([pod, request, status]): Probe => [pod, `${key} ${request}`, status]),
      ["web", "http://cart/", "401"],
      ["web", `${key} ${throughGateway}`, "200"],
      ["web", throughGateway, "401"],
    ];
    await programmed(/the nodes of all pods enforce mTLS/);
    await untilAnswered(lab, probes);
  });
  after(async () => {
    await closing.disposeAsync();
    await removeLab();
  });

  /** Fails unless the work replaces the operator and the mesh, and no request and nothing stored suffers from it. */
  async function changeRelease(work: () => Promise<unknown>): Promise<void> {
    const before = await lasting();
    await probeDuring(lab, probes, () => shop.changeRelease(() => replacing(lab, [nodePods], work)));
    await programmed(/the nodes of all pods enforce mTLS/);
    assert.deepEqual(await lasting(), before);
  }

  return {
    lab,
    folder,
    closing,
    current,
    changeRelease,
    runForCurrent: (commands: string) => guide.run(commands, current),
    runForEarlier: (commands: string) => guide.run(commands, earlier),
    follow: (mark: string) =>
      changeRelease(async () => guide.run(await upgradeCommands(mark), mark.startsWith("back") ? earlier : current)),
    /** The output of `charts install`, with the values of the installation. */
    manifests: (of: "earlier" | "current") =>
      of === "earlier"
        ? released.charts("install", "--channel=none", `--values=${values}`, `--image=${earlier.image}`)
        : charts("install", "--channel=none", `--values=${values}`, `--image=${current.image}`),
  };
}

function describeKubectl(): void {
  const installation = useInstallation("upgrade-kubectl", "--values values.yaml |", async () =>
    apply(await classWithMesh()),
  );
  const { lab, folder, closing, changeRelease, follow, manifests } = installation;
  const apply = (text: string, ...flags: readonly string[]) => lab.kubectl(["apply", ...flags, "--filename=-"], text);

  it("with options keeps a class from a client-side apply", () => follow("upgrade=options"));

  it("goes back", () => follow("back=options"));

  it("by npm run deploy keeps a class from a server-side apply, and does not reset the options", async () => {
    await apply(await classWithMesh(), "--server-side");
    const registry = await startRegistry();
    closing.defer(registry.remove);
    closing.defer(await registry.serveAt(deployRegistry, lab.inside));
    await writeFile(path.join(folder, "config.json"), registry.dockerConfig.replace(registry.host, deployRegistry));
    const withoutValues = (await upgradeCommands("upgrade=deploy")).replace(" --values values.yaml", "");
    await assert.rejects(installation.runForCurrent(withoutValues), /would reset .*--mesh-namespace=.*replicas/);
    // deploy.test.ts builds its image in the same folder.
    await withLock(
      `${defaultOutput}.lock`,
      () => undefined,
      () => follow("upgrade=deploy"),
    );
  });

  it("goes back by all manifests of the earlier release, whose class lacks the reference", () =>
    changeRelease(async () => apply(await manifests("earlier"), "--server-side")));

  // Flux and Argo CD apply everything as one field manager, by force.
  it("by GitOps keeps a class that the same field manager has applied", async () => {
    const sync = (text: string) => apply(text, "--server-side", "--force-conflicts", "--field-manager=gitops");
    await sync(await manifests("earlier"));
    await sync(await classWithMesh());
    // They also take the fields away from other managers.
    const read = ["get", "gatewayclass/gatewright", "--output=jsonpath={.metadata.managedFields}"];
    const managers = JSON.parse(await lab.kubectl([...read, "--show-managed-fields"])) as { manager: string }[];
    const patch = { metadata: { managedFields: managers.filter(({ manager }) => manager === "gitops") } };
    await lab.kubectl(["patch", "gatewayclass/gatewright", "--type=merge", `--patch=${JSON.stringify(patch)}`]);
    await changeRelease(async () => sync(await manifests("current")));
  });
}

function describeHelm(): void {
  const installation = useInstallation("upgrade-helm", "helm install", configure, { defaults: "0.8" });
  const { lab, current, follow, runForEarlier } = installation;

  async function configure(): Promise<void> {
    const [, meshConfig] = (await classWithMesh()).split("---");
    await lab.kubectl(["apply", "--filename=-"], meshConfig);
    await runForEarlier(await shownIn("reference/meshconfig.md", "kubectl patch gatewayclass"));
  }

  it("keeps its values but `defaults`, and a class that was patched", async () => {
    await copyRelease(current.files, "0.9.0", current.image);
    await follow("upgrade=helm");
  });

  it("goes back", () => follow("back=helm"));
}
