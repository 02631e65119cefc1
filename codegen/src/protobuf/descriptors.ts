import { readFile } from "node:fs/promises";
import path from "node:path";
import { fromBinary } from "@bufbuild/protobuf";
import { type FileDescriptorSet, FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { buildGoCommand, runWithGo } from "../go/go.ts";
import { cacheFolder, root } from "../root.ts";
import { CodegenError } from "../step.ts";
import { addComments, type Comments } from "./comments.ts";

const envoyModule = "github.com/envoyproxy/go-control-plane/envoy";
const pins = path.join(root, "crd-types/go");
const binary = path.join(cacheFolder, "bin/descriptors");

/**
 * Writes the descriptors of Envoy's whole API, in the version that crd-types/go pins, to `file` as a FileDescriptorSet.
 * Returns the same descriptors with Envoy's documentation added as comments, which the file lacks.
 */
export async function readDescriptors(file: string, report: (line: string) => void): Promise<FileDescriptorSet> {
  await buildGoCommand(path.join(root, "codegen/go"), "descriptors", binary, report);
  const args = ["-pins", pins, "-module", envoyModule, "-out", file];
  const { exitCode, stdout, stderr } = await runWithGo(binary, args, { cwd: root });
  if (exitCode !== 0) throw new CodegenError(stderr);
  const set = fromBinary(FileDescriptorSetSchema, await readFile(file));
  const comments: Readonly<Record<string, Comments>> = JSON.parse(stdout);
  for (const each of set.file) addComments(each, comments[each.name] ?? {});
  return set;
}
