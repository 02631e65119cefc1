// The commands and manifests that the guides show for installing, configuring and upgrading, run in a lab.
import assert from "node:assert/strict";
import { symlink } from "node:fs/promises";
import path from "node:path";
import { blocksOf } from "../../docs/examples.ts";
import { openReader, root } from "../../examples/reader.ts";
import { buildPrograms, helmProgram, type Lab } from "../../lab/index.ts";
import { poll } from "../../support/wait.ts";
import { patienceMs } from "./case-places.ts";
import { systemNamespace } from "./manifests.ts";

/** What a reader of the guides has of a release. */
type ReleaseAtHand = {
  readonly checkout: string;
  /** The folder that the guides call `release`. */
  readonly files: string;
  readonly image: string;
};

export type Guide = {
  /** Runs a block of commands for a release. `values.yaml` is in the lab's folder. */
  readonly run: (commands: string, release: ReleaseAtHand) => Promise<void>;
  readonly close: () => Promise<void>;
};

/** Where `npm run deploy` pushes, in the lab's network. */
export const deployRegistry = "127.0.0.1:5000";

/** The text of a page's first block that has this mark, or that contains this text. */
export async function shownIn(page: string, wanted: string, checkout = root): Promise<string> {
  const blocks = await blocksOf(path.join(checkout, "docs", page));
  const block = blocks.find(({ marks, text }) => marks.includes(wanted) || text.includes(wanted));
  return block?.text ?? assert.fail(`${page} shows no ${wanted}`);
}

/** The commands of docs/guides/upgrade.md with a mark such as `upgrade=helm`. */
export const upgradeCommands = (mark: string): Promise<string> => shownIn("guides/upgrade.md", mark);

/** A class that refers to the MeshConfig `default`, and that MeshConfig, which enables the mesh. */
export const classWithMesh = (): Promise<string> => shownIn("reference/mesh.md", "kind: GatewayClass");

export async function openGuide(lab: Lab, folder: string): Promise<Guide> {
  const { helm } = await buildPrograms([helmProgram], { report: () => undefined });
  const kubectl = (await lab.kubectlCommand([])).find((word) => word.endsWith("/kubectl")) ?? assert.fail();
  for (const [name, program] of Object.entries({ helm, kubectl })) await symlink(program, path.join(folder, name));
  const homes = { HELM_CACHE_HOME: folder, HELM_CONFIG_HOME: folder, HELM_DATA_HOME: folder, DOCKER_CONFIG: folder };
  const environment = { ...lab.environment, ...homes, PATH: `${folder}:${process.env["PATH"]}` };
  const { follow, close } = await openReader({ inside: lab.inside, environment });
  return {
    close,
    run: (commands, { checkout, files, image }) => {
      const text = commands
        .replaceAll("\\\n", "")
        .replaceAll(" release/", ` ${files}/`)
        .replaceAll("npm run", `npm --prefix=${checkout} run`)
        .replaceAll("values.yaml", path.join(folder, "values.yaml"))
        .replaceAll(/REGISTRY\/gatewright\/operator:[\d.]+|EARLIER_IMAGE/g, image)
        .replaceAll("REGISTRY", `${deployRegistry} --insecure`);
      return follow({ language: "console", marks: [], line: 0, text });
    },
  };
}

export type Workload = { readonly namespace: string; readonly name: string; readonly selector: string };

export const operatorPods: Workload = {
  namespace: systemNamespace,
  name: "deployment/gatewright",
  selector: "app.kubernetes.io/component=operator",
};

/** Ends when the work has replaced all pods of the workloads, and the last old pod has gone, after its drain. */
export async function replacing(lab: Lab, workloads: readonly Workload[], work: () => Promise<unknown>): Promise<void> {
  const podsOf = async ({ namespace, selector }: Workload) => {
    const names = await lab.kubectl(["get", "pods", `--namespace=${namespace}`, `--selector=${selector}`, "-o=name"]);
    return names.split("\n").filter(Boolean);
  };
  const old = await Promise.all(workloads.map(podsOf));
  assert.ok(old.every((pods) => pods.length > 0));
  await work();
  for (const workload of workloads) {
    const areGone = async () => !(await podsOf(workload)).some((pod) => old.flat().includes(pod)) || undefined;
    await poll(`the old pods of ${workload.name} have gone`, areGone, 4 * patienceMs);
    await lab.kubectl(["rollout", "status", workload.name, `--namespace=${workload.namespace}`, "--timeout=240s"]);
  }
}

export const referenceOfClass = (lab: Lab): Promise<string> =>
  lab.kubectl(["get", "gatewayclass/gatewright", "--output=jsonpath={.spec.parametersRef.name}"]);
