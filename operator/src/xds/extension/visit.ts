import { type DescMessage, isMessage, type Message } from "@bufbuild/protobuf";
import { isReflectMessage, type ReflectMessage, reflect } from "@bufbuild/protobuf/reflect";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import { unpackAny } from "../../core/proto/index.ts";
import { type ConfigLocation, withField, withIndex, withKey } from "./config-path.ts";

/** Called with every message in a configuration, packed ones included, and its location. */
export type Visitor = (message: Message, location: ConfigLocation) => void;

export function visitMessages(desc: DescMessage, message: Message, visit: Visitor): void {
  walk(reflect(desc, message), [], visit);
}

function walk(node: ReflectMessage, location: ConfigLocation, visit: Visitor): void {
  visit(node.message, location);
  if (isMessage(node.message, AnySchema)) {
    const unpacked = unpackAny(node.message);
    if (unpacked.kind === "message") walk(reflect(unpacked.desc, unpacked.message), location, visit);
    return;
  }
  for (const field of node.desc.fields) {
    if (field.message === undefined || !node.isSet(field)) continue;
    const at = withField(location, field.name);
    if (field.fieldKind === "message") walk(node.get(field), at, visit);
    else
      for (const [key, item] of node.get(field).entries()) {
        const inner = field.fieldKind === "list" ? withIndex(at, Number(key)) : withKey(at, String(key));
        if (isReflectMessage(item)) walk(item, inner, visit);
      }
  }
}
