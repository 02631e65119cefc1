// Gives the files of a folder the objects that its kustomizations make of them: docs/reference/commands/check.md#folders
import { availableParallelism } from "node:os";
import { dirname, resolve, sep } from "node:path";
import { filled } from "@gatewright/crd-types/internal";
import { compareText, deepEqual, fieldAt, type Fields, textOf } from "../../../core/lib/index.ts";
import { storedKindOf, storedKinds } from "../../../core/store/index.ts";
import { isKustomizationName, mentionsOwnGroup, objectsIn } from "../folder.ts";
import type { Input, RenderedObject } from "../input.ts";
import { build } from "./build.ts";
import { fluxInstallationOf, type Installation, rootsAmong } from "./installations.ts";
import { kustomizationIn, type Treatment } from "./sources.ts";

/** The builds end in any order, and the result must not depend on it. */
const compareObjects = (left: RenderedObject, right: RenderedObject): number =>
  compareText(left.installation.file, right.installation.file);

/** `read` reads a file that a kustomization lists, but that lies outside of the folders. */
export async function withKustomizations(
  given: readonly Input[],
  read: (file: string) => Promise<Input>,
): Promise<readonly Input[]> {
  const inputs = new Map(given.map((input) => [input.name, input]));
  const found = given.flatMap(({ name, isFound }) => (isFound ? name : []));
  const isGiven = new Set(found);
  const rendered = new Map<string, RenderedObject[]>();
  const unrendered = new Map<string, Input["unrendered"]>();
  /** The installations that apply each file as it is. */
  const asWritten = new Map<string, Installation[]>();
  const used = new Set<string>();

  const bytesOf = (file: string): Uint8Array => {
    const input = inputs.get(file);
    return input && "bytes" in input ? input.bytes : new Uint8Array();
  };
  const textIn = (file: string) => Buffer.from(bytesOf(file)).toString();
  const objectsOf = (file: string) => rendered.get(file)?.map(({ value }) => value) ?? objectsIn(bytesOf(file));
  const fluxInstallations = () =>
    found
      .filter((file) => textIn(file).includes("kustomize.toolkit.fluxcd.io/"))
      .flatMap((file) => objectsOf(file).flatMap((object) => fluxInstallationOf(object, file, found) ?? []));

  const mayChange = (file: string, { namespace, isAltered }: Treatment): boolean =>
    objectsIn(bytesOf(file)).some((object) => {
      const kind = storedKindOf(textOf(object["apiVersion"]), textOf(object["kind"]));
      const moves = namespace !== "" && fieldAt(object, "metadata", "namespace") !== namespace;
      return kind !== undefined && (isAltered || (moves && storedKinds[kind].namespaced));
    });

  function giveUp({ file, folder }: Installation, resources: Iterable<readonly [string, Treatment]>, why: string) {
    const command = kustomizationIn(folder) ? `kustomize build ${folder}` : "flux build kustomization";
    const message = `the objects of ${folder} are not translated, since ${why}: pipe the output of \`${command}\` into \`gatewright check -\``;
    for (const [each, treatment] of resources) if (mayChange(each, treatment)) unrendered.set(each, { file, message });
  }

  /** A route that two installations share stays twice, since only one of them may guard it. A Namespace need not. */
  function addRendered(file: string, value: Fields, { folder, file: definedIn }: Installation): void {
    const own = rendered.getOrInsert(file, []);
    const object = { value, installation: { folder, file: definedIn } };
    const mayRepeat = mentionsOwnGroup(textOf(value["apiVersion"]));
    const same = own.find((each) => !mayRepeat && deepEqual(each.value, value));
    if (same === undefined) own.push(object);
    else if (compareObjects(object, same) < 0) own[own.indexOf(same)] = object;
  }

  async function render(installation: Installation): Promise<void> {
    const { folder, spec, sources, variables = {} } = installation;
    const { kustomizations, resources, others, obstacles, isRewriting } = sources;
    const files = [...kustomizations, ...resources.keys(), ...others];
    for (const file of files) used.add(file);
    for (const file of [...kustomizations, ...resources.keys()])
      if (!inputs.has(file)) inputs.set(file, await read(file));
    const [obstacle] = obstacles;
    if (obstacle !== undefined) return giveUp(installation, resources, obstacle);
    if (!isRewriting && Object.keys(variables).length === 0) {
      for (const file of kustomizations) rendered.getOrInsert(file, []);
      for (const file of resources.keys()) asWritten.getOrInsert(file, []).push(installation);
      return;
    }
    // The author of a pull request must not get at other files of the machine.
    const built = await build(
      spec,
      folder,
      files.every((file) => isGiven.has(file)),
    );
    if (built.kind === "failed") return giveUp(installation, resources, built.why);
    for (const file of files) rendered.getOrInsert(file, []);
    const names = new Map(files.map((file) => [resolve(file), file]));
    for (const { file, value } of built.objects) {
      const name = names.get(file) ?? kustomizationIn(folder) ?? installation.file;
      const object = filled(value, (variable) =>
        Object.hasOwn(variables, variable) ? textOf(variables[variable]) : undefined,
      );
      addRendered(name, object, installation);
    }
  }

  async function renderAll(installations: readonly Installation[]): Promise<void> {
    const queue = installations.values();
    const work = async () => {
      for (const each of queue) await render(each);
    };
    await Promise.all(Array.from({ length: availableParallelism() }, work));
  }

  const kustomizationOf = new Map(found.filter(isKustomizationName).map((file) => [dirname(file), file]));
  /** The kustomization of the closest folder around a path. */
  const ownerOf = (path: string): string | undefined =>
    dirname(path) === path ? undefined : (kustomizationOf.get(dirname(path)) ?? ownerOf(dirname(path)));

  const ofFlux = new Set(fluxInstallations().map(({ folder }) => folder));
  await renderAll(rootsAmong([...kustomizationOf.values()]).filter(({ folder }) => !ofFlux.has(folder)));
  // A kustomization may have set the fields of Flux's objects.
  const { whole = [], bare = [] } = Object.groupBy(fluxInstallations(), ({ folder }) =>
    kustomizationIn(folder) ? "whole" : "bare",
  );
  await renderAll(whole);
  // For a folder without a kustomization, Flux writes one that lists all files.
  for (const installation of bare.toSorted((left, right) => right.folder.length - left.folder.length)) {
    const treatment = { namespace: textOf(installation.spec["namespace"]), isAltered: false };
    const files = found.filter((file) => file.startsWith(installation.folder + sep) && !used.has(file));
    const listed = files.filter((file) => !ownerOf(file)?.startsWith(installation.folder + sep));
    for (const file of listed) used.add(file);
    giveUp(
      installation,
      listed.map((file) => [file, treatment]),
      "Flux sets the namespace",
    );
  }
  for (const file of found.filter((each) => !used.has(each) && mentionsOwnGroup(textIn(each)))) {
    const owner = isKustomizationName(file) ? undefined : ownerOf(file);
    const message =
      "no kustomization applies this file, so it counts as absent: list it, or name it on the command line";
    if (owner !== undefined) unrendered.set(file, { file, message });
  }
  for (const [file, installations] of asWritten)
    for (const each of rendered.has(file) || installations.length > 1 ? installations : [])
      for (const value of objectsIn(bytesOf(file))) addRendered(file, value, each);
  return [...inputs.values()].map((input) => {
    const objects = rendered.get(input.name)?.toSorted(compareObjects);
    const cause = unrendered.get(input.name);
    return input.isFound
      ? { ...input, ...(objects && { rendered: objects }), ...(cause && { unrendered: cause }) }
      : input;
  });
}
