// Flux's libraries for applying and for health, with the checks of a release.
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { healthChecks } from "../../charts/src/health-checks.ts";
import { buildPrograms, fluxProgram, type Lab, mustRun } from "../lab/index.ts";

export type Flux = {
  /** Applies these objects, prunes those of the last call that they lack, and waits until they are healthy. */
  readonly sync: (objects: readonly Manifest[]) => Promise<void>;
  /** One line for each object, such as `HTTPRoute/default/shop Current`. */
  readonly healthOf: (objects: readonly Manifest[]) => Promise<readonly string[]>;
};

export type Manifest = {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
};

export const asDocuments = (objects: readonly object[]): string =>
  objects.map((each) => `---\n${JSON.stringify(each)}\n`).join("");

export async function openFlux(lab: Lab, folder: string): Promise<Flux> {
  const { flux } = await buildPrograms([fluxProgram], { report: (line) => void process.stderr.write(`${line}\n`) });
  async function save(name: string, text: string): Promise<string> {
    await writeFile(path.join(folder, name), text);
    return path.join(folder, name);
  }
  const checks = await save("flux-checks.yaml", healthChecks().get("health/flux.yaml") ?? "");
  const withNamespace = (each: Manifest) =>
    /^(GatewayClass|XMesh)$/.test(each.kind) ? each : { ...each, metadata: { namespace: "default", ...each.metadata } };
  async function run(verb: string, ...lists: readonly (readonly Manifest[])[]): Promise<string> {
    const files = lists.map((objects, index) => save(`flux-${index}.yaml`, asDocuments(objects.map(withNamespace))));
    return mustRun(lab.inside([flux, verb, checks, ...(await Promise.all(files))]), { env: lab.environment });
  }
  let inventory: readonly Manifest[] = [];
  return {
    sync: async (objects) => {
      await run("sync", objects, inventory);
      inventory = objects;
    },
    healthOf: async (objects) => (await run("health", objects)).trim().split("\n"),
  };
}
