// Istio's users wrap a filter's configuration in a TypedStruct, which names its type in `type_url` and has its fields
// below `value`. Envoy treats it as the message itself, and so do we, before any check.
// https://github.com/cncf/xds/blob/main/xds/type/v3/typed_struct.proto
import { type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { isFields } from "../../core/lib/index.ts";
import { protoRegistry, typeNameOf } from "../../core/proto/index.ts";

type StructFields = { readonly [key: string]: unknown };

const typedStructUrls: readonly unknown[] = ["udpa.type.v1", "xds.type.v3"].map(
  (api) => `type.googleapis.com/${api}.TypedStruct`,
);

export const isTypedStruct = (json: unknown): json is StructFields =>
  isFields(json) && typedStructUrls.includes(json["@type"]);

/** The key under which a TypedStruct names its type. */
export const typeKeyOf = (struct: StructFields): string =>
  "typeUrl" in struct && !("type_url" in struct) ? "typeUrl" : "type_url";

/** The message in a TypedStruct, with its `@type`. Any other value stays as it is. */
export function unwrapTypedStruct<T>(json: T): T | StructFields {
  if (!isTypedStruct(json)) return json;
  const { value } = json;
  return { ...(isFields(value) && value), "@type": json[typeKeyOf(json)] };
}

/** Whether these steps through a configuration lead to a field of bytes. The field itself need not be set. */
export function isBytesFieldPath(config: unknown, steps: readonly (string | number)[]): boolean {
  let desc: DescMessage | undefined;
  let [current, isBytes, isEntry] = [config, false, false];
  for (const step of steps) {
    const type = isFields(current) ? unwrapTypedStruct(current)["@type"] : undefined;
    if (typeof type === "string") desc = protoRegistry().getMessage(typeNameOf(type));
    if (isEntry || isTypedStruct(current)) isEntry = false;
    else {
      const field = desc?.fields.find(({ name, jsonName }) => name === step || jsonName === step);
      if (field === undefined) return false;
      desc = field.message;
      isBytes = field.scalar === ScalarType.BYTES || desc?.typeName === "google.protobuf.BytesValue";
      // The next step is then an index or a key.
      isEntry = field.fieldKind === "list" || field.fieldKind === "map";
    }
    current = typeof current === "object" && current !== null ? Reflect.get(current, step) : undefined;
  }
  return isBytes;
}
