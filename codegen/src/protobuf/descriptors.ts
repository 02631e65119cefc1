import { join } from "node:path";
import { readFile } from "node:fs/promises";
import { create, fromBinary } from "@bufbuild/protobuf";
import {
  type DescriptorProto,
  type FileDescriptorProto,
  type FileDescriptorSet,
  FileDescriptorSetSchema,
  SourceCodeInfoSchema,
} from "@bufbuild/protobuf/wkt";
import { buildGoCommand, runWithGo } from "../go/go.ts";
import { cacheFolder, root } from "../root.ts";
import { CodegenError } from "../step.ts";

const envoyModule = "github.com/envoyproxy/go-control-plane/envoy";
const pinningModuleFolder = join(root, "crd-types/go");
const binary = join(cacheFolder, "bin/descriptors");

/**
 * Writes the descriptors of Envoy's whole API, in the version that crd-types/go pins, to `file` as a FileDescriptorSet.
 * Returns the same descriptors with Envoy's documentation added as comments, which the file lacks.
 */
export async function readDescriptors(file: string, report: (line: string) => void): Promise<FileDescriptorSet> {
  await buildGoCommand(join(root, "codegen/go"), "descriptors", binary, report);
  const args = ["-pins", pinningModuleFolder, "-module", envoyModule, "-out", file];
  const { exitCode, stdout, stderr } = await runWithGo(binary, args, { cwd: root });
  if (exitCode !== 0) throw new CodegenError(stderr);
  const set = fromBinary(FileDescriptorSetSchema, await readFile(file));
  const comments: Readonly<Record<string, Comments>> = JSON.parse(stdout);
  for (const each of set.file) addComments(each, comments[each.name] ?? {});
  return set;
}

// Gives descriptors the comments of their .proto files, so that editors show Envoy's documentation of each field.

/** Envoy's documentation, as found in go-control-plane's Go sources, by `GoType` and by `GoType.field_name`. */
type Comments = Readonly<Record<string, string>>;

/** Field numbers of descriptor.proto. A comment's location is a path of such numbers and of list indexes. */
const [messagesOfFile, fieldsOfMessage, messagesOfMessage] = [4, 2, 3];

/** Normalizes a name for comparison, since Go's names differ from those in .proto files by case and underscores. */
const normalizeName = (name: string) => name.replaceAll("_", "").toLowerCase();

/** Turns one of Envoy's comments into plain text. They are reStructuredText, with notes for Envoy's own tools. */
const toPlainText = (text: string) =>
  text
    .replaceAll(/\[#(?:next-free-field|extension|extension-category|protodoc-title):[^\]]*\]\n?/g, "")
    .replaceAll(/:\w+:`([^`<]*?)\s*(?:<[^`]*>)?`/g, "$1")
    .replaceAll("``", "`")
    .trim();

function addComments(file: FileDescriptorProto, comments: Comments): void {
  const byName = new Map(Object.entries(comments).map(([name, text]) => [normalizeName(name), toPlainText(text)]));
  const commentLocation = (path: number[], text: string | undefined) =>
    text === undefined || text === "" ? [] : [{ path, leadingComments: text.replaceAll(/^/gm, " ") }];
  const locations = (message: DescriptorProto, outer: string, path: number[]): ReturnType<typeof commentLocation> => {
    const type = outer + normalizeName(message.name);
    return [
      ...commentLocation(path, byName.get(type)),
      ...message.field.flatMap(({ name }, index) =>
        // The second lookup is for a field of a oneof, which Go wraps in a type named after the message and the field.
        commentLocation(
          [...path, fieldsOfMessage, index],
          byName.get(normalizeName(`${type}.${name}`)) ?? byName.get(normalizeName(`${type}${name}.${name}`)),
        ),
      ),
      ...message.nestedType.flatMap((nested, index) => locations(nested, type, [...path, messagesOfMessage, index])),
    ];
  };
  const location = file.messageType.flatMap((message, index) => locations(message, "", [messagesOfFile, index]));
  file.sourceCodeInfo = create(SourceCodeInfoSchema, { location });
}
