import type { DescFile } from "@bufbuild/protobuf";

/**
 * Returns a protobuf file's descriptor with only its public imports, which is all that an importing file can use. With
 * all imports, the protobuf library visits a file once for each chain of imports that leads to it, and Envoy's files
 * have thousands of such chains.
 */
export function importOf(file: DescFile): DescFile {
  const { publicDependency } = file.proto;
  return { ...file, dependencies: file.dependencies.filter((_, index) => publicDependency.includes(index)) };
}
