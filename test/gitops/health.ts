// The health checks of a release, in the real Argo CD and in Flux's library, on the statuses that the operator writes.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { reportedKinds } from "../../charts/src/operator-roles.ts";
import { charts } from "../conformance/charts-command.ts";
import { applyManifests } from "../conformance/install-crds.ts";
import { installGatewright, meshSettings } from "../conformance/installation.ts";
import { inferencePoolCrd } from "../lab/index.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { until } from "../lab/testing/until.ts";
import { type ArgoCd, patienceMs, startArgoCd } from "./argo-cd.ts";
import { asDocuments, type Manifest, openFlux } from "./flux.ts";

const written = await readFile(path.join(import.meta.dirname, "health.yaml"), "utf8");
const objects: readonly Manifest[] = parseAllDocuments(`${written}---${meshSettings}`).map((each) => each.toJS());
const judged = objects.filter(({ kind }) => reportedKinds.some((each) => each === kind));
const isBroken = ({ metadata }: Manifest) => metadata.name.startsWith("broken");

const expected = (healthy: string, broken: string) =>
  judged.map((each) => `${each.kind} ${each.metadata.name} ${isBroken(each) ? broken : healthy}`).toSorted();

/** Statuses take a while to settle. */
const untilEqual = (ask: () => Promise<readonly string[]>, wanted: readonly string[]) =>
  until("the right health", async () => (assert.deepEqual((await ask()).toSorted(), wanted), true), patienceMs / 2);

describe("the health checks", function () {
  this.timeout(20 * 60_000);
  const { lab, folder, startLab, removeLab } = ownLab("gitops-health");
  const closing = new AsyncDisposableStack();
  let argo: ArgoCd;

  before(async () => {
    await startLab({ maxGraceSeconds: 1 });
    await lab.kubectl(["apply", "--server-side", `--filename=${await inferencePoolCrd()}`]);
    await applyManifests(lab, await charts("crds", "--channel=none", "--extension-crds"));
    await installGatewright(lab, { folder, replicas: 1, mesh: true, version: "test" });
    argo = await startArgoCd(lab, folder, closing);
    await argo.commit({ all: { "all.yaml": asDocuments(objects) } });
    await argo.create("all");
    await argo.sync("all");
  });
  after(async () => {
    await closing.disposeAsync();
    await removeLab();
  });

  it("have a good and a broken object of each kind to judge", () => {
    for (const some of [judged.filter(isBroken), judged.filter((each) => !isBroken(each))])
      assert.deepEqual(new Set(some.map(({ kind }) => kind)), new Set(reportedKinds));
  });

  it("tell them apart in Argo CD", () =>
    untilEqual(
      async () => {
        const { resources = [] } = await argo.statusOf("all");
        return resources
          .filter(({ kind }) => judged.some((each) => each.kind === kind))
          .map(({ kind, name, health }) => `${kind} ${name} ${health?.status}`);
      },
      expected("Healthy", "Degraded"),
    ));

  it("tell them apart in Flux", async () => {
    const flux = await openFlux(lab, folder);
    const ask = async () => (await flux.healthOf(judged)).map((line) => line.replace(/\/(.*\/)?/, " "));
    await untilEqual(ask, expected("Current", "Failed"));
  });
});
