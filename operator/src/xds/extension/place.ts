import type { DescField } from "@bufbuild/protobuf";
import { isTypedStruct, typeKeyOf } from "../../filters/index.ts";
import { formatPath, type Segment } from "../validate/index.ts";
import { isPlainObject } from "./json.ts";

/** A path in a configuration, with the field names of Envoy's .proto files. */
export type Place = readonly Segment[];

export const fieldAt = (place: Place, name: string): Place => [...place, { kind: "field", name }];
export const indexAt = (place: Place, index: number): Place => [...place, { kind: "index", index }];
export const keyAt = (place: Place, key: string): Place => [...place, { kind: "key", key }];

/** Extends a place by a relative path of field names and list indexes. */
export const placeWithin = (place: Place, way: readonly (string | number)[]): Place =>
  way.reduce((at, step) => (typeof step === "number" ? indexAt(at, step) : fieldAt(at, step)), place);

/** The keys that a field can have in proto-JSON: its camelCase and its snake_case name. */
export const spellings = ({ jsonName, name }: Pick<DescField, "jsonName" | "name">): readonly string[] =>
  jsonName === name ? [name] : [jsonName, name];

/** Formats a place with the field names as `json` spells them. Absent fields follow the surrounding style. */
export function spellPlace(place: Place, root: string, json: unknown): string {
  let here: unknown = json;
  let snake = false;
  const spelled: Segment[] = [{ kind: "field", name: root }];
  for (const segment of place) {
    if (segment.kind === "index") {
      spelled.push(segment);
      here = Array.isArray(here) ? here[segment.index] : undefined;
      continue;
    }
    if (isTypedStruct(here)) {
      const isType = segment.kind === "field" && segment.name === "@type";
      spelled.push({ kind: "field", name: isType ? typeKeyOf(here) : "value" });
      if (isType) break;
      here = here["value"];
    }
    const object = isPlainObject(here) ? here : {};
    if (segment.kind === "key") {
      spelled.push(segment);
      here = object[segment.key];
      continue;
    }
    const keys = Object.keys(object);
    snake ||= keys.some((key) => key.includes("_"));
    const name = [segment.name, camelCase(segment.name)].find((spelling) => keys.includes(spelling));
    spelled.push({ kind: "field", name: name ?? (snake ? segment.name : camelCase(segment.name)) });
    here = name === undefined ? undefined : object[name];
  }
  return formatPath(spelled);
}

/** The name of a field in proto-JSON. */
export const camelCase = (name: string): string =>
  name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase());
