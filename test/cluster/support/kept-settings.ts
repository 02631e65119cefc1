// A class that enables the mesh keeps its settings: operator/src/operator/README.md
import assert from "node:assert/strict";
import path from "node:path";
import { buildReleaseFiles } from "../../../charts/src/release.ts";
import { charts } from "../../conformance/charts-command.ts";
import { httpFilter, stamp } from "../../e2e/support/filters.ts";
import type { Lab } from "../../lab/index.ts";
import { gatewrightMain } from "../../support/commands.ts";
import { cartProbes, type Probe, probeDuring, untilAnswered } from "./closed-cart.ts";
import { systemNamespace } from "./manifests.ts";
import { matches, shopOf } from "./mtls-shop.ts";
import { classWithMesh, operatorPods, referenceOfClass, replacing } from "./upgrade-guide.ts";

/**
 * For a lab in which `installGatewright` has installed the mesh with two replicas. `enrol` enrols `cart` for the caller
 * `web`. The mesh is off afterwards.
 */
export function describeKeptSettings(lab: Lab, folder: string, enrol: () => Promise<unknown>): void {
  const { kubectl, apply, curl, programmed } = shopOf(lab);
  const system = (...args: readonly string[]) => lab.kubectl([`--namespace=${systemNamespace}`, ...args]);
  const applyAsAdmin = (text: string, ...flags: readonly string[]) =>
    lab.kubectl(["apply", ...flags, "--filename=-"], text);
  const events = (reason: string) => () => lab.kubectl(["get", "events", "-A", `--field-selector=reason=${reason}`]);
  let probes: readonly Probe[];
  let marks = 0;

  /** Ends when the caller's node has all changes so far. */
  async function nodesFollow(): Promise<void> {
    const mark = `later-${++marks}`;
    await apply(httpFilter("mark", stamp("x-mark", mark), { targets: ["cart"] }).replace("team-a", "shop"));
    await matches(curl("web"), new RegExp(`x-mark: ${mark}`));
  }

  before(async () => {
    await applyAsAdmin(await classWithMesh());
    await kubectl("delete", "xmesh", "--all");
    await enrol();
    probes = await cartProbes(lab);
    await untilAnswered(lab, probes);
  });

  it("through the manifests of an upgrade, after a client-side or server-side apply of the class", async () => {
    const image = await system("get", operatorPods.name, "--output=jsonpath={..image}");
    const values = `--values=${path.join(folder, "values.yaml")}`;
    const printed = await charts("install", "--no-crds", "--mesh", `--image=${image}`, values);
    const base = buildReleaseFiles({ version: "0.9.0", image }).get("base.yaml") ?? assert.fail();
    const generation = () => lab.kubectl(["get", "gatewayclass/gatewright", "-o=jsonpath={.metadata.generation}"]);
    const before = await generation();
    await probeDuring(lab, probes, async () => {
      await applyAsAdmin(base, "--server-side");
      await applyAsAdmin(await classWithMesh(), "--server-side");
      await applyAsAdmin(printed, "--server-side");
      await nodesFollow();
    });
    // The operator has had nothing to restore.
    assert.equal(await generation(), before);
  });

  it("through a class that is applied without the reference", async () => {
    const bare = (await classWithMesh()).replace(/ *parametersRef[^]*/, "");
    await probeDuring(lab, probes, async () => {
      await applyAsAdmin(bare, "--server-side");
      await matches(events("ParametersRestored"), /gatewayclass\/gatewright/);
      await nodesFollow();
    });
    assert.equal(await referenceOfClass(lab), "default");
  });

  it("through a restart of the operator without the MeshConfig", async () => {
    await probeDuring(lab, probes, async () => {
      await system("delete", "meshconfig/default");
      await replacing(lab, [operatorPods], () => system("rollout", "restart", operatorPods.name));
      await nodesFollow();
    });
  });

  it("until the mesh is switched off, when status, event and doctor say that the pods are open", async () => {
    await applyAsAdmin((await classWithMesh()).replace("enabled: true", "enabled: false"), "--server-side");
    await untilAnswered(
      lab,
      probes.map(([pod, request]) => [pod, request, "200"]),
    );
    await programmed(/its pods are unprotected/);
    await matches(events("MeshNotRunning"), /servicepolicy\/cart .*its pods are unprotected/);
    const { stdout } = await lab.run([process.execPath, ...gatewrightMain, "doctor"]);
    assert.match(
      stdout.replaceAll(/\s+/g, " "),
      /ServicePolicy shop\/cart is not enforced: .*its pods are unprotected/,
    );
  });
}
