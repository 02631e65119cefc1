// The health checks of a release, in the real Argo CD and in Flux's library, on the statuses that the operator writes.
import assert from "node:assert/strict";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse, parseAllDocuments } from "yaml";
import { healthChecks, targetGraceSeconds } from "../../charts/src/health-checks.ts";
import { kindsWithWrittenStatus } from "../../charts/src/operator-roles.ts";
import { charts } from "../conformance/charts-command.ts";
import { applyManifests } from "../conformance/install-crds.ts";
import { installGatewright, meshSettings } from "../conformance/installation.ts";
import { blocksIn } from "../examples/reader.ts";
import { inferencePoolCrd, mustRun } from "../lab/index.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { poll } from "../support/wait.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
import { needProgram } from "../support/needs.ts";
import { type ArgoCd, argoPrograms, patienceMs, startArgoCd } from "./argo-cd.ts";
import { asDocuments, type Manifest, openFlux } from "./flux.ts";

const written = await readFile(path.join(import.meta.dirname, "health.yaml"), "utf8");
const objects: readonly Manifest[] = parseAllDocuments(`${written}---${meshSettings}`).map((each) => each.toJS());
const judged = objects.filter(({ kind }) => kindsWithWrittenStatus.some((each) => each === kind));
const isBroken = ({ metadata }: Manifest) => metadata.name.startsWith("broken");

const expected = (healthy: string, broken: string, lacking = broken) =>
  judged
    .map((each) => {
      const unhealthy = /^broken-(target|early)$/.test(each.metadata.name) ? lacking : broken;
      return `${each.kind} ${each.metadata.name} ${isBroken(each) ? unhealthy : healthy}`;
    })
    .toSorted();

/** An app whose guard has an earlier wave than its route. */
const earlyGuard = (target: string, ...routes: readonly string[]) => guardWith("keys", target, ...routes);

const guardWith = (secret: string, target: string, ...routes: readonly string[]) => [
  manifest(
    "HTTPFilter",
    { name: "early", annotations: { "argocd.argoproj.io/sync-wave": "-1" } },
    { spec: { targetRefs: [{ kind: "HTTPRoute", name: target }], apiKeyAuth: { keysFrom: { name: secret } } } },
  ),
  ...routes.map((name) =>
    bareManifest("HTTPRoute", name, {
      parentRefs: [{ name: "good", sectionName: "http" }],
      hostnames: [`${name}.example`],
      rules: [{ backendRefs: [{ name: "app", port: 80 }] }],
    }),
  ),
];

/** Statuses take a while to settle. */
const untilEqual = (ask: () => Promise<readonly string[]>, wanted: readonly string[], timeoutMs = patienceMs / 2) =>
  poll("the right health", async () => (assert.deepEqual((await ask()).toSorted(), wanted), true), timeoutMs);

/** Nothing changes in the cluster when a grace period ends, so Argo CD notices it at one of its periodic refreshes. */
const afterGraceMs = targetGraceSeconds * 1000 + patienceMs;

describe("the guide's patches for Kustomize", () => {
  for (const namespace of [undefined, "argocd"])
    it(`add the checks to objects ${namespace ? "with" : "without"} a namespace`, async () => {
      needProgram("kubectl");
      await using closing = new AsyncDisposableStack();
      const folder = await mkdtemp(path.join(tmpdir(), "gatewright-patches-"));
      closing.defer(() => rm(folder, { recursive: true }));
      const shown = (await blocksIn("docs/guides/gitops.md")).find(({ text }) => text.startsWith("patches:"));
      const tools = [
        manifest("ConfigMap", { name: "argocd-cm", namespace }, { data: { url: "kept" } }),
        {
          apiVersion: "kustomize.toolkit.fluxcd.io/v1",
          kind: "Kustomization",
          metadata: { name: "routes", namespace },
          spec: { path: "kept" },
        },
      ];
      await mkdir(path.join(folder, "health"));
      const files = {
        "kustomization.yaml": `resources: [tools.yaml]\n${shown?.text}`,
        "tools.yaml": asDocuments(tools),
      };
      for (const [name, text] of [...healthChecks(), ...Object.entries(files)])
        await writeFile(path.join(folder, name), text);
      const [{ data }, { spec }] = parseAllDocuments(await mustRun(["kubectl", "kustomize", folder])).map((each) =>
        each.toJS(),
      );
      assert.deepEqual([data.url, Object.keys(data).length - 1], ["kept", kindsWithWrittenStatus.length]);
      assert.deepEqual([spec.path, spec.healthCheckExprs.length], ["kept", kindsWithWrittenStatus.length]);
    }).timeout(60_000);
});

