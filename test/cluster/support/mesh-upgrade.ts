// The mesh through an upgrade from the last release, and back, under load. Operator and nodes change one after the
// other, so that each meets the other's other release.
import assert from "node:assert/strict";
import { charts } from "../../conformance/charts-command.ts";
import { imageName, loadImage, meshSettings } from "../../conformance/installation.ts";
import { route } from "../../e2e/support/mesh-shop.ts";
import { podOf, shellImage } from "../../lab/testing/pod.ts";
import { untilEstablished } from "../../lab/testing/established.ts";
import { poll } from "../../support/wait.ts";
import { systemNamespace } from "./manifests.ts";
import { ownLab } from "../../lab/testing/own-lab.ts";
import { buildReleasedVersion, releases } from "./released-version.ts";

const patienceMs = 360_000;
const nodes = `${systemNamespace}-mesh`;
const daemonSet = "daemonset/gatewright-node";
const ofNodes = "app.kubernetes.io/component=node";
const ofOperator = "app.kubernetes.io/component notin (node,capture-test)";
const send = "curl -s -o /dev/null -m 30 -w '%{http_code} %header{x-route}\\n' http://cart.shop/";
const client = (name: string) => podOf({ name, script: "sleep infinity", spec: { terminationGracePeriodSeconds: 1 } });

export function describeMeshUpgrade(): void {
  const { lab, startLab, removeLab } = ownLab("mesh-upgrade");
  let [earlier, current, clients] = ["", "", 0];
  const kubectl = (namespace: string, ...args: readonly string[]) => lab.kubectl([`--namespace=${namespace}`, ...args]);
  const apply = (text: string, ...args: readonly string[]) =>
    lab.kubectl(["apply", "--server-side", "--filename=-", ...args], `---\n${text}`);
  const pods = async (namespace: string, selector: string) =>
    (await kubectl(namespace, "get", "pods", `--selector=${selector}`, "--output=name")).split("\n").filter(Boolean);

  /** Ends when only new pods are left. */
  async function replace(namespace: string, workload: string, selector: string, change: () => Promise<unknown>) {
    const old = await pods(namespace, selector);
    await change();
    await kubectl(namespace, "rollout", "status", workload, `--timeout=${patienceMs}ms`);
    const areGone = async () => !(await pods(namespace, selector)).some((pod) => old.includes(pod)) || undefined;
    await poll("the old pods have gone", areGone, patienceMs);
  }
  const replaceOperator = (manifests: string) =>
    replace(systemNamespace, "deployment", ofOperator, () => apply(manifests, `--selector=${ofOperator}`));
  const changeNodes = (change: () => Promise<unknown>) => replace(nodes, daemonSet, ofNodes, change);
  const replaceNodes = (manifests: string) => changeNodes(() => apply(manifests, `--selector=${ofNodes}`));
  const restartNodes = () => kubectl(nodes, "rollout", "restart", daemonSet);
  const logs = (namespace: string, selector: string, pattern: RegExp) =>
    poll(
      String(pattern),
      async () => pattern.exec(await kubectl(namespace, "logs", `--selector=${selector}`, "--tail=-1")) ?? undefined,
      patienceMs,
    );

  /** A new pod follows its namespace's route only if the operator tells the node of it. */
  async function learnsOfPods(): Promise<string> {
    const name = `client-${clients++}`;
    await poll("the default account", () => apply(client(name), "--namespace=blog"), patienceMs);
    const isRouted = async () =>
      (await kubectl("blog", "exec", name, "--", "bash", "-c", send)).trim() === "200 consumer" || undefined;
    await poll(`${name} follows its route`, isRouted, patienceMs);
    return name;
  }

  async function steadily(...steps: readonly (() => Promise<unknown>)[]): Promise<void> {
    const script = `until [ -e /tmp/end ]; do ${send}; sleep 0.2; done; rm /tmp/end`;
    const load = kubectl("blog", "exec", "client-0", "--", "bash", "-c", script);
    try {
      for (const step of steps) {
        await step();
        await learnsOfPods();
      }
    } finally {
      await kubectl("blog", "exec", "client-0", "--", "touch", "/tmp/end");
    }
    assert.deepEqual([...new Set((await load).trim().split(/ *\n/))], ["200 consumer"]);
  }

  before(async () => {
    const released = await buildReleasedVersion(releases.at(-1)?.commit ?? "");
    await startLab();
    await lab.addImage(shellImage);
    await lab.addImage({ match: "gatewright/released", ...released.image });
    const install = ["install", "--no-crds", "--mesh", "--replicas=1"];
    earlier = await released.charts(...install, "--image=gatewright/released:0.8.0");
    current = await charts(...install, `--image=${imageName}:${await loadImage(lab, { version: "v0" })}`);
    await apply(await released.charts("crds", "--channel=experimental"));
    await untilEstablished(lab);
    await apply(earlier);
    await kubectl(systemNamespace, "rollout", "status", "deployment", `--timeout=${patienceMs}ms`);
    await poll("the webhook answers", () => apply(meshSettings), patienceMs);
    for (const namespace of ["shop", "blog"]) await lab.kubectl(["create", "namespace", namespace]);
    const cart = { name: "cart", image: "gateway-api/conformance/echo-advanced", container: { args: ["--port=8080"] } };
    await poll("the default account", () => apply(podOf(cart), "--namespace=shop"), patienceMs);
    await kubectl("shop", "expose", "pod/cart", "--port=80", "--target-port=8080");
    await apply(route("shop", "cart", "producer"), "--namespace=shop");
    await apply(route("blog", "cart", "consumer"), "--namespace=blog");
    await learnsOfPods();
  });

  after(removeLab);

  it("fails no request and skips no route, and gives the node a certificate of its own", async () => {
    await apply(await charts("crds", "--channel=experimental"));
    await steadily(
      () => replaceOperator(current),
      () => replaceNodes(current),
    );
    await logs(nodes, ofNodes, /got a certificate for this node/);
  });

  it("refuses the shared certificate, and keeps the old pod while the new one gets none of its own", () =>
    steadily(() =>
      changeNodes(async () => {
        await lab.kubectl(["delete", "clusterrolebinding", `gatewright-node-${systemNamespace}`]);
        await restartNodes();
        await logs(nodes, ofNodes, /the node gets no certificate: the operator cannot create a TokenReview/);
        await logs(systemNamespace, ofOperator, /this node needs a certificate of its own/);
        await learnsOfPods();
        await apply(current, `--selector=${ofNodes}`);
      }),
    ));

  it("can be rolled back in the same way, also if a node restarts in between", () =>
    steadily(
      () => replaceOperator(earlier),
      () => changeNodes(restartNodes),
      () => replaceNodes(earlier),
    ));
}
