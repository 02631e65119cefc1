import type { FileDescriptorProto, FileDescriptorSet } from "@bufbuild/protobuf/wkt";
import { CodegenError } from "../step.ts";

/** Returns the files that match `roots`, and everything that they import, in the order of `set`. */
export function importClosure(set: FileDescriptorSet, roots: readonly string[]): readonly string[] {
  const files = new Map(set.file.map((file) => [file.name, file]));
  const included = new Set<string>();
  const includeWithImports = (file: FileDescriptorProto) => {
    if (included.has(file.name)) return;
    included.add(file.name);
    for (const name of file.dependency) {
      const dependency = files.get(name);
      if (dependency === undefined)
        throw new CodegenError(`${file.name} imports ${name}, which is not in the descriptors`);
      includeWithImports(dependency);
    }
  };
  for (const root of roots) {
    const named = set.file.filter((file) => (root.endsWith("/") ? folderOf(file.name) === root : file.name === root));
    if (named.length === 0)
      throw new CodegenError(`no .proto file is named ${root}: see codegen/src/protobuf/roots.ts`);
    named.forEach(includeWithImports);
  }
  return set.file.map((file) => file.name).filter((name) => included.has(name));
}

const folderOf = (name: string) => name.slice(0, name.lastIndexOf("/") + 1);
