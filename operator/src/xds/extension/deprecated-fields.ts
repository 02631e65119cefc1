import { create, isFieldSet } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import type { ExtensionConfig } from "../../core/ir/index.ts";
import { protoRegistry, unpackAny } from "../../core/proto/index.ts";
import { formatLocation, withField } from "./config-path.ts";
import { visitMessages } from "./visit.ts";

/** Fields of a checked configuration that Envoy's API has marked as deprecated, as the author of `typedConfig` spelled them. */
export function deprecatedFields(config: ExtensionConfig, typedConfig: unknown): readonly string[] {
  const unpacked = unpackAny(create(AnySchema, config));
  if (unpacked.kind !== "message") return [];
  const found: string[] = [];
  visitMessages(unpacked.desc, unpacked.message, (message, location) => {
    for (const field of protoRegistry().getMessage(message.$typeName)?.fields ?? [])
      if (field.deprecated && isFieldSet(message, field))
        found.push(formatLocation(withField(location, field.name), "typedConfig", typedConfig));
  });
  return found;
}
