// Runs the user's own `kustomize` or `kubectl`, and asks it which file each object comes from.
import { execFile } from "node:child_process";
import { mkdtempDisposable, realpath, writeFile } from "node:fs/promises";
import { devNull, tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { promisify } from "node:util";
import { maxFileBytes } from "../../../cluster/source/index.ts";
import { fieldOf, type Fields, fieldsOf, listOf, messageOf, textOf } from "../../../core/lib/index.ts";
import { objectsIn } from "../folder.ts";

export type Built =
  | { readonly kind: "built"; readonly objects: readonly { readonly file: string; readonly value: Fields }[] }
  | { readonly kind: "failed"; readonly why: string };

const originKey = "config.kubernetes.io/origin";
const commands = [
  ["kustomize", "build"],
  ["kubectl", "kustomize"],
] as const;

/**
 * `spec` is a kustomization whose paths start at `folder`. With `mayLeave`, it may read files outside of its folder, as
 * Flux lets it. In the result, files have absolute paths.
 */
export async function build(spec: Fields, folder: string, mayLeave: boolean): Promise<Built> {
  await using work = await mkdtempDisposable(join(tmpdir(), "gatewright-kustomize-"));
  const here = await realpath(work.path);
  // kustomize refuses an absolute path.
  const moved = (name: string) => listOf(spec[name]).map((each) => relative(here, resolve(folder, textOf(each))));
  const lists = { resources: moved("resources"), components: moved("components") };
  await writeFile(
    join(here, "kustomization.yaml"),
    JSON.stringify({ ...spec, ...lists, buildMetadata: ["originAnnotations"] }),
  );
  const flags = mayLeave ? ["--load-restrictor=LoadRestrictionsNone"] : [];
  const options = { env: { ...process.env, KUBECONFIG: devNull }, maxBuffer: maxFileBytes, timeout: 120_000 };
  for (const [program, verb] of commands)
    try {
      const { stdout } = await promisify(execFile)(program, [verb, here, ...flags], options);
      return { kind: "built", objects: objectsIn(Buffer.from(stdout)).map((each) => withFile(each, here)) };
    } catch (error) {
      if (fieldOf(error, "code") === "ENOENT") continue;
      // The cause is at the end of a chain of messages.
      const text = textOf(fieldOf(error, "stderr")).trim() || messageOf(error);
      return { kind: "failed", why: `${program} fails: ${text.replaceAll(/\s+/g, " ").slice(-200)}` };
    }
  return { kind: "failed", why: "neither kustomize nor kubectl is installed" };
}

function withFile(object: Fields, here: string) {
  const { annotations: all, ...metadata } = fieldsOf(object["metadata"]);
  const { [originKey]: origin, ...annotations } = fieldsOf(all);
  const { path, configuredIn } = objectsIn(Buffer.from(textOf(origin)))[0] ?? {};
  const value = { ...object, metadata: { ...metadata, ...(Object.keys(annotations).length > 0 && { annotations }) } };
  return { file: resolve(here, textOf(path ?? configuredIn)), value };
}
