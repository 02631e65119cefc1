import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { DescMessage, Registry } from "@bufbuild/protobuf";
import { createLazyRegistry } from "./lazy-registry.ts";

let loaded: Registry | undefined;
const generated = new Map<string, DescMessage>();

/**
 * Registers a generated schema, which spares the registry from building a second descriptor of this type and of all
 * files that it imports.
 */
export const registerSchema = (schema: DescMessage): void => void generated.set(schema.typeName, schema);

/** Like `protoRegistry().getMessage`, but does not read the descriptors for a registered schema. */
export const findMessage = (typeName: string): DescMessage | undefined =>
  generated.get(typeName) ?? protoRegistry().getMessage(typeName);

/** Every message of Envoy's API, with or without generated TypeScript. Types are built on demand. */
export function protoRegistry(): Registry {
  loaded ??= createLazyRegistry(readFileSync(descriptorsFile()));
  return loaded;
}

const descriptorsFile = () => fileURLToPath(import.meta.resolve("@gatewright/crd-types/proto/descriptors.binpb"));