describe("Argo CD's patience with a guard that lacks its target", function () {
  this.timeout(10 * 60_000);

  /** The health of a guard that was applied `ageSeconds` ago. `at` replaces the time that the script reads. */
  async function healthOf(zone: string, ageSeconds: number, at?: string): Promise<string | undefined> {
    const argocd = path.join(await argoPrograms(), "argocd");
    await using closing = new AsyncDisposableStack();
    const folder = await mkdtemp(path.join(tmpdir(), "gatewright-zones-"));
    closing.defer(() => rm(folder, { recursive: true }));
    const nowMs = at === undefined ? Date.now() : Date.parse(at);
    const time = new Date(nowMs - ageSeconds * 1000).toISOString().replace(/\.\d+/, "");
    const conditions = [{ type: "Accepted", status: "False", reason: "TargetNotFound", lastTransitionTime: time }];
    const metadata = { name: "staff", annotations: { "argocd.argoproj.io/sync-wave": "-1" } };
    const guard = manifest("HTTPFilter", metadata, { status: { conditions } });
    const checks = parse(healthChecks().get("health/argocd.yaml") ?? "");
    if (at !== undefined)
      for (const key of Object.keys(checks.data))
        checks.data[key] = `require("os").time = function() return ${nowMs / 1000} end\n${checks.data[key]}`;
    const [guardFile, checksFile] = [path.join(folder, "guard.json"), path.join(folder, "checks.json")];
    await writeFile(guardFile, JSON.stringify(guard));
    await writeFile(checksFile, JSON.stringify(checks));
    const command = [argocd, "admin", "settings", "resource-overrides", "health", guardFile];
    const output = await mustRun(["env", `TZ=${zone}`, `HOME=${folder}`, ...command, `--argocd-cm-path=${checksFile}`]);
    return /^STATUS: (\w+)/m.exec(output)?.[1];
  }

  for (const zone of ["UTC", "Europe/Berlin", "America/New_York"])
    it(`lasts two minutes in the time zone ${zone}`, async () => {
      assert.equal(await healthOf(zone, 0), "Healthy");
      assert.equal(await healthOf(zone, targetGraceSeconds + 1), "Degraded");
    });

  // A new year, a leap day, and an hour that Berlin's clocks skip.
  for (const at of ["2029-01-01T00:01:00Z", "2028-03-01T00:01:00Z", "2027-03-28T02:30:00Z"])
    it(`is exact at ${at}`, async () => {
      assert.equal(await healthOf("Europe/Berlin", targetGraceSeconds - 1, at), "Healthy");
      assert.equal(await healthOf("Europe/Berlin", targetGraceSeconds, at), "Degraded");
    });
});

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
    await argo.commit({ early: {} });
    await argo.create("early");
  });
  after(async () => {
    await closing.disposeAsync();
    await removeLab();
  });

  async function syncEarly(app: readonly Manifest[], ...flags: readonly string[]): Promise<void> {
    await argo.commit({ early: { "all.yaml": asDocuments(app) } });
    await argo.sync("early", ...flags);
  }

  it("let a guard's wave pass before its target exists", () => syncEarly(earlyGuard("amdin", "admin")));

  it("have a good and a broken object of each kind to judge", () => {
    for (const some of [judged.filter(isBroken), judged.filter((each) => !isBroken(each))])
      assert.deepEqual(new Set(some.map(({ kind }) => kind)), new Set(kindsWithWrittenStatus));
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
      afterGraceMs,
    ));

  it("tell them apart in Flux", async () => {
    const flux = await openFlux(lab, folder);
    const ask = async () => (await flux.healthOf(judged)).map((line) => line.replace(/\/(.*\/)?/, " "));
    await untilEqual(ask, expected("Current", "Failed", "InProgress"));
  });

  it("notice in both tools that the target of an early guard does not come", async () => {
    const flux = await openFlux(lab, folder);
    assert.deepEqual(await flux.healthOf(earlyGuard("amdin")), ["HTTPFilter/default/early InProgress"]);
    await argo.untilHealth("early", "Degraded", afterGraceMs);
  });

  it("say how to sync a target that comes late", async () => {
    const late = earlyGuard("amdin", "admin", "amdin");
    await assert.rejects(syncEarly(late), /ApplyOutOfSyncOnly=true/);
    await syncEarly(late, "--apply-out-of-sync-only");
    await argo.untilHealth("early", "Healthy");
  });

  it("let an old guard's wave pass if the commit renames its target", async () => {
    await syncEarly(earlyGuard("renamed", "renamed"));
    await argo.untilHealth("early", "Healthy");
  });

  it("let a guard's wave wait for a Secret that comes later from a controller", async () => {
    async function createLate(): Promise<void> {
      const isWaiting = async () => {
        const { resources = [] } = await argo.statusOf("early");
        const { health } = resources.find(({ kind }) => kind === "HTTPFilter") ?? {};
        return (assert.match(`${health?.status} ${health?.message}`, /^Progressing RefNotFound/), true);
      };
      await poll("Argo CD waits for the Secret", isWaiting, patienceMs);
      await lab.kubectl(["create", "secret", "generic", "late-keys", "--from-literal=billing=example-key"]);
    }
    await Promise.all([syncEarly(guardWith("late-keys", "renamed", "renamed")), createLate()]);
    await argo.untilHealth("early", "Healthy");
  });
});
