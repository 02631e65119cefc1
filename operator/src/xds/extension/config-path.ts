import type { DescField } from "@bufbuild/protobuf";
import { isTypedStruct, typeKeyOf } from "../../filters/index.ts";
import { formatPath, type Segment } from "../validate/index.ts";
import { isPlainObject } from "./json.ts";

/** A path in a configuration, with the field names of Envoy's .proto files. */
export type ConfigLocation = readonly Segment[];

export const withField = (location: ConfigLocation, name: string): ConfigLocation => [
  ...location,
  { kind: "field", name },
];
export const withIndex = (location: ConfigLocation, index: number): ConfigLocation => [
  ...location,
  { kind: "index", index },
];
export const withKey = (location: ConfigLocation, key: string): ConfigLocation => [...location, { kind: "key", key }];

/** Extends a location by a relative path of field names and list indexes. */
export const extendLocation = (location: ConfigLocation, steps: readonly (string | number)[]): ConfigLocation =>
  steps.reduce((at, step) => (typeof step === "number" ? withIndex(at, step) : withField(at, step)), location);

/** The keys that a field can have in proto-JSON: its camelCase JSON name and its snake_case name. */
export const jsonKeysOf = ({ jsonName, name }: Pick<DescField, "jsonName" | "name">): readonly string[] =>
  jsonName === name ? [name] : [jsonName, name];

/** Formats a location with the field names as `json` spells them. Absent fields follow the surrounding style. */
export function formatLocation(location: ConfigLocation, root: string, json: unknown): string {
  let currentJson: unknown = json;
  let usesSnakeCase = false;
  const spelled: Segment[] = [{ kind: "field", name: root }];
  for (const segment of location) {
    if (segment.kind === "index") {
      spelled.push(segment);
      currentJson = Array.isArray(currentJson) ? currentJson[segment.index] : undefined;
      continue;
    }
    if (isTypedStruct(currentJson)) {
      const isType = segment.kind === "field" && segment.name === "@type";
      spelled.push({ kind: "field", name: isType ? typeKeyOf(currentJson) : "value" });
      if (isType) break;
      currentJson = currentJson["value"];
    }
    const object = isPlainObject(currentJson) ? currentJson : {};
    if (segment.kind === "key") {
      spelled.push(segment);
      currentJson = object[segment.key];
      continue;
    }
    const keys = Object.keys(object);
    usesSnakeCase ||= keys.some((key) => key.includes("_"));
    const name = [segment.name, jsonNameOf(segment.name)].find((spelling) => keys.includes(spelling));
    spelled.push({ kind: "field", name: name ?? (usesSnakeCase ? segment.name : jsonNameOf(segment.name)) });
    currentJson = name === undefined ? undefined : object[name];
  }
  return formatPath(spelled);
}

/** The name of a field in proto-JSON. */
export const jsonNameOf = (name: string): string =>
  name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase());
