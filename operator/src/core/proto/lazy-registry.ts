import {
  createFileRegistry,
  createMutableRegistry,
  type DescFile,
  fromBinary,
  type Registry,
} from "@bufbuild/protobuf";
import { nestedTypes } from "@bufbuild/protobuf/reflect";
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { type FileDescriptorProto, FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { importOf } from "@gatewright/crd-types/protobuf";

/**
 * A registry of a serialized `FileDescriptorSet`. It builds a file and its imports on the first lookup of one of its
 * types: a configuration uses a quarter of Envoy's 400 files.
 */
export function createLazyRegistry(set: Uint8Array): Registry {
  let index: DescriptorIndex | undefined;
  const descriptorIndex = () => (index ??= indexDescriptors(set));
  const builtTypes = createMutableRegistry();
  const files = new Map<string, DescFile>();

  function build(name: string): DescFile {
    const known = files.get(name);
    if (known !== undefined) return known;
    const proto = parseFile(descriptorIndex().files.get(name), name);
    for (const dependency of proto.dependency) build(dependency);
    const file = createFileRegistry(proto, (dependency) => imported(files.get(dependency))).getFile(name);
    if (file === undefined) throw new Error(`${name} describes another file`);
    files.set(name, file);
    for (const type of nestedTypes(file)) builtTypes.add(type);
    return file;
  }

  /**
   * Builds the file that defines a type, which may be nested in another, and returns the registry of all types built so
   * far.
   */
  function registryContaining(typeName: string): Registry {
    for (let name = typeName; name !== ""; name = name.slice(0, Math.max(0, name.lastIndexOf(".")))) {
      const file = descriptorIndex().fileOfType.get(name);
      if (file === undefined) continue;
      build(file);
      break;
    }
    return builtTypes;
  }

  return {
    kind: "registry",
    get: (typeName) => registryContaining(typeName).get(typeName),
    getMessage: (typeName) => registryContaining(typeName).getMessage(typeName),
    getEnum: (typeName) => registryContaining(typeName).getEnum(typeName),
    getExtension: (typeName) => registryContaining(typeName).getExtension(typeName),
    getService: (typeName) => registryContaining(typeName).getService(typeName),
    getExtensionFor: (extendee, number) => {
      for (const file of descriptorIndex().filesWithExtensions) build(file);
      return builtTypes.getExtensionFor(extendee, number);
    },
    [Symbol.iterator]: () => {
      for (const file of descriptorIndex().files.keys()) build(file);
      return builtTypes[Symbol.iterator]();
    },
  };
}

const imported = (file: DescFile | undefined): DescFile | undefined => file && importOf(file);

function parseFile(bytes: Uint8Array | undefined, name: string): FileDescriptorProto {
  if (bytes === undefined) throw new Error(`${name} is imported and not there`);
  return fromBinary(FileDescriptorProtoSchema, bytes);
}

type DescriptorIndex = {
  /** Serialized, by their names. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The file of each top-level type. */
  readonly fileOfType: ReadonlyMap<string, string>;
  readonly filesWithExtensions: readonly string[];
};

// https://github.com/protocolbuffers/protobuf/blob/main/src/google/protobuf/descriptor.proto
const setFields = { file: 1 };
const fileFields = { name: 1, package: 2, message: 4, enum: 5, service: 6, extension: 7 };
/** The field `name` has this number in descriptors of messages, enums, services and fields (including extensions). */
const nameField = 1;

/** Indexes types by file without decoding anything else. */
function indexDescriptors(set: Uint8Array): DescriptorIndex {
  const files = new Map<string, Uint8Array>();
  const fileOfType = new Map<string, string>();
  const filesWithExtensions: string[] = [];
  for (const [field, bytes] of delimitedFields(set)) {
    if (field !== setFields.file) continue;
    let name = "";
    let prefix = "";
    const types: string[] = [];
    for (const [part, content] of delimitedFields(bytes)) {
      if (part === fileFields.name) name = textOf(content);
      if (part === fileFields.package) prefix = `${textOf(content)}.`;
      if (part >= fileFields.message && part <= fileFields.extension) types.push(descriptorName(content));
      if (part === fileFields.extension && filesWithExtensions.at(-1) !== name) filesWithExtensions.push(name);
    }
    files.set(name, bytes);
    for (const type of types) fileOfType.set(prefix + type, name);
  }
  return { files, fileOfType, filesWithExtensions };
}

/** The length-delimited fields of a message: strings, bytes and messages. */
function* delimitedFields(bytes: Uint8Array): Generator<readonly [number, Uint8Array]> {
  const reader = new BinaryReader(bytes);
  while (reader.pos < reader.len) {
    const [field, type] = reader.tag();
    if (type === WireType.LengthDelimited) yield [field, reader.bytes()];
    else reader.skip(type, field);
  }
}

function descriptorName(descriptor: Uint8Array): string {
  for (const [field, content] of delimitedFields(descriptor)) if (field === nameField) return textOf(content);
  throw new Error("a type without a name");
}

const decoder = new TextDecoder();
const textOf = (bytes: Uint8Array): string => decoder.decode(bytes);
